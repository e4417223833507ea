package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.registry.proto.envelope.OutboundEnvelope;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

/** The gRPC messages about connections and naming that the Nacos SDK 2.5.1 sends. No argument may need escaping in JSON. */
final class Requests {

    static final String GROUP = "DEFAULT_GROUP";
    static final int PORT = 10_000;
    static final String ZONE = "z1";
    static final String METADATA = metadata(ZONE);

    static final OutboundEnvelope SERVER_CHECK = request("ServerCheckRequest", "internal", "");
    static final OutboundEnvelope HEALTH_CHECK = request("HealthCheckRequest", "internal", "");

    private Requests() {}

    private static String metadata(String zone) {
        return "{\"version\":\"1.0.0\",\"zone\":\"" + zone + "\"}";
    }

    /**
     * @param module {@code naming} or {@code config}
     * @param zone that of the client; empty for none
     */
    static OutboundEnvelope setup(String module, String zone) {
        return request(
                "ConnectionSetupRequest",
                "internal",
                "\"clientVersion\":\"Nacos-Java-Client:v2.5.1\",\"tenant\":\"\","
                        + "\"labels\":{\"source\":\"sdk\",\"module\":\"" + module
                        + (zone.isEmpty() ? "" : "\",\"app_zone\":\"" + zone) + "\",\"AppName\":\"unknown\"},"
                        + "\"abilityTable\":{\"supportPersistentInstanceByGrpc\":true},");
    }

    /** Like the SDK, it leaves the checks of the connection without a token. */
    static OutboundEnvelope withToken(OutboundEnvelope request, String token) {
        if (token.isEmpty() || request.equals(SERVER_CHECK) || request.equals(HEALTH_CHECK)) {
            return request;
        }
        Map<String, String> headers = new HashMap<>(request.headers());
        headers.put("accessToken", token);
        return OutboundEnvelope.request(
                request.type(), headers, "127.0.0.1", request.parts().toArray(byte[][]::new));
    }

    static OutboundEnvelope acknowledge(String pushType, String requestId) {
        String json = "{\"resultCode\":200,\"errorCode\":0,\"requestId\":\"" + requestId + "\",\"success\":true}";
        return OutboundEnvelope.answer(pushType.replace("Request", "Response"), json.getBytes(UTF_8));
    }

    static OutboundEnvelope register(String service, int instance) {
        return register(service, instance, ZONE);
    }

    static OutboundEnvelope register(String service, int instance, String zone) {
        return naming(
                "InstanceRequest", service, "\"type\":\"registerInstance\",\"instance\":" + instance(instance, zone));
    }

    static OutboundEnvelope deregister(String service, int instance) {
        return naming("InstanceRequest", service, "\"type\":\"deregisterInstance\",\"instance\":" + instance(instance));
    }

    /** Registers the instances from 0 up to, but without, {@code count}. */
    static OutboundEnvelope registerBatch(String service, int count) {
        return naming(
                "BatchInstanceRequest",
                service,
                "\"type\":\"batchRegisterInstance\",\"instances\":" + instances(count));
    }

    static String instances(int count) {
        return IntStream.range(0, count).mapToObj(Requests::instance).collect(joining(",", "[", "]"));
    }

    static OutboundEnvelope query(String service) {
        return naming("ServiceQueryRequest", service, "\"cluster\":\"\",\"healthyOnly\":false,\"udpPort\":0");
    }

    static OutboundEnvelope subscribe(String service) {
        return naming("SubscribeServiceRequest", service, "\"subscribe\":true,\"clusters\":\"\"");
    }

    private static String instance(int instance) {
        return instance(instance, ZONE);
    }

    private static String instance(int instance, String zone) {
        return instanceWith(instance, metadata(zone));
    }

    /** @param metadata a JSON object */
    static String instanceWith(int instance, String metadata) {
        return "{\"ip\":\"" + InstanceList.address(instance) + "\",\"port\":" + PORT
                + ",\"weight\":1.0,\"healthy\":true,\"enabled\":true,\"ephemeral\":true,\"clusterName\":\"DEFAULT\","
                + "\"metadata\":" + metadata
                + ",\"instanceHeartBeatInterval\":5000,\"instanceHeartBeatTimeOut\":15000,\"ipDeleteTimeout\":30000}";
    }

    static OutboundEnvelope naming(String type, String service, String properties) {
        return request(
                type,
                "naming",
                "\"namespace\":\"public\",\"serviceName\":\"" + service + "\",\"groupName\":\"" + GROUP + "\","
                        + properties + ",");
    }

    /** @param properties each followed by a comma */
    private static OutboundEnvelope request(String type, String module, String properties) {
        String json = "{\"headers\":{}," + properties + "\"module\":\"" + module + "\"}";
        Map<String, String> headers = module.equals("naming") ? Map.of("app", "unknown") : Map.of();
        return OutboundEnvelope.request(type, headers, "127.0.0.1", json.getBytes(UTF_8));
    }
}
