package io.registry.server.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import io.registry.client.Transport;
import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.remote.Endpoint;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * On ports 80 and 443, each address of a name serves the Java client, the commands and the mirror as the first does. The
 * scenario runs in a JVM with a hosts file and a network namespace of its own, where these ports are free.
 */
@Tag("sdk")
@Tag("long")
class DefaultPortsTest {

    private static final String NAME = "registry.test";
    private static final String FIRST = "127.0.0.2";
    private static final String SECOND = "127.0.0.3";

    /** Java puts it behind the others. */
    private static final String IPV6 = "::1";

    private static final Duration WAIT = Duration.ofSeconds(60);

    @ParameterizedTest
    @CsvSource({"http, 80", "https, 443"})
    void eachAddressAnswersAsTheFirstDoes(String scheme, String port, @TempDir Path directory)
            throws IOException, InterruptedException {
        Program unshare = Program.assume("unshare");
        String inside = Program.assume("ip").path() + " link set lo up && exec \"$@\"";
        String addresses =
                unshare.output("--map-root-user", "--net", "sh", "-c", inside, "sh", "cat", "/proc/net/if_inet6");
        assumeTrue(addresses.endsWith(" lo"), "needs a network namespace with IPv6: " + addresses);

        Process process = unshare.with(
                        "--map-root-user",
                        "--net",
                        "sh",
                        "-c",
                        inside,
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Duser.home=" + directory,
                        "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                        "-Dsun.net.inetaddr.ttl=0",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Scenario.class.getName(),
                        scheme,
                        port,
                        directory.toString())
                .start();

        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** Takes the scheme, its port and a directory. */
    public static final class Scenario {

        private final Path directory;
        private final String url;
        private final boolean tls;
        private final int port;
        private final TestCertificates certificates;
        private int registered;

        private Scenario(String scheme, int port, Path directory) {
            this.directory = directory;
            this.url = scheme + "://" + NAME + ":" + port;
            this.tls = scheme.equals("https");
            this.port = port;
            this.certificates = TestCertificates.in(directory);
        }

        public static void main(String[] args) {
            Endpoint.allowHostHeader();
            try {
                new Scenario(args[0], Integer.parseInt(args[1]), Path.of(args[2])).run();
            } catch (IOException | RuntimeException | AssertionError e) {
                e.printStackTrace();
                System.exit(1);
            }
            System.exit(0);
        }

        private void run() throws IOException {
            resolve(FIRST, SECOND, IPV6);
            ServerSocketFactory sockets = tls
                    ? certificates
                            .issueWith("balancer", "-ext", "san=dns:" + NAME)
                            .managers(null)
                            .createSslContext("TLS")
                            .getServerSocketFactory()
                    : ServerSocketFactory.getDefault();
            try (TestServer server = TestServer.start("--registry.access.mode=required");
                    TcpBalancer balancer = new TcpBalancer(sockets, port, server.port())) {
                balancer.open(IPV6);
                try (NamingService client = client();
                        TestServer mirror = mirror()) {
                    allAreServed(client, mirror, balancer);

                    balancer.open(FIRST);
                    balancer.open(SECOND);
                    balancer.close(IPV6);
                    allAreServed(client, mirror, balancer);

                    // Those who stay with their address now call one that is not the first.
                    resolve(SECOND, FIRST, IPV6);
                    allAreServed(client, mirror, balancer);
                }
            }
        }

        private void resolve(String... addresses) throws IOException {
            List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
            Stream.of(addresses).forEach(address -> lines.add(address + " " + NAME));
            Files.move(
                    Files.write(directory.resolve("next-hosts"), lines),
                    directory.resolve("hosts"),
                    StandardCopyOption.ATOMIC_MOVE);
        }

        private NamingService client() {
            RegistryClient client = RegistryClient.builder()
                    .serverAddr(url)
                    .transport(Transport.HTTP)
                    .credentials("nacos", Administrator.PASSWORD);
            return (tls ? client.tlsTrust(certificates.authority()) : client).build();
        }

        private TestServer mirror() {
            List<String> options = new ArrayList<>(List.of(
                    "--registry.mirror.servers=" + url,
                    "--registry.mirror.username=nacos",
                    "--registry.mirror.password=" + Administrator.PASSWORD,
                    "--registry.mirror.settle=0s",
                    "--registry.mirror.compare-interval=100ms"));
            if (tls) {
                options.add("--registry.mirror.trust-certificate=" + certificates.authority());
            }
            return TestServer.start(options.toArray(String[]::new));
        }

        private void allAreServed(NamingService client, TestServer mirror, TcpBalancer balancer) {
            String service = "orders-" + ++registered;
            client.registerInstance(service, "127.0.0.9", 8080);

            Shell shell = Shell.at(url)
                    .with(ServerOptions.PASSWORD, Administrator.PASSWORD)
                    .with("REGISTRY_CLI_NAMESPACE", "public")
                    .with("REGISTRY_CLI_CA_FILE", tls ? certificates.authority().toString() : "");
            assertThat(shell.ok("services")).contains(service);

            Await.until(
                    "the mirror has copied and compared " + service,
                    WAIT,
                    () -> mirror.http()
                            .get("/v3/admin/core/mirror")
                            .data()
                            .at("/comparison/services/pageItems")
                            .valueStream()
                            .anyMatch(row ->
                                    row.at("/service/serviceName").asString().equals(service)
                                            && row.path("state").asString().equals("equal")
                                            && row.path("instancesThere").asInt() == 1));

            // A proxy may route by this text.
            assertThat(balancer.hostHeaders()).containsExactly(NAME);
        }
    }
}
