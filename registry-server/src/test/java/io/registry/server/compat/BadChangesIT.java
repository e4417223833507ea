package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.console.Chromium;
import io.registry.server.console.Tab;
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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Spring Cloud Alibaba gets bad and good texts from three members: three versions by imports, and two by a bootstrap file.
 * Each good change takes 20 s, and {@code -Dtests.changes} sets their number.
 */
@Tag("configuration")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BadChangesIT {

    private static final Duration SOON = Duration.ofSeconds(40);
    private static final String ENTRY = "DEFAULT_GROUP/shop.yaml";
    private static final String NEW_ENTRY = "DEFAULT_GROUP/shop-prod.yaml";
    private static final String GOOD = text(10, "http://partner");
    private static final List<SpringRelease> RELEASES = List.of(
            new SpringRelease("4.0.0", "2025.1.0", "2025.1.0.0"),
            new SpringRelease("3.2.9", "2023.0.3", "2023.0.3.3"),
            new SpringRelease("2.7.18", "2021.0.9", "2021.0.5.0"));

    /** These take a changed text from memory, and read only their other entries again. */
    private static final List<SpringRelease> BOOTSTRAP_RELEASES = List.of(
            new SpringRelease("3.2.9", "2023.0.3", "2023.0.1.2"),
            new SpringRelease("2.7.18", "2021.0.9", "2021.0.6.2"));

    private static final String BOOTSTRAP = """
            spring.application.name: shop
            spring.profiles.active: prod
            spring.cloud.nacos.config:
              file-extension: yaml
              shared-configs:
                - {data-id: b.yaml, refresh: true}
                - {data-id: c.yaml, refresh: true}
                - {data-id: flag.yaml, refresh: true}
            """;

    enum Change {
        EDIT,
        NEW_ENTRY,
        GRAY_RELEASE
    }

    enum Way {
        COMMAND,
        CONSOLE,
        CURL
    }

    enum When {
        AT_ONCE,
        AFTER_TWO_MINUTES,
        AFTER_A_RESTART
    }

    private record Application(String address, DrivenProcess process) {}

    private final TestCluster cluster = TestCluster.start(3, "--registry.access.clients=open");
    private final Map<String, String> environment =
            Map.of(ServerOptions.SERVER, cluster.addresses(), ServerOptions.PASSWORD, Administrator.PASSWORD);
    private final Shell shell = new Shell(environment);
    private final int port = Ports.free();
    private final List<Application> applications = new ArrayList<>();

    @BeforeAll
    void startApplications(@TempDir Path directory) throws IOException {
        shell.ok("config put " + ENTRY + " --text", GOOD);
        shell.ok("config put b.yaml --text", "b: 0");
        shell.ok("config put c.yaml --text", "c: 0");
        shell.ok("config put flag.yaml --text", "flag: false");
        for (SpringRelease release : RELEASES) {
            start(
                    release.compileValidating("limits", false),
                    "--spring.config.import=nacos:shop.yaml,nacos:b.yaml,nacos:c.yaml,nacos:flag.yaml,optional:nacos:shop-prod.yaml");
        }
        Path bootstrap = Files.writeString(directory.resolve("bootstrap.yml"), BOOTSTRAP);
        for (SpringRelease release : BOOTSTRAP_RELEASES) {
            start(release.compileValidating("limits", true), "--spring.cloud.bootstrap.location=" + bootstrap);
        }
    }

    private void start(ForeignApplication application, String source) {
        applications.add(start(application, source, cluster, "127.0.5." + (applications.size() + 1)));
    }

    private Application start(ForeignApplication application, String source, TestCluster members, String address) {
        return new Application(
                address,
                application.start(
                        Map.of("JDK_JAVA_OPTIONS", "-Dcom.alibaba.nacos.client.local.ip=" + address),
                        "limits.Limits",
                        "--spring.cloud.nacos.server-addr=" + members.addresses(),
                        source,
                        "--server.address=" + address,
                        "--server.port=" + port));
    }

    @BeforeEach
    void awaitTheGoodText() {
        shell.ok("config put " + ENTRY + " --text", GOOD);
        awaitListeners(ENTRY, applications.size());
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
                () -> shell.ok("config listeners", entry)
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
        assertThat(said).contains("5 probably retrying", "127.0.5.3  retrying  its refresh probably fails");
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
                .contains(ENTRY + ": 5 probably retrying");
        assertThat(applications).noneMatch(each -> answers(each, "partner 100"));

        Files.writeString(file, GOOD);
        Files.writeString(folder.resolve("b.yaml"), "b: 0");
        shell.ok("config apply -g DEFAULT_GROUP --wait", folder);

        awaitHealed();
    }

    @Test
    void theUndoingOfACommitHeals(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("shop.yaml"), text(0, "http://undone"));
        Files.writeString(folder.resolve("b.yaml"), "b: undone");
        String said = shell.run("config apply -g DEFAULT_GROUP", folder).is(0).err();
        Await.until("failing calls", SOON, () -> applications.stream().noneMatch(each -> answers(each, "partner 100")));

        shell.ok(said.substring(said.indexOf("config undo")).strip() + " --wait");

        awaitHealed();
    }

    @Test
    void aRewindHealsAnEditAndANewEntry() {
        Instant good = Instant.now();
        shell.ok("config put " + ENTRY + " --text", text(0, "http://rewound"));
        shell.ok("config put " + NEW_ENTRY + " --text", text(0, "http://created"));
        Await.until("failing calls", SOON, () -> applications.stream().noneMatch(each -> answers(each, "partner 100")));

        assertThat(shell.run("config rewind --yes --wait", good).is(0).err())
                .contains(ENTRY + ": 5 received", NEW_ENTRY + ": 5 received");

        awaitHealed();
        shell.run("config get", NEW_ENTRY).is(1);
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
                .contains("1 received", "does not report whether it worked", "stopped canary")
                .endsWith("status 1");
        assertThat(applications.get(0).process().call("partners")).contains("http://first", "nowhere");
        assertThat(applications.subList(1, 5))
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

    /** Follows the tests of the guess, which a client that moves after the restart would escape. */
    @Order(Integer.MAX_VALUE - 1)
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
            awaitListeners(ENTRY, 7);
            awaitListeners(rule, 1);
            int changes = Integer.getInteger("tests.changes", 4);
            int flips = versions("flag.yaml").size();
            long before = versions(ENTRY).get(0);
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
                String flag = "flag: " + (i % 2 == 1);
                CompletableFuture<Shell.Ended> flip =
                        begin(() -> shell.run("config put flag.yaml --wait --text", flag));

                assertThat(shell.run("config apply --wait", folder).is(0).err())
                        .contains(ENTRY + ": 7 received", rule + ": 1 received", "long polls");
                assertThat(flip.join().is(0).err()).contains("5 received");
                restart.join();
                assertThat(hasProblem()).isFalse();
            }
            assertThat(versions("flag.yaml")).hasSize(flips + changes);
            assertThat(versions(ENTRY)).filteredOn(id -> id > before).hasSize(changes);
            assertThat(polling.events("shop.yaml")).last().isEqualTo(List.of(text(100 + changes, "http://partner")));
            assertThat(dubbo.printed()).contains("timeout: " + (5_000 + changes));
        }
    }

    /** Comes last, since retries that outlast a restart look like polling for a while, and hide further failures. */
    @Order(Integer.MAX_VALUE)
    @ParameterizedTest
    @CsvSource({
        "EDIT, COMMAND, AT_ONCE",
        "EDIT, CONSOLE, AT_ONCE",
        "EDIT, CURL, AT_ONCE",
        "NEW_ENTRY, COMMAND, AT_ONCE",
        "NEW_ENTRY, CONSOLE, AT_ONCE",
        "NEW_ENTRY, CURL, AT_ONCE",
        "GRAY_RELEASE, COMMAND, AT_ONCE",
        "GRAY_RELEASE, CONSOLE, AT_ONCE",
        "GRAY_RELEASE, CURL, AT_ONCE",
        "EDIT, CURL, AFTER_TWO_MINUTES",
        "EDIT, COMMAND, AFTER_A_RESTART",
        "NEW_ENTRY, CONSOLE, AFTER_A_RESTART",
        "GRAY_RELEASE, CURL, AFTER_A_RESTART"
    })
    void everyWayBackHeals(Change change, Way way, When when) throws IOException, InterruptedException {
        String entry = change == Change.NEW_ENTRY ? NEW_ENTRY : ENTRY;
        // A text that the history has would itself count as going back.
        shell.ok(
                (change == Change.GRAY_RELEASE
                                ? "config gray start " + entry + " canary --percent 100"
                                : "config put " + entry)
                        + " --text",
                text(0, "http://partner") + "\n# " + List.of(change, way, when));
        Await.until("failing calls", SOON, () -> applications.stream().noneMatch(each -> answers(each, "partner 100")));
        if (when == When.AFTER_TWO_MINUTES) {
            Thread.sleep(Duration.ofMinutes(2).toMillis());
        } else if (when == When.AFTER_A_RESTART) {
            restartMembers();
            awaitListeners(entry, applications.size());
        }

        switch (way) {
            case COMMAND -> goBackByCommand(change);
            case CONSOLE -> goBackInTheConsole(change, key(entry));
            case CURL -> goBackByCurl(change, key(entry));
        }

        awaitHealed();
        awaitListeners(entry, applications.size());
        awaitHealed();
        shell.run("config get", NEW_ENTRY).is(1);
        shell.run("config gray get", ENTRY, "canary").is(1);
    }

    private static String key(String entry) {
        return "groupName=" + entry.replace("/", "&dataId=");
    }

    private List<Long> versions(String entry) {
        return shell.ok("config history", entry)
                .lines()
                .skip(1)
                .map(line -> Long.valueOf(line.split(" ", 2)[0]))
                .toList();
    }

    private void goBackByCommand(Change change) {
        shell.ok(
                switch (change) {
                    case EDIT -> "config rollback " + ENTRY;
                    case NEW_ENTRY -> "config delete " + NEW_ENTRY + " --heal";
                    case GRAY_RELEASE -> "config gray stop " + ENTRY + " canary";
                });
    }

    private void goBackInTheConsole(Change change, String key) {
        try (Chromium chromium = Chromium.launch();
                Tab tab = chromium.open(cluster.node(1), "en", "entry?namespaceId=public&" + key)) {
            tab.logIn("nacos", Administrator.PASSWORD).sees("5 of 5 up to date");
            switch (change) {
                case EDIT -> tab.click("Versions").click("Restore this text");
                case NEW_ENTRY ->
                    tab.click("Delete")
                            .page()
                            .getByLabel("Also take its values back")
                            .check();
                case GRAY_RELEASE -> tab.click("Stop");
            }
            tab.sees(change == Change.NEW_ENTRY ? "Also take its values back" : "an interim content")
                    .confirm()
                    .sees("Undo");
        }
    }

    private void goBackByCurl(Change change, String key) throws IOException {
        String call = switch (change) {
            case EDIT -> "history/rollback?nid=" + versions(ENTRY).get(0) + "&";
            case NEW_ENTRY -> "config?";
            case GRAY_RELEASE -> "config/gray?grayName=canary&";
        };
        Process curl = Program.assume("curl")
                .with(
                        "-sS",
                        "--noproxy",
                        "*",
                        "-u",
                        "nacos:" + Administrator.PASSWORD,
                        "-X",
                        change == Change.EDIT ? "POST" : "DELETE",
                        cluster.node(1)
                                .url("/v3/admin/cs/" + call + key + (change == Change.NEW_ENTRY ? "&heal=always" : ""))
                                .toString())
                .redirectErrorStream(true)
                .start();
        assertThat(curl.inputReader().readLine())
                .endsWith(change == Change.NEW_ENTRY ? "\"data\":{\"writes\":1}}" : "\"data\":true}");
    }

    /** Has a cluster of its own, since only a process can be killed. */
    @Test
    void aLeaderThatIsKilledDuringTheInterimLeavesTheApplicationHealed() {
        try (TestCluster members = TestCluster.fork(3, "--registry.access.clients=open")) {
            Shell operator = new Shell(
                    Map.of(ServerOptions.SERVER, members.addresses(), ServerOptions.PASSWORD, Administrator.PASSWORD));
            operator.ok("config put " + ENTRY + " --text", GOOD);
            ForeignApplication compiled = RELEASES.get(0).compileValidating("limits", false);
            Application shop = start(compiled, "--spring.config.import=nacos:shop.yaml", members, "127.0.5.9");
            try (DrivenProcess process = shop.process()) {
                Supplier<Boolean> current =
                        () -> operator.run("config listeners", ENTRY).out().contains(" current ");
                Await.until("the listener", SOON, current::get);
                operator.ok("config put " + ENTRY + " --text", text(0, "http://killed"));
                Await.until("failing calls", SOON, () -> !answers(shop, "partner 100"));
                TestServer leader = members.leader();

                operator.ok("config rollback", ENTRY);
                leader.kill();

                Await.until("the good values", SOON, () -> answers(shop, "partner 100"));
                Await.until("the stored content", SOON, current::get);
                assertThat(process.call("limit")).containsExactly("10");
                assertThat(operator.ok("config get", ENTRY)).isEqualTo(GOOD);
                assertThat(operator.ok("config history", ENTRY).lines().skip(1)).hasSize(3);
            }
        }
    }

    private static CompletableFuture<Shell.Ended> begin(Supplier<Shell.Ended> command) {
        return CompletableFuture.supplyAsync(command, task -> new Thread(task).start());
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
