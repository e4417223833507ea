package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Guide;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.containers.Terminal;
import io.registry.testing.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members that require a login lose all their data, and are restored by the commands of {@code docs/backup.md}.
 * Their only setting for that is the directory of backups. Meanwhile Spring Cloud Alibaba and Dubbo applications call each
 * other without retries, clients listen to an entry, and a writer goes on publishing. They have nacos-client 1.4, 2.2 and 3.x,
 * of which the first two never replace a refused login. In the end the members lose their backups too.
 */
@Tag("storage")
@Tag("long")
@Tag("alone")
class DisasterIT {

    private static final String USER = "shop";
    private static final String PASSWORD = "the-password-of-shop";
    private static final String NEW_ADMINISTRATOR = "the-password-of-the-new-cluster";
    private static final String GREETING = "DEFAULT_GROUP/greeter.properties";
    private static final String RULES = "flow-rules";
    private static final Duration PROMISED = Duration.ofMinutes(1);
    private static final Duration WAIT_MAX = Duration.ofMinutes(3);

    /** More than the five seconds within which nacos-client tries every member again. */
    private static final int WRITES_WHILE_AWAITING = 150;

    private final Guide backup = Guide.section("backup.md", "## Take a backup");
    private final Guide recovery = Guide.section("backup.md", "## Recover from the loss of all data");
    private final AtomicInteger sent = new AtomicInteger();
    private final List<Integer> acknowledged = new CopyOnWriteArrayList<>();
    private Shell operator;

    @TempDir
    Path files;

    @AutoClose
    private TestCluster cluster;

    @AutoClose
    private ServiceInUse spring;

    @AutoClose
    private ServiceInUse dubbo;

    private final List<DrivenProcess> listeners = new ArrayList<>();

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();

    @BeforeEach
    void startProduction() {
        assumeTrue(Loopback.has("127.0.0.2"), "needs all loopback addresses");
        cluster = TestCluster.fork(
                3,
                "--registry.access.mode=required",
                "--registry.backup.directory=" + files.resolve("scheduled"),
                "--registry.backup.interval=10s");
        Http administrator = cluster.node(0).http();
        administrator
                .post("/v3/auth/user", "username", USER, "password", PASSWORD)
                .ok();
        administrator.post("/v3/auth/role", "role", "apps", "username", USER).ok();
        administrator
                .post("/v3/auth/permission", "role", "apps", "resource", "public:*:*", "action", "rw")
                .ok();
        String addresses = cluster.addresses();
        operator = new Shell(Map.of(ServerOptions.SERVER, addresses, ServerOptions.PASSWORD, Administrator.PASSWORD));
        operator.ok("config put " + GREETING + " --text greeting=before");
        operator.ok("config put G/" + RULES + " --text before");
        spring = new ServiceInUse(
                new Generations(
                        spring(new SpringRelease("2.6.3", "2021.0.1", "2021.0.1.0")),
                        spring(new SpringRelease("4.0.0", "2025.1.0", "2025.1.0.0")),
                        spring(new SpringRelease("2.7.18", "2021.0.9", "2021.0.5.0"))),
                operator);
        String backups = addresses.substring(addresses.indexOf(',') + 1);
        dubbo = new ServiceInUse(
                new DubboFramework(
                        new DubboRelease("3.2.16", "2.2.4").compile(),
                        cluster.node(0).address() + "?backup=" + backups + "&username=" + USER + "&password="
                                + PASSWORD,
                        administrator,
                        files,
                        "dubbo"),
                operator);
        for (ClientVersion version : List.of(ClientVersion.V1_4, ClientVersion.V2_2, ClientVersion.V3_2)) {
            listeners.add(NacosClient.startConfig(version, addresses, "username=" + USER, "password=" + PASSWORD));
        }
        listeners.forEach(listener -> listener.call("listen", RULES, "G"));
        services().forEach(ServiceInUse::start);
        String login = administrator.login(USER, PASSWORD);
        List<Http> members =
                cluster.nodes().stream().map(node -> node.http().bearer(login)).toList();
        var unused = writer.scheduleWithFixedDelay(() -> write(members), 0, 100, TimeUnit.MILLISECONDS);
    }

    private SpringFramework spring(SpringRelease release) {
        return new SpringFramework(
                release,
                cluster.addresses(),
                "--spring.cloud.nacos.username=" + USER,
                "--spring.cloud.nacos.password=" + PASSWORD);
    }

    @AfterEach
    void closeListeners() {
        listeners.forEach(DrivenProcess::close);
    }

    @Test
    void runningApplicationsComeBack() throws IOException {
        recoverFromABackup();
        goOnWithoutABackup();
    }

    private void recoverFromABackup() {
        await("writes succeed", WAIT_MAX, () -> acknowledged.size() > 10);
        List<Integer> beforeTheBackup = List.copyOf(acknowledged);
        assertThat(type(backup, "bin/registry backup", Administrator.PASSWORD).output())
                .endsWith(", whole")
                .doesNotContain("warning");

        loseAllData("--registry.access.admin-password=" + NEW_ADMINISTRATOR);
        cluster.nodes().forEach(TestServer::launch);
        await(
                "status says what is awaited",
                WAIT_MAX,
                () -> type(recovery, "bin/registry status", NEW_ADMINISTRATOR)
                        .output()
                        .contains("awaits the restore of a backup"));
        acknowledged.clear();
        int refusedFrom = sent.get();
        await(
                "the clients have tried the new cluster",
                WAIT_MAX,
                () -> sent.get() > refusedFrom + WRITES_WHILE_AWAITING);
        assertThat(cluster.nodes()).noneMatch(TestServer::isReady);
        assertThat(acknowledged).as("the writes that the empty cluster took").isEmpty();

        assertThat(type(recovery, "bin/registry restore", NEW_ADMINISTRATOR).output())
                .endsWith("restored: registry.backup");
        Instant restored = Instant.now();
        awaitApplications();
        Duration untilBack = Duration.between(restored, Instant.now());

        await(
                "an empty service is called empty again",
                WAIT_MAX,
                () -> cluster.nodes().stream()
                        .allMatch(node -> node.http().succeeds("/v1/ns/instance/list?serviceName=absent")));
        services().forEach(ServiceInUse::switchOver);
        services().forEach(ServiceInUse::assertNoFailure);
        assertThat(untilBack).as("the time until all followed changes").isLessThan(PROMISED);
        assertNoListenerWasToldOfADeletion();
        List<Integer> afterTheRestore = List.copyOf(acknowledged);
        assertThat(afterTheRestore).isNotEmpty();
        String entries = operator.ok("config list --group W");
        assertThat(beforeTheBackup).allMatch(number -> entries.contains(entry(number)));
        await(
                "the later writes are listed",
                WAIT_MAX,
                () -> operator.ok("config list --group W")
                        .contains(entry(afterTheRestore.get(afterTheRestore.size() - 1))));
        System.out.println("all followed changes after " + untilBack + "; " + spring + "; " + dubbo);
    }

    /** The users are lost too. Members that only report missing logins let every client through to the empty store. */
    private void goOnWithoutABackup() throws IOException {
        writer.shutdownNow();
        loseAllData("--registry.access.admin-password=" + Administrator.PASSWORD, "--registry.access.mode=report");
        Files.move(files.resolve("scheduled"), files.resolve("unreachable"));
        cluster.nodes().forEach(TestServer::launch);
        cluster.nodes().forEach(TestServer::awaitReady);

        awaitListeners("G", RULES, listeners.size());
        awaitListeners("DEFAULT_GROUP", "greeter.properties", 2);
        Await.until("status names the entries", WAIT_MAX, Duration.ofSeconds(1), () -> {
            String status = operator.run("status").out();
            return Stream.of(RULES, "greeter.properties", "in mapping").allMatch(status::contains);
        });

        // A read is answered from the snapshot, so this shows that the snapshot is still there.
        listeners.forEach(
                listener -> assertThat(listener.call("get", RULES, "G")).containsExactly("after"));
        assertNoListenerWasToldOfADeletion();
        assertGreeting("after");
    }

    private void awaitListeners(String group, String dataId, int count) {
        Await.until(
                "the listeners of " + dataId + " are back",
                WAIT_MAX,
                Duration.ofMillis(250),
                () -> cluster.node(0)
                                .http()
                                .get("/v3/admin/cs/config/listeners", "groupName", group, "dataId", dataId)
                                .data()
                                .at("/listeners/totalCount")
                                .asInt()
                        >= count);
    }

    private void loseAllData(String... newSettings) {
        cluster.nodes().forEach(TestServer::kill);
        for (TestServer lost : cluster.nodes()) {
            lost.deleteData();
            cluster.replace(lost, cluster.changed(lost, newSettings));
        }
    }

    private void assertNoListenerWasToldOfADeletion() {
        listeners.forEach(listener ->
                assertThat(listener.events(RULES)).isSubsetOf(List.of(List.of("before"), List.of("after"))));
    }

    private void awaitApplications() {
        await("all members are ready", PROMISED, () -> cluster.nodes().stream().allMatch(TestServer::isReady));
        listeners.forEach(
                listener -> assertThat(listener.call("get", RULES, "G")).containsExactly("before"));
        assertGreeting("before");
        for (ServiceInUse service : services()) {
            await(
                    "both providers of " + service.name() + " are registered",
                    PROMISED,
                    () -> service.publishers(cluster.node(0)).size() == 2);
        }
        operator.ok("config put " + GREETING + " --text greeting=after");
        operator.ok("config put G/" + RULES + " --text after");
        services().forEach(ServiceInUse::switchOver);
        await(
                "the listeners have the new text",
                PROMISED,
                () -> listeners.stream()
                        .allMatch(listener -> listener.events(RULES).contains(List.of("after"))));
        for (Framework.Provider provider : List.of(spring.east(), spring.west())) {
            await(
                    provider.host() + " has the new text",
                    PROMISED,
                    () -> provider.process().call("greeting").contains("after"));
        }
    }

    private void assertGreeting(String text) {
        assertThat(spring.east().process().call("greeting")).containsExactly(text);
        assertThat(spring.west().process().call("greeting")).containsExactly(text);
    }

    /** Runs a command of the guide against the second member, after the guide's line that exports the password. */
    private Terminal.Result type(Guide guide, String command, String password) {
        String lines = guide.line("export ").replaceFirst("=.*", "=\"" + password + "\"") + "; "
                + guide.line(command)
                        .replace("bin/registry", "'" + String.join("' '", TestServer.script(256)) + "'")
                        .replaceFirst(
                                "--server=\\S+", "--server=" + cluster.node(1).address());
        return new Terminal(List.of(), files, Map.of()).attempt(lines);
    }

    private void write(List<Http> members) {
        int number = sent.incrementAndGet();
        var unused = members.get(number % members.size())
                .form("group", "W", "dataId", entry(number), "content", "text")
                .start("POST", "/v1/cs/configs")
                .thenAccept(response -> {
                    if (response.statusCode() == 200) {
                        acknowledged.add(number);
                    }
                });
    }

    private static String entry(int number) {
        return "write-" + number + ".txt";
    }

    private void await(String what, Duration max, BooleanSupplier condition) {
        Await.until(what, max, Duration.ofMillis(250), () -> {
            services().forEach(ServiceInUse::assertNoFailure);
            return condition.getAsBoolean();
        });
    }

    private List<ServiceInUse> services() {
        return List.of(spring, dubbo);
    }

    /** One service whose processes are of different releases. */
    private record Generations(Framework east, Framework west, Framework consumer) implements Framework {

        @Override
        public Provider startProvider(String zone, String ip, boolean newer) {
            return (zone.equals("east") ? east : west).startProvider(zone, ip, newer);
        }

        @Override
        public DrivenProcess startConsumer() {
            return consumer.startConsumer();
        }

        @Override
        public String service() {
            return consumer.service();
        }

        @Override
        public List<String> call() {
            return consumer.call();
        }

        @Override
        public List<List<String>> newerCalls() {
            return consumer.newerCalls();
        }
    }
}
