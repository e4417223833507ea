package io.registry.server.fuzz;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.registry.server.http.Param;
import io.registry.server.http.Route;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Valid requests, so that one changed value is not refused for another reason before it is read. */
@NullMarked
final class SampleRequests {

    /** The name of the service, entry, user and everything else that the requests are about. */
    static final String NAME = "sample";

    static final String EUREKA = """
            {"instance":{"app":"sample","instanceId":"sample","hostName":"127.0.0.2","port":{"$":1}}}""";

    private static final String INSTANCE = """
            {"instanceId":"i","ip":"127.0.0.1","port":1,"weight":1,"healthy":true,"enabled":true,"ephemeral":true,
             "clusterName":"DEFAULT","serviceName":"s","metadata":{"k":"v"}}""";
    private static final String SERVICE = "\"namespace\":\"public\",\"groupName\":\"g\",\"serviceName\":\"s\",";
    private static final String ENTRY = "\"tenant\":\"\",\"group\":\"g\",\"dataId\":\"d\",";
    private static final String WATCH = """
            "namespace":"public","groupKeyPattern":"public>>g>>*","receivedGroupKeys":["k"],"watchType":"WATCH","initializing":true""";

    /** The fields of each gRPC request type, without braces. */
    static final Map<String, String> GRPC = new TreeMap<>(Map.ofEntries(
            Map.entry("ServerCheckRequest", "\"headers\":{}"),
            Map.entry("HealthCheckRequest", "\"headers\":{}"),
            Map.entry("ConnectionSetupRequest", """
                    "clientVersion":"v","tenant":"","labels":{"AppName":"a"},"abilityTable":{"fuzzyWatch":true}"""),
            Map.entry("InstanceRequest", SERVICE + "\"type\":\"registerInstance\",\"instance\":" + INSTANCE),
            Map.entry(
                    "PersistentInstanceRequest",
                    SERVICE.replace("\"s\"", "\"p\"") + "\"type\":\"registerInstance\",\"instance\":" + INSTANCE),
            Map.entry(
                    "BatchInstanceRequest",
                    SERVICE + "\"type\":\"batchRegisterInstance\",\"instances\":[" + INSTANCE + "]"),
            Map.entry(
                    "AvoidanceRequest",
                    SERVICE + "\"avoided\":[{\"address\":\"10.0.0.1:80\",\"cause\":\"status 500\",\"lasting\":true}]"),
            Map.entry("AwaitSubscribersRequest", SERVICE + "\"timeoutMillis\":0,\"instance\":" + INSTANCE),
            Map.entry("ServiceQueryRequest", SERVICE + "\"cluster\":\"\",\"healthyOnly\":false"),
            Map.entry("SubscribeServiceRequest", SERVICE + "\"clusters\":\"\",\"subscribe\":true"),
            Map.entry("ServiceListRequest", SERVICE + "\"pageNo\":1,\"pageSize\":1"),
            Map.entry("NamingFuzzyWatchRequest", WATCH),
            Map.entry("ConfigFuzzyWatchRequest", WATCH),
            Map.entry("ConfigQueryRequest", ENTRY + "\"tag\":\"\""),
            Map.entry("ConfigRemoveRequest", ENTRY + "\"tag\":\"\""),
            Map.entry("ConfigPublishRequest", ENTRY + """
                    "content":"c","casMd5":"","additionMap":{"type":"","appName":"","desc":"","config_tags":"","betaIps":"",
                    "tag":"","encryptedDataKey":""}"""),
            Map.entry(
                    "ConfigBatchListenRequest",
                    "\"listen\":true,\"compareAll\":true,\"configListenContexts\":[{" + ENTRY
                            + "\"md5\":\"\",\"outcome\":\"\",\"reason\":\"\"}]")));

    /** Declared as optional, because they have a second name or only some uses of a route need them. */
    private static final Set<String> NEEDED = Set.of(
            "namespaceId", "ids", "type", "group", "dataId", "serviceName", "ip", "port", "username", "password");

    private SampleRequests() {}

    /** Returns the parameters with which a route goes on to read {@code varied}. */
    static Map<String, String> parameters(Route route, String varied) {
        Map<String, String> values = new LinkedHashMap<>();
        for (Param<?> param : route.operation().parameters()) {
            String name = param.name();
            boolean required = param instanceof Param.Given<?> given && given.otherwise() == null;
            if (required || NEEDED.contains(name) || route.segmentOf(name) >= 0) {
                values.put(
                        name,
                        param.choices().isEmpty()
                                ? value(name, param.type())
                                : param.choices().get(0));
            }
        }
        if (route.method().equals("GET")) {
            // They would leave no rows for other filters.
            values.keySet().removeAll(Set.of("ids", "type"));
        }
        if (route.path().endsWith("/rewind")) {
            values.keySet().removeAll(Set.of("ids", "dataId", "group"));
        }
        if (route.path().endsWith("/gray") && varied.equals("content")) {
            values.put("percent", "1");
        }
        switch (varied) {
            case "groupName" -> values.remove("group");
            case "tenant" -> values.remove("namespaceId");
            case "addresses", "labels", "percent" -> values.put("grayName", NAME);
            default -> {}
        }
        return values;
    }

    private static String value(String name, Class<?> type) {
        return switch (name) {
            case "namespaceId", "otherNamespaceId" -> "public";
            case "group", "groupName" -> "DEFAULT_GROUP";
            case "clusterName" -> "DEFAULT";
            case "ip", "ipAddr", "hostName", "networks" -> "127.0.0.1";
            case "address" -> "127.0.0.1:1";
            case "port", "lastDirtyTimestamp", "nid", "ids" -> "1";
            case "metadata" -> "k=v";
            case "healthChecker" -> "{\"type\":\"NONE\"}";
            case "entry" -> "limitedUrlMap";
            case "status", "overriddenStatus", "value" -> "UP";
            case "@enabled" -> "true";
            case "opType" -> "I";
            case "encryptedDataKey", "expectedMd5" -> "";
            case "resource" -> "public:*:*";
            case "action" -> "r";
            case "type" -> "text";
            case "source" -> "ldap";
            case "logName" -> "core";
            case "logLevel" -> "INFO";
            case "key" -> "DEFAULT_GROUP@@" + NAME;
            case "Listening-Configs" -> NAME + "\2DEFAULT_GROUP\2outdated\1";
            default -> type == String.class ? NAME : type == Boolean.class ? "true" : "1";
        };
    }

    /** Returns a JSON body that has every field of a declared type. */
    static JsonNode body(String name, Type type) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        if (type instanceof ParameterizedType generic) {
            return generic.getRawType() == Map.class
                    ? nodes.objectNode().put("k", "v")
                    : nodes.arrayNode().add(body(name, generic.getActualTypeArguments()[0]));
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isArray()) {
            return nodes.arrayNode().add(body(name, plain.getComponentType()));
        }
        if (name.equals("delete")) {
            return nodes.booleanNode(false);
        }
        if (!plain.isRecord()) {
            return plain == String.class ? nodes.stringNode(value(name, plain)) : nodes.numberNode(1);
        }
        ObjectNode object = nodes.objectNode();
        for (RecordComponent component : plain.getRecordComponents()) {
            JsonProperty renamed = component.getAccessor().getAnnotation(JsonProperty.class);
            String field = renamed == null ? component.getName() : renamed.value();
            object.set(field, body(field, component.getGenericType()));
        }
        return object;
    }
}
