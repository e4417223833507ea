/** The life of gRPC connections, against running servers. */
@NullMarked
package io.registry.server.e2e.connection;

import org.jspecify.annotations.NullMarked;
