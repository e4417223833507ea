package io.registry.server.console;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestServer;
import java.net.http.HttpResponse;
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

    public static AdminApi of(TestServer server) {
        AdminApi basic = new AdminApi(server, Administrator.AUTHORIZATION);
        // A cluster creates its administrator and its token key in the background.
        String login = "auth/user/login?username=nacos&password=" + Http.encode(Administrator.PASSWORD);
        Await.until(
                "the administrator", WAIT, () -> basic.exchange("POST", login).statusCode() == 200);
        return basic.as("nacos", Administrator.PASSWORD);
    }

    AdminApi as(String user, String password) {
        return new AdminApi(server, "Bearer " + server.http().login(user, password));
    }

    /** Creates a user whose role and password equal its name, with the right to discover a resource. */
    AdminApi reader(String name, String resource) {
        http().newUser(name, resource, "r");
        return as(name, name);
    }

    public Response exchange(String method, String path) {
        return http().exchange(method, resolve(path));
    }

    /** Returns the envelope of a call that must succeed. */
    public JsonNode call(String method, String path) {
        return exchange(method, path).expect(200).json();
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
                .map(call -> "call=" + Http.encode("/v3/" + call))
                .collect(Collectors.joining("&", "admin/core/watch?", ""));
    }

    Lines watch(String... calls) {
        Lines lines = new Lines();
        var unused =
                http().stream("GET", resolve(watchPath(calls)), HttpResponse.BodyHandlers.fromLineSubscriber(lines));
        return lines;
    }

    Http http() {
        return server.http().header("Authorization", authorization);
    }

    /** A path may leave {@code /v3/} by {@code ../}. */
    private static String resolve(String path) {
        return path.startsWith("../") ? path.substring(2) : "/v3/" + path;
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
