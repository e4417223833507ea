package io.registry.server.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.LDAPException;
import io.registry.api.model.PreservedMetadata;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Metrics;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestDirectory;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The reference, the dashboard and the alert rules agree with the metrics, labels and label values that a server reports. */
@ExtendWith(SharedServer.class)
@Tag("delivery")
@Tag("slow")
class MonitoringFilesTest {

    private static final JsonMapper JSON = new JsonMapper();

    /** Prometheus adds them to every series; the last on Kubernetes. */
    private static final Set<String> TARGET_LABELS = Set.of("job", "instance", "pod");

    private static final Set<String> OPERATORS = Set.of("and", "or", "unless");
    private static final Pattern GROUPING = Pattern.compile("\\b(?:by|on|without) \\(([^)]*)\\)");
    private static final Pattern SELECTOR = Pattern.compile("\\b([a-z]\\w*+)(?!\\s*\\()(?:\\{([^}]*)})?");
    private static final Pattern LABEL = Pattern.compile("(\\w+)(?:[=!][=~]?\"([^\"]*)\")?");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{\\s*(?:\\$labels\\.)?(\\w+)\\s*}}");

    /** By metric: its labels, each as "name" and as "name=value". */
    private static final Map<String, Set<String>> REPORTED = new HashMap<>();

    /** The last response of the server. */
    private static String scraped = "";

    /** Some metrics exist only with TLS, backups, DNS, notifications, a mirror, a login source, an outage or a sick instance. */
    @BeforeAll
    static void scrape(TestServer mirrored, @TempDir Path directory) throws IOException, LDAPException {
        TestCertificates.Pair pair = TestCertificates.in(directory).issue("server");
        try (DatagramSocket subscriber = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                TestDirectory ldap = new TestDirectory();
                TestServer server = TestServer.start(TestDirectory.options(
                        ldap.port(),
                        "--registry.tls.grpc=optional",
                        "--registry.tls.certificate=" + pair.certificate(),
                        "--registry.tls.private-key=" + pair.key(),
                        "--registry.backup.directory=" + directory.resolve("backups"),
                        "--registry.dns.port=" + Ports.free(),
                        "--registry.notify.targets=ops",
                        "--registry.notify.ops.format=slack",
                        "--registry.notify.ops.url=http://127.0.0.1:" + Ports.free(),
                        "--registry.mirror.servers=" + mirrored.address(),
                        "--registry.mirror.namespaces=monitoring"))) {
            send(server, "POST", "/v1/ns/instance?serviceName=idle&ip=127.0.0.7&port=80&weight=0");
            Await.until("the outage is reported", Duration.ofSeconds(60), () -> {
                send(
                        server,
                        "GET",
                        "/v1/ns/instance/list?serviceName=idle&clientIP=127.0.0.1&udpPort="
                                + subscriber.getLocalPort());
                return metrics(server).contains("service_name=\"idle\"} 1");
            });
            try (NamingClient client = NamingClient.on(server.port())) {
                reportSick(client, "avoided", Map.of());
                reportSick(client, "unready", Map.of(PreservedMetadata.UNHEALTHY, "db"));
                Await.until(
                        "the sick are reported",
                        Duration.ofSeconds(60),
                        () -> Metrics.of(server).value("registry_instances_sick") == 2
                                && metrics(server).contains("service_name=\"unready\""));
                collect(server);
            }
        }
    }

    private static void reportSick(NamingClient client, String service, Map<String, String> metadata) {
        client.register(service, NamingClient.instance("127.0.0.7", 80, "metadata", metadata));
        client.send(
                "AvoidanceRequest", service, "avoided", List.of(Map.of("address", "127.0.0.7:80", "lasting", true)));
    }

    private static void collect(TestServer server) throws IOException {
        Await.until("a pause of the collector is reported", Duration.ofSeconds(60), () -> {
            System.gc();
            scraped = metrics(server);
            scraped.lines().filter(line -> !line.startsWith("#")).forEach(MonitoringFilesTest::report);
            return REPORTED.containsKey("jvm_gc_pause_seconds_sum");
        });
        // A standalone server has no peers. RegistryNodeTest finds each of these series in a real cluster.
        Files.readAllLines(Path.of("src/test/resources/released-metrics.txt")).stream()
                .filter(series -> series.matches(".*[{,]peer[,}].*"))
                .forEach(MonitoringFilesTest::report);
        report("up");
    }

    @Test
    void theReferenceListsExactlyTheMetricsThatAreDescribed() throws IOException {
        Map<String, String> descriptions = new Metrics(scraped).descriptions();
        Set<String> existing = new HashSet<>(descriptions.keySet());
        // RegistryNodeTest finds these in a cluster, with their descriptions.
        Files.readAllLines(Path.of("src/test/resources/released-metrics.txt")).stream()
                .filter(series -> series.matches("registry_(distro_peer|peer|cluster)_.*"))
                .forEach(series -> existing.add(series.replaceAll("\\{.*", "")));
        // These need TLS between members, or a zone that spills.
        existing.addAll(List.of(
                "registry_tls_cluster_connections_total",
                "registry_tls_raft_connections_total",
                "registry_zone_spilling"));

        assertThat(Metrics.inReference()).containsExactlyInAnyOrderElementsOf(existing);
        assertThat(descriptions)
                .allSatisfy((name, help) -> assertThat(help).as(name).endsWith("."));
    }

    @Test
    void promtoolObjectsOnlyToReleasedNames(@TempDir Path directory) throws IOException {
        Process check = Program.assume("promtool")
                .with("check", "metrics")
                .redirectInput(
                        Files.writeString(directory.resolve("metrics"), scraped).toFile())
                .start();

        assertThat(new String(check.getInputStream().readAllBytes(), UTF_8).lines())
                .isNotEmpty()
                .allMatch(line ->
                        line.matches("(jvm_compilation_time_ms_total|process_cpu_time_ns_total) .* abbreviated units"
                                + "|system_cpu_count .* suffix"));
    }

    @Test
    void theDashboardUsesWhatIsReported() {
        JsonNode dashboard = JSON.readTree(Path.of("../docs/dashboard.json"));

        assertThat(dashboard.findParents("expr"))
                .isNotEmpty()
                .flatMap(target -> missing(
                        target.get("expr").asString(),
                        target.get("legendFormat").asString()))
                .isEmpty();
    }

    @Test
    void everyPanelFollowsBothVariables() {
        JsonNode panels = JSON.readTree(Path.of("../docs/dashboard.json")).get("panels");

        assertThat(panels.findParents("targets"))
                .isNotEmpty()
                .allMatch(panel -> panel.at("/datasource/uid").asString().equals("${datasource}"));
        assertThat(panels.findValuesAsString("expr"))
                .flatMap(expression ->
                        selectors(expression).stream().map(MatchResult::group).toList())
                .allMatch(selector -> selector.contains("instance=~\"$instance\""));
    }

    @Test
    void theAlertsUseWhatIsReported() throws IOException {
        Object alerts = new Yaml(new SafeConstructor(new LoaderOptions()))
                .load(Files.readString(Path.of("../docs/alerts.yml")));
        JsonNode groups = JSON.valueToTree(alerts);

        assertThat(groups.findParents("expr"))
                .isNotEmpty()
                .flatMap(rule -> missing(
                        rule.get("expr").asString(),
                        rule.at("/annotations/summary").asString()))
                .isEmpty();
    }

    @Test
    void theAlertsFireWhenTheyShould() throws IOException {
        Path cases = Path.of("src/test/resources/alerts-test.yml");
        String rules = Files.readString(Path.of("../docs/alerts.yml"));

        assertThat(Files.readString(cases))
                .contains(all(Pattern.compile("alert: (\\w+)"), rules).stream()
                        .map(alert -> alert.group(1))
                        .toList());
        assertThat(Program.assume("promtool").output("test", "rules", cases.toString()))
                .endsWith("SUCCESS");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            rate(registry_redy[5m]) > 0; ''; registry_redy
            registry_problems{kind=~"clock|clocks"}; ''; registry_problems{kind=clocks}
            sum by (peer) (registry_ready); ''; label peer of sum by (peer) (registry_ready)
            registry_ready; {{ $labels.kind }}; label kind of registry_ready
            """)
    void checkDetectsAnUnknownName(String expression, String text, String found) {
        assertThat(missing(expression, text)).containsExactly(found);
    }

    /** Returns what a PromQL expression, or the text that shows its labels, names and no server reports. */
    private static List<String> missing(String expression, String text) {
        List<String> missing = new ArrayList<>();
        Set<String> available = new HashSet<>(TARGET_LABELS);
        for (MatchResult selector : selectors(expression)) {
            String metric = selector.group(1);
            Set<String> reported = REPORTED.get(metric);
            if (reported == null) {
                missing.add(metric);
                continue;
            }
            available.addAll(reported);
            for (MatchResult label : labels(selector)) {
                for (String value : label.group(2).split("\\|", -1)) {
                    String pair = label.group(1) + "=" + value;
                    if (!TARGET_LABELS.contains(label.group(1)) && !reported.contains(pair)) {
                        missing.add(metric + "{" + pair + "}");
                    }
                }
            }
        }
        List<String> named = new ArrayList<>();
        all(GROUPING, expression).forEach(by -> named.addAll(List.of(by.group(1).split(", *", -1))));
        all(PLACEHOLDER, text).forEach(placeholder -> named.add(placeholder.group(1)));
        named.removeAll(available);
        named.forEach(label -> missing.add("label " + label + " of " + expression));
        return missing;
    }

    private static List<MatchResult> selectors(String expression) {
        String bare = expression.replaceAll(GROUPING.pattern() + "|\\[[^]]*]", "");
        return all(SELECTOR, bare).stream()
                .filter(selector -> !OPERATORS.contains(selector.group()))
                .toList();
    }

    private static void report(String series) {
        MatchResult selector = all(SELECTOR, series).get(0);
        Set<String> labels = REPORTED.computeIfAbsent(selector.group(1), any -> new HashSet<>());
        for (MatchResult label : labels(selector)) {
            labels.add(label.group(1));
            labels.add(label.group(1) + "=" + label.group(2));
        }
    }

    private static List<MatchResult> labels(MatchResult selector) {
        return selector.group(2) == null ? List.of() : all(LABEL, selector.group(2));
    }

    private static List<MatchResult> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().toList();
    }

    private static String metrics(TestServer server) {
        return send(server, "GET", "/actuator/prometheus");
    }

    private static String send(TestServer server, String method, String path) {
        return server.http()
                .header("User-Agent", "Nacos-Java-Client:v1.4.1")
                .exchange(method, path)
                .ok();
    }
}
