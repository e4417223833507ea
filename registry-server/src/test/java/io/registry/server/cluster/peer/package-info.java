/** Tests of the bytes of what replication says. */
@NullMarked
package io.registry.server.cluster.peer;

import org.jspecify.annotations.NullMarked;
