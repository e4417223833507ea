package io.registry.server.e2e.naming;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.TestServer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * All protocols that register an instance. Each takes the same texts, by the names that they have in a form, and writes
 * them in its own way: in an address, a form, or JSON, as a text or as the bare number or truth word that it spells.
 */
final class Protocols implements AutoCloseable {

    /** The form parameters that name the service; a heartbeat leaves out what it has no place for. */
    static final List<String> OF_SERVICE = List.of("namespaceId", "groupName", "serviceName");

    private static final JsonMapper JSON = new JsonMapper();
    private static final Map<String, String> HEADERS = Map.of("app", "unknown");
    private static final Pattern LITERAL =
            Pattern.compile("true|false|-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");

    private final Http http;
    private final Random random;
    private final List<NamingClient> clients = new ArrayList<>();
    private final Map<String, Protocol> ephemeral = new LinkedHashMap<>();
    private final Map<String, Protocol> persistent = new LinkedHashMap<>();

    /** One protocol that registers instances. */
    interface Protocol {
        /** Registers an instance and returns null, or why it was refused. */
        @Nullable
        String register(Map<String, String> written);
    }

    Protocols(TestServer server, Random random) {
        this.http = server.http();
        this.random = random;
        for (String path :
                List.of("/v1/ns/instance", "/v2/ns/instance", "/v3/client/ns/instance", "/v3/admin/ns/instance")) {
            ephemeral.put(path, written -> refusal(form("POST", path, written)));
            persistent.put(path, written -> refusal(form("POST", path, with(written, "ephemeral", "false"))));
        }
        for (String path : List.of("/v1/ns/instance/beat", "/v2/ns/instance/beat")) {
            ephemeral.put(path, written -> refusal(form("PUT", path, beat(written))));
        }
        NamingClient single = client(server);
        ephemeral.put(
                "InstanceRequest",
                written -> refusal(send(single, "InstanceRequest", written, "\"instance\":" + instance(written))));
        NamingClient batch = client(server);
        ephemeral.put(
                "BatchInstanceRequest",
                written -> refusal(
                        send(batch, "BatchInstanceRequest", written, "\"instances\":[" + instance(written) + "]")));
        persistent.put(
                "PersistentInstanceRequest",
                written -> refusal(
                        send(single, "PersistentInstanceRequest", written, "\"instance\":" + instance(written))));
    }

    /** Returns the protocols for ephemeral instances, by name. */
    Map<String, Protocol> ephemeral() {
        return ephemeral;
    }

    /** Returns the protocols for persistent instances, by name. */
    Map<String, Protocol> persistent() {
        return persistent;
    }

    @Override
    public void close() {
        clients.forEach(NamingClient::close);
    }

    private NamingClient client(TestServer server) {
        NamingClient client = NamingClient.on(server.port());
        clients.add(client);
        return client;
    }

    private static Map<String, String> with(Map<String, String> written, String name, String value) {
        Map<String, String> all = new LinkedHashMap<>(written);
        all.put(name, value);
        return all;
    }

    /**
     * Writes each parameter into the address or into the body, at times another value behind it: the first one counts, and
     * the address before the body.
     */
    private Response form(String method, String path, Map<String, String> written) {
        StringJoiner query = new StringJoiner("&");
        StringJoiner body = new StringJoiner("&");
        grouped(written).forEach((name, value) -> {
            (random.nextBoolean() ? query : body).add(name + "=" + escaped(value));
            if (random.nextInt(8) == 0) {
                body.add(name + "=other");
            }
        });
        return http.body(Http.FORM, body.toString()).exchange(method, path + "?" + query);
    }

    /** Puts the group before the name: at times, and wherever the name would be taken for both. */
    private Map<String, String> grouped(Map<String, String> written) {
        String name = written.getOrDefault("serviceName", "");
        String group = written.getOrDefault("groupName", "");
        return name.isBlank() || !name.contains("@@") && !written.containsKey("beat") && random.nextBoolean()
                ? written
                : with(written, "serviceName", (group.isBlank() ? "DEFAULT_GROUP" : group) + "@@" + name);
    }

    private Map<String, String> beat(Map<String, String> written) {
        Map<String, String> form = new LinkedHashMap<>();
        StringJoiner beat = new StringJoiner(",", "{", "}");
        written.forEach((name, value) -> {
            if (OF_SERVICE.contains(name)) {
                form.put(name, value);
            } else {
                beat.add(json(name.equals("clusterName") ? "cluster" : name, value));
            }
        });
        form.put("beat", beat.toString());
        return form;
    }

    private Message send(NamingClient client, String type, Map<String, String> written, String instance) {
        StringJoiner body = new StringJoiner(",", "{", "}");
        OF_SERVICE.forEach(name -> {
            String value = written.get(name);
            if (value != null) {
                body.add(json(name.equals("namespaceId") ? "namespace" : name, value));
            }
        });
        body.add("\"type\":\"" + (type.startsWith("Batch") ? "batchRegisterInstance" : "registerInstance") + "\"");
        return client.connection().request(type, body.add(instance).toString(), HEADERS);
    }

    private String instance(Map<String, String> written) {
        StringJoiner instance = new StringJoiner(",", "{", "}");
        written.forEach((name, value) -> {
            if (!OF_SERVICE.contains(name)) {
                instance.add(json(name, value));
            }
        });
        return instance.toString();
    }

    private String json(String name, String value) {
        boolean bare = name.equals("metadata") || LITERAL.matcher(value).matches() && random.nextBoolean();
        return "\"" + name + "\":" + (bare ? value : ascii(JSON.writeValueAsString(value)));
    }

    private static @Nullable String refusal(Message answer) {
        assertThat(answer.errorCode()).as(answer.toString()).isNotEqualTo(500);
        return answer.resultCode() == 200 ? null : answer.text("message");
    }

    private static @Nullable String refusal(Response answer) {
        assertThat(answer.statusCode()).as(answer.body()).isIn(200, 400);
        if (answer.statusCode() == 200) {
            return null;
        }
        String body = answer.body();
        return body.startsWith("{\"") ? JSON.readTree(body).path("data").asString(body) : body;
    }

    /** Writes JSON with escapes for all that is not ASCII, by which half a surrogate pair can be sent. */
    static String ascii(String json) {
        StringBuilder text = new StringBuilder();
        json.chars().forEach(c -> text.append(c < 128 ? String.valueOf((char) c) : String.format("\\u%04x", c)));
        return text.toString();
    }

    /** Escapes a value for a form, half a surrogate pair as careless encoders do. */
    static String escaped(String value) {
        StringBuilder text = new StringBuilder();
        value.codePoints()
                .forEach(c -> text.append(
                        c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE
                                ? String.format("%%ED%%%02X%%%02X", 0x80 | c >> 6 & 0x3f, 0x80 | c & 0x3f)
                                : Http.encode(Character.toString(c))));
        return text.toString();
    }
}
