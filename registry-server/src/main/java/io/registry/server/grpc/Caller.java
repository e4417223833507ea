package io.registry.server.grpc;

import io.registry.distro.model.ClientId;
import io.registry.proto.envelope.Envelope;
import io.registry.server.auth.Credentials;
import io.registry.server.auth.Principal;
import io.registry.server.core.event.Origin;

/**
 * The sender of one request.
 *
 * @param origin for the audit log; names the user once the request is authorized
 * @param requestType the wire type, for the audit log
 */
record Caller(ClientId client, Origin origin, String application, Credentials credentials, String requestType) {

    /** Accepts only tokens, because hashing a password would block an I/O thread that many connections share. */
    static Caller of(Connection connection, Envelope message) {
        String token = message.header("accessToken");
        if (token == null || token.isEmpty()) {
            token = Credentials.bearer(message.header("Authorization"));
        }
        return new Caller(
                connection.client(),
                connection.origin(),
                connection.application(),
                Credentials.of(token, connection.remoteIp()),
                message.type());
    }

    Caller as(Principal user) {
        return user.isKnown()
                ? new Caller(client, origin.as(user.name()), application, credentials, requestType)
                : this;
    }
}
