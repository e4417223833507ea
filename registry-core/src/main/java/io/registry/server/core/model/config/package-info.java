/** Configuration entries, their gray releases and their history. */
@NullMarked
package io.registry.server.core.model.config;

import org.jspecify.annotations.NullMarked;
