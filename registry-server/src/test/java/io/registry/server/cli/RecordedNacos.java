package io.registry.server.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Replays what one version of Nacos answered, behind a login. The recorded namespace, roles and users get the major
 * version as a suffix, so that all versions can be imported into one server. A list without a recording is empty, and
 * another such call gets status 500.
 */
final class RecordedNacos implements AutoCloseable {

    static final String PASSWORD = "the password at Nacos";

    private static final String TOKEN = "a.token";

    /** They choose a page, or filter by nothing. */
    private static final Set<String> IGNORED = Set.of("pageNo", "pageSize", "search", "username", "role");

    /** The requests that were no GET. */
    final List<String> writes = new CopyOnWriteArrayList<>();

    private final List<JsonNode> rows;
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    RecordedNacos(String version) throws IOException {
        try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream("/transfer/recorded.jsonl"))) {
            rows = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceAll(
                            "\"(dev|alice|bob|carol|reader|shop|all)(?<!\"show\":\"all)\\b", "\"$1" + version.charAt(0))
                    .lines()
                    .map(JsonMapper.shared()::readTree)
                    .filter(row -> row.path("server").asString().startsWith("nacos-" + version))
                    .toList();
        }
        server.createContext("/", this::answer);
        server.start();
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        Map<String, String> query = params(exchange.getRequestURI().getRawQuery());
        if (path.endsWith("/login")) {
            String form = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            boolean right = PASSWORD.equals(params(form).get("password"));
            send(exchange, right ? 200 : 403, right ? "{\"accessToken\":\"" + TOKEN + "\"}" : "user not found!");
        } else if (!exchange.getRequestMethod().equals("GET")) {
            writes.add(path);
            send(exchange, 500, "only reads are recorded");
        } else if (!path.endsWith("/state")
                && !("Bearer " + TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            send(exchange, 403, "user not found!");
        } else {
            replay(exchange, path, query);
        }
    }

    private void replay(HttpExchange exchange, String path, Map<String, String> query) throws IOException {
        // The second of three versions was not recorded, and so stands for one that has expired.
        query.replace("nid", "2", "999999");
        JsonNode row = find(path, query);
        if (row != null) {
            JsonNode body = row.path("body");
            send(exchange, row.path("status").asInt(), body.isString() ? body.asString() : body.toString());
        } else if (query.containsKey("pageNo")) {
            send(exchange, 200, "{\"totalCount\":0,\"pageItems\":[]}");
        } else if (path.endsWith("/instance/list")) {
            send(exchange, 200, "[]");
        } else if (path.endsWith("/console/namespaces")) {
            send(exchange, 200, "{\"namespaceDesc\":\"for trials\"}");
        } else {
            send(exchange, 500, "not recorded");
        }
    }

    private @Nullable JsonNode find(String path, Map<String, String> query) {
        for (JsonNode row : rows) {
            Map<String, String> recorded = new HashMap<>();
            row.path("query").forEachEntry((name, value) -> recorded.put(name, value.asString()));
            if (row.path("path").asString().equals(path) && essence(recorded).equals(essence(query))) {
                return row;
            }
        }
        return null;
    }

    /** The lists of entries were recorded for one group, which here stands for all. */
    private static Map<String, String> essence(Map<String, String> query) {
        Map<String, String> essence = new HashMap<>(query);
        essence.keySet().removeAll(IGNORED);
        essence.values().removeIf(String::isEmpty);
        if (!essence.containsKey("dataId") && !essence.containsKey("serviceName")) {
            essence.keySet().removeAll(Set.of("group", "groupName"));
        }
        return essence;
    }

    private static Map<String, String> params(@Nullable String encoded) {
        Map<String, String> params = new HashMap<>();
        for (String pair : encoded == null ? new String[0] : encoded.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            params.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return params;
    }

    /** Closes the connection, because on an open one this server's two packets would wait for a delayed ACK. */
    static void send(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Connection", "close");
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
