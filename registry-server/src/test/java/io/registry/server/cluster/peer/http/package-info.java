/** Tests of lines over HTTP. */
@NullMarked
package io.registry.server.cluster.peer.http;

import org.jspecify.annotations.NullMarked;
