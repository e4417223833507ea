package io.registry.server.dns;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the recipes of {@code docs/dns.md} with the real programs, which listen and ask on loopback only. */
@Tag("routing")
@Tag("long")
class DnsRecipesIT {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int DNS_PORT = Ports.free();
    private static final int MANY = 120;

    private static TestServer server;
    private static Http http;

    private final List<HttpServer> backends = new ArrayList<>();

    @AutoClose
    private DnsRecipe.@Nullable Running program;

    @BeforeAll
    static void start() {
        server = TestServer.fork("--registry.dns.port=" + DNS_PORT, "--registry.dns.ttl=1s");
        http = server.http();
        for (int i = 1; i <= MANY; i++) {
            register("dev", "many", "127.0.1." + i, 80, 1);
        }
        // What the server loads from its disk must resolve too.
        server.stop();
        server.restart();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void end() {
        backends.forEach(backend -> backend.stop(0));
    }

    @Test
    void nginxFollowsAScaleOutAndADrain() throws IOException {
        run(DnsRecipe.NGINX, "nginx");

        assertFollows("nginx", "127.0.2.");
    }

    @Test
    void haproxyFollowsAScaleOutAndADrain() throws IOException {
        run(DnsRecipe.HAPROXY, "haproxy");

        assertFollows("haproxy", "127.0.3.");
    }

    @Test
    void haproxyCallsAEurekaInstanceThatHasAHostName() throws IOException {
        run(DnsRecipe.HAPROXY, "cart");

        registerOverEureka("cart", "127.0.5.1", backend("127.0.5.1"));

        awaitCalled("127.0.5.1");
    }

    @ParameterizedTest
    @EnumSource(names = {"NGINX", "HAPROXY"})
    void aProxyRepeatsAGetThatTimesOutButNoPost(DnsRecipe proxy) throws IOException {
        String service = "frozen-" + proxy.name().toLowerCase(Locale.ROOT);
        String[] ips = {serve(service, "127.0.7.1", 1), serve(service, "127.0.7.2", 1)};
        Map<String, Integer> arrivals = new ConcurrentHashMap<>();
        for (HttpServer backend : backends) {
            backend.createContext("/hangs-once", exchange -> {
                if (arrivals.merge(exchange.getRequestMethod(), 1, Integer::sum) > 1) {
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                }
            });
        }
        run(proxy, service);
        awaitCalled(ips);
        Http proxied = Http.at("http://127.0.0.1:" + requireNonNull(program).port());

        proxied.get("/hangs-once").expect(204);
        proxied.post("/hangs-once").expect(504);

        assertThat(arrivals).isEqualTo(Map.of("GET", 2, "POST", 1));
    }

    @ParameterizedTest
    @EnumSource(names = {"COREDNS", "DNSMASQ", "UNBOUND"})
    void aResolverForwards(DnsRecipe resolver) throws IOException {
        run(resolver, "orders");

        assertForwards(requireNonNull(program).port());
    }

    @Test
    void aClashIsAProblem() {
        register("public", "pay-api", "127.0.4.1", 80, 1);
        register("public", "Pay_Api", "127.0.4.2", 80, 1);

        Await.until(
                "the problem",
                PATIENCE,
                () -> http.get("/v3/admin/core/state/problems")
                        .ok()
                        .contains("2 services have the DNS name pay-api.registry.internal"));
    }

    private void assertFollows(String service, String network) throws IOException {
        String one = serve(service, network + 1, 1);
        awaitCalled(one);

        String two = serve(service, network + 2, 3);
        awaitCalled(one, two);
        Await.until(
                "the heavier one gets most calls",
                PATIENCE,
                () -> Collections.frequency(calls(), two) > 2 * Collections.frequency(calls(), one));

        http.put("/v3/admin/ns/drain", "ip", two).ok();
        awaitCalled(one);

        http.delete("/v3/admin/ns/drain", "ip", two).ok();
        awaitCalled(one, two);
    }

    private void assertForwards(int port) {
        Program dig = Program.assume("dig");
        for (String type : List.of("A", "SRV")) {
            String name = (type.equals("A") ? "" : "_http._tcp.default.") + "many.default-group.dev.registry.internal";
            Await.until(
                    "all " + type + " records",
                    PATIENCE,
                    () -> dig.output("-r", "@127.0.0.1", "-p", "" + port, "+short", name, type)
                                    .lines()
                                    .count()
                            == MANY);
        }
        registerOverEureka("named", "127.0.5.2", 80);
        Await.until(
                "the address of an instance with a host name",
                PATIENCE,
                () -> dig.output("-r", "@127.0.0.1", "-p", "" + port, "+short", "named.registry.internal")
                        .strip()
                        .equals("127.0.5.2"));
        assertThat(dig.output("-r", "@127.0.0.1", "-p", "" + port, "unknown.registry.internal"))
                .contains("status: NXDOMAIN");
    }

    private void run(DnsRecipe recipe, String service) throws IOException {
        program = recipe.start(
                server.logFile().resolveSibling("."), Collections.nCopies(3, server.host()), DNS_PORT, service);
    }

    /** Starts and registers an instance that answers with its address, which this returns. */
    private String serve(String service, String ip, int weight) throws IOException {
        register("public", service, ip, backend(ip), weight);
        return ip;
    }

    /** Returns the port. */
    private int backend(String ip) throws IOException {
        HttpServer backend = HttpServer.create(new InetSocketAddress(ip, 0), 0);
        backend.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Backend", ip);
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        backend.start();
        backends.add(backend);
        return backend.getAddress().getPort();
    }

    /** As Spring does in a container: with a host name that nobody else resolves. */
    private static void registerOverEureka(String service, String ip, int port) {
        String json = """
                {"instance": {"app": "%s", "vipAddress": "%1$s", "hostName": "3f2a9c1b7d10", "ipAddr": "%s",
                 "port": {"$": %d, "@enabled": "true"}, "dataCenterInfo": {"name": "MyOwn"}}}
                """.formatted(service, ip, port);
        assertThat(server.http().json(json).post("/eureka/apps/" + service).statusCode())
                .isEqualTo(204);
    }

    private static void register(String namespace, String service, String ip, int port, int weight) {
        String form = "ephemeral=false&namespaceId=%s&serviceName=%s&ip=%s&port=%d&weight=%d"
                .formatted(namespace, service, ip, port, weight);
        assertThat(http.body(Http.FORM, form).post("/v1/ns/instance").body()).isEqualTo("ok");
    }

    private void awaitCalled(String... ips) {
        Await.until(
                "calls reach exactly " + List.of(ips),
                PATIENCE,
                () -> Set.copyOf(calls()).equals(Set.of(ips)));
    }

    private List<String> calls() {
        requireNonNull(program).assertAlive();
        return Stream.generate(this::call).limit(28).toList();
    }

    /** Returns the address of the instance that answered, or the failure. */
    private String call() {
        try {
            URLConnection connection = URI.create(
                            "http://127.0.0.1:" + requireNonNull(program).port() + "/")
                    .toURL()
                    .openConnection();
            connection.setReadTimeout((int) PATIENCE.toMillis());
            connection.getInputStream().close();
            return String.valueOf(connection.getHeaderField("Backend"));
        } catch (IOException e) {
            return e.toString();
        }
    }
}
