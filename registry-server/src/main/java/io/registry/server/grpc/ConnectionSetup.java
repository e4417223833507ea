package io.registry.server.grpc;

import io.grpc.Status;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.PayloadDecoder;
import io.registry.proto.codec.Pushes;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.AwaitSubscribersRequest;
import io.registry.proto.payload.ConnectionSetupRequest;
import io.registry.proto.payload.ServerPush;
import io.registry.server.core.client.ConnectionDetails;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Handles the first message of a stream, which registers the transport as a client.
 *
 * <p>The core learns of the client before the acknowledgement is sent, because the client sends its first request right
 * after it. Only clients that negotiate abilities get an acknowledgement; older ones do not know the message.
 *
 * <p><b>Threading</b>: on the transport's thread.
 */
final class ConnectionSetup {

    /** Longer labels, versions and addresses are truncated. */
    private static final int TEXT_MAX = 256;

    private static final int LABELS_MAX = 32;

    private static final Map<String, Boolean> ABILITIES = abilities();

    /** Sent only to this project's client. Other clients get only the abilities that Nacos defines. */
    private static final Map<String, Boolean> OWN_ABILITIES = ownAbilities();

    private final ConnectionManager manager;
    private final Pushes pushes;
    private final GrpcCounters counters;

    ConnectionSetup(ConnectionManager manager, Pushes pushes, GrpcCounters counters) {
        this.manager = manager;
        this.pushes = pushes;
        this.counters = counters;
    }

    private static Map<String, Boolean> abilities() {
        Map<String, Boolean> abilities = new LinkedHashMap<>();
        abilities.put("supportPersistentInstanceByGrpc", true);
        abilities.put("fuzzyWatch", true);
        return abilities;
    }

    private static Map<String, Boolean> ownAbilities() {
        Map<String, Boolean> abilities = abilities();
        abilities.put(AwaitSubscribersRequest.ABILITY, true);
        abilities.put(ServerPush.NotifyChange.ABILITY, true);
        return abilities;
    }

    /** Ignores a malformed setup; the setup timeout then closes the transport. */
    void accept(Connection connection, StreamWriter stream, Envelope message) {
        ConnectionSetupRequest setup;
        try {
            if (!(PayloadDecoder.decode(message) instanceof ConnectionSetupRequest decoded)) {
                return;
            }
            setup = decoded;
        } catch (MalformedBodyException e) {
            counters.malformed.increment();
            return;
        }
        Map<String, Boolean> announced = setup.abilityTable();
        String refusal = manager.join(
                connection,
                stream,
                details(connection, message, setup),
                new GrpcPusher(stream, pushes, counters.pushes, can(announced, ServerPush.NotifyChange.ABILITY)));
        if (refusal != null) {
            stream.end(Status.RESOURCE_EXHAUSTED.withDescription(refusal));
            manager.evict(connection, Status.OK);
            return;
        }
        if (announced != null) {
            stream.write(pushes.setupAck(can(announced, AwaitSubscribersRequest.ABILITY) ? OWN_ABILITIES : ABILITIES));
        }
    }

    private static boolean can(@Nullable Map<String, Boolean> announced, String ability) {
        return announced != null && Boolean.TRUE.equals(announced.get(ability));
    }

    private static ConnectionDetails details(Connection connection, Envelope message, ConnectionSetupRequest setup) {
        Map<String, String> labels = new LinkedHashMap<>();
        for (Map.Entry<String, String> label : setup.labels().entrySet()) {
            if (labels.size() < LABELS_MAX) {
                labels.put(bounded(label.getKey()), bounded(label.getValue()));
            }
        }
        return new ConnectionDetails(
                connection.remoteIp(),
                connection.remote().getPort(),
                bounded(message.clientIp()),
                bounded(setup.clientVersion()),
                labels.getOrDefault(ConnectionSetupRequest.LABEL_APP, "unknown"),
                labels,
                connection.openedMillis());
    }

    private static String bounded(String text) {
        return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX);
    }
}
