/** Tests of lines over HTTP. */
@NullMarked
package io.registry.server.peer.http;

import org.jspecify.annotations.NullMarked;
