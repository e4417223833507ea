package io.registry.server.testkit.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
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

/** The HTTP port of a node: its version, the lists of namespaces, services, instances, subscribers and connections, and the threshold. Lists have one page. Only 3.3 has a {@link Configuration}; before it, the list of entries is empty. */
final class HttpCalls implements HttpHandler {

    private final StandIn.Version version;
    private final Node node;
    private final Publications publications;
    private final Configuration configuration;

    HttpCalls(StandIn.Version version, Node node, Publications publications, Configuration configuration) {
        this.configuration = configuration;
        this.version = version;
        this.node = node;
        this.publications = publications;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath().replaceFirst("^/nacos", "");
            node.accessLog.add(exchange.getRequestURI().toString());
            Answer answer = answer(path, exchange);
            byte[] body = Node.JSON.writeValueAsBytes(answer.body());
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            // On an open connection, this server's two packets would wait for a delayed ACK.
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(answer.status() == 200 ? node.status(path) : answer.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Answer answer(String path, HttpExchange exchange) throws IOException {
        String call = exchange.getRequestMethod() + " " + path;
        Map<String, String> query = query(exchange);
        if (version == StandIn.Version.V2) {
            Object body = answerV2(call, query);
            return body == null ? unserved(path) : new Answer(200, body);
        }
        Answer answer = version == StandIn.Version.V3_3 ? answerV33(call, query, exchange.getRequestHeaders()) : null;
        answer = answer == null ? answerV3(call, query) : answer;
        return answer == null ? unserved(path) : answer;
    }

    private Answer unserved(String path) {
        int status = switch (version) {
            case V2 -> 404;
            case V3 -> path.matches("/v[12]/.*") ? 410 : 404;
            case V3_3 -> path.startsWith("/v1/ns/") ? 501 : 404;
        };
        return new Answer(status, Map.of("status", status, "path", "/nacos" + path));
    }

    /** Returns null where it answers as 3.0 does. */
    private @Nullable Answer answerV33(String call, Map<String, String> query, Headers headers) {
        if (call.equals("GET /v3/admin/core/state")) {
            return Answer.of(Map.of("version", "3.3.2"));
        }
        if (call.matches("POST /(v3/auth/user|v1/auth|v1/auth/users)/login")) {
            return new Answer(200, Map.of("accessToken", node.token(), "tokenTtl", 18_000));
        }
        boolean loggedIn = ("Bearer " + node.token()).equals(headers.getFirst("Authorization"))
                || node.token().equals(query.get("accessToken"));
        if (node.needsLogin && !loggedIn && call.contains(" /v3/")) {
            return Answer.refusal(403, 10_001);
        }
        return switch (call) {
            case "GET /v3/auth/user/list" -> Answer.page(List.of(Map.of("username", "nacos", "password", "a hash")));
            case "GET /v3/auth/role/list" -> Answer.page(List.of(Map.of("role", "ROLE_ADMIN", "username", "nacos")));
            case "GET /v3/auth/permission/list" -> Answer.page(List.of());
            case "GET /v3/admin/core/cluster/node/list" -> Answer.of(List.of(Map.of("state", "UP")));
            default -> configuration.answer(call, query, headers);
        };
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

    private @Nullable Answer answerV3(String call, Map<String, String> query) {
        Service service = service(query);
        return switch (call) {
            case "GET /v3/admin/core/state" -> Answer.of(Map.of("version", "3.0.3", "auth_enabled", "false"));
            case "GET /v3/admin/core/namespace/list" -> Answer.of(namespaces("public"));
            case "GET /v3/admin/core/loader/current" -> Answer.of(connections());
            case "GET /v3/admin/ns/service/list" -> Answer.page(services(service.namespace()));
            case "GET /v3/admin/ns/service" ->
                Answer.of(Map.of(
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
                Answer.of(clusters(service).getOrDefault(query.get("clusterName"), List.of()));
            case "GET /v3/admin/ns/service/subscribers" -> Answer.page(subscribers(service, service.name(), "appName"));
            case "GET /v3/admin/cs/config/list" -> Answer.page(List.of());
            case "PUT /v3/admin/ns/service" -> Answer.of(threshold(service, query));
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

    private String threshold(Service service, Map<String, String> query) {
        publications.threshold(service, Double.parseDouble(query.getOrDefault("protectThreshold", "0")));
        return "ok";
    }

    private static Service service(Map<String, String> query) {
        String[] name = query.getOrDefault("serviceName", "").split("@@", 2);
        String group = name.length == 2 ? name[0] : query.getOrDefault("groupName", "");
        return new Service(query.getOrDefault("namespaceId", ""), group, name[name.length - 1]);
    }

    /** Includes the fields of a form. */
    private static Map<String, String> query(HttpExchange exchange) throws IOException {
        Map<String, String> query = new HashMap<>();
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        for (String pair : (Objects.toString(exchange.getRequestURI().getRawQuery(), "") + "&" + form).split("&", -1)) {
            String[] parts = pair.split("=", 2);
            query.put(parts[0], parts.length == 2 ? URLDecoder.decode(parts[1], UTF_8) : "");
        }
        return query;
    }
}
