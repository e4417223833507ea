package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three versions of Spring Cloud Alibaba get bad and good texts from three members. Each good change takes 20 s, and
 * {@code -Dtests.changes} sets their number.
 */
@Tag("clients")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BadChangesIT {

    private static final Duration SOON = Duration.ofSeconds(40);
    private static final String ENTRY = "DEFAULT_GROUP/shop.yaml";
    private static final String GOOD = text(10, "http://partner");
    private static final List<SpringRelease> RELEASES = List.of(
            new SpringRelease("4.0.0", "2025.1.0", "2025.1.0.0"),
            new SpringRelease("3.2.9", "2023.0.3", "2023.0.3.3"),
            new SpringRelease("2.7.18", "2021.0.9", "2021.0.5.0"));

    private record Application(String address, DrivenProcess process) {}

    private final TestCluster cluster = TestCluster.start(3, "--registry.access.clients=open");
    private final Map<String, String> environment =
            Map.of(ServerOptions.SERVER, cluster.addresses(), ServerOptions.PASSWORD, Administrator.PASSWORD);
    private final Shell shell = new Shell(environment);
    private final int port = Ports.free();
    private final List<Application> applications = new ArrayList<>();

    @BeforeAll
    void startApplications() {
        shell.ok("config put " + ENTRY + " --text", GOOD);
        shell.ok("config put b.yaml --text", "b: 0");
        shell.ok("config put c.yaml --text", "c: 0");
        for (SpringRelease release : RELEASES) {
            String address = "127.0.5." + (applications.size() + 1);
            applications.add(new Application(
                    address,
                    release.compileValidating("limits")
                            .start(
                                    Map.of("JDK_JAVA_OPTIONS", "-Dcom.alibaba.nacos.client.local.ip=" + address),
                                    "limits.Limits",
                                    "--spring.cloud.nacos.server-addr=" + cluster.addresses(),
                                    "--spring.config.import=nacos:shop.yaml,nacos:b.yaml,nacos:c.yaml",
                                    "--server.address=" + address,
                                    "--server.port=" + port)));
        }
    }

    @BeforeEach
    void awaitTheGoodText() {
        shell.ok("config put " + ENTRY + " --text", GOOD);
        awaitListeners(ENTRY, 3);
        awaitHealed();
    }

    @AfterAll
    void close() {
        applications.forEach(each -> each.process().close());
        cluster.close();
    }

    /** Has every key, since a bean keeps the value of a removed one. */
    private static String text(Object limit, String partner) {
        return "shop.limit: " + limit + "\nshop.partner: " + partner;
    }

    private void awaitListeners(String entry, int count) {
        Await.until(
                "the listeners of " + entry,
                SOON,
                () -> shell.ok("config gray listeners", entry)
                                .lines()
                                .filter(line -> line.contains(" current "))
                                .count()
                        == count);
    }

    private boolean answers(Application application, String expected) {
        return Http.at("http://" + application.address() + ":" + port)
                .get("/work")
                .body()
                .equals(expected);
    }

    /** After a wrong type the bean keeps its value, so this asks for the property too. */
    private void awaitHealed() {
        for (Application each : applications) {
            Await.until(
                    each.address() + " works with the good text",
                    SOON,
                    () -> answers(each, "partner 100")
                            && each.process().call("limit").equals(List.of("10")));
        }
        assertThat(shell.ok("config get", ENTRY)).isEqualTo(GOOD);
    }

    private boolean hasProblem() {
        return shell.run("status").out().contains("probably fails");
    }

    @Test
    void aWrongTypeFailsTheWaitAndTheRollbackHeals() {
        String said = shell.run("config put " + ENTRY + " --wait --text", text("ten", "http://partner"))
                .is(1)
                .err();
        assertThat(said).contains("3 probably retrying", "127.0.5.3  retrying  its refresh probably fails");
        assertThat(applications).allMatch(each -> each.process().call("limit").equals(List.of("ten")));
        Await.until("the problem", SOON, this::hasProblem);
        assertThat(shell.run("status").out()).contains("shop.yaml").doesNotContain("b.yaml");

        shell.ok(said.substring(said.indexOf("config rollback")).strip());

        awaitHealed();
        Await.until("the end of the problem", SOON, () -> !hasProblem());
    }

    @Test
    void aFailedValidationFailsTheWaitAndTheRevertedFolderHeals(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("shop.yaml"), text(0, "http://partner"));
        Files.writeString(folder.resolve("b.yaml"), "b: bad");
        assertThat(shell.run("config apply -g DEFAULT_GROUP --wait", folder)
                        .is(1)
                        .err())
                .contains(ENTRY + ": 3 probably retrying");
        assertThat(applications).noneMatch(each -> answers(each, "partner 100"));

        Files.writeString(file, GOOD);
        Files.writeString(folder.resolve("b.yaml"), "b: 0");
        shell.ok("config apply -g DEFAULT_GROUP --wait", folder);

        awaitHealed();
    }

    @Test
    void theGuidesScriptStopsBadTextsAtOneInstanceAndPromotesAGoodOne(@TempDir Path directory) throws IOException {
        String page = Files.readString(Path.of("..", "docs", "gray-releases.md"));
        int from = page.indexOf("```sh\n") + "```sh\n".length();
        Files.writeString(directory.resolve("try"), page.substring(from, page.indexOf("```", from)));
        executable(directory.resolve("check"), "exec curl -fsS --noproxy '*' http://$1:" + port + "/work");
        executable(
                Files.createDirectory(directory.resolve("bin")).resolve("registry"),
                TestServer.script().stream()
                        .map(word -> "'" + word + "'")
                        .collect(Collectors.joining(" ", "exec ", " \"$@\"")));

        assertThat(runScript(directory, text(0, "http://first")))
                .contains("1 probably retrying", "stopped canary")
                .endsWith("status 1");
        awaitHealed();
        // Only the check can see this one.
        assertThat(runScript(directory, text(10, "nowhere")))
                .contains("1 received", "stopped canary")
                .endsWith("status 1");
        assertThat(applications.get(0).process().call("partners")).contains("http://first", "nowhere");
        assertThat(applications.subList(1, 3))
                .allSatisfy(
                        each -> assertThat(each.process().call("partners")).doesNotContain("http://first", "nowhere"));

        assertThat(runScript(directory, text(20, "http://partner")))
                .contains("promoted canary")
                .endsWith("status 0");
        Await.until(
                "the promoted text", SOON, () -> applications.stream().allMatch(each -> answers(each, "partner 50")));
    }

    private static void executable(Path file, String command) throws IOException {
        assertThat(Files.writeString(file, "#!/bin/sh\n" + command + "\n")
                        .toFile()
                        .setExecutable(true))
                .isTrue();
    }

    private String runScript(Path directory, String text) throws IOException {
        Files.writeString(directory.resolve("text"), text);
        ProcessBuilder script = Program.assume("sh")
                .with("-c", "sh try " + ENTRY + " text 127.0.5.1; echo status $?")
                .directory(directory.toFile())
                .redirectErrorStream(true);
        script.environment().putAll(environment);
        return script.start().inputReader().lines().collect(Collectors.joining("\n"));
    }

    @Test
    void goodChangesAndARollingRestartFailNoWait(@TempDir Path directory) throws IOException {
        Path folder = Files.createDirectory(directory.resolve("folder"));
        String rule = "dubbo/asker.configurators";
        try (DrivenProcess polling = NacosClient.startConfig(ClientVersion.V1_4, cluster.addresses());
                DrivenProcess plain = NacosClient.startConfig(ClientVersion.V3_2, cluster.addresses());
                DrivenProcess dubbo = new DubboFramework(
                                cluster.addresses().replaceFirst(",", "?backup="),
                                cluster.node(1).http(),
                                directory,
                                "dubbo")
                        .startConsumer()) {
            polling.call("listen", "shop.yaml", "DEFAULT_GROUP");
            plain.call("listen", "shop.yaml", "DEFAULT_GROUP");
            awaitListeners(ENTRY, 5);
            awaitListeners(rule, 1);
            int changes = Integer.getInteger("tests.changes", 4);
            for (int i = 1; i <= changes; i++) {
                write(folder.resolve(ENTRY), text(100 + i, "http://partner"));
                // Every other change has three entries for each Spring application.
                write(folder.resolve("DEFAULT_GROUP/b.yaml"), "b: " + i / 2);
                write(folder.resolve("DEFAULT_GROUP/c.yaml"), "c: " + i / 2);
                write(
                        folder.resolve(rule),
                        "{configVersion: v3.0, scope: application, key: asker, enabled: true,"
                                + " configs: [{side: consumer, parameters: {timeout: " + (5_000 + i) + "}}]}");
                CompletableFuture<Void> restart = CompletableFuture.runAsync(i == 2 ? this::restartMembers : () -> {});

                assertThat(shell.run("config apply --wait", folder).is(0).err())
                        .contains(ENTRY + ": 5 received", rule + ": 1 received", "long polls");
                restart.join();
                assertThat(hasProblem()).isFalse();
            }
            assertThat(polling.events("shop.yaml")).last().isEqualTo(List.of(text(100 + changes, "http://partner")));
            assertThat(dubbo.printed()).contains("timeout: " + (5_000 + changes));
        }
    }

    private void restartMembers() {
        for (TestServer member : cluster.nodes()) {
            member.stop();
            member.restart();
        }
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text);
    }
}
