/** What adapters read: services and their instances, and the pages of any list. */
@NullMarked
package io.registry.server.core.query;

import org.jspecify.annotations.NullMarked;
