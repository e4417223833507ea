package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.client.runtime.ClientVersion;
import io.registry.server.compat.ProductionGuide.Block;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.network.VirtualHost;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command of {@code docs/production.md} as it is written, on hosts that have the page's addresses and reach
 * only each other. Only systemd has a stand-in. After a failure, the logs and the recorded traffic stay in the temporary
 * directory.
 *
 * <p>It compares the output of each command with the {@code text} block that follows. It needs root, {@code sshd},
 * {@code tcpdump} and Prometheus.
 */
@Tag("access")
@Tag("long")
@Tag("alone")
@SuppressWarnings("NullAway.Init")
class ProductionIT {

    private static final String ARCHIVE = "registry-" + ClientVersion.TEXT.replaceFirst(".*:v", "") + ".tar.gz";
    private static final List<String> MEMBERS = List.of("10.0.0.1", "10.0.0.2", "10.0.0.3");
    private static final String API = "https://10.0.0.2:8848/nacos";
    private static final String CALL_SPRING = "curl -fsS http://127.0.0.1:8080/call";
    private static final String CALL_DUBBO = "curl -fsS http://127.0.0.1:8081/call";
    private static final String STOCK = "3 in stock";
    private static final Duration WAIT_MAX = Duration.ofMinutes(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<VirtualHost> hosts = new ArrayList<>();
    private ProductionGuide page;
    private VirtualHost network;
    private VirtualHost own;
    private VirtualHost[] members;
    private VirtualHost prometheus;
    private VirtualHost applications;
    private VirtualHost spare;
    private Block greeter;
    private Block stock;
    private Block shop;

    /** Provides what the page's table of hosts asks for. */
    @BeforeEach
    void startHosts() throws IOException {
        Stream.of("ip", "tcpdump", "scp", "openssl", "curl", "sshd", "prometheus", "promtool")
                .forEach(Program::assume);
        VirtualHost.assumePossible();
        page = new ProductionGuide();
        network = start("switch");
        network.becomeSwitch();
        own = start("10.0.0.9");
        network.connect(own, "10.0.0.9");
        own.install(Path.of("target", ARCHIVE), ARCHIVE);
        String key = own.run("""
                mkdir -m 700 .ssh
                printf 'StrictHostKeyChecking accept-new\\nLogLevel ERROR\\n' > .ssh/config
                ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
                cat .ssh/id_ed25519.pub""");
        members = new VirtualHost[MEMBERS.size()];
        for (int i = 0; i < members.length; i++) {
            members[i] = startWithSsh(MEMBERS.get(i), key);
        }
        prometheus = startWithSsh("10.0.0.4", key);
        applications = startWithSsh("10.0.0.5", key);
        spare = startWithSsh("10.0.0.6", key);
        installPrometheus();
        deploy(new SpringRelease("4.0.0", "2025.1.0", "2025.1.0.0"), new DubboRelease("3.3.5", "2.5.1"));
    }

    @AfterEach
    void endHosts() {
        hosts.forEach(VirtualHost::close);
    }

    @Test
    void thePageLeadsFromTheArchiveToProduction() throws IOException {
        Wiretap wiretap = new Wiretap(network, "page");

        startCluster();
        createUsers();
        setUpPrometheus();
        connectApplications();
        stopAMember();
        useRemoteMetadata();
        tryARestore();

        page.assertFinished();
        assertUsersStayInTheirBounds();
        wiretap.stop();
        assertThat(wiretap.exposed(secrets())).isEmpty();
        assertThat(wiretap.portsWithoutTls()).isEmpty();
        assertThat(wiretap.portsWithTls()).containsExactly(7848, 8848, 9848, 9849);
        assertAForgottenCaFileExposesNothing();
        assertTheWiretapFindsPasswords();
    }

    private void startCluster() {
        page.next("openssl req").runOn(own);
        assertThat(page.next("openssl rand").runOn(own)).isEmpty();
        page.next("application.properties").runOn(own);
        assertThat(page.next("useradd").runOn(members)).isEmpty();
        assertThat(page.next("/etc/registry").runOn(members)).isEmpty();
        page.next("systemctl enable").runOn(members);
        assertThat(page.next("registry members").runOn(own)).containsOnlyOnce("leader");
        for (VirtualHost member : members) {
            await(member, "ls /mnt/backups", ".backup");
            assertThat(member.run("tr '\\0' ' ' < /proc/$(cat /run/registry.pid)/cmdline"))
                    .contains("-Xmx1g");
        }
    }

    private void createUsers() {
        assertThat(page.next("user create").runOn(own).lines())
                .allMatch(line -> line.matches("(writing|created|assigned) .*"));
        assertThat(page.next("permission grant").runOn(own).lines())
                .allMatch(line -> line.matches("(writing|granted) .*"));
        own.run("echo \"user = nacos:$(cat nacos.password)\" > login.curl");
    }

    private void setUpPrometheus() throws IOException {
        page.next("alerts.yml").runOn(own);
        page.next("systemctl restart prometheus").runOn(prometheus);
        page.next("promtool").awaitOn(prometheus);
        long shipped = Files.readAllLines(Path.of("..", "docs", "alerts.yml")).stream()
                .filter(line -> line.contains("- alert: "))
                .count();
        await(
                prometheus,
                "curl -fsS http://localhost:9090/api/v1/rules | grep -o '\"health\":\"ok\"' | wc -l",
                Long.toString(shipped));
    }

    private void connectApplications() {
        page.next("tls.options").runOn(own);
        page.next("ca.pem").runOn(applications);

        page.next("greeter.options").runOn(own);
        greeter = page.next("greeter.jar");
        startGreeter("hello");
        page.next("registry instances").awaitOn(own);

        page.next("stock.options").runOn(own);
        stock = page.next("stock.jar");
        shop = page.next("shop.jar");
        startDubbo();
        assertNothingWasDenied(MEMBERS);
        page.next("registry status").awaitOn(own);
    }

    /** The page has no such step, but its cluster must keep serving. The entry ends with the text that it had. */
    private void stopAMember() throws IOException {
        applications.run("(until [ -e enough ]; do %s; echo; %s; echo; sleep 0.5; done > calls 2>&1) & calls=$!"
                .formatted(CALL_SPRING, CALL_DUBBO));
        await(applications, "cat calls", STOCK);
        members[0].run("systemctl stop registry");
        own.run("registry config put greeter.properties --text greeting=welcome");
        await(own, "registry status", "Member 10.0.0.1:8848 is unreachable");
        await(applications, "cat calls", "welcome");
        await(prometheus, query("ALERTS{instance=\"10.0.0.1:8848\"}"), "RegistryDown");
        assertThat(applications.run("touch enough; wait $calls; cat calls").lines())
                .containsOnly("hello", "welcome", STOCK);

        // The page's options and permissions also fit older releases, and a start needs no particular member.
        stopApplications();
        deploy(new SpringRelease("3.2.9", "2023.0.3", "2023.0.3.3"), new DubboRelease("3.2.16", "2.2.4"));
        startGreeter("welcome");
        startDubbo();
        assertNothingWasDenied(MEMBERS.subList(1, MEMBERS.size()));

        members[0].run("systemctl start registry");
        await(prometheus, query("sum(up{job=\"registry\"}) + sum(registry_ready)"), "=> 6 @");
        await(own, "registry status", "nothing is wrong");
        await(prometheus, query("absent(ALERTS)"), "=> 1 @");
        own.run("registry config put greeter.properties --text greeting=hello");
    }

    /** The reference names the two further permissions. */
    private void useRemoteMetadata() {
        stopApplications();
        own.run("""
                registry permission grant stock operate 'public:*:config/stock'
                registry permission grant shop discover 'public:*:config/stock'""");
        applications.run("rm -rf nacos .dubbo; echo -Ddubbo.application.metadata-type=remote >> stock.options");
        startDubbo();
        assertThat(own.run("registry config list stock --json")).containsPattern("\"groupName\" *: *\"[0-9a-f]{32}\"");
        assertNothingWasDenied(MEMBERS);
    }

    private void tryARestore() {
        page.next("registry backup").runOn(own);
        page.next("registry restore").runOn(spare);

        String login = spare.run(("curl -fsS http://127.0.0.1:8848/nacos/v3/auth/user/login -d username=greeter"
                        + " -d password=%s | grep -o 'eyJ[^\"]*'")
                .formatted(secrets().get("greeter")));
        String lookup = " -H 'accessToken: " + login + "' %s/v1/ns/instance/list?serviceName=greeter";
        assertThat(status(spare, lookup.formatted("http://127.0.0.1:8848/nacos")))
                .isEqualTo("200");
        assertThat(status(own, "--cacert ca.pem" + lookup.formatted(API))).isEqualTo("403");

        page.next("kill").runOn(spare);
        assertThat(spare.run("ls")).isEmpty();
    }

    private void assertNothingWasDenied(List<String> running) {
        assertThat(running)
                .allSatisfy(member -> assertThat(own.run(listDenials(member))).contains("\"entries\":[]"));
    }

    private static String listDenials(String member) {
        return "curl -fsS --cacert ca.pem -K login.curl 'https://" + member
                + ":8848/nacos/v3/admin/core/ops/flight?kind=refused'";
    }

    private void assertUsersStayInTheirBounds() {
        String entry = API + "/v1/cs/configs -d group=DEFAULT_GROUP -d dataId=greeter.properties";
        for (String user : List.of("prometheus", "greeter", "stock", "shop")) {
            String login = "--cacert ca.pem -u %1$s:$(cat %1$s.password) ".formatted(user);
            assertThat(status(own, login + "-G " + entry)).as(user).isEqualTo(user.equals("greeter") ? "200" : "403");
            assertThat(status(own, login + entry + " -d content=other"))
                    .as(user)
                    .isEqualTo("403");
            assertThat(status(own, login + API + "/v1/ns/instance -d 'serviceName=other&ip=127.0.0.1&port=80'"))
                    .as(user)
                    .isEqualTo("403");
        }
        await(own, listDenials("10.0.0.2"), "naming/other");
        await(own, "registry status", "naming/other");
    }

    private void assertAForgottenCaFileExposesNothing() {
        own.run("registry backup saved.backup");
        Wiretap wiretap = new Wiretap(network, "forgotten");
        for (String command :
                List.of("status", "restore saved.backup", "user password shop --password-file shop.password")) {
            assertThat(own.run("env -u REGISTRY_CLI_CA_FILE registry " + command + " 2>&1 || true"))
                    .contains("the port requires TLS", "--ca-file");
        }
        wiretap.stop();
        assertThat(wiretap.portsWithoutTls()).contains(8848);
        assertThat(wiretap.exposed(secrets())).isEmpty();
    }

    /** Makes the mistake of which the page warns, and calls a member with basic authentication and without TLS. */
    private void assertTheWiretapFindsPasswords() {
        stopApplications();
        Wiretap wiretap = new Wiretap(network, "mistakes");
        applications.run("head -n -2 tls.options > fewer; mv fewer tls.options");
        launch("stock", stock);
        assertThat(status(own, "-K login.curl http://10.0.0.1:8848/nacos/v3/auth/user/list"))
                .isEqualTo("400");

        Map<String, String> secrets = secrets();
        Await.until(
                "both passwords are found",
                WAIT_MAX,
                Duration.ofSeconds(1),
                () -> wiretap.exposed(secrets).containsAll(List.of("nacos", "stock")));
        wiretap.stop();
        assertThat(wiretap.portsWithoutTls()).containsExactly(8848);
    }

    private Map<String, String> secrets() {
        Map<String, String> secrets = new TreeMap<>();
        own.run("grep . *.password cluster.secret")
                .lines()
                .forEach(line -> secrets.put(line.replaceFirst("\\..*", ""), line.replaceFirst(".*:", "")));
        assertThat(secrets).hasSize(6);
        return secrets;
    }

    private void startGreeter(String greeting) {
        launch("greeter", greeter);
        await(applications, CALL_SPRING, greeting);
    }

    private void startDubbo() {
        launch("stock", stock);
        await(applications, "cat " + VirtualHost.EXCHANGE + "/stock.log", "the provider has started");
        launch("shop", shop);
        await(applications, CALL_DUBBO, STOCK);
    }

    private void launch(String name, Block block) {
        String log = VirtualHost.EXCHANGE + "/" + name + ".log";
        applications.run("rm -f %2$s; %1$s > %2$s 2>&1 & launched+=($!)".formatted(block.commands(), log));
    }

    private void stopApplications() {
        applications.run("kill -KILL ${launched[@]}; wait; launched=()");
    }

    /** Replaces the three jars of the page, and the caches that earlier applications have left. */
    private void deploy(SpringRelease spring, DubboRelease dubbo) throws IOException {
        applications.run("rm -rf nacos .dubbo; export JDK_JAVA_OPTIONS='-Xmx256m -XX:+UseSerialGC'");
        installJar(
                "greeter",
                "greeter.Greeter",
                spring.compile("production-spring", "com.alibaba.cloud:spring-cloud-starter-alibaba-nacos-config"));
        ForeignApplication both = dubbo.compile("production-dubbo");
        installJar("stock", "com.example.StockProvider", both);
        installJar("shop", "com.example.Shop", both);
    }

    private void installJar(String name, String mainClass, ForeignApplication application) throws IOException {
        Path libraries = Files.createTempDirectory(applications.exchange(), name);
        List<String> classPath = new ArrayList<>();
        for (String entry : application.classPath().split(File.pathSeparator, -1)) {
            Path source = Path.of(entry);
            Path copy = libraries.resolve(source.getFileName());
            try (Stream<Path> files = Files.walk(source)) {
                for (Path file : files.toList()) {
                    Files.copy(file, copy.resolve(source.relativize(file)));
                }
            }
            classPath.add(VirtualHost.EXCHANGE + "/" + applications.exchange().relativize(copy)
                    + (Files.isDirectory(copy) ? "/" : ""));
        }
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, mainClass);
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", classPath));
        Path jar = directory.resolve(name + ".jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        applications.install(jar, name + ".jar");
    }

    private void installPrometheus() {
        for (String program : List.of("prometheus", "promtool")) {
            prometheus.install(Program.assume(program).path(), "/usr/local/bin/" + program);
        }
        prometheus.install(
                Path.of("src/test/resources/hosts/prometheus.service"), "/etc/systemd/system/prometheus.service");
        prometheus.run("""
                id prometheus || useradd --system --user-group prometheus
                install -D -m 644 /dev/null /etc/prometheus/prometheus.yml
                systemctl start prometheus""");
    }

    private VirtualHost startWithSsh(String address, String key) throws IOException {
        VirtualHost host = start(address);
        network.connect(host, address);
        host.install(Program.assume("sshd").path(), "/usr/local/sbin/sshd");
        host.run("""
                id sshd || useradd --system sshd
                usermod -p '*' root
                mkdir -m 700 .ssh /run/sshd
                echo '%s' > .ssh/authorized_keys
                ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
                echo 'Subsystem sftp internal-sftp' > /etc/ssh/sshd_config
                /usr/local/sbin/sshd""".formatted(key));
        return host;
    }

    private VirtualHost start(String name) throws IOException {
        VirtualHost host = VirtualHost.start(directory.resolve(name));
        hosts.add(host);
        return host;
    }

    private static String query(String expression) {
        return "promtool query instant http://localhost:9090 '" + expression + "'";
    }

    private static String status(VirtualHost host, String arguments) {
        return host.run("curl -sS -o /dev/null -w '%{http_code}' " + arguments);
    }

    private static void await(VirtualHost host, String command, String text) {
        new Block(command, "…" + text + "…").awaitOn(host);
    }
}
