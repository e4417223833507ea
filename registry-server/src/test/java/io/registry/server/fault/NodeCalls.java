package io.registry.server.fault;

import io.registry.server.testkit.Administrator;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.StringJoiner;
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

    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(CONNECT_MAX).build();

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
        StringJoiner form = new StringJoiner("&");
        for (int i = 0; i + 1 < parameters.length; i += 2) {
            form.add(
                    parameters[i] + "=" + URLEncoder.encode(String.valueOf(parameters[i + 1]), StandardCharsets.UTF_8));
        }
        boolean json = parameters.length == 1;
        boolean inBody = json || method.equals("POST");
        HttpRequest request = Administrator.request(
                        URI.create("http://" + address + "/nacos" + path + (inBody ? "" : "?" + form)))
                .header("Content-Type", json ? "application/json" : "application/x-www-form-urlencoded")
                .method(
                        method,
                        inBody
                                ? HttpRequest.BodyPublishers.ofString(String.valueOf(json ? parameters[0] : form))
                                : HttpRequest.BodyPublishers.noBody())
                .timeout(max)
                .build();
        try {
            HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            return new Answer(answer.statusCode(), answer.body());
        } catch (IOException e) {
            return new Answer(0, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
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
