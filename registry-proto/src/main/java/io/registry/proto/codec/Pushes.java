package io.registry.proto.codec;

import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.json.Utf8Json;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.ServerPush;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Encodes the messages that a server sends on a stream. The client acknowledges each by request id, except the setup
 * acknowledgement and {@link #listWithheld}, which have none.
 *
 * @param serverIp written to every envelope, though no client reads it; may be empty
 * @param node the id of the node, which scopes its revisions
 * @param incarnation the node's generation, which increases with each start
 */
public record Pushes(String serverIp, String node, long incarnation) {

    private static final String INTERNAL = "internal";
    private static final String NAMING = "naming";
    private static final String CONFIG = "config";
    private static final String ADD_CONFIG = "ADD_CONFIG";
    private static final byte[] SERVICE = ",\"serviceInfo\":".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NAMING_TAIL = ",\"module\":\"naming\"}".getBytes(StandardCharsets.US_ASCII);

    /** The kind of a fuzzy-watch sync message. */
    public enum SyncType {
        /** Services that match at the beginning of a watch. */
        FUZZY_WATCH_INIT_NOTIFY,
        /** The end of the first list. */
        FINISH_FUZZY_WATCH_INIT_NOTIFY,
        /** Services that a client lacks when it renews its watch. */
        FUZZY_WATCH_DIFF_SYNC_NOTIFY
    }

    /** Whether a matching service was added or removed. */
    public enum ServiceChange {
        ADD_SERVICE,
        DELETE_SERVICE
    }

    /** Completes the setup of a negotiating client with the server's abilities, in map order. */
    public OutboundEnvelope setupAck(Map<String, Boolean> abilities) {
        Utf8Json json = Bodies.request(160).name("abilityTable").beginObject();
        abilities.forEach(json::field);
        json.endObject();
        return push("SetupAckRequest", Bodies.endRequest(json, INTERNAL));
    }

    /** Probes an idle client. */
    public OutboundEnvelope clientDetection(String requestId) {
        Utf8Json json = Bodies.request(96).field("requestId", requestId);
        return push("ClientDetectionRequest", Bodies.endRequest(json, INTERNAL));
    }

    /** Asks a client to reconnect to another server from its list. */
    public OutboundEnvelope connectReset(String requestId) {
        Utf8Json json = Bodies.request(96).field("requestId", requestId);
        return push("ConnectResetRequest", Bodies.endRequest(json, INTERNAL));
    }

    /**
     * Asks a client to reconnect to a specific server.
     *
     * @param serverPort that server's main (HTTP) port
     * @param connectionId the connection to close
     */
    public OutboundEnvelope connectReset(String requestId, String toIp, int serverPort, String connectionId) {
        Utf8Json json = Bodies.request(192)
                .field("requestId", requestId)
                .field("serverIp", toIp)
                .field("serverPort", Integer.toString(serverPort))
                .field("connectionId", connectionId);
        return push("ConnectResetRequest", Bodies.endRequest(json, INTERNAL));
    }

    /** Encodes the full state of a service. The arrays are not copied. */
    public OutboundEnvelope notifySubscriber(String requestId, byte[] head, byte[] hosts, byte[] tail) {
        byte[] before = Bodies.request(64)
                .field("requestId", requestId)
                .name("serviceInfo")
                .toBytes();
        return push("NotifySubscriberRequest", before, head, hosts, tail, NAMING_TAIL);
    }

    /**
     * Encodes the full state with its revision, for a subscriber that supports deltas.
     *
     * @param emptyOnPurpose whether the list is empty because all instances were deregistered or disabled
     */
    public OutboundEnvelope notifySubscriber(
            String requestId, long revision, boolean emptyOnPurpose, byte[] head, byte[] hosts, byte[] tail) {
        Utf8Json before = view(Bodies.request(192).field("requestId", requestId), revision);
        if (emptyOnPurpose) {
            before.field("emptyOnPurpose", true);
        }
        byte[] start = before.endObject().name("serviceInfo").toBytes();
        return push("NotifySubscriberRequest", start, head, hosts, tail, NAMING_TAIL);
    }

    /**
     * Encodes a delta. The arrays are not copied.
     *
     * @param base the revision of the previous push
     * @param revision the resulting revision
     * @param edits see {@link io.registry.proto.json.ServiceInfoJson#edits}
     * @param hosts the added and changed instances
     */
    public OutboundEnvelope notifyChange(
            String requestId, long base, long revision, byte[] edits, byte[] head, byte[] hosts, byte[] tail) {
        byte[] start = view(Bodies.request(224).field("requestId", requestId), base)
                .endObject()
                .field("revision", revision)
                .toBytes();
        return push(ServerPush.NotifyChange.TYPE, start, edits, SERVICE, head, hosts, tail, NAMING_TAIL);
    }

    /** Encodes a {@link ServerPush.ListWithheld}. */
    public OutboundEnvelope listWithheld(String group, String service, String message) {
        Utf8Json json = Bodies.request(384)
                .field("groupName", group)
                .field("serviceName", service)
                .field("message", message);
        return push(ServerPush.ListWithheld.TYPE, Bodies.endRequest(json, NAMING));
    }

    private Utf8Json view(Utf8Json json, long revision) {
        return json.name("view")
                .beginObject()
                .field("node", node)
                .field("incarnation", incarnation)
                .field("revision", revision);
    }

    /**
     * Encodes one batch of matching services.
     *
     * @param serviceKeys each as {@code namespace@@group@@name}
     * @param currentBatch counts from 1
     */
    public OutboundEnvelope fuzzyWatchSync(
            String requestId,
            SyncType syncType,
            String groupKeyPattern,
            List<String> serviceKeys,
            int totalBatch,
            int currentBatch) {
        Utf8Json json = beginSync(requestId, syncType, groupKeyPattern, serviceKeys.size());
        // Clients ignore removals in a sync message; see fuzzyWatchChange.
        serviceKeys.forEach(key -> json.beginObject()
                .field("serviceKey", key)
                .field("changedType", ServiceChange.ADD_SERVICE.name())
                .endObject());
        return push("NamingFuzzyWatchSyncRequest", endSync(json, totalBatch, currentBatch, NAMING));
    }

    /** As {@link #fuzzyWatchSync}, for configuration entries named {@code dataId+group+namespace}. */
    public OutboundEnvelope configWatchSync(
            String requestId, SyncType syncType, String pattern, List<String> keys, int totalBatch, int currentBatch) {
        Utf8Json json = beginSync(requestId, syncType, pattern, keys.size());
        keys.forEach(key -> json.beginObject()
                .field("groupKey", key)
                .field("changedType", ADD_CONFIG)
                .endObject());
        return push("ConfigFuzzyWatchSyncRequest", endSync(json, totalBatch, currentBatch, CONFIG));
    }

    private static Utf8Json beginSync(String requestId, SyncType syncType, String pattern, int keys) {
        return Bodies.request(192 + keys * 96)
                .field("requestId", requestId)
                .field("syncType", syncType.name())
                .field("groupKeyPattern", pattern)
                .name("contexts")
                .beginArray();
    }

    private static byte[] endSync(Utf8Json json, int totalBatch, int currentBatch, String module) {
        return Bodies.endRequest(
                json.endArray().field("totalBatch", totalBatch).field("currentBatch", currentBatch), module);
    }

    /** Encodes the addition or removal of one configuration entry, named {@code dataId+group+namespace}. */
    public OutboundEnvelope configWatchChange(String requestId, String key, boolean added) {
        // Only this message spells the field without a "d".
        Utf8Json json = Bodies.request(224)
                .field("requestId", requestId)
                .field("groupKey", key)
                .field("changeType", added ? ADD_CONFIG : "DELETE_CONFIG");
        return push("ConfigFuzzyWatchChangeNotifyRequest", Bodies.endRequest(json, CONFIG));
    }

    /** Encodes the addition or removal of one service, named {@code namespace@@group@@name}. */
    public OutboundEnvelope fuzzyWatchChange(String requestId, String serviceKey, ServiceChange change) {
        Utf8Json json = Bodies.request(224)
                .field("requestId", requestId)
                .field("syncType", "FUZZY_WATCH_RESOURCE_CHANGED")
                .field("serviceKey", serviceKey)
                .field("changedType", change.name());
        return push("NamingFuzzyWatchChangeNotifyRequest", Bodies.endRequest(json, NAMING));
    }

    /** Encodes a notification that a configuration entry changed. It carries no content. */
    public OutboundEnvelope configChange(String requestId, ConfigRequest.Entry entry) {
        Utf8Json json = Bodies.request(224)
                .field("requestId", requestId)
                .field("dataId", entry.dataId())
                .field("group", entry.group())
                .field("tenant", entry.tenant());
        return push("ConfigChangeNotifyRequest", Bodies.endRequest(json, CONFIG));
    }

    private OutboundEnvelope push(String type, byte[]... body) {
        return OutboundEnvelope.request(type, Map.of(), serverIp, body);
    }
}
