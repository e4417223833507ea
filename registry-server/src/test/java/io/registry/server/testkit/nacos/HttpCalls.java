package io.registry.server.testkit.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The HTTP port of a node: its version, the lists of namespaces, services, instances, subscribers and connections, and the threshold. Lists have one page, and that of entries is empty. */
final class HttpCalls implements HttpHandler {

    private final StandIn.Version version;
    private final Node node;
    private final Publications publications;

    HttpCalls(StandIn.Version version, Node node, Publications publications) {
        this.version = version;
        this.node = node;
        this.publications = publications;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath().replaceFirst("^/nacos", "");
            node.accessLog.add(exchange.getRequestURI().toString());
            String call = exchange.getRequestMethod() + " " + path;
            Map<String, String> query = query(exchange);
            Object answer = version == StandIn.Version.V2 ? answerV2(call, query) : answerV3(call, query);
            int unserved = version == StandIn.Version.V3 && path.matches("/v[12]/.*") ? 410 : 404;
            byte[] body =
                    Node.JSON.writeValueAsBytes(answer == null ? Map.of("status", unserved, "path", path) : answer);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            int served = node.status(path);
            exchange.sendResponseHeaders(answer == null ? unserved : served, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private @Nullable Object answerV2(String call, Map<String, String> query) {
        Service service = service(query);
        return switch (call) {
            case "GET /v1/console/server/state" -> Map.of("version", "2.5.1", "auth_enabled", "false");
            case "GET /v1/console/namespaces" -> Map.of("code", 200, "data", namespaces(""));
            case "GET /v2/core/loader/current" -> connections();
            case "GET /v1/ns/service/names" ->
                Map.of(
                        "count",
                        node.services().size(),
                        "META-INF/services",
                        node.services().stream()
                                .collect(Collectors.groupingBy(
                                        Service::namespace,
                                        Collectors.mapping(Service::grouped, Collectors.toList()))));
            case "GET /v1/ns/catalog/services" -> {
                List<?> services = services(service.namespace());
                yield Map.of("count", services.size(), "serviceList", services);
            }
            case "GET /v1/ns/catalog/service" ->
                Map.of(
                        "service",
                        Map.of("name", service.name(), "groupName", service.group()),
                        "clusters",
                        clusters(service).keySet().stream()
                                .map(name -> Map.of("name", name))
                                .toList());
            case "GET /v1/ns/catalog/instances" -> {
                List<?> instances = clusters(service).getOrDefault(query.get("clusterName"), List.of());
                yield Map.of("count", instances.size(), "list", instances);
            }
            case "GET /v1/ns/service/subscribers" -> {
                List<?> subscribers = subscribers(service, service.grouped(), "app");
                yield Map.of("count", subscribers.size(), "subscribers", subscribers);
            }
            case "POST /v1/auth/login", "POST /v1/auth/users/login" ->
                Map.of("accessToken", node.token(), "tokenTtl", 18_000);
            case "GET /v1/cs/configs" -> Map.of("totalCount", 0, "pageItems", List.of());
            case "PUT /v1/ns/service" -> threshold(service, query);
            default -> null;
        };
    }

    private @Nullable Object answerV3(String call, Map<String, String> query) {
        Service service = service(query);
        return switch (call) {
            case "GET /v3/admin/core/state" -> result(Map.of("version", "3.0.3", "auth_enabled", "false"));
            case "GET /v3/admin/core/namespace/list" -> result(namespaces("public"));
            case "GET /v3/admin/core/loader/current" -> result(connections());
            case "GET /v3/admin/ns/service/list" -> page(services(service.namespace()));
            case "GET /v3/admin/ns/service" ->
                result(Map.of(
                        "serviceName",
                        service.name(),
                        "groupName",
                        service.group(),
                        "ephemeral",
                        true,
                        "clusterMap",
                        clusters(service).keySet().stream()
                                .collect(Collectors.toMap(name -> name, name -> Map.of("clusterName", name)))));
            case "GET /v3/admin/ns/instance/list" ->
                result(clusters(service).getOrDefault(query.get("clusterName"), List.of()));
            case "GET /v3/admin/ns/service/subscribers" -> page(subscribers(service, service.name(), "appName"));
            case "GET /v3/admin/cs/config/list" -> page(List.of());
            case "PUT /v3/admin/ns/service" -> result(threshold(service, query));
            default -> null;
        };
    }

    /** No other namespace was ever created. */
    private static List<Map<String, String>> namespaces(String idOfPublic) {
        return List.of(Map.of("namespace", idOfPublic, "namespaceShowName", "public"));
    }

    private ObjectNode connections() {
        ObjectNode all = Node.JSON.createObjectNode();
        node.clients()
                .forEach((address, client) -> all.putObject(address.toString())
                        .putObject("metaInfo")
                        .put("appName", client.app)
                        .put("clientIp", client.ip)
                        .putObject("labels")
                        .put("source", "sdk")
                        .put("module", "naming"));
        return all;
    }

    private List<ObjectNode> services(String namespace) {
        return node.services().stream()
                .filter(service -> service.namespace().equals(namespace))
                .map(service -> Node.JSON
                        .createObjectNode()
                        .put("name", service.name())
                        .put("groupName", service.group())
                        .put("ipCount", node.instances(service).size())
                        .put(
                                "healthyInstanceCount",
                                node.instances(service).stream()
                                        .filter(Node::isHealthy)
                                        .count()))
                .toList();
    }

    private Map<String, List<ObjectNode>> clusters(Service service) {
        return node.instances(service).stream()
                .collect(Collectors.groupingBy(
                        instance -> instance.get("clusterName").asString()));
    }

    /** Unlike Nacos, it does not ask the other nodes. */
    private List<Map<String, String>> subscribers(Service service, String name, String appField) {
        return node.subscribers(service).stream()
                .map(client -> Map.of(
                        "groupName",
                        service.group(),
                        "serviceName",
                        name,
                        "ip",
                        client.ip,
                        "agent",
                        client.agent,
                        appField,
                        client.app))
                .toList();
    }

    private static Map<String, Object> page(List<?> items) {
        return result(Map.of("totalCount", items.size(), "pageNumber", 1, "pagesAvailable", 1, "pageItems", items));
    }

    private String threshold(Service service, Map<String, String> query) {
        publications.threshold(service, Double.parseDouble(query.getOrDefault("protectThreshold", "0")));
        return "ok";
    }

    private static Map<String, Object> result(Object data) {
        return Map.of("code", 0, "message", "success", "data", data);
    }

    private static Service service(Map<String, String> query) {
        String[] name = query.getOrDefault("serviceName", "").split("@@", 2);
        String group = name.length == 2 ? name[0] : query.getOrDefault("groupName", "");
        return new Service(query.getOrDefault("namespaceId", ""), group, name[name.length - 1]);
    }

    private static Map<String, String> query(HttpExchange exchange) {
        Map<String, String> query = new HashMap<>();
        for (String pair :
                Objects.toString(exchange.getRequestURI().getRawQuery(), "").split("&", -1)) {
            String[] parts = pair.split("=", 2);
            query.put(parts[0], parts.length == 2 ? URLDecoder.decode(parts[1], UTF_8) : "");
        }
        return query;
    }
}
