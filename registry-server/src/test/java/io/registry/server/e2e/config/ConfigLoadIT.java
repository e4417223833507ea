package io.registry.server.e2e.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The configuration at its intended sizes. Asserts the results, and prints the figures of the manual. */
@Tag("limits")
@Tag("long")
class ConfigLoadIT {
    private static final int ENTRIES = 20_000;
    private static final int LISTENERS = 10_000;
    private static final int POLLS = 8_000;
    private static final int SAMPLES = 2_000;
    private static final Duration SOON = Duration.ofMinutes(2);

    private static String text(int number) {
        return ("key=" + number + "\n").repeat(1_000).substring(0, 4_096);
    }

    private static void figure(String what, double value) {
        System.out.printf(Locale.ROOT, "figure: %s: %.2f%n", what, value);
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }

    private static void percentiles(String what, List<Double> millis) {
        List<Double> sorted = millis.stream().sorted().toList();
        figure(what + ", p50 ms", sorted.get(sorted.size() / 2));
        figure(what + ", p99 ms", sorted.get(sorted.size() * 99 / 100));
    }

    /** Sends a request for each entry, 50 at a time. */
    private static void forAll(
            ConfigClient client, String type, IntFunction<String> body, BiConsumer<Integer, Message> check) {
        long begun = System.nanoTime();
        for (int from = 0; from < ENTRIES; from += 50) {
            IntStream.range(from, from + 50)
                    .mapToObj(i -> client.connection()
                            .requestAsync(type, body.apply(i))
                            .thenAccept(answer -> check.accept(i, answer)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        figure(type + " per second", ENTRIES * 1e3 / millisSince(begun));
    }

    @Test
    void twentyThousandEntriesSurviveAKillAndAStop() {
        try (TestServer server = TestServer.forkWithHeap(1_024)) {
            long empty = server.heapAfterCollection();
            try (ConfigClient client = ConfigClient.on(server, "G")) {
                forAll(
                        client,
                        "ConfigPublishRequest",
                        i -> client.body("e" + i, "content", text(i)),
                        (i, answer) ->
                                assertThat(answer.resultCode()).as("%s", answer).isEqualTo(200));
            }
            server.kill();
            restartAndRead(server, "start after a kill, ms");
            long begun = System.nanoTime();
            server.stop();
            figure("stop, ms", millisSince(begun));
            restartAndRead(server, "start after a stop, ms");
            figure("heap bytes per entry", (server.heapAfterCollection() - empty) / (double) ENTRIES);
        }
    }

    private static void restartAndRead(TestServer server, String what) {
        long begun = System.nanoTime();
        server.restart();
        try (ConfigClient client = ConfigClient.on(server, "G")) {
            Await.until("loaded", SOON, () -> client.query("absent").errorCode() == 300);
            figure(what, millisSince(begun));
            forAll(
                    client,
                    "ConfigQueryRequest",
                    i -> client.body("e" + i),
                    (i, answer) -> assertThat(answer.text("content")).isEqualTo(text(i)));
        }
    }

    @Test
    void everyChangeReachesAListenerOnAnotherMember() {
        try (TestCluster cluster = TestCluster.fork(3);
                ConfigClient a = ConfigClient.on(cluster.node(0), "G");
                ConfigClient b = ConfigClient.on(cluster.node(1), "G");
                ConfigClient c = ConfigClient.on(cluster.node(2), "G")) {
            List<ConfigClient> clients = List.of(a, b, c);
            Await.until("writable", SOON, () -> a.publish("first", "x").resultCode() == 200);
            IntStream.range(0, 3).forEach(i -> clients.get((i + 1) % 3).listen("", "e" + i));
            List<Double> publish = new ArrayList<>();
            List<Double> notify = new ArrayList<>();
            List<Double> query = new ArrayList<>();
            for (int i = 0; i < 2 * SAMPLES; i++) {
                ConfigClient listener = clients.get((i + 1) % 3);
                String text = text(i);
                long begun = System.nanoTime();
                clients.get(i % 3).publish("e" + i % 3, text);
                publish.add(millisSince(begun));
                notify.add((listener.awaitChange().atNanos() - begun) / 1e6);
                begun = System.nanoTime();
                Message found = listener.query("e" + i % 3);
                query.add(millisSince(begun));
                assertThat(found.text("content")).isEqualTo(text);
            }
            Map.of("publish", publish, "publish to listener", notify, "query", query)
                    .forEach((what, all) -> percentiles(what, all.subList(SAMPLES, all.size())));
        }
    }

    @Test
    void tenThousandListenersAreNotifiedWhileInstancesRegister() {
        List<ConfigClient> listeners = new ArrayList<>();
        try (TestServer server = TestServer.forkWithHeap(
                        1_024,
                        // All listeners pause together when this JVM collects garbage, and none of them reconnects.
                        "--registry.connection.probe-wait=1m",
                        "--registry.limits.connections=11000",
                        "--registry.limits.connections-per-address=11000",
                        "--registry.limits.connections-per-application=11000");
                ConfigClient writer = ConfigClient.on(server, "G")) {
            Http http = server.http().ownConnections();
            Runnable register = () -> http.post("/v1/ns/instance", "serviceName", "s", "ip", "127.0.0.1", "port", 80)
                    .ok();
            IntStream.range(0, 200).forEach(i -> register.run());
            long empty = server.heapAfterCollection();
            IntStream.range(0, LISTENERS).forEach(i -> listeners.add(ConfigClient.on(server, "G")));
            long connected = server.heapAfterCollection();
            listeners.forEach(listener -> listener.listen("", "a"));
            figure("heap bytes per connection", (connected - empty) / (double) LISTENERS);
            figure("heap bytes per listener", (server.heapAfterCollection() - connected) / (double) LISTENERS);
            Set<ConfigClient> notified = ConcurrentHashMap.newKeySet();
            listeners.forEach(listener -> listener.connection().handPushesTo(push -> {
                if (push.type().equals(ConfigClient.CHANGE)) {
                    notified.add(listener);
                }
            }));
            for (int round = 0; round < 5; round++) {
                notified.clear();
                long begun = System.nanoTime();
                var published = writer.connection()
                        .requestAsync("ConfigPublishRequest", writer.body("a", "content", text(round)));
                List<Double> registrations = new ArrayList<>();
                Await.until("all are notified", SOON, () -> {
                    long at = System.nanoTime();
                    register.run();
                    registrations.add(millisSince(at));
                    return notified.size() == LISTENERS;
                });
                figure("all listeners notified, ms", millisSince(begun));
                figure("slowest registration meanwhile, ms", Collections.max(registrations));
                assertThat(published.join().resultCode()).isEqualTo(200);
            }
        } finally {
            listeners.forEach(listener -> listener.connection().abandon());
        }
    }

    @Test
    void thousandsOfLongPollsAreHeldAndAnswered() throws IOException {
        byte[] request =
                "POST /nacos/v1/cs/configs/listener?Listening-Configs=a%02G%02%01 HTTP/1.1\r\nHost: localhost\r\nLong-Pulling-Timeout: 60000\r\nConnection: close\r\n\r\n"
                        .getBytes(StandardCharsets.US_ASCII);
        List<Socket> polls = new ArrayList<>();
        try (TestServer server = TestServer.forkWithHeap(4_500, "--registry.limits.http-connections=16384");
                ConfigClient writer = ConfigClient.on(server, "G")) {
            Http http = server.http().ownConnections();
            long empty = server.heapAfterCollection();
            while (polls.size() < POLLS) {
                Socket socket = new Socket(server.host(), server.port());
                polls.add(socket);
                socket.setSoTimeout((int) SOON.toMillis());
                socket.getOutputStream().write(request);
                if (polls.size() % 50 == 0) {
                    // Queues behind the polls, and shows that they hold no thread.
                    http.get("/v1/cs/health").ok();
                }
            }
            double each = (server.heapAfterCollection() - empty) / (double) POLLS;
            figure("heap bytes per long poll", each);
            // The limits count 84 KB, so a Tomcat that takes much more would let polls exhaust the heap.
            assertThat(each).isLessThan(96 * 1024);
            long begun = System.nanoTime();
            writer.publish("a", "x");
            for (Socket poll : polls) {
                assertThat(new String(poll.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                        .endsWith("a%02G%01\n");
            }
            figure("all polls answered, ms", millisSince(begun));
        } finally {
            for (Socket poll : polls) {
                poll.close();
            }
        }
    }
}
