/** Lists, searches and comparisons of entries. */
@NullMarked
package io.registry.server.api.config.search;

import org.jspecify.annotations.NullMarked;
