package io.registry.server.testkit;

import io.registry.server.testkit.Http.Response;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One of several that write persistent state at once: instances, overrides and namespaces of its own, one after another,
 * until a write is not acknowledged. It knows what the server has to have afterwards.
 */
public final class PersistentWriter {

    private static final int THINGS = 8;
    private static final String ABSENT = "absent";

    private final int number;
    private final String service;
    private final Random random;

    /** What was acknowledged last, by thing. */
    private final Map<String, String> acknowledged = new LinkedHashMap<>();

    /** What was asked for last and not acknowledged: a thing and what it was to become. */
    private @Nullable String unknownThing;

    private @Nullable String unknownValue;

    public PersistentWriter(int number, long seed) {
        this.number = number;
        this.service = "writer-" + number;
        this.random = new Random(seed * 31 + number);
        for (int i = 0; i < THINGS; i++) {
            acknowledged.put("instance " + i, ABSENT);
            acknowledged.put("namespace " + i, ABSENT);
            acknowledged.put("override " + i, "");
        }
    }

    /** Makes the instances that overrides are about. */
    public void prepare(TestServer server) {
        Http http = server.http();
        for (int i = 0; i < THINGS; i++) {
            http.post("/v1/ns/instance", instance(ip(100 + i))).ok();
        }
    }

    /** Writes until a write is not acknowledged, or it is time to stop. */
    public void write(TestServer server, AtomicInteger count, BooleanSupplier stop) {
        Http http = server.http();
        List<String> things = new ArrayList<>(acknowledged.keySet());
        while (!stop.getAsBoolean()) {
            String thing = things.get(random.nextInt(things.size()));
            String before = acknowledged.get(thing);
            boolean remove = !thing.startsWith("override") && !ABSENT.equals(before) && random.nextInt(3) == 0;
            String after = remove ? ABSENT : "v" + random.nextInt(1_000);
            unknownThing = thing;
            unknownValue = after;
            try {
                Response answer = set(http, thing, ABSENT.equals(before), after);
                if (answer.statusCode() != 200) {
                    return;
                }
            } catch (RuntimeException e) {
                // The connection has ended with the server.
                return;
            }
            acknowledged.put(thing, after);
            unknownThing = null;
            count.incrementAndGet();
        }
    }

    private Response set(Http http, String thing, boolean isNew, String value) {
        String what = thing.substring(0, thing.indexOf(' '));
        int i = Integer.parseInt(thing.substring(what.length() + 1));
        String id = service + "-" + i;
        return switch (what) {
            case "instance" ->
                http.exchange(
                        value.equals(ABSENT) ? "DELETE" : "POST",
                        "/v1/ns/instance",
                        instance(ip(i), "metadata", "{\"v\":\"" + value + "\"}"));
            case "override" ->
                http.put("/v1/ns/instance", instance(ip(100 + i), "metadata", "{\"v\":\"" + value + "\"}"));
            default ->
                value.equals(ABSENT)
                        ? http.delete("/v1/console/namespaces", "namespaceId", id)
                        : isNew
                                ? http.post("/v1/console/namespaces", "customNamespaceId", id, "namespaceName", value)
                                : http.put("/v1/console/namespaces", "namespace", id, "namespaceShowName", value);
        };
    }

    /** Compares what the server has with what it has to have; what it has is the beginning of the next round. */
    public void check(TestServer server) {
        String difference = difference(server);
        if (!difference.isEmpty()) {
            throw new AssertionError(difference + "\n" + server.log());
        }
    }

    /** Returns in words how the server differs from what it has to have; empty where it does not. */
    public String difference(TestServer server) {
        Map<String, String> actual = read(server);
        for (Map.Entry<String, String> thing : acknowledged.entrySet()) {
            String is = actual.getOrDefault(thing.getKey(), ABSENT);
            boolean attempted = thing.getKey().equals(unknownThing) && is.equals(unknownValue);
            if (!is.equals(thing.getValue()) && !attempted) {
                return service + ": " + thing.getKey() + " is " + is + " (acknowledged: " + thing.getValue()
                        + "; not acknowledged: " + unknownThing + " " + unknownValue + ")";
            }
        }
        acknowledged.putAll(actual);
        unknownThing = null;
        return "";
    }

    private Map<String, String> read(TestServer server) {
        Http http = server.http();
        Map<String, String> actual = new LinkedHashMap<>();
        acknowledged.keySet().forEach(thing -> actual.put(thing, thing.startsWith("override") ? "" : ABSENT));
        JsonNode list = http.get("/v1/ns/instance/list", "serviceName", service)
                .expect(200)
                .json();
        for (JsonNode host : list.get("hosts")) {
            String ip = host.get("ip").asString();
            int i = Integer.parseInt(ip.substring(ip.lastIndexOf('.') + 1));
            JsonNode value = host.get("metadata").get("v");
            actual.put(i < 100 ? "instance " + i : "override " + (i - 100), value == null ? "" : value.asString());
        }
        JsonNode namespaces = http.get("/v1/console/namespaces").expect(200).json();
        for (JsonNode namespace : namespaces.get("data")) {
            String id = namespace.get("namespace").asString();
            if (id.startsWith(service + "-")) {
                actual.put(
                        "namespace " + id.substring(service.length() + 1),
                        namespace.get("namespaceShowName").asString());
            }
        }
        return actual;
    }

    private Object[] instance(String ip, Object... more) {
        List<Object> parameters =
                new ArrayList<>(List.of("serviceName", service, "ip", ip, "port", 80, "ephemeral", false));
        parameters.addAll(List.of(more));
        return parameters.toArray();
    }

    private String ip(int i) {
        return "10.0." + number + "." + i;
    }
}
