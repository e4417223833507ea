package io.registry.proto.codec;

import io.registry.api.select.Avoided;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.json.Utf8Json;
import io.registry.proto.payload.Ack;
import io.registry.proto.payload.AvoidanceRequest;
import io.registry.proto.payload.AwaitSubscribersRequest;
import io.registry.proto.payload.BatchInstanceRequest;
import io.registry.proto.payload.ClientRequest;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.ConnectionSetupRequest;
import io.registry.proto.payload.HealthCheckRequest;
import io.registry.proto.payload.InstanceRequest;
import io.registry.proto.payload.NamingFuzzyWatchRequest;
import io.registry.proto.payload.NamingRequest;
import io.registry.proto.payload.PersistentInstanceRequest;
import io.registry.proto.payload.RequestPayload;
import io.registry.proto.payload.ServerCheckRequest;
import io.registry.proto.payload.ServiceListRequest;
import io.registry.proto.payload.ServiceQueryRequest;
import io.registry.proto.payload.SubscribeServiceRequest;
import io.registry.proto.payload.WireInstance;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes a client's requests and push acknowledgements. */
public final class Requests {

    private static final RequestPayload.Handler<byte[]> BODY = new BodyWriter();

    private Requests() {}

    /**
     * Encodes a request of naming or of the connection.
     *
     * @param headers envelope headers such as the access token, written in map order
     * @param clientIp the client's own address; may be empty
     */
    public static OutboundEnvelope encode(RequestPayload request, Map<String, String> headers, String clientIp) {
        return OutboundEnvelope.request(request.type(), headers, clientIp, request.accept(BODY));
    }

    /** Encodes any request, like {@link #encode(RequestPayload, Map, String)}. */
    public static OutboundEnvelope encode(ClientRequest request, Map<String, String> headers, String clientIp) {
        if (request instanceof RequestPayload payload) {
            return encode(payload, headers, clientIp);
        }
        Utf8Json json = Bodies.request(256);
        String type = writeConfig(json, (ConfigRequest) request);
        return OutboundEnvelope.request(type, headers, clientIp, Bodies.endRequest(json, "config"));
    }

    /** Writes the fields of a configuration request, and returns its wire type. */
    private static String writeConfig(Utf8Json json, ConfigRequest request) {
        if (request instanceof ConfigRequest.Query query) {
            write(json, query.entry(), query.tag());
            return "ConfigQueryRequest";
        }
        if (request instanceof ConfigRequest.Remove remove) {
            write(json, remove.entry(), remove.tag());
            return "ConfigRemoveRequest";
        }
        if (request instanceof ConfigRequest.Publish publish) {
            write(json, publish.entry(), "")
                    .field("content", publish.text())
                    .fieldIfPresent("casMd5", publish.casMd5().isEmpty() ? null : publish.casMd5())
                    .field("additionMap", publish.additions());
            return "ConfigPublishRequest";
        }
        if (request instanceof ConfigRequest.Listen listen) {
            if (listen.compareAll()) {
                json.field("compareAll", true);
            }
            json.field("listen", listen.listen()).name("configListenContexts").beginArray();
            for (ConfigRequest.Known each : listen.entries()) {
                write(json.beginObject(), each.entry(), "")
                        .fieldIfPresent("md5", each.md5())
                        .fieldIfPresent("outcome", each.outcome().isEmpty() ? null : each.outcome())
                        .fieldIfPresent("reason", each.reason().isEmpty() ? null : each.reason())
                        .endObject();
            }
            json.endArray();
            return "ConfigBatchListenRequest";
        }
        throw new IllegalArgumentException("this client does not watch patterns of configuration entries");
    }

    private static Utf8Json write(Utf8Json json, ConfigRequest.Entry entry, String tag) {
        return json.field("dataId", entry.dataId())
                .field("group", entry.group())
                .field("tenant", entry.tenant())
                .fieldIfPresent("tag", tag.isEmpty() ? null : tag);
    }

    /** Encodes an acknowledgement, or a response without extra fields. */
    public static OutboundEnvelope ack(Ack ack) {
        Utf8Json json = Bodies.answer(128, ack.resultCode(), ack.errorCode(), ack.message(), ack.requestId());
        return OutboundEnvelope.answer(ack.type(), Bodies.endAnswer(json, ack.succeeded()));
    }

    private static final class BodyWriter implements RequestPayload.Handler<byte[]> {

        private static final String INTERNAL = "internal";
        private static final String NAMING = "naming";

        @Override
        public byte[] serverCheck(ServerCheckRequest request) {
            return Bodies.endRequest(Bodies.request(64), INTERNAL);
        }

        @Override
        public byte[] healthCheck(HealthCheckRequest request) {
            return Bodies.endRequest(Bodies.request(64), INTERNAL);
        }

        @Override
        public byte[] connectionSetup(ConnectionSetupRequest request) {
            Utf8Json json = Bodies.request(256).field("clientVersion", request.clientVersion());
            if (!request.tenant().isEmpty()) {
                json.field("tenant", request.tenant());
            }
            json.field("labels", request.labels());
            Map<String, Boolean> abilities = request.abilityTable();
            if (abilities != null) {
                json.name("abilityTable").beginObject();
                abilities.forEach(json::field);
                json.endObject();
            }
            return Bodies.endRequest(json, INTERNAL);
        }

        @Override
        public byte[] instance(InstanceRequest request) {
            return single(request, request.operation(), request.instance());
        }

        @Override
        public byte[] persistentInstance(PersistentInstanceRequest request) {
            return single(request, request.operation(), request.instance());
        }

        @Override
        public byte[] batchInstance(BatchInstanceRequest request) {
            Utf8Json json = naming(request)
                    .field("type", request.operation())
                    .name("instances")
                    .beginArray();
            for (WireInstance instance : request.instances()) {
                write(json, instance);
            }
            return Bodies.endRequest(json.endArray(), NAMING);
        }

        @Override
        public byte[] serviceQuery(ServiceQueryRequest request) {
            Utf8Json json = naming(request)
                    .field("cluster", request.cluster())
                    .field("healthyOnly", request.healthyOnly())
                    .field("udpPort", 0);
            return Bodies.endRequest(json, NAMING);
        }

        @Override
        public byte[] subscribeService(SubscribeServiceRequest request) {
            Utf8Json json =
                    naming(request).field("subscribe", request.subscribe()).field("clusters", request.clusters());
            return Bodies.endRequest(json, NAMING);
        }

        @Override
        public byte[] avoidance(AvoidanceRequest request) {
            Utf8Json json = naming(request).name("avoided").beginArray();
            for (Avoided each : request.avoided()) {
                json.beginObject()
                        .field("address", each.address())
                        .field("cause", each.cause())
                        .field("lasting", each.lasting())
                        .endObject();
            }
            return Bodies.endRequest(json.endArray(), NAMING);
        }

        @Override
        public byte[] serviceList(ServiceListRequest request) {
            Utf8Json json = naming(request).field("pageNo", request.pageNo()).field("pageSize", request.pageSize());
            return Bodies.endRequest(json, NAMING);
        }

        @Override
        public byte[] awaitSubscribers(AwaitSubscribersRequest request) {
            Utf8Json json = naming(request).field("timeoutMillis", request.timeoutMillis());
            if (request.instance() != null) {
                write(json.name("instance"), request.instance());
            }
            return Bodies.endRequest(json, NAMING);
        }

        @Override
        public byte[] fuzzyWatch(NamingFuzzyWatchRequest request) {
            Utf8Json json = Bodies.request(256)
                    .field("namespace", request.namespace())
                    .field("groupKeyPattern", request.groupKeyPattern())
                    .field("receivedGroupKeys", request.receivedGroupKeys())
                    .field("watchType", request.watchType());
            // Nacos clients write "initializing" after "module".
            return json.field("module", NAMING)
                    .field("initializing", request.initializing())
                    .endObject()
                    .toBytes();
        }

        private static byte[] single(NamingRequest request, String operation, @Nullable WireInstance instance) {
            Utf8Json json = naming(request).field("type", operation);
            if (instance != null) {
                write(json.name("instance"), instance);
            }
            return Bodies.endRequest(json, NAMING);
        }

        private static Utf8Json naming(NamingRequest request) {
            return Bodies.request(384)
                    .field("namespace", request.namespace())
                    .field("serviceName", request.serviceName())
                    .field("groupName", request.groupName());
        }

        private static void write(Utf8Json json, WireInstance instance) {
            json.beginObject()
                    .fieldIfPresent("instanceId", instance.instanceId())
                    .field("ip", instance.ip())
                    .field("port", instance.port())
                    .field("weight", instance.weight())
                    .field("healthy", instance.healthy())
                    .field("enabled", instance.enabled())
                    .field("ephemeral", instance.ephemeral())
                    .fieldIfPresent("clusterName", instance.clusterName())
                    .fieldIfPresent("serviceName", instance.serviceName())
                    .field("metadata", instance.metadata())
                    .endObject();
        }
    }
}
