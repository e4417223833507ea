package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestServer;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls below {@code /nacos/v3/}, as one user. */
public record AdminApi(TestServer server, String authorization) {
    static final Duration WAIT = Duration.ofSeconds(30);
    private static final JsonMapper JSON = new JsonMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public static AdminApi of(TestServer server) {
        AdminApi basic = new AdminApi(server, Administrator.AUTHORIZATION);
        // A cluster creates its administrator and its token key in the background.
        String login = "auth/user/login?username=nacos&password=" + encode(Administrator.PASSWORD);
        Await.until(
                "the administrator", WAIT, () -> basic.exchange("POST", login).statusCode() == 200);
        return basic.as("nacos", Administrator.PASSWORD);
    }

    AdminApi as(String user, String password) {
        HttpResponse<String> login =
                exchange("POST", "auth/user/login?username=" + user + "&password=" + encode(password));
        return new AdminApi(server, login.headers().firstValue("Authorization").orElseThrow());
    }

    /** Creates a user whose role and password equal its name, with the right to discover a resource. */
    AdminApi reader(String name, String resource) {
        call("POST", "auth/user?username=" + name + "&password=" + name);
        call("POST", "auth/role?username=" + name + "&role=" + name);
        call("POST", "auth/permission?action=r&role=" + name + "&resource=" + resource);
        return as(name, name);
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    public HttpResponse<String> exchange(String method, String path) {
        return HTTP.sendAsync(request(method, path), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    /** Returns the envelope of a call that must succeed. */
    public JsonNode call(String method, String path) {
        HttpResponse<String> response = exchange(method, path);
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    public JsonNode get(String path) {
        return call("GET", path).required("data");
    }

    /** Returns the values of all fields with this name. */
    List<String> values(String path, String field) {
        return get(path).findValuesAsString(field);
    }

    void await(String path, String field, String... expected) {
        try {
            Await.until(path, WAIT, () -> values(path, field).equals(List.of(expected)));
        } catch (AssertionError e) {
            throw new AssertionError(field + " is not " + List.of(expected) + ": " + get(path), e);
        }
    }

    /** Registers an instance at port 80 that needs no heartbeats. */
    void register(String service, String ip, String more) {
        call(
                "POST",
                "client/ns/instance?serviceName=" + service + "&ip=" + ip + "&port=80" + more
                        + "&metadata=enableClientBeat%3Dtrue");
    }

    void remove(String service, String ip) {
        call("DELETE", "admin/ns/instance?serviceName=" + service + "&ip=" + ip + "&port=80");
    }

    static String watchPath(String... calls) {
        return Stream.of(calls)
                .map(call -> "call=" + encode("/v3/" + call))
                .collect(Collectors.joining("&", "admin/core/watch?", ""));
    }

    Lines watch(String... calls) {
        Lines lines = new Lines();
        var unused =
                HTTP.sendAsync(request("GET", watchPath(calls)), HttpResponse.BodyHandlers.fromLineSubscriber(lines));
        return lines;
    }

    private HttpRequest request(String method, String path) {
        return HttpRequest.newBuilder(server.url("/v3/" + path).normalize())
                .header("Authorization", authorization)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
    }

    /** What a change stream has sent. */
    static final class Lines implements Flow.Subscriber<String>, AutoCloseable {
        final List<JsonNode> received = new CopyOnWriteArrayList<>();
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

        void await(int call, String text) {
            Await.until(
                    "a line with " + text,
                    WAIT,
                    () -> received.stream()
                            .anyMatch(line -> line.path("call").asInt() == call
                                    && line.toString().contains(text)));
        }

        @Override
        public void onSubscribe(Flow.Subscription given) {
            subscription.complete(given);
            given.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(String line) {
            if (!line.isEmpty()) {
                received.add(JSON.readTree(line));
            }
        }

        @Override
        public void onError(Throwable failure) {
            ended.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            ended.complete(true);
        }

        @Override
        public void close() {
            var unused = subscription.thenAccept(Flow.Subscription::cancel);
        }
    }
}
