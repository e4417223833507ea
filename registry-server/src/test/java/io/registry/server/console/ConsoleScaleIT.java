package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console with 100,000 services, 200 streams and a reader that sleeps. Prints the figures of the manual. */
@Tag("console")
@Tag("long")
class ConsoleScaleIT {
    private static final int HOSTS = 100;
    private static final int SERVICES_PER_HOST = 1_000;
    private static final int BROWSERS = 200;
    private static final Duration ROUND = Duration.ofSeconds(20);

    private final List<Application> hosts = new CopyOnWriteArrayList<>();
    private int changes;

    @AfterEach
    void disconnect() {
        hosts.forEach(Application::close);
    }

    @Test
    void manyServicesAndManyBrowsers() throws InterruptedException {
        try (Chromium chromium = Chromium.launch();
                TestServer server = TestServer.forkWithHeap(2_048)) {
            AdminApi api = AdminApi.of(server);
            IntStream.range(0, HOSTS).parallel().forEach(host -> {
                Application application = Application.connect(api, "app-" + host, "127.0.0.1");
                hosts.add(application);
                IntStream.range(0, SERVICES_PER_HOST)
                        .forEach(i ->
                                application.publish("service-" + (host * SERVICES_PER_HOST + i), "127.8.0." + host));
                application.subscribe("service-" + host, "");
            });
            // The page asks for this first.
            api.get("admin/core/access/mode");
            for (String path : List.of(
                    "catalog",
                    "catalog?search=99999",
                    "catalog?sort=-instances",
                    "search?search=999",
                    "address?ip=127.8.0.7")) {
                System.out.println("figure: " + path + ", ms: "
                        + IntStream.range(0, 5)
                                .mapToObj(i -> millis(() -> api.get("admin/ns/" + path)))
                                .toList());
            }
            try (Tab tab = chromium.open(server, "en", "services")) {
                tab.sees("100,000 found").page().evaluate("""
                        window.slowest = 0;
                        new PerformanceObserver(list => list.getEntries().forEach(each => slowest = Math.max(slowest, each.duration)))
                            .observe({type: 'event', durationThreshold: 16})""");
                tab.page()
                        .locator("main input")
                        .first()
                        .pressSequentially("service-99999", new Locator.PressSequentiallyOptions().setDelay(170));
                tab.seesRow("service-", "service-99999");
                System.out.println("figure: slowest key, ms: " + tab.page().evaluate("slowest"));
            }
            measureStreams(api);
        }
    }

    private void measureStreams(AdminApi api) throws InterruptedException {
        System.out.println("figure: without streams, CPU ms/s: " + List.of(churn(api), churn(api)));
        List<AdminApi.Lines> streams =
                IntStream.range(0, BROWSERS).mapToObj(i -> api.watch(screen(i))).toList();
        streams.forEach(lines -> lines.await(0, "\"status\":200"));
        System.out.println("figure: with streams, CPU ms/s: "
                + List.of(churn(api), churn(api), churn(api), churn(api), churn(api), churn(api)));
        System.out.println("figure: change to line, ms: "
                + IntStream.range(0, 10)
                        .mapToObj(i -> millis(() -> {
                            api.register("service-" + i * 10, "127.9.9.9", "");
                            streams.get(i * 10).await(0, "127.9.9.9");
                        }))
                        .toList());
        assertThat(streams).noneMatch(lines -> lines.ended.isDone());
        streams.forEach(AdminApi.Lines::close);
        awaitStreams(api.server(), 0);
        System.out.println("figure: without streams again, CPU ms/s: " + churn(api));
    }

    /** Half of the browsers show a service of their own; the others are spread over five screens. */
    private static String[] screen(int browser) {
        String service = "?serviceName=service-" + browser;
        return switch (browser % 10) {
            case 1 ->
                new String[] {
                    "admin/core/state/summary",
                    "admin/core/state/problems",
                    "admin/ns/history?limit=6",
                    "admin/ns/drain/list"
                };
            case 3 -> new String[] {"admin/ns/catalog?search=" + browser};
            case 5 -> new String[] {"admin/ns/address?ip=127.8.0." + browser / 2, "admin/ns/drain/list"};
            case 7 -> new String[] {"admin/ns/consumers" + service};
            case 9 -> new String[] {"admin/ns/history" + service};
            default ->
                new String[] {
                    "admin/ns/catalog/service" + service,
                    "admin/ns/hold/list" + service,
                    "admin/ns/override/list" + service
                };
        };
    }

    /** Changes about ten watched services a second, and returns the server's CPU use. */
    private long churn(AdminApi api) throws InterruptedException {
        ProcessHandle process = ProcessHandle.of(api.server().pid()).orElseThrow();
        Duration before = process.info().totalCpuDuration().orElseThrow();
        for (long end = System.nanoTime() + ROUND.toNanos(); System.nanoTime() < end; changes++) {
            hosts.get(changes % HOSTS).publish("service-" + changes % BROWSERS, "127.9.0." + changes / BROWSERS);
            Thread.sleep(100);
        }
        return process.info().totalCpuDuration().orElseThrow().minus(before).toMillis() / ROUND.toSeconds();
    }

    @Test
    void aStreamEndsAtItsTimeoutOrWhenItIsNotRead() throws IOException {
        try (TestServer server = TestServer.start();
                Socket sleeper = new Socket()) {
            AdminApi api = AdminApi.of(server);
            assertThat(api.exchange("GET", AdminApi.watchPath("admin/ns/catalog") + "&timeoutSeconds=1")
                            .body())
                    .contains("pageItems");
            String service = "s".repeat(500);
            IntStream.range(0, 250).forEach(i -> api.register(service, "127.9.1." + i, ""));
            String[] calls = Collections.nCopies(8, "admin/ns/catalog/service?pageSize=500&serviceName=" + service)
                    .toArray(String[]::new);
            sleeper.setReceiveBufferSize(4_096);
            sleeper.connect(new InetSocketAddress(server.host(), server.port()));
            sleeper.getOutputStream()
                    .write(("GET /nacos/v3/" + AdminApi.watchPath(calls) + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            try (AdminApi.Lines awake = api.watch(calls[0])) {
                awaitStreams(server, 2);
                for (int i = 0; i < 10; i++) {
                    api.register(service, "127.9.2." + i, "");
                    awake.await(0, "127.9.2." + i);
                }
                awaitStreams(server, 1);
                assertThat(awake.ended).isNotDone();
            }
        }
    }

    private static void awaitStreams(TestServer server, int count) {
        Await.until(count + " streams", Duration.ofSeconds(90), () -> {
            try (InputStream in = server.url("/actuator/prometheus").toURL().openStream()) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                        .contains("\nregistry_change_streams " + count + ".0");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static long millis(Runnable task) {
        long start = System.nanoTime();
        task.run();
        return (System.nanoTime() - start) / 1_000_000;
    }
}
