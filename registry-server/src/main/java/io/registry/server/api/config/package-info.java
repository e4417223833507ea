/** The configuration over HTTP, in the three versions of the wire protocol. This package joins the subjects below it into routes. */
@NullMarked
package io.registry.server.api.config;

import org.jspecify.annotations.NullMarked;
