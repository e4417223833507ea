package io.registry.server.grpc;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.proto.envelope.Envelope;
import io.registry.server.auth.Attempt;
import io.registry.server.auth.Credentials;
import io.registry.server.auth.Principal;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.GrayClient;
import org.jspecify.annotations.Nullable;

/**
 * The sender of one request.
 *
 * @param origin for the audit log; names the user once the request is authorized
 * @param requestType the wire type, for the audit log
 * @param tagHeader chooses a configuration text; usually null
 */
record Caller(
        Connection connection,
        Origin origin,
        String application,
        Credentials credentials,
        String requestType,
        ListCompression compression,
        @Nullable String tagHeader) {

    /** Accepts only tokens, because hashing a password would block an I/O thread that many connections share. */
    static Caller of(Connection connection, Envelope message, ListCompression compression) {
        String token = message.header("accessToken");
        if (token == null || token.isEmpty()) {
            token = Credentials.bearer(message.header("Authorization"));
        }
        return new Caller(
                connection,
                connection.origin(),
                connection.application(),
                Credentials.of(token, connection.remoteIp()),
                message.type(),
                compression,
                message.header(GrayClient.TAG_LABEL));
    }

    ClientId client() {
        return connection.client();
    }

    /** Returns what chooses a configuration text; {@code tag} is that of the request's body, or blank. */
    GrayClient claims(String tag) {
        return connection.claims().asking(tag, tagHeader);
    }

    /** Describes the request for the policy; {@code service} is null if it names none. */
    Attempt attempt(@Nullable ServiceKey service) {
        return new Attempt(credentials, origin, requestType, service);
    }

    Caller as(Principal user) {
        return user.isKnown()
                ? new Caller(
                        connection,
                        origin.as(user.label()),
                        application,
                        credentials,
                        requestType,
                        compression,
                        tagHeader)
                : this;
    }
}
