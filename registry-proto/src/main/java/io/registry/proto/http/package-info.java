/** Result codes and headers of the HTTP API, shared by client and server. */
@NullMarked
package io.registry.proto.http;

import org.jspecify.annotations.NullMarked;
