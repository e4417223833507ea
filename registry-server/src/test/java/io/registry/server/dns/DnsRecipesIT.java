package io.registry.server.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipes of {@code docs/dns.md} with the real programs, which listen and ask on loopback only. */
@Tag("routing")
@Tag("long")
class DnsRecipesIT {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int DNS_PORT = Ports.free();
    private static final int MANY = 120;

    private static TestServer server;
    private static Http http;

    private final int port = Ports.free();
    private final List<HttpServer> backends = new ArrayList<>();
    private @Nullable Process program;

    @TempDir
    Path directory;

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
    void end() throws InterruptedException {
        if (program != null) {
            program.destroy();
            program.waitFor();
        }
        backends.forEach(backend -> backend.stop(0));
    }

    @Test
    void nginxFollowsAScaleOutAndADrain() throws IOException {
        Program nginx = Program.assume("nginx");
        String version = nginx.output("-v").replaceFirst("(?s).*?/([0-9.]+).*", "$1");
        int[] numbers =
                Stream.of(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
        assumeTrue(Arrays.compare(numbers, new int[] {1, 27, 3}) >= 0, "nginx " + version + " is older than 1.27.3");
        String paths = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(kind -> kind + "_temp_path " + kind + ";")
                .collect(Collectors.joining(" "));
        // Started by root, nginx would look for the group "nobody", which Debian lacks. Others get a warning.
        String config = "user root; daemon off; pid pid; events {} http { access_log off; " + paths + "\n"
                + recipe("nginx").replace("orders.registry", "nginx.registry") + "}";

        run(nginx, config, "-p", directory.toString(), "-e", "stderr", "-c");

        assertFollows("nginx", "127.0.2.");
    }

    @Test
    void haproxyFollowsAScaleOutAndADrain() throws IOException {
        runHaproxy("haproxy");

        assertFollows("haproxy", "127.0.3.");
    }

    @Test
    void haproxyCallsAEurekaInstanceThatHasAHostName() throws IOException {
        runHaproxy("cart");

        registerOverEureka("cart", "127.0.5.1", backend("127.0.5.1"));

        awaitCalled("127.0.5.1");
    }

    private void runHaproxy(String service) throws IOException {
        String config = "defaults\n mode http\n timeout connect 5s\n timeout client 30s\n timeout server 30s\n"
                + recipe("HAProxy").replace("orders.registry", service + ".registry");
        run(Program.assume("haproxy"), config, "-db", "-f");
    }

    @Test
    void coreDnsForwards() throws IOException {
        String config = recipe("CoreDNS").replace(" {", ":" + port + " {\n bind 127.0.0.1");

        run(Program.assume("coredns"), config, "-conf");

        assertForwards();
    }

    @Test
    void dnsmasqForwards() throws IOException {
        String config = "no-resolv\nno-hosts\nbind-interfaces\nlisten-address=127.0.0.1\nport=" + port + "\n";

        run(Program.assume("dnsmasq"), config + recipe("dnsmasq"), "--no-daemon", "-C");

        assertForwards();
    }

    /** It asks for each parent of a name first, and mixes the case of the letters. */
    @Test
    void aStrictUnboundForwards() throws IOException {
        String config = """
                server:
                    interface: 127.0.0.1@%d
                    outgoing-interface: 127.0.0.1
                    do-ip6: no
                    local-zone: "." refuse
                    local-zone: "registry.internal." transparent
                    module-config: "iterator"
                    qname-minimisation-strict: yes
                    use-caps-for-id: yes
                    username: ""
                    chroot: ""
                    pidfile: ""
                    use-syslog: no
                """.formatted(port);

        run(Program.assume("unbound"), config + recipe("unbound"), "-d", "-c");

        assertForwards();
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

    private void assertForwards() {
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

    /** Returns the block under a heading, with the ports of this test. */
    private String recipe(String heading) throws IOException {
        String page = Files.readString(Path.of("..", "docs", "dns.md"));
        String block = page.substring(page.indexOf("### " + heading + "\n")).split("```(text)?\n", 3)[1];
        return Pattern.compile("8600|8000")
                .matcher(block)
                .replaceAll(found -> String.valueOf(found.group().equals("8600") ? DNS_PORT : port));
    }

    /** The path of the configuration follows the arguments. */
    private void run(Program command, String config, String... arguments) throws IOException {
        ProcessBuilder builder = command.with(arguments);
        builder.command()
                .add(Files.writeString(directory.resolve("config"), config).toString());
        Path log = server.logFile().resolveSibling(command.path().getFileName() + ".log");
        program = builder.directory(directory.toFile())
                .redirectOutput(log.toFile())
                .start();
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
        assertThat(program)
                .as("the program, whose log is beside %s", server.logFile())
                .matches(Process::isAlive);
        return Stream.generate(this::call).limit(28).toList();
    }

    /** Returns the address of the instance that answered, or the failure. */
    private String call() {
        try {
            URLConnection connection =
                    URI.create("http://127.0.0.1:" + port + "/").toURL().openConnection();
            connection.setReadTimeout((int) PATIENCE.toMillis());
            connection.getInputStream().close();
            return String.valueOf(connection.getHeaderField("Backend"));
        } catch (IOException e) {
            return e.toString();
        }
    }
}
