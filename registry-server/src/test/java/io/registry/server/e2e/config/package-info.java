/** The configuration store, against running servers. */
@NullMarked
package io.registry.server.e2e.config;

import org.jspecify.annotations.NullMarked;
