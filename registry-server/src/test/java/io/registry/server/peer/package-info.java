/** Tests of the encoding of replication messages. */
@NullMarked
package io.registry.server.peer;

import org.jspecify.annotations.NullMarked;
