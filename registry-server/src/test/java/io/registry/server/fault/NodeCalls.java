package io.registry.server.fault;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * HTTP calls to nodes that may not be there.
 *
 * <p><b>Threading</b>: safe for use by any thread.
 */
final class NodeCalls {

    private static final Duration CONNECT_MAX = Duration.ofSeconds(1);
    private static final JsonMapper JSON = new JsonMapper();

    private final Http http =
            Http.at("").asAdministrator().ownConnections(client -> client.connectTimeout(CONNECT_MAX));

    /** What a node has answered; status 0, with the reason, where it has not. */
    record Answer(int status, String body) {

        /** Returns the {@code data} of an answer in the format of v2 and v3. */
        JsonNode data() {
            return JSON.readTree(body).required("data");
        }
    }

    /** Returns the body of a good answer, or the empty text for a call that fails in whatever way. */
    String send(String address, Duration max, String method, String path, Object... parameters) {
        Answer answer = exchange(address, max, method, path, parameters);
        return answer.status() == 200 ? answer.body() : "";
    }

    /**
     * Returns the answer, good or bad. The parameters of a POST go in its body, where they may be long. A single text in
     * their place is a JSON body.
     */
    Answer exchange(String address, Duration max, String method, String path, Object... parameters) {
        Http node = http.to("http://" + address + "/nacos").timeout(max);
        try {
            Response response;
            if (parameters.length == 1) {
                response = node.json(String.valueOf(parameters[0])).exchange(method, path);
            } else if (method.equals("POST")) {
                response = node.form(parameters).post(path);
            } else {
                response = node.exchange(method, path, parameters);
            }
            return new Answer(response.statusCode(), response.body());
        } catch (UncheckedIOException e) {
            return new Answer(0, String.valueOf(e.getCause()));
        }
    }

    /** Returns the addresses of a service that a node shows, each {@code ip:port}; fails where it does not answer. */
    Set<String> shown(String address, String service) {
        String list = send(address, Duration.ofSeconds(10), "GET", "/v1/ns/instance/list", "serviceName", service);
        if (list.isEmpty()) {
            throw new AssertionError(address + " does not say what it has of " + service);
        }
        Set<String> shown = new TreeSet<>();
        for (JsonNode host : JSON.readTree(list).required("hosts")) {
            shown.add(
                    host.required("ip").asString() + ":" + host.required("port").asInt());
        }
        return shown;
    }
}
