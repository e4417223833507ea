/** Registrations, queries and pushes, against running servers. */
@NullMarked
package io.registry.server.e2e.naming;

import org.jspecify.annotations.NullMarked;
