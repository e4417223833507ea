package io.registry.server.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated applications of every kind start at once behind one address, against a new server with one core. None is refused. */
@Tag("limits")
@Tag("long")
@Tag("alone")
class MixedColdStartIT {

    private static final String GROUP = "DEFAULT_GROUP";
    private static final String ENTRY = "shop.yaml";
    private static final String CONTENT = "limit: 5";
    private static final int SERVICES = 5_000;

    @AutoClose
    private final TestServer server = TestServer.forkWithHeap(512);

    private final Http http = server.http().anonymous().ownConnections();
    private final Queue<AutoCloseable> connections = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> applications = new ArrayList<>();
    private final CountDownLatch start = new CountDownLatch(1);

    @Test
    void noCallIsRefused() throws Exception {
        try {
            NamingClient estate = naming();
            for (int i = 0; i < SERVICES; i++) {
                succeeds(estate.register(service(i), "127.0.0.9", 20880));
            }
            succeeds(config().publish(ENTRY, CONTENT));
            add("1.x", 300, this::startOver1x);
            add("2.x", 100, this::startOver2x);
            add("Dubbo", 100, this::startDubbo);
            add("Eureka", 60, this::startEureka);
            add(
                    "Prometheus",
                    80,
                    i -> http.get(i % 2 == 0 ? "/prometheus" : "/prometheus/namespaceId/public/service/app" + i)
                            .ok());
            confineToOneCore();

            start.countDown();
            for (Thread application : applications) {
                application.join();
            }

            Map<String, Integer> counts = new TreeMap<>();
            failures.forEach(failure -> counts.merge(failure.replaceAll("\\d{4,}", "N"), 1, Integer::sum));
            assertThat(counts).isEmpty();
        } finally {
            for (AutoCloseable connection : connections) {
                connection.close();
            }
        }
    }

    private void add(String kind, int count, IntConsumer calls) {
        for (int i = 0; i < count; i++) {
            int number = i;
            Thread application = new Thread(() -> {
                Uninterruptibles.awaitUninterruptibly(start);
                calls.accept(number);
            });
            application.setUncaughtExceptionHandler((thread, failure) -> failures.add(kind + ": " + failure));
            application.setDaemon(true);
            application.start();
            applications.add(application);
        }
    }

    private void confineToOneCore() throws IOException {
        Program taskset = Program.assume("taskset");
        String pid = String.valueOf(server.pid());
        String core = Files.readString(Path.of("/proc", pid, "status"))
                .replaceFirst("(?s).*Cpus_allowed_list:\\s*(\\d+).*", "$1");
        assertThat(taskset.output("-a", "-p", "-c", core, pid)).contains("new affinity list: " + core);
    }

    private void startOver1x(int number) {
        http.get("/v1/cs/configs", "dataId", ENTRY, "group", GROUP).ok();
        var unused = http.header("Long-Pulling-Timeout", "30000")
                .form("Listening-Configs", String.join("\u0002", ENTRY, GROUP, ConfigOperator.md5(CONTENT)) + "\u0001")
                .start("POST", "/v1/cs/configs/listener")
                .thenAccept(poll -> {
                    if (poll.statusCode() != 200) {
                        failures.add("poll: " + poll);
                    }
                });
        http.post("/v1/ns/instance", "serviceName", "app" + number % 100, "ip", host(1, number), "port", 80)
                .ok();
        http.get("/v1/ns/service/list", "pageNo", 1, "pageSize", Integer.MAX_VALUE)
                .ok();
        http.get("/v1/ns/instance/list", "serviceName", service(number)).ok();
    }

    private void startOver2x(int number) {
        ConfigClient config = config();
        succeeds(config.query(ENTRY));
        succeeds(config.listen(ConfigOperator.md5(CONTENT), ENTRY));
        NamingClient naming = naming();
        succeeds(naming.register("app" + number, host(2, number), 80));
        succeeds(naming.list(1, Integer.MAX_VALUE));
        succeeds(naming.subscribe(service(number)));
    }

    /** A provider stores the definition and the mapping of each of its interfaces. */
    private void startDubbo(int number) {
        ConfigClient config = config();
        NamingClient naming = naming();
        for (int i = 10 * number; i < 10 * (number + 1); i++) {
            succeeds(config.publish("com.example.Service" + i + ":1.0.0::provider:app" + number, "x".repeat(4_000)));
            succeeds(config.publish("com.example.Service" + i, "app" + number));
            succeeds(naming.register(service(i), host(3, number), 20880));
            succeeds(naming.subscribe(service(SERVICES - 1 - i)));
        }
    }

    private void startEureka(int number) {
        Http json = http.headers("Accept", "application/json", "Accept-Encoding", "gzip");
        json.get("/eureka/apps").expect(200);
        String instance = """
                {"instance": {"instanceId": "%1$s", "app": "OLD%2$d", "hostName": "%1$s", "port": {"$": 80, "@enabled": "true"}}}""";
        json.header("Content-Type", "application/json")
                .body(BodyPublishers.ofString(instance.formatted(host(4, number), number)))
                .post("/eureka/apps/OLD" + number)
                .expect(204);
        json.get("/eureka/apps/delta").expect(200);
    }

    private NamingClient naming() {
        NamingClient client = NamingClient.on(server.port()).group(GROUP);
        connections.add(client);
        return client;
    }

    private ConfigClient config() {
        ConfigClient client = ConfigClient.on(server, GROUP);
        connections.add(client);
        return client;
    }

    private static void succeeds(Message answer) {
        assertThat(answer.resultCode()).as(() -> answer.text("message")).isEqualTo(200);
    }

    private static String service(int number) {
        return "providers:com.example.Service" + number + ":1.0.0:";
    }

    private static String host(int kind, int number) {
        return "127." + kind + "." + number / 250 + "." + (1 + number % 250);
    }
}
