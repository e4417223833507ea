package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.remote.Call;
import io.registry.server.storage.BackupFile;
import io.registry.server.storage.BackupSource;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The {@code config} and {@code token} commands, against a server that requires a login and encrypts. */
@Tag("configuration")
@Tag("slow")
class ConfigCommandsTest {

    @AutoClose
    private static final TestServer SERVER =
            TestServer.start("--registry.access.mode=required", "--registry.config.cipher-aes=true");

    private final Shell shell = Shell.at(SERVER.address()).with(ServerOptions.PASSWORD, Administrator.PASSWORD);
    private final Side side = Side.of(SERVER);

    @TempDir
    private Path folder;

    @BeforeEach
    void createNamespace() {
        createNamespace(shell.namespace(), "of " + shell.namespace());
    }

    private Path file(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }

    private void publish(String dataId, String text) {
        side.publish(shell.namespace(), dataId, text);
    }

    private String comparing() {
        return "comparing " + folder + " with the namespace " + shell.namespace() + "\n";
    }

    private void createNamespace(String id, String name) {
        side.call(Call.of("POST", "v3/admin/core/namespace").with(Map.of("namespaceId", id, "namespaceName", name)));
    }

    private List<String> history(String name) {
        return shell.ok("config history", name).lines().skip(1).toList();
    }

    @Test
    void aTextTravelsExactlyExceptToATerminal() {
        String text = "\ufeff 订单 ${user.home} %2B+&\r\n\u001b[2J";
        assertThat(shell.ok("config put G/a --text", text, "-m", "- why ${user.home}"))
                .isEqualTo("created G/a\n");

        assertThat(shell.ok("config get a -g G")).isEqualTo(text);
        assertThat(shell.atTerminal("", "config get G/a").out()).endsWith("\r\n\\u001b[2J\n");
        assertThat(shell.ok("config put G/a --text", text)).startsWith("unchanged");
        assertThat(history("G/a")).singleElement().asString().contains("created", "nacos", "- why ${user.home}");
        shell.run("config put G/a --text=other --cas=0").is(2);

        shell.ok("config delete G/a");
        assertThat(shell.run("config get G/a").is(1).out()).isEmpty();
        shell.ok("config rollback G/a", history("G/a").get(0).replaceFirst(" .*", ""));
        assertThat(shell.ok("config get G/a")).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--wait", "--timeout=30 for orders", "-h"})
    void aValueBehindAnEqualsSignMayLookLikeAnOption(String value) {
        shell.ok("config put G/a", "--text=" + value, "--message=" + value);

        assertThat(shell.ok("config get G/a")).isEqualTo(value);
        assertThat(history("G/a")).singleElement().asString().contains(value);
        assertThat(shell.run("config put G/a", "--text=" + value, "--message", "--cas=0")
                        .is(2)
                        .err())
                .contains("--message: no value");
    }

    @Test
    void eachValueIsJudgedByItselfAndNotByTheRestOfTheLine() {
        assertThat(shell.run("config put G/a --text=-1 -m -h").is(2).err()).contains("--message: no value");
        assertThat(shell.run("config put G/a --text=a -m -ndev").is(2).err()).contains("--message: no value");

        shell.ok("config put G/a --text=--wait --wait");

        assertThat(shell.ok("config get G/a")).isEqualTo("--wait");
        assertThat(history("G/a")).hasSize(1);
    }

    @Test
    void whatDubboGeneratesBelongsToNoFolderAndItsRulesAreCheckedAsYaml() throws IOException {
        String definition = "dubbo/demo.Greeter:::provider:demo";
        shell.ok("config put --text={}", definition);
        shell.ok("config put --text=demo mapping/demo.Greeter");
        shell.ok("config put dubbo/demo.tag-router --text", "force: true");

        assertThat(shell.ok("config pull", folder)).startsWith("1 written");
        assertThat(shell.ok("config diff --prune", folder)).isEmpty();
        file("mapping/demo.Greeter", "outdated");
        assertThat(shell.run("config apply", folder).is(2).err()).contains("mapping/demo.Greeter: would overwrite");
        assertThat(shell.ok("config apply --prune --yes --skip-generated", folder))
                .isEqualTo("0 created, 0 updated, 0 deleted, 1 unchanged\n");
        assertThat(shell.ok("config get", definition) + shell.ok("config get mapping/demo.Greeter"))
                .isEqualTo("{}demo");

        assertThat(shell.run("config put dubbo/demo.tag-router --text", "force: true: false")
                        .is(0)
                        .err())
                .contains("well-formed yaml");
    }

    /** Begins a long poll that declares an address, and holds this text. */
    private void listen(String address, String text) {
        String listening = "a\2G\2" + ConfigOperator.md5(text) + "\2" + shell.namespace() + "\1";
        var unused = SERVER.http()
                .header("Long-Pulling-Timeout", "30000")
                .header("X-Real-IP", address)
                .form("Listening-Configs", listening)
                .start("POST", "/v1/cs/configs/listener");
        Await.until(
                address + " listens",
                Duration.ofMinutes(1),
                () -> shell.ok("config gray listeners G/a").contains(address));
    }

    @Test
    void aGrayReleaseIsPlannedStartedWidenedAndPromoted() throws IOException {
        publish("a", "old");
        listen("10.0.0.1", "old");
        listen("10.0.0.2", "old");
        Shell.Ended plan = shell.run("config gray start G/a canary --addresses=10.0.0.1 --dry-run")
                .is(0);
        assertThat(plan.out()).contains("10.0.0.1").doesNotContain("10.0.0.2");
        assertThat(plan.err()).startsWith("1 of 2 listeners would get it");
        assertThat(shell.ok("config gray list --json")).isEqualTo("[]\n");

        assertThat(shell.ok("config gray start G/a canary --addresses=10.0.0.3 -m why", file("new", "new")))
                .isEqualTo("started canary of G/a\n");
        assertThat(shell.ok("config gray start G/a canary --text=new")).startsWith("unchanged");
        listen("10.0.0.3", "new");
        assertThat(shell.ok("config gray listeners G/a")).containsPattern("10.0.0.3 .* canary +current");
        assertThat(shell.ok("config gray widen G/a canary --percent=100 --json"))
                .contains("\"result\":\"updated\",\"grayName\":\"canary\"");
        assertThat(shell.ok("config gray list"))
                .isEqualTo(shell.ok("config gray list G/a"))
                .contains("percent 100");
        assertThat(shell.ok("config gray get G/a canary")).isEqualTo("new");

        shell.run("config gray promote G/a canary --cas", ConfigOperator.md5("old"))
                .is(2);
        assertThat(shell.run("config gray promote G/a canary").is(0).err()).isEmpty();
        assertThat(shell.ok("config get G/a")).isEqualTo("new");
        assertThat(history("G/a"))
                .anyMatch(line -> line.matches(".* gray canary started .* why"))
                .anyMatch(line -> line.contains(" gray canary ended "));
        Stream.of("get", "promote", "stop", "widen --percent=5")
                .forEach(command ->
                        shell.run("config gray " + command + " G/a canary").is(1));
    }

    @Test
    void aReleaseSaysHowManyListenersGetIt() {
        publish("a", "old");
        listen("127.0.0.2", "old");
        listen("127.0.0.3", "old");

        assertThat(shell.run("config gray start a canary --percent=10 --text=new")
                        .is(0)
                        .err())
                .contains("DEFAULT_GROUP/a: no such entry", "a promotion would create it", "0 of 0 listeners get it");
        assertThat(shell.run("config gray start G/a canary --labels=AppName=orders --text=new")
                        .is(0)
                        .err())
                .isEqualTo("0 of 2 listeners get it\n");
        assertThat(shell.run("config gray widen G/a canary --addresses=127.0.0.2")
                        .is(0)
                        .err())
                .isEqualTo("1 of 2 listeners get it\n");
        assertThat(shell.run("config gray listeners G/a").is(0).err()).contains("does not report whether it worked");
    }

    @Test
    void aPromotionReplacesALaterEditOnlyWithYes() {
        publish("a", "small, old database");
        shell.ok("config gray start G/a canary --percent=10 --text", "large, old database");
        shell.ok("config put G/a --text", "small, new database");
        shell.ok("config gray widen G/a canary --percent=50");

        assertThat(shell.run("config gray promote G/a canary").is(2).err()).contains("edited after", "--yes");
        assertThat(shell.ok("config get G/a")).isEqualTo("small, new database");

        shell.ok("config gray start G/a canary --text", "large, new database");
        shell.ok("config gray promote G/a canary --yes");
        assertThat(shell.ok("config get G/a")).isEqualTo("large, new database");

        shell.ok("config gray start G/a canary --percent=10 --text=same");
        shell.ok("config put G/a --text=same");
        shell.ok("config gray promote G/a canary");
    }

    @Test
    void aLoginPassesAPlainProxyThatAnswersOtherPathsWith400() throws IOException {
        try (Stub proxy = new Stub(exchange -> {
            if (exchange.getRequestURI().getPath().matches(".*/(cs|auth|namespace).*")) {
                Stub.forward(exchange, side, body -> body);
            } else {
                RecordedNacos.send(exchange, 400, "not here");
            }
        })) {
            shell.ok("config put G/a --text=passed --server", proxy.address());
        }
        assertThat(shell.ok("config get G/a")).isEqualTo("passed");
    }

    @Test
    void anEditDuringAPromotionStays() throws IOException {
        publish("a", "old");
        shell.ok("config gray start G/a canary --percent=10 --text=gray");
        try (Stub racing = new Stub(exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("/promote")) {
                publish("a", "theirs");
            }
            Stub.forward(exchange, side, body -> body);
        })) {
            shell.run("config gray promote G/a canary --yes --server", racing.address())
                    .is(2);
        }
        assertThat(shell.ok("config get G/a")).isEqualTo("theirs");
    }

    @Test
    void commandsReadThePlainTextAndWarnOfReleasesThatAChangeMissesOrStops() throws IOException {
        publish("a", "old");
        shell.ok("config gray start G/a all --percent=100 --text=gray");
        String missed = "G/a: the change does not reach the clients of the gray release all\n";
        assertThat(shell.ok("config get G/a")).isEqualTo("old");
        shell.ok("config pull", folder);
        assertThat(folder.resolve("G/a")).hasContent("old");
        assertThat(shell.run("config put G/a --text=old").is(0).err()).isEmpty();

        assertThat(shell.run("config put G/a --text=put").is(0).err()).isEqualTo(missed);
        assertThat(shell.with("EDITOR", "echo more >>")
                        .run("config edit G/a")
                        .is(0)
                        .err())
                .isEqualTo(missed);
        assertThat(shell.run("config apply", folder).is(0).err()).contains("G/a: the gray release all is in force");
        assertThat(shell.run("config diff", folder).is(1).out()).contains("G/a: the gray release all is in force");
        List<String> versions = history("G/a").stream()
                .map(line -> line.replaceFirst(" .*", ""))
                .toList();
        assertThat(shell.run("config rollback G/a", versions.get(0)).is(0).err())
                .isEqualTo(missed);
        assertThat(shell.run("config rollback G/a", versions.get(3)).is(2).err())
                .contains("of the gray release all");
        assertThat(shell.ok("config get G/a")).isEqualTo("putmore\n");

        shell.ok("config gray start G/a some --labels=env=test --text=some");
        assertThat(shell.ok("config gray stop G/a some")).isEqualTo("stopped some of G/a\n");
        assertThat(shell.run("config delete G/a").is(0).err())
                .isEqualTo("G/a: the deletion stops the gray release all\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --text=[]                           | --percent: missing
            --text=[] --percent=5 --labels=a=b  | several are given
            --text=[] --percent=101             | percent: 101 (expected: a whole number from 1 to 100)
            --text=[] --addresses=10.0.0.0/33   | addresses: 10.0.0.0/33
            --text=[ --percent=5                | well-formed json
            --text=[ --percent=5 --dry-run      | well-formed json
            """)
    void aBadGrayReleaseIsNotStarted(String options, String reason) {
        assertThat(shell.run("config gray start a.json canary " + options).is(2).err())
                .contains(reason);
        assertThat(shell.run("config gray list a.json").is(1).err()).contains("no such entry");
        assertThat(shell.run("config gray list -n nobody-made-it").is(1).err()).contains("there is no namespace");
    }

    @Test
    void aServerThatLacksACallIsToBeUpgraded() throws IOException {
        try (Stub old = new Stub(exchange -> {
            if (exchange.getRequestURI().getPath().matches(".*/config/gray.*")) {
                RecordedNacos.send(exchange, 501, "not supported");
            } else {
                Stub.forward(exchange, side, body -> body);
            }
        })) {
            Shell there = shell.with(ServerOptions.SERVER, old.address());
            assertThat(there.run("config gray list").err())
                    .contains("501", "upgrade the servers first")
                    .doesNotContain("not supported");
        }
    }

    @Test
    void anEditThatIsRefusedIsKept() throws IOException {
        shell.with("EDITOR", "echo 'a: 1' >").ok("config edit a.yaml");

        String error = shell.with("EDITOR", "echo 'a: 2' >>")
                .run("config edit a.yaml")
                .is(2)
                .err();

        Path kept = Path.of(error.strip().replaceFirst(".*line 2.* your text is in ", ""));
        assertThat(kept).hasContent("a: 1\na: 2\n");
        Files.delete(kept);
        assertThat(shell.ok("config get a.yaml")).isEqualTo("a: 1\n");
    }

    @Test
    void anUnpackedExportOfNacosIsAppliedAndPulledAgain(@TempDir Path pulled) throws IOException {
        try (ZipFile zip = new ZipFile("src/test/resources/config/export-2.5.1.zip")) {
            for (var each : Collections.list(zip.entries())) {
                file(each.getName(), new String(zip.getInputStream(each).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        shell.ok("config apply", folder);
        shell.ok("config diff --prune", folder);
        publish(".env", "hidden, but an entry");
        shell.ok("config pull", pulled);

        assertThat(shell.ok("config diff --prune", pulled)).isEmpty();
        assertThat(pulled.resolve("SHOP/orders.yaml")).hasSameBinaryContentAs(folder.resolve("SHOP/orders.yaml"));
        assertThat(shell.ok("config apply", pulled)).isEqualTo("0 created, 0 updated, 0 deleted, 10 unchanged\n");
        assertThat(shell.ok("config list no-*")).contains("no-ending  xml");
    }

    @Test
    void anEmptyVariableChangesNothingInTheDefaultNamespace() throws IOException {
        side.publish("public", "kept", "x");
        file("G/a", "x");
        Shell undefined = shell.with("REGISTRY_CLI_NAMESPACE", "");

        assertThat(List.of(
                        undefined.run("config apply --prune --yes", folder),
                        undefined.run("config diff", folder),
                        undefined.run("config put G/kept --text=y"),
                        undefined.run("config delete G/kept")))
                .allSatisfy(ended -> assertThat(ended.is(2).err()).contains("REGISTRY_CLI_NAMESPACE: set but empty"));

        assertThat(undefined.ok("config get G/kept")).isEqualTo("x");
        assertThat(undefined
                        .run("config apply -n", shell.namespace(), folder)
                        .is(0)
                        .err())
                .contains(comparing());
    }

    @Test
    void anUnknownNamespaceIsRefusedAndSoIsTheNameOfOneUnlessItIsAnIdToo() throws IOException {
        Shell shell = Shell.at(SERVER.address()).with(ServerOptions.PASSWORD, Administrator.PASSWORD);
        file("G/a", "x");
        for (String command : List.of("config apply", "config diff --exit-zero", "config pull")) {
            assertThat(shell.run(command, folder).is(2).err()).contains("nobody has created " + shell.namespace());
        }
        String id = "id-of-" + shell.namespace();
        createNamespace(id, shell.namespace());

        assertThat(List.of(
                        shell.run("config apply", folder),
                        shell.run("config diff", folder),
                        shell.run("config pull", folder),
                        shell.run("config put G/a --text=x"),
                        shell.with("EDITOR", "echo x >").run("config edit G/a"),
                        shell.run("config gray start G/a canary --percent=5 --text=x")))
                .allSatisfy(ended -> assertThat(ended.is(2).err()).contains("(expected: its id, " + id + ")"));
        assertThat(shell.run("config list").is(1).err()).contains("no namespace");

        side.publish(shell.namespace(), "used", "x");
        shell.ok("config put G/a --text=x");
        shell.ok("config diff", folder);
        List.of("G/a", "G/used").forEach(name -> shell.ok("config delete", name));
        createNamespace(shell.namespace(), "another name");
        assertThat(shell.ok("config apply", folder)).contains("1 created");
    }

    @Test
    void commandsNeedALoginWhereOnlyOperatorsLogIn() {
        try (TestServer server = TestServer.start("--registry.access.clients=open")) {
            Shell anonymous = Shell.at(server.address());
            Shell operator = anonymous.with(ServerOptions.ADMIN_PASSWORD, Administrator.PASSWORD);

            assertThat(operator.run("config put G/a --text=x").is(0).err()).isEmpty();
            assertThat(anonymous.run("config put G/a --text=y").is(2).err()).contains("PASSWORD");
            assertThat(operator.ok("config get G/a")).isEqualTo("x");
        }
    }

    @Test
    void aDiffIsUnified() throws IOException {
        publish("a", "1\n2");
        publish("gone", "x\n");
        file("G/a", "1\n3\u001b\n");
        file("G/new", "y\n");

        assertThat(shell.run("config diff --prune --show-secrets", folder)
                        .is(1)
                        .out()
                        .lines())
                .containsExactly(
                        "--- a/G/a",
                        "+++ b/G/a",
                        "@@ -1,2 +1,2 @@",
                        " 1",
                        "-2",
                        "\\ No newline at end of file",
                        "+3\\u001b",
                        "--- /dev/null",
                        "+++ b/G/new",
                        "@@ -0,0 +1,1 @@",
                        "+y",
                        "G/gone: has no file, and would be deleted");
    }

    @Test
    void aDiffMasksSecretsButShowsThatTheyChange() throws IOException {
        publish("a.yaml", "password: hunter1\nlogins:\n  mail: hunter2\nmax-tokens: 5\n");
        publish("kept-out.yaml", "unsuspected: hunter3");
        file("G/a.yaml", "password: hunter4\nsecrets:\n  mail: hunter2\nmax-tokens: 6\n");
        file("G/bad.yaml", "password: *hunter5");

        for (String json : List.of("", " --json")) {
            Shell.Ended ended = shell.run("config diff --prune" + json, folder).is(2);
            assertThat(ended.out() + ended.err())
                    .contains("-password: ********", "+password: ********", "+max-tokens: 6", "G/bad.yaml: line 1")
                    .doesNotContain("hunter");
        }
        assertThat(shell.run("config diff --prune --show-secrets", folder).out())
                .contains("-password: hunter1", "+password: hunter4")
                .doesNotContain("hunter3");
    }

    @Test
    void aFolderSaysWhatItOwns(@TempDir Path pulled) throws IOException {
        List.of("G/a", "G/db-secrets", "NEW/a", "OTHER/a").forEach(name -> shell.ok("config put --text=x", name));
        file("G/a", "x");
        file(".owned", "# Kept out of git\n!G/*-secrets\n");
        assertThat(shell.run("config diff --prune", folder).is(1).out())
                .contains("NEW: the group has no files")
                .doesNotContain("secrets");
        assertThat(shell.ok("config apply --prune --yes", folder)).startsWith("0 created, 0 updated, 0 deleted");

        Files.copy(file(".owned", "G/*\nNEW/*\n!G/*-secrets\n"), pulled.resolve(".owned"));
        assertThat(shell.ok("config pull", pulled)).startsWith("2 written");
        assertThat(shell.ok("config apply --prune --yes", folder)).startsWith("deleted NEW/a\n0 created");
        shell.ok("config diff --prune", folder);

        Path foreign = file("G/db-secrets", "y");
        assertThat(shell.run("config apply", folder).is(2).err()).contains("G/db-secrets: not this folder's");
        Files.delete(foreign);
        Files.delete(folder.resolve("G/a"));
        assertThat(shell.ok("config apply --prune --yes", folder)).startsWith("deleted G/a\n0 created");
        file(".owned", "G/*\n!db-secrets\n");
        assertThat(shell.run("config apply --prune --yes", folder).is(2).err()).contains(".owned: line 2: no pattern");
        assertThat(shell.ok("config get G/db-secrets") + shell.ok("config get OTHER/a"))
                .isEqualTo("xx");
    }

    @Test
    void oneGroupOfAFolderFollowsWhatThatOwns() throws IOException {
        List.of("G/gone", "G/db-secrets", "COPY/db-secrets").forEach(name -> shell.ok("config put --text=x", name));
        file("G/a", "x");
        file(".owned", "G/*\nOTHER/*\n!*/*-secrets\n");
        Path group = folder.resolve("G");

        assertThat(shell.ok("config apply --prune --yes --group G", group)).contains("1 created, 0 updated, 1 deleted");
        assertThat(shell.ok("config apply --prune --yes --group COPY", group)).contains("0 deleted");
        shell.ok("config pull --group G", group);
        assertThat(group.resolve("db-secrets")).doesNotExist();

        file("G/.owned", "*");
        assertThat(shell.run("config diff --prune --group G", group).is(2).err())
                .contains(folder.resolve(".owned") + ": would not limit --prune");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            entries/G/.owned   | !*-secrets                | would not limit
            .owned             | !G/*-secrets              | would not limit
            entries/owned      | !G/*-secrets              | would not limit
            entries/.owned.txt | !G/*-secrets              | would not limit
            entries/G/owned    | !*-secrets                | would not limit
            entries/.owned     | '# later'                 | empty
            entries/.owned     | G/*;!g/*-secrets          | !g/*-secrets spares nothing
            entries/.owned     | !g/*-secrets              | !g/*-secrets spares nothing
            entries/.owned     | G/a*;G/*s;!G/db*-secrets. | !G/db*-secrets. spares nothing
            """)
    void aFileThatWasMeantToLimitPruningAndDoesNotStopsIt(String name, String lines, String reason) throws IOException {
        shell.ok("config put --text=x G/db-secrets");
        file("entries/G/a", "x");
        Path meant = file(name, lines.replace(';', '\n'));
        Path entries = folder.resolve("entries");

        assertThat(shell.run("config apply --prune --yes", entries).is(2).err())
                .contains(meant.getFileName() + ": " + reason);

        assertThat(shell.ok("config get G/db-secrets")).isEqualTo("x");
        shell.ok("config apply", entries);
    }

    @Test
    void filesThatOnlyResembleOwnedDoNotStopPruning() throws IOException {
        for (String name : List.of("G/owner.txt", "G/own", "OWNERS", "CODEOWNERS")) {
            file(name, "x");
        }
        shell.ok("config apply --prune --yes", folder);

        file(".owned", "G/o*\n!*/*-secrets");
        file(".owned~", "G/*");
        shell.ok("config diff --prune", folder);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "no file has a mode there")
    void pulledFilesArePrivate() throws IOException {
        List.of("new", "replaced").forEach(name -> publish(name, "x"));
        Files.setPosixFilePermissions(file("G/replaced", "old"), PosixFilePermissions.fromString("rw-r--r--"));

        shell.ok("config pull", folder);

        for (String name : List.of("G/new", "G/replaced", ".metadata.yml")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(name))))
                    .isEqualTo("rw-------");
        }
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }

    @Test
    void aFolderIsAppliedAsOneChange() throws IOException {
        List.of("a", "gone").forEach(name -> publish(name, "old"));
        file("G/a", "new");
        file("G/b", "new");

        JsonNode review =
                json(shell.run("config diff --prune --json", folder).is(1).out());
        Shell.Ended ended =
                shell.run("config apply --prune --yes --json", folder).is(0);

        JsonNode applied = json(ended.out());
        assertThat(review.path("equal").asBoolean()).isFalse();
        assertThat(List.of(review, applied))
                .allSatisfy(each ->
                        assertThat(each.findValuesAsString("result")).containsExactly("updated", "created", "deleted"));
        String id = applied.at("/changeSets/0").asString();
        for (String name : List.of("a", "b", "gone")) {
            Call history = Call.get("v3/admin/cs/history/list")
                    .with(side.entry("GET", shell.namespace(), name).params());
            assertThat(side.call(history).at("/pageItems/0/changeSetId").asString())
                    .isEqualTo(id);
        }
        String undo = "registry config undo " + id + " -n " + shell.namespace() + " --server " + SERVER.address();
        assertThat(applied.path("undo").asString()).isEqualTo(undo);
        assertThat(ended.err()).contains(undo).doesNotContain("parts");
    }

    @Test
    void aCommitIsShownAsOneChangeAndUndone() throws IOException {
        publish("a", "password: one\nsize: 1\n");
        publish("gone", "unmasked: two\n");
        file("G/a", "password: two\nsize: 2\n");
        file("G/new", "unmasked: two\n");
        String id = json(shell.ok("config apply --prune --yes --json", folder))
                .at("/changeSets/0")
                .asString();

        assertThat(history("G/a").get(0)).contains(id + " (3 entries)");
        assertThat(shell.ok("config history --set", id)).contains("G/a", "G/new", "G/gone");
        assertThat(shell.ok("config history G/a --diff"))
                .contains("-size: 1", "+size: 2")
                .doesNotContain("two");
        JsonNode row = json(shell.ok("config history G/a --diff --show-secrets --json"))
                .get(0);
        assertThat(row.toString())
                .contains("\"opType\":\"U\"", "+password: two")
                .doesNotContain("tenant");
        assertThat(shell.run("config rollback G/a --dry-run").is(0).err()).contains("config undo " + id);
        assertThat(shell.ok("config undo --dry-run", id))
                .contains("-size: 2", "+size: 1", "G/new: deleted", "G/gone: restored")
                .doesNotContain("two");
        assertThat(shell.ok("config rollback G/gone --dry-run"))
                .isEqualTo("G/gone: restored\nwould roll back G/gone\n");
        assertThat(shell.ok("config undo --dry-run --show-secrets", id)).contains("+unmasked: two");
        assertThat(shell.ok("config get G/a")).contains("two");

        JsonNode undone = json(shell.ok("config undo --wait --json", id));

        assertThat(undone.at("/wait/taken").asBoolean()).isTrue();
        assertThat(undone.findValuesAsString("action")).containsExactly("updated", "deleted", "created");
        assertThat(shell.ok("config get G/a")).contains("one");
        assertThat(shell.ok("config undo", id)).startsWith("already undone");
        publish("gone", "edited");
        assertThat(shell.run("config undo", undone.at("/changeSets/0").asString())
                        .is(2)
                        .err())
                .contains("G/gone: changed since");
        shell.run("config get G/new").is(1);
    }

    @Test
    void aChineseCommaIsPartOfATagOrOfARulesValueAsInNacos() {
        Map<String, String> key = Map.of("namespaceId", shell.namespace(), "groupName", "G", "dataId", "a");
        side.call(Call.of("POST", "v3/admin/cs/config")
                .with(key)
                .with("content", "1")
                .with("configTags", "订单，支付"));
        side.call(Call.of("PUT", "v3/admin/cs/config/gray")
                .with(key)
                .with(Map.of("grayName", "canary", "labels", "env=a，b", "content", "2")));

        assertThat(side.call(Call.get("v3/admin/cs/config").with(key)).findValuesAsString("configTags"))
                .containsExactly("订单，支付");
        assertThat(shell.ok("config gray list G/a")).contains("env=a，b");
    }

    @Test
    void theHistoryNamesEachActionAndFindsIt() {
        publish("a", "size: 1\n");
        long created =
                json(shell.ok("config history G/a --json")).at("/0/modifyTime").asLong();
        Await.until("a later time", Duration.ofSeconds(5), () -> System.currentTimeMillis() > created);
        publish("a", "size: 2\n");
        shell.ok("config rollback G/a");
        shell.ok(
                "config undo",
                json(shell.ok("config history G/a --json")).at("/0/changeSetId").asString());
        side.call(Call.of("POST", "v3/admin/cs/history/rewind")
                .with("namespaceId", shell.namespace())
                .with("atMillis", created)
                .with("evenIfIncomplete", true));
        Call release = Call.of("PUT", "v3/admin/cs/config/gray")
                .with(Map.of("namespaceId", shell.namespace(), "groupName", "G", "dataId", "a", "grayName", "canary"));
        side.call(release.with("percent", 5).with("content", "size: 3"));
        shell.ok("config gray stop G/a canary");
        side.call(release.with("percent", 5).with("content", "size: 4"));
        side.call(release.with("percent", 50));
        shell.ok("config gray promote G/a canary");

        assertThat(json(shell.ok("config history G/a --json")).findValuesAsString("action"))
                .containsExactly("promote", "promote", "widen", "stop", "rewind", "undo", "restore");
        assertThat(shell.ok("config history G/a --action stop").lines().skip(1))
                .singleElement()
                .asString()
                .contains("gray canary ended (stop)");
        assertThat(shell.ok("config history G/a --action rollback")).contains("updated (restore)");
        assertThat(shell.ok("config history G/a --action widen --diff")).contains("percent 5 -> percent 50");
        assertThat(shell.run("config history G/a --action clone").is(0).err()).contains("clone");
        assertThat(shell.run("config history G/a --action stopp").is(2).err()).contains("stopp", "promote");
    }

    @Test
    void aRollbackWithoutAVersionUndoesTheLatestChangeButNoCreation() {
        assertThat(shell.run("config history G/a").is(1).err()).contains("no such entry");
        assertThat(shell.run("config rollback G/a").is(2).err()).contains("no such entry");
        publish("a", "size: 1\n");
        assertThat(shell.run("config rollback G/a").is(2).err())
                .contains("config delete G/a --heal -n " + shell.namespace() + " --server " + SERVER.address());
        publish("a", "size: 2\n");

        assertThat(shell.ok("config rollback G/a --dry-run")).endsWith("-size: 2\n+size: 1\nwould roll back G/a\n");
        assertThat(json(shell.ok("config rollback G/a --wait --json")).toString())
                .contains("\"result\":\"rolled back\"", "+size: 1", "\"taken\":true");
        assertThat(shell.ok("config get G/a")).isEqualTo("size: 1\n");

        shell.ok("config put G/cipher-aes-a --text=first");
        shell.ok("config put G/cipher-aes-a --text=second");
        assertThat(shell.ok("config rollback G/cipher-aes-a") + shell.ok("config history G/cipher-aes-a --diff"))
                .doesNotContain("first", "second");
    }

    @Test
    void aRewindShowsItsPlanAndAsks() {
        publish("a", "size: 1\n");
        long then =
                json(shell.ok("config history G/a --json")).at("/0/modifyTime").asLong();
        Await.until("the clock advances", Duration.ofSeconds(10), () -> System.currentTimeMillis() > then);
        publish("a", "size: 2\n");
        publish("new", "size: 2\n");
        String rewind = "config rewind " + Instant.ofEpochMilli(then);

        assertThat(shell.ok(rewind + " --dry-run --diff")).contains("+size: 1", "G/new: deleted", "would rewind");
        assertThat(shell.run(rewind).is(2).err()).contains("--yes");
        shell.atTerminal("n\n", rewind).is(2);
        assertThat(shell.run("config rewind 9999-01-01T00:00").is(2).err()).contains("TIME: 9999");
        assertThat(shell.run("config rewind 9999d --yes").is(2).err()).contains("incomplete");
        assertThat(shell.run(rewind + " -n nobody-made-it").is(2).err()).contains("nobody has created");
        assertThat(shell.ok("config get G/a")).isEqualTo("size: 2\n");

        var done = json(shell.ok(rewind + " --yes --wait --json"));
        assertThat(done.findValuesAsString("action")).containsExactly("change", "delete");
        assertThat(shell.ok("config get G/a")).isEqualTo("size: 1\n");
        assertThat(shell.ok(rewind)).startsWith("unchanged");

        shell.ok(done.path("undo").asString().substring("registry ".length()));
        assertThat(shell.ok("config get G/a") + shell.ok("config get G/new")).isEqualTo("size: 2\nsize: 2\n");
    }

    /** The plan has too many entries, or too many bytes. */
    @ParameterizedTest
    @CsvSource({"1, 5000, 5", "2500, 2800, 2"})
    void aPlanBeyondTheLimitGoesInFewPartsAndDeletesLast(int entries, int bytes, int parts) throws IOException {
        publish("0-gone", "x");
        for (String name : List.of("a", "b", "c", "d")) {
            publish(name, "old");
            file("G/" + name, "x".repeat(name.compareTo("c") < 0 ? 1_500 : 800));
        }
        try (Stub small = new Stub(exchange -> Stub.forward(
                exchange,
                side,
                body -> body.replaceFirst(
                        "\"entries\":\\d+,\"bytes\":\\d+", "\"entries\":" + entries + ",\"bytes\":" + bytes)))) {
            Shell.Ended ended = shell.run("config apply --prune --yes --server", small.address(), folder)
                    .is(0);

            assertThat(ended.err()).contains("the 5 changes are made in " + parts + " parts");
            assertThat(ended.out()).endsWith("deleted G/0-gone\n0 created, 4 updated, 1 deleted, 0 unchanged\n");
        }
        shell.ok("config diff --prune", folder);
    }

    @Test
    @Tag("long")
    void theNumberOfCallsDoesNotFollowTheFiles(@TempDir Path pulled) throws IOException {
        AtomicInteger calls = new AtomicInteger();
        try (Stub counting = new Stub(exchange -> {
            calls.incrementAndGet();
            Stub.forward(exchange, side, body -> body);
        })) {
            Shell there = shell.with(ServerOptions.SERVER, counting.address());
            for (String text : List.of("first", "second")) {
                for (int i = 0; i < 2_000; i++) {
                    file("G/e" + i, text);
                }
                for (String command : List.of("diff --exit-zero", "apply --wait", "apply --wait", "pull")) {
                    calls.set(0);
                    there.ok("config " + command, command.equals("pull") ? pulled : folder);
                    assertThat(calls).as(command).hasValueLessThan(20);
                }
            }
        }
        assertThat(pulled.resolve("G/e1999")).hasContent("second");
    }

    @Test
    void longTextsAreReadInSeveralCalls() {
        List.of("a", "b", "c").forEach(name -> publish(name, name.repeat(1_500_000)));

        assertThat(shell.ok("config pull", folder)).startsWith("3 written");
        assertThat(folder.resolve("G/c")).hasSize(1_500_000);
    }

    @Test
    void aTeamNeedsRightsOnlyOnItsGroup() throws IOException {
        String name = shell.namespace();
        side.call(Call.of("POST", "v3/auth/user").with(Map.of("username", name, "password", Administrator.PASSWORD)));
        side.call(Call.of("POST", "v3/auth/role").with(Map.of("username", name, "role", name)));
        Map.of(":G:config/*", "rw", ":BLIND:config/*", "w")
                .forEach((resource, action) -> side.call(Call.of("POST", "v3/auth/permission")
                        .with(Map.of("role", name, "resource", name + resource, "action", action))));
        Shell team = shell.with(ServerOptions.TOKEN, shell.ok("token create team --owner", name));
        List.of("G/a", "OTHER/a").forEach(entry -> shell.ok("config put --text=x", entry));
        shell.ok("config gray start OTHER/a canary --percent=5 --text=y");

        assertThat(team.ok("config pull", folder)).startsWith("1 written");
        team.ok("config diff --prune", folder);
        publish("gone", "x");
        for (String hidden : List.of("OTHER/*", "*/*")) {
            file(".owned", "G/*\n" + hidden);
            assertThat(team.run("config diff --exit-zero", folder).is(2).err())
                    .contains(".owned: you may not read all of " + hidden);
            team.run("config apply --prune --yes", folder).is(2);
        }
        file(".owned", "G/*");
        assertThat(team.ok("config apply --prune --yes --wait", folder)).startsWith("deleted G/gone\n0 created");

        Files.delete(folder.resolve(".owned"));
        file("OTHER/a", "x");
        file("BLIND/a", "x");
        for (String command : List.of("config diff --exit-zero", "config apply")) {
            assertThat(team.run(command, folder).is(2).err())
                    .contains("OTHER/a: you may not read", "BLIND/a: you may not read");
        }
        assertThat(shell.ok("config get OTHER/a")).isEqualTo("x");
        shell.run("config get BLIND/a").is(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSetWithoutAnAnswerIsMadeOnce(boolean arrives) throws IOException {
        file("G/a", "x");
        file("G/b", "x");
        AtomicInteger writes = new AtomicInteger();
        try (Stub dying = new Stub(exchange -> {
            if (!exchange.getRequestURI().getPath().endsWith("/changes") || writes.getAndIncrement() > 0) {
                Stub.forward(exchange, side, body -> body);
            } else if (arrives) {
                Stub.forward(exchange, side, body -> {
                    throw new IllegalStateException("the answer is lost");
                });
            }
            exchange.close();
        })) {
            Shell.Ended ended =
                    shell.run("config apply --server", dying.address(), folder).is(0);
            assertThat(ended.out() + ended.err()).contains("2 created", "config undo");
        }
        assertThat(history("G/b")).hasSize(1);
    }

    @Test
    void aLongTextInAnotherOrderIsShownAsReplaced() throws IOException {
        publish("a", IntStream.range(0, 8_000).mapToObj(i -> i + "\n").collect(Collectors.joining()));
        file("G/a", IntStream.range(0, 8_000).mapToObj(i -> (7_999 - i) + "\n").collect(Collectors.joining()));

        assertThat(shell.run("config diff", folder).is(1).out().lines()).hasSize(3 + 2 * 8_000);
    }

    @Test
    void aReviewPassesOnlyIfItHasCompared() throws IOException {
        file("G/.gitkeep", "");
        for (String command : List.of("config diff --exit-zero", "config apply --prune --yes")) {
            assertThat(shell.run(command, folder).is(2).err()).contains("no entries");
        }
        file("G/a.yaml", "limit: [1");
        shell.run("-n " + shell.namespace() + " config diff --exit-zero", folder)
                .is(2);
        file("G/a.yaml", "limit: 1");

        assertThat(shell.ok("config diff --exit-zero", folder))
                .contains("+limit: 1")
                .isEqualTo(shell.run("config diff", folder).is(1).out());
    }

    @Test
    void aSlipIsShownAndStillApplied() throws IOException {
        file("G/shop.yaml", "shop:\n  limit:60\n");
        String warning = "G/shop.yaml: warning: line 2, column 8: this is read as one text";

        assertThat(shell.run("config diff", folder).is(1).err()).contains(warning);
        assertThat(shell.run("config diff --no-syntax-check", folder).is(1).err())
                .doesNotContain("warning");
        assertThat(shell.run("config apply", folder).is(0).err()).contains(warning);
        assertThat(shell.run("config diff", folder).is(0).err()).doesNotContain("warning");
    }

    @Test
    void anUnfinishedMergeIsNotApplied() throws IOException {
        String conflict = "<<<<<<< HEAD\na=1\n=======\na=2\n>>>>>>> topic\n";
        file("G/a.properties", "b=1\n" + conflict);
        file("G/cipher-aes-a", "\ufeff" + conflict.replace("\n", "\r\n"));
        file("G/half", "a=2\n\n>>>>>>> topic");
        file("G/banner", "Welcome\n=======\n>>>>>>> shop <<<<<<<\n");

        assertThat(shell.run("config apply", folder).is(2).err())
                .contains(
                        "G/a.properties: line 2: a conflict marker",
                        "G/cipher-aes-a: line 1: a conflict marker",
                        "G/half: line 3: a conflict marker",
                        "3 errors; nothing was changed");
        assertThat(shell.ok("config apply --no-syntax-check", folder)).contains("4 created");

        file(".metadata.yml", "metadata:\n- group: G\n  dataId: half\n" + conflict.replace("a=", "  desc: "));
        assertThat(shell.run("config apply", folder).is(2).err()).contains(".metadata.yml");
    }

    @Test
    void aReadmeIsSkippedButNoConfigurationOfASimilarName() throws IOException {
        for (String name : List.of("readme.md", "README.zh-CN.md", "NOTICE", "NOTICE.yaml", "LICENSE.json", "a.BAK")) {
            file("G/" + name, "{}");
        }

        assertThat(shell.ok("config apply", folder))
                .contains("G/NOTICE.yaml", "G/LICENSE.json", "G/a.BAK", "3 created");
    }

    @Test
    void aConfigMapThatIsMountedAsAGroupIsApplied() throws IOException {
        file("G/..2026_01_01_00_00_00.1/a", "mounted");
        Files.createSymbolicLink(folder.resolve("G/..data"), Path.of("..2026_01_01_00_00_00.1"));
        Files.createSymbolicLink(folder.resolve("G/a"), Path.of("..data/a"));

        shell.ok("config apply", folder);

        assertThat(shell.ok("config get G/a")).isEqualTo("mounted");
        Files.createSymbolicLink(folder.resolve("G/env"), file("G/..data/.env", "hush"));
        assertThat(shell.run("config diff", folder).is(2).err()).contains("G/env: a link to a hidden");
    }

    @Test
    void aLinkReachesAMountedFileButNoHiddenOne() throws IOException {
        Files.createSymbolicLink(
                folder.resolve("G"), file("..data/G/a", "mounted").resolveSibling(""));
        Files.createSymbolicLink(folder.resolve(".metadata.yml"), file("..data/.metadata.yml", "metadata: []"));
        Files.createSymbolicLink(folder.resolve("G/env"), file(".env", "hush"));
        Files.createSymbolicLink(folder.resolve("G/git"), file(".git/config", "hush"));

        Shell.Ended ended = shell.run("config diff --show-secrets", folder).is(2);

        assertThat(ended.out()).contains("+mounted").doesNotContain("hush");
        assertThat(ended.err()).contains("G/env: a link to a hidden", "G/git: a link to a hidden");
    }

    @Test
    void everyBadFileIsNamedAndNothingChanges(@TempDir Path outside) throws IOException {
        file("G/good", "x");
        file("G/twice.yaml", "a: 1\na: 2\n");
        file("G/a - Copy", "x");
        file("G/empty", "");
        file("G/deep/er", "x");
        file("G/large", "x".repeat(3 << 20));
        Files.write(folder.resolve("G/gbk"), "a\n订单".getBytes("GBK"));
        Files.writeString(folder.resolve("G/wide"), "a", StandardCharsets.UTF_16LE);
        Files.createSymbolicLink(folder.resolve("G/link"), Files.writeString(outside.resolve("key"), "hush"));

        assertThat(shell.run("config apply", folder).is(2).err())
                .contains(
                        "G/twice.yaml: line 2",
                        "G/a - Copy: ",
                        "G/empty: empty",
                        "G/deep/: no file",
                        "G/large: refused",
                        "G/gbk: line 2",
                        "G/wide: has zero",
                        "G/link: a link",
                        "8 errors; nothing was changed");
        assertThat(shell.run("config diff --exit-zero", folder).is(2).err()).contains("G/large: refused", "8 errors");
        shell.run("config get G/good").is(1);
        assertThat(shell.run("config apply", outside).is(2).err()).contains("key: in no group");
    }

    @Test
    void aFlatFolderIsOneGroupAndPrunesNoOther() throws IOException {
        publish("gone", "1");
        shell.ok("config put OTHER/kept --text 1");
        file("cart.yaml", "a: 1\r\n");
        file("README.md", "Copy these to Nacos.");
        assertThat(shell.run("config apply", folder).is(2).err()).contains("cart.yaml: in no group", "--group=");

        assertThat(shell.run("config diff --group=G", folder).is(1).out()).contains("+++ b/G/cart.yaml");
        Shell.Ended applied =
                shell.run("config apply -g G --prune --yes", folder).is(0);

        assertThat(applied.out()).startsWith("created G/cart.yaml\ndeleted G/gone\n1 created");
        assertThat(applied.err()).contains("skipped G/README.md").doesNotContain("OTHER");
        assertThat(shell.ok("config get G/cart.yaml")).isEqualTo("a: 1\r\n");
        assertThat(shell.ok("config get OTHER/kept")).isEqualTo("1");
        assertThat(shell.run("config apply --group=a/b", folder).is(2).err()).contains("'group' is illegal");
        shell.run("config apply --group=", folder).is(2);
        file("module/deep.yaml", "a: 1");
        assertThat(shell.run("config apply --group=G", folder).is(2).err()).contains("G/module/: a directory");
    }

    @Test
    void aGroupIsPulledFlatAndAppliedToAnotherWithItsDetails() throws IOException {
        side.call(side.entry("POST", shell.namespace(), "rules").with(Map.of("content", "[]", "type", "json")));
        shell.ok("config put OTHER/left --text 1");

        assertThat(shell.ok("config pull --group=G", folder)).isEqualTo("1 written, 0 unchanged\n");

        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("rules", ".metadata.yml");
        shell.ok("config diff --group=G --prune", folder);
        assertThat(shell.ok("config apply --group=COPY", folder)).startsWith("created COPY/rules\n");
        assertThat(shell.ok("config get COPY/rules --json")).contains("\"type\":\"json\"");
    }

    @Test
    void aTokenAppliesOnlyIfItMayWriteEveryFile() throws IOException {
        side.call(Call.of("POST", "v3/auth/user").with(Map.of("username", "ci", "password", Administrator.PASSWORD)));
        side.call(Call.of("POST", "v3/auth/role").with(Map.of("username", "ci", "role", "deploy")));
        Map.of(":*:*", "r", ":G:*", "w")
                .forEach((resource, action) -> side.call(Call.of("POST", "v3/auth/permission")
                        .with(Map.of("role", "deploy", "resource", shell.namespace() + resource, "action", action))));
        Shell writer = shell.with(ServerOptions.TOKEN, shell.ok("token create merge --owner=ci --for=1d"));
        Shell reader = shell.with(ServerOptions.TOKEN, shell.ok("token create review --owner=ci --read-only"));
        file("G/a", "x");
        Path foreign = file("H/b", "x");

        assertThat(writer.run("config apply", folder).is(2).err())
                .contains("H/b: refused: authorization failed", "1 error; nothing");
        Files.delete(foreign);
        reader.run("config apply", folder).is(2);
        reader.run("config diff", folder).is(1);
        writer.ok("config apply", folder);

        shell.ok("token revoke merge --owner=ci");
        assertThat(shell.ok("token list")).contains("review").doesNotContain("merge");
        writer.run("config get G/a").is(2);
    }

    @Test
    void pruningAsksAndSparesOtherGroupsAndSkippedFiles() throws IOException {
        List.of("old", "a.bak").forEach(name -> publish(name, "x"));
        shell.ok("config put H/other --text=x");
        List<String> clutter = List.of("G/a.bak", "G/a~", "G/._a", "G/Thumbs.db", "H/.DS_Store", "README.md");
        for (String name : clutter) {
            file(name, "\0");
        }
        file("G/a", "x");

        assertThat(shell.run("config apply --prune", folder).is(2).err())
                .contains(clutter)
                .contains("H: the group has no files, so --prune leaves its entries", "--yes");
        shell.atTerminal("\n", "config apply --prune", folder).is(2);
        assertThat(shell.atTerminal("y\n", "config apply --prune", folder).is(0).out())
                .isEqualTo("created G/a\ndeleted G/old\n1 created, 0 updated, 1 deleted, 0 unchanged\n");
    }

    @Test
    void aPullStaysInsideItsFolder(@TempDir Path outside) throws IOException {
        // Names of dots can only come from the data of an earlier release.
        PersistentStore store = new PersistentStore();
        ConfigEdit edit = new ConfigEdit("x", ConfigOperator.md5("x"), null, "", null, "", null, null);
        long write = 0;
        for (String name : List.of("../up", ".git/config", "G/..", "L/a", "G/a", "G/A")) {
            String[] names = name.split("/", 2);
            ConfigKey key = new ConfigKey("earlier", names[0], names[1]);
            store.apply(new ConfigCommand.PublishConfig(
                    key, edit, Precondition.ANY, new WriteContext("", "", 1, ++write, 10, 1 << 20)));
        }
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        BackupFile.write(new BackupSource(1, "c", "n"), store.state(), BackupFile.stateBytes(store.state()), backup);
        Path inner = Files.createDirectory(folder.resolve("inner"));
        Files.createSymbolicLink(inner.resolve("L"), outside);

        try (TestServer server = TestServer.start()) {
            server.http()
                    .body("application/octet-stream", backup.toByteArray())
                    .post("/v3/admin/core/ops/restore")
                    .ok();
            assertThat(Shell.at(server.address())
                            .run("config pull -n earlier", inner)
                            .is(2)
                            .err())
                    .contains("../up: not", ".git/config: not", "G/..: not", "L/a: not", "apart from");
        }
        assertThat(outside).isEmptyDirectory();
        assertThat(folder.toFile().list()).containsExactly("inner");
    }

    @ParameterizedTest
    @CsvSource({
        "dubbo/demo.Stock::.condition-router, dubbo/demo.Stock%3A%3A.condition-router",
        "a:b/c, a%3Ab/c",
        "G./dot., G%2E/dot%2E",
        "con/Aux.yaml, %63on/%41ux.yaml",
        "G/com1, G/%63om1",
        "G/console.yaml, G/console.yaml"
    })
    void aPortablePullIsReadBackAndKeepsItsSpelling(String name, String file) throws IOException {
        shell.ok("config put", name, "--text", "a: 1");

        assertThat(shell.run("config pull --portable", folder).is(0).err()).doesNotContain("Windows");
        assertThat(shell.ok("config apply --prune --yes", folder))
                .isEqualTo("0 created, 0 updated, 0 deleted, 1 unchanged\n");

        file(file, "a: 2");
        assertThat(shell.ok("config apply", folder)).startsWith("updated " + name + "\n");
        assertThat(shell.ok("config pull", folder)).startsWith("0 written, 1 unchanged");
        assertThat(files()).containsExactly(file);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "no file has a colon there")
    void aPlainPullWarnsOfWindowsAndAPortableOneRenamesItsFiles() throws IOException {
        shell.ok("config put --text=x a:b/c:d");

        assertThat(shell.run("config pull", folder).is(0).err()).contains("a:b/c:d", "Windows", "--portable");
        assertThat(files()).containsExactly("a:b/c:d");

        assertThat(shell.run("config pull --portable", folder).is(0).err()).doesNotContain("Windows");
        assertThat(files()).containsExactly("a%3Ab/c%3Ad");

        file("a%3Ab/c:d", "y");
        assertThat(shell.run("config apply", folder).is(2).err()).contains("a:b/c:d: has two files");
        assertThat(shell.run("config pull", folder).is(2).err()).contains("a:b/c:d: not written");
        assertThat(shell.ok("config get a:b/c:d")).isEqualTo("x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --group=G"})
    void pruningSparesAnEntryThatThePullCouldNotWrite(String option) {
        String tooLong = "x".repeat(256);
        List.of("a", tooLong).forEach(name -> publish(name, "x"));
        shell.run("config pull" + option, folder).is(2);
        publish("later", "x");

        assertThat(shell.run("config apply --prune --yes" + option, folder).is(0))
                .satisfies(applied -> assertThat(applied.err()).contains(tooLong + ": has no file because"))
                .satisfies(applied -> assertThat(applied.out()).startsWith("deleted G/later\n0 created"));
        assertThat(shell.ok("config get G/" + tooLong)).isEqualTo("x");
    }

    @Test
    void aFileThatThePullCouldNotReplaceIsNotApplied() throws IOException {
        publish("a", "old");
        shell.ok("config pull", folder);
        publish("a", "new");
        Path obstacle = file("G/.pull~/held", "x");
        assertThat(shell.run("config pull", folder).is(2).err()).contains("G/a: not written");

        assertThat(shell.run("config apply --prune --yes", folder).is(2).err()).contains("G/a: may be outdated");
        assertThat(shell.ok("config get G/a")).isEqualTo("new");

        Files.delete(obstacle);
        shell.ok("config pull", folder);
        file("G/a", "newer");
        assertThat(shell.ok("config apply", folder)).startsWith("updated G/a\n");
    }

    @Test
    void aLinkIsAppliedAlthoughNoPullWritesIt() throws IOException {
        List.of("a", "b").forEach(name -> publish(name, "old"));
        Path shared = file("G/a", "old");
        Files.createSymbolicLink(shared.resolveSibling("b"), shared.getFileName());
        assertThat(shell.run("config pull", folder).is(2).err()).contains("G/b: not written");

        file("G/a", "new");
        assertThat(shell.ok("config apply", folder)).contains("updated G/a\n", "updated G/b\n");
    }

    /** Returns the files of the folder's entries, with slashes. */
    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile)
                    .map(file -> folder.relativize(file).toString().replace(File.separatorChar, '/'))
                    .filter(name -> !name.equals(".metadata.yml"))
                    .toList();
        }
    }

    @Test
    void anEncryptedEntryIsComparedByItsTextAndNotPrinted() throws IOException {
        publish("cipher-aes-db", "hush");
        side.call(side.entry("POST", shell.namespace(), "cipher-own-db")
                .with(Map.of("content", "c2", "encryptedDataKey", "k")));
        shell.ok("config pull", folder);
        shell.ok("config diff", folder);
        file("G/cipher-aes-db", "hush again");

        assertThat(shell.run("config diff", folder).is(1).out()).doesNotContain("hush");
        shell.ok("config apply", folder);
        assertThat(shell.ok("config get G/cipher-aes-db")).isEqualTo("hush again");
        assertThat(shell.run("config put G/cipher-own-db --text=plain").is(2).err())
                .contains("a client has encrypted");
    }

    /** The first address drops the connection of the write. Meanwhile these texts are published. */
    @ParameterizedTest
    @CsvSource({"'', 0, mine, 2", "mine, 0, mine, 2", "theirs, 2, theirs, 2", "mine first, 2, first, 3"})
    void aWriteWithoutAnAnswerIsMadeOnceAndOverwritesNothingUnseen(String texts, int code, String last, int versions)
            throws IOException {
        publish("a", "first");
        try (Stub dying = new Stub(exchange -> {
            if (exchange.getRequestMethod().equals("GET")) {
                Stub.forward(exchange, side, body -> body);
            } else {
                Stream.of(texts.split(" ")).filter(text -> !text.isEmpty()).forEach(text -> publish("a", text));
                exchange.close();
            }
        })) {
            Shell.Ended ended = shell.run(
                            "config put G/a --text=mine --server", dying.address() + "," + SERVER.address())
                    .is(code);
            assertThat(ended.out() + ended.err())
                    .contains(code == 0 ? "updated G/a" : "may have been made, which the history shows");
        }
        assertThat(shell.ok("config get G/a")).isEqualTo(last);
        assertThat(history("G/a")).hasSize(versions);
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "DELETE"})
    void aPutLeavesAnEntryThatHasChangedSinceItsRead(String method) throws IOException {
        publish("a", "first");
        try (Stub racing = new Stub(exchange -> {
            if (exchange.getRequestMethod().equals("POST")) {
                side.call(side.entry(method, shell.namespace(), "a").with("content", "theirs"));
            }
            Stub.forward(exchange, side, body -> body);
        })) {
            assertThat(shell.run("config put G/a --text=mine --server", racing.address())
                            .is(2)
                            .err())
                    .contains("somebody else has changed it");
        }
        assertThat(side.text(shell.namespace(), "a")).isEqualTo(method.equals("POST") ? "theirs" : "");
    }

    @Test
    void aPutTakesTheLongestMessage() {
        shell.ok("config put G/a --text=mine -m", "\u8ba2".repeat(1_024));

        assertThat(history("G/a")).hasSize(1);
    }

    @Test
    void aWriteWithoutAConditionIsNotRepeated() throws IOException {
        try (Stub dying = new Stub(exchange -> {
            if (exchange.getRequestMethod().equals("GET")) {
                Stub.forward(exchange, side, body -> body);
            }
            exchange.close();
        })) {
            assertThat(shell.run("token create lost --server", dying.address() + "," + SERVER.address())
                            .is(2)
                            .err())
                    .contains("may have been made");
        }
        assertThat(shell.ok("token list")).doesNotContain("lost");
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "DELETE"})
    void aChangeAfterTheComparisonStopsAllOfTheRun(String method) throws IOException {
        List.of("a", "old").forEach(name -> publish(name, "first"));
        file("G/a", "mine");
        try (Stub racing = new Stub(exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("/changes")) {
                side.call(side.entry(method, shell.namespace(), "a").with("content", "theirs"));
            }
            Stub.forward(exchange, side, body -> body);
        })) {
            assertThat(shell.run("config apply --prune --yes --server", racing.address(), folder)
                            .is(2)
                            .err())
                    .contains("G/a: somebody else has changed it", "nothing was changed");
        }
        assertThat(shell.ok("config apply --prune --yes", folder)).contains("1 deleted, 0 unchanged");
    }
}
