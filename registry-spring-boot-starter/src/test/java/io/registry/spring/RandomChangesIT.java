package io.registry.spring;

import static io.registry.spring.Applications.await;
import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestClient;

/** Random edits, deletions, bad texts, nested imports and outages, while threads call a gateway and its beans. */
@Tag("spring")
class RandomChangesIT extends WithImports {

    private static final String IMPORTS = "registry:main.yaml,optional:registry:extra.yaml";
    private static final List<String> ENTRIES = List.of("main.yaml", "main-default.yaml", "extra.yaml", "nested.yaml");
    private static final List<String> SERVICES = List.of("stock", "billing");

    /** Each text gives its number to both values, so a mixture shows. */
    static class Pair {
        private volatile int left = -1;
        private volatile int right = -1;
        private volatile Map<String, Integer> marks = new LinkedHashMap<>();

        public void setLeft(int left) {
            this.left = left;
        }

        public void setRight(int right) {
            this.right = right;
        }

        public Map<String, Integer> getMarks() {
            return marks;
        }

        public void setMarks(Map<String, Integer> marks) {
            this.marks = marks;
        }

        public List<Integer> values() {
            return List.of(left, right);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Gateway {

        @Bean
        @ConfigurationProperties("steady")
        Pair steady() {
            return new Pair();
        }

        @Bean
        @ConfigurationProperties("plain")
        Pair plain() {
            return new Pair();
        }

        @Bean
        @RefreshScope
        @ConfigurationProperties("first")
        Pair first() {
            return new Pair();
        }

        @Bean
        @RefreshScope
        @ConfigurationProperties("second")
        Pair second() {
            return new Pair();
        }
    }

    private final Map<String, String> good = new HashMap<>();
    private final Set<Integer> published = ConcurrentHashMap.newKeySet();
    private final Set<String> wrong = ConcurrentHashMap.newKeySet();
    private final AtomicInteger calls = new AtomicInteger();
    private final ScheduledExecutorService callers = new ScheduledThreadPoolExecutor(4);
    private final List<HttpServer> services = new ArrayList<>();
    private final RestClient http = RestClient.create();

    @Test
    void callersSeeOnlyPublishedValuesAndTheEndEqualsARestart() throws Exception {
        run(1, 40, 1);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {2, 3, 4, 5, 6})
    void longerRunsShowOnlyPublishedValuesAndEndEqualToARestart(long seed) throws Exception {
        run(seed, 150, 3);
    }

    private void run(long seed, int steps, int outages) throws Exception {
        RegistryClient client = RegistryClient.builder()
                .serverAddr(SERVER.serverAddr())
                .namespace(namespace)
                .redoInterval(Duration.ofMillis(200))
                .cacheDirectory(directory.resolve("editor"));
        try (NamingService naming = client.build();
                ConfigService editor = client.buildConfig()) {
            for (String service : SERVICES) {
                naming.registerInstance(service, "127.0.0.1", serve(service));
            }
            Random random = new Random(seed);
            editWell(editor, "main.yaml", random, 0);
            App app = startApplication(true);
            String port = Applications.port(app.context());
            await(
                    "routes",
                    () -> SERVICES.stream().allMatch(each -> call(port, each).startsWith("200")));
            startCallers(app, port);

            for (int step = 1; step <= steps; step++) {
                if (step % (steps / (outages + 1) + 1) == 0) {
                    SERVER.cut();
                    await("disconnected", () -> !naming.status().healthy());
                    awaitCalls();
                    SERVER.mend();
                    await("connected", () -> naming.status().healthy());
                }
                edit(editor, random, step);
                awaitCalls();
            }
            // A start needs good texts.
            ENTRIES.forEach(entry -> write(editor, entry, good.getOrDefault(entry, "")));

            Map<String, Object> restarted = state(startApplication(false));
            await("equal to a restart: " + restarted, () -> state(app).equals(restarted));
            app.awaitHeldBack("nothing");
            callers.shutdown();
            assertThat(callers.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
            assertThat(wrong).as("seed %s", seed).isEmpty();
            assertThat(logs.with("has changed")).isNotEmpty();

            app.context().getBean(ContextRefresher.class).refresh();
            assertThat(state(app)).isEqualTo(restarted);
            await("routes after a manual refresh", () -> call(port, "stock").equals("200 stock /items"));
            assertThat(call(port, "billing")).isEqualTo("200 billing /items");
        } finally {
            callers.shutdownNow();
            services.forEach(server -> server.stop(0));
        }
    }

    private App startApplication(boolean gateway) {
        return start(
                application -> {
                    application.addPrimarySources(List.of(Gateway.class));
                    application.setWebApplicationType(gateway ? WebApplicationType.REACTIVE : WebApplicationType.NONE);
                },
                IMPORTS,
                // With equal settings, the two would share one client and what it knows.
                "registry.client.cache.directory=" + directory.resolve(gateway ? "running" : "restarted"),
                "server.port=0",
                "server.address=127.0.0.1",
                "registry.registration.enabled=false",
                "spring.cloud.gateway.server.webflux.enabled=" + gateway,
                "spring.cloud.gateway.server.webflux.discovery.locator.enabled=" + gateway);
    }

    private void edit(ConfigService editor, Random random, int step) {
        String entry = ENTRIES.get(random.nextInt(ENTRIES.size()));
        switch (random.nextInt(8)) {
            case 0 -> {
                write(editor, entry, "");
                if (!entry.equals("main.yaml")) {
                    good.remove(entry);
                }
            }
            case 1 -> write(editor, entry, text(entry, random, step) + "broken: [");
            // The other values of this text are not noted as published, since no caller may ever see them.
            case 2 -> write(editor, entry, text(entry, random, step) + "second.marks.bad: many\n");
            default -> editWell(editor, entry, random, step);
        }
    }

    private void editWell(ConfigService editor, String entry, Random random, int step) {
        published.add(step);
        String text = text(entry, random, step);
        good.put(entry, text);
        write(editor, entry, text);
    }

    private static String text(String entry, Random random, int step) {
        StringBuilder text = new StringBuilder("unrelated: " + step + "\n");
        if (entry.equals("main.yaml")) {
            text.append("steady: {left: 7, right: 7}\n");
            if (random.nextBoolean()) {
                text.append("spring.config.import: optional:registry:nested.yaml\n");
            }
        }
        for (String bean : List.of("plain", "first", "second")) {
            if (random.nextBoolean()) {
                text.append("%s: {left: %d, right: %d, marks: {m%d: 1}}\n".formatted(bean, step, step, step));
            }
        }
        return text.toString();
    }

    /** An empty text deletes the entry. */
    private static void write(ConfigService editor, String entry, String text) {
        if (text.isEmpty()) {
            editor.removeConfig(entry, "");
        } else {
            editor.publishConfig(entry, "", text, "text");
        }
    }

    private void startCallers(App app, String port) {
        published.add(-1);
        watch("steady", () -> pair(app, "steady").values(), List.of(7, 7)::equals);
        watch("plain", () -> pair(app, "plain").values(), published::containsAll);
        for (String scoped : List.of("first", "second")) {
            watch(
                    scoped,
                    () -> pair(app, scoped).values(),
                    seen -> published.containsAll(seen) && seen.get(0).equals(seen.get(1)));
        }
        for (String service : SERVICES) {
            // After an outage the registry may list a service late, so a call may fail.
            watch(
                    service,
                    () -> call(port, service),
                    seen -> !seen.startsWith("200") || seen.equals("200 " + service + " /items"));
        }
    }

    private <T> void watch(String name, Supplier<T> call, Predicate<T> right) {
        Runnable once = () -> {
            try {
                T seen = call.get();
                if (!right.test(seen)) {
                    wrong.add(name + ": " + seen);
                }
            } catch (RuntimeException e) {
                wrong.add(name + ": " + e);
            }
            calls.incrementAndGet();
        };
        var unused = callers.scheduleWithFixedDelay(once, 0, 2, TimeUnit.MILLISECONDS);
    }

    private void awaitCalls() {
        int enough = calls.get() + 100;
        await("calls", () -> calls.get() > enough);
    }

    private static Pair pair(App app, String name) {
        return app.context().getBean(name, Pair.class);
    }

    private static Map<String, Object> state(App app) {
        Map<String, Object> state = new TreeMap<>(Map.of("unrelated", app.get("unrelated")));
        Stream.of("steady", "plain", "first", "second")
                .forEach(name -> state.put(
                        name, pair(app, name).values() + " " + pair(app, name).getMarks()));
        return state;
    }

    private String call(String port, String service) {
        return http.get()
                .uri("http://127.0.0.1:" + port + "/" + service + "/items")
                .exchangeForRequiredValue((request, response) -> response.getStatusCode()
                                .value() + " " + new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8));
    }

    private int serve(String service) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            byte[] body = (service + " " + exchange.getRequestURI()).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        services.add(server);
        return server.getAddress().getPort();
    }
}
