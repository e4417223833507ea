package io.registry.server.grpc;

import io.grpc.Status;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.PayloadDecoder;
import io.registry.proto.codec.Pushes;
import io.registry.proto.envelope.ClientMessageLimit;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.AvoidanceRequest;
import io.registry.proto.payload.AwaitSubscribersRequest;
import io.registry.proto.payload.ConnectionSetupRequest;
import io.registry.proto.payload.ServerPush;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.InstanceInterner;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.push.MessageLimit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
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

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    private static final Map<String, Boolean> ABILITIES = abilities();

    /** Sent only to this project's client. Other clients get only the abilities that Nacos defines. */
    private static final Map<String, Boolean> OWN_ABILITIES = ownAbilities();

    private final ConnectionManager manager;
    private final Pushes pushes;
    private final GrpcCounters counters;
    private final MessageLimit assumed;

    /** The processes of an application send the same version and labels. */
    private final InstanceInterner shared = new InstanceInterner();

    /** {@code assumedBytes} is the message limit of clients that declare none. */
    ConnectionSetup(ConnectionManager manager, Pushes pushes, GrpcCounters counters, int assumedBytes) {
        this.manager = manager;
        this.pushes = pushes;
        this.counters = counters;
        this.assumed = new MessageLimit(assumedBytes, false);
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
        abilities.put(AvoidanceRequest.ABILITY, true);
        return abilities;
    }

    /** Ignores a malformed setup; the setup timeout then closes the transport. */
    void accept(Connection connection, StreamWriter stream, ListCompression compression, Envelope message) {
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
        String declared = setup.labels().get(ClientMessageLimit.LABEL);
        MessageLimit limit = limit(declared);
        if (limit == null) {
            counters.malformed.increment();
            String defect = "label " + ClientMessageLimit.LABEL + ": " + bounded(String.valueOf(declared))
                    + " (expected: " + ClientMessageLimit.MIN + ".." + ClientMessageLimit.MAX + ")";
            reject(connection, stream, Status.INVALID_ARGUMENT.withDescription(defect));
            return;
        }
        Map<String, Boolean> announced = setup.abilityTable();
        ConnectionDetails details = details(connection, message, setup);
        GrpcPusher pusher = new GrpcPusher(
                stream,
                compression,
                pushes,
                counters.pushes,
                limit,
                can(announced, ServerPush.NotifyChange.ABILITY),
                can(announced, ServerPush.ListWithheld.ABILITY),
                !details.appName().equals(MirrorIds.APPLICATION));
        String refusal = manager.join(connection, stream, details, pusher);
        if (refusal != null) {
            reject(connection, stream, Status.RESOURCE_EXHAUSTED.withDescription(refusal));
            return;
        }
        if (announced != null) {
            stream.write(pushes.setupAck(can(announced, AwaitSubscribersRequest.ABILITY) ? OWN_ABILITIES : ABILITIES));
        }
    }

    /** Returns null if the label is invalid. */
    private @Nullable MessageLimit limit(@Nullable String label) {
        if (label == null) {
            return assumed;
        }
        int bytes = NUMBER.matcher(label).matches() ? Integer.parseInt(label) : 0;
        return bytes < ClientMessageLimit.MIN || bytes > ClientMessageLimit.MAX ? null : new MessageLimit(bytes, true);
    }

    private void reject(Connection connection, StreamWriter stream, Status status) {
        stream.end(status);
        manager.evict(connection, status);
    }

    private static boolean can(@Nullable Map<String, Boolean> announced, String ability) {
        return announced != null && Boolean.TRUE.equals(announced.get(ability));
    }

    private ConnectionDetails details(Connection connection, Envelope message, ConnectionSetupRequest setup) {
        Map<String, String> labels = new LinkedHashMap<>();
        for (Map.Entry<String, String> label : setup.labels().entrySet()) {
            if (labels.size() < LABELS_MAX) {
                labels.put(shared.text(bounded(label.getKey())), shared.text(bounded(label.getValue())));
            }
        }
        return new ConnectionDetails(
                connection.source().declaring(bounded(message.clientIp())),
                connection.remote().getPort(),
                shared.text(bounded(setup.clientVersion())),
                labels.getOrDefault(ConnectionSetupRequest.LABEL_APP, "unknown"),
                shared.metadata(Collections.unmodifiableMap(labels)),
                connection.openedMillis());
    }

    private static String bounded(String text) {
        return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX);
    }
}
