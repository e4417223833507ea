/**
 * Carries links as numbered HTTP requests, for networks that allow only the HTTP port between members. Unused with the
 * gRPC transport. Bodies are finite because proxies buffer endless ones; {@code DatumWire} specifies the requests.
 *
 * <p>It costs two requests per message, and shares the HTTP connection limit with clients. An eavesdropper can close such
 * a stream, but not write to it.
 */
@NullMarked
package io.registry.server.peer.http;

import org.jspecify.annotations.NullMarked;
