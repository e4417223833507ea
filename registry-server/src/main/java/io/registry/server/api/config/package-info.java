/** The configuration over HTTP, in the three versions of the wire protocol. */
@NullMarked
package io.registry.server.api.config;

import org.jspecify.annotations.NullMarked;
