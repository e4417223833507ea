/**
 * A stand-in for a Nacos cluster, with what Nacos does differently from this server. It shares no code with the server,
 * and its answers follow those of Nacos 2.5.1, 3.0.3 and 3.3.2.
 */
@NullMarked
package io.registry.server.testkit.nacos;

import org.jspecify.annotations.NullMarked;
