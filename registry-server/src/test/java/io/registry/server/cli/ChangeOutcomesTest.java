package io.registry.server.cli;

import static java.net.http.HttpRequest.BodyPublishers.ofString;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.api.listen.ConfigListener;
import io.registry.api.listen.ConfigOutcome;
import io.registry.api.model.Config;
import io.registry.client.RegistryClient;
import io.registry.proto.codec.ConfigAnswers;
import io.registry.server.auth.CipherAes;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.MockReceiver;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What {@code --wait} says about listeners, and what they get from the commands that go back. */
@Tag("slow")
@Tag("configuration")
class ChangeOutcomesTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    @AutoClose
    private static final MockReceiver HOOK = new MockReceiver("hook", "json");

    @AutoClose
    private static final MockReceiver OTHER_TEAM = new MockReceiver("other", "json");

    @AutoClose
    private static final TestServer SERVER = TestServer.start(Stream.concat(
                    MockReceiver.options(HOOK, OTHER_TEAM).stream(),
                    Stream.of(
                            OTHER_TEAM.option("include", "other/*/*"),
                            "--registry.notify.problem-after=1s",
                            "--registry.access.clients=open",
                            "--registry.config.cipher-aes=true",
                            "--registry.config.history.versions=3"))
            .toArray(String[]::new));

    private final Shell shell =
            new Shell(Map.of(ServerOptions.SERVER, SERVER.address(), ServerOptions.PASSWORD, Administrator.PASSWORD));
    private final String group = Unique.name("outcomes").replaceAll("\\W", "-");
    private final String entry = group + "/pool.yaml";
    private final List<AutoCloseable> clients = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void closeClients() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    private ConfigService follow(String application, String address, ConfigListener listener) {
        ConfigService client = RegistryClient.builder()
                .serverAddr(SERVER.address())
                .appName(application)
                .clientIp(address)
                .cacheDirectory(folder.resolve(".cache-" + application))
                .buildConfig();
        clients.add(client);
        client.subscribe("pool.yaml", group, listener);
        return client;
    }

    private static void parse(Optional<Config> now) {
        now.ifPresent(config -> Integer.parseInt(config.text().substring("size: ".length())));
    }

    private Shell.Ended put(String text, String options) {
        return shell.run("config put " + entry + options + " --text", text);
    }

    private String listeners() {
        return shell.ok("config listeners", entry);
    }

    private List<String> versions(String name) {
        return shell.ok("config history", name)
                .lines()
                .skip(1)
                .map(line -> line.split(" ", 2)[0])
                .toList();
    }

    @Test
    void aRejectionFailsTheWaitAndIsAProblemUntilTheWayBackIsTaken() {
        put("size: 1", "").is(0);
        follow("orders", "127.0.4.1", ChangeOutcomesTest::parse);
        follow("stock", "127.0.4.2", now -> {});
        assertThat(put("size: 2", " --wait").is(0).err()).isEqualTo("2 applied\n");

        Shell.Ended failed = put("size: secret", " --wait").is(1);

        String wayBack =
                "config rollback " + entry + " " + versions(entry).get(0) + " -n public --server " + SERVER.address();
        assertThat(failed.out()).isEqualTo("updated " + entry + "\n");
        assertThat(failed.err().lines())
                .containsExactly(
                        "127.0.4.1  orders  rejected  java.lang.NumberFormatException",
                        "1 rejected, 1 applied",
                        "to go back: registry " + wayBack);
        assertThat(put("size: secret", " --wait").is(1).out()).startsWith("unchanged");
        assertThat(listeners()).containsPattern("orders .* current .* rejected +java.lang.NumberFormatException");
        Await.until("the problem", SOON, () -> shell.run("status").out().contains("pool.yaml in " + group));
        assertThat(shell.run("status").out())
                .contains("Applications (orders) reject", group + " of the namespace public")
                .doesNotContain("NumberFormatException", "secret");
        assertThat(HOOK.await("pool.yaml in " + group).type()).isEqualTo("problem.started");

        assertThat(shell.run(wayBack).is(0).err()).as("one write").isEmpty();
        assertThat(put("size: 2", " --wait").is(0).out()).startsWith("unchanged");
        Await.until("its end", SOON, () -> !shell.run("status").out().contains(group));
        assertThat(OTHER_TEAM.calls()).noneMatch(call -> call.body().contains(group));
    }

    @Test
    void anUnchangedFirstTextGetsNoAdviceToDeleteIt() {
        put("size: many", "").is(0);
        follow("orders", "127.0.4.1", ChangeOutcomesTest::parse);
        Await.until("the rejection", SOON, () -> listeners().contains("rejected"));

        assertThat(put("size: many", " --wait").is(1).err())
                .contains("1 rejected")
                .doesNotContain("to go back");
    }

    @Test
    void aLateReportIsAwaitedAndOneAboutAnEarlierTextIsIgnored() throws Exception {
        put("size: 1", "").is(0);
        BlockingQueue<Optional<Config>> given = new LinkedBlockingQueue<>();
        ConfigService client = follow("orders", "127.0.4.1", now -> {});
        client.subscribe("pool.yaml", group, now -> {
            client.reportOutcome("pool.yaml", group, now, ConfigOutcome.APPLYING);
            given.add(now);
        });
        Optional<Config> first = given.take();
        assertThat(put("size: 1", " --wait --timeout 1s").is(1).err())
                .contains("orders  applying", "timed out: not all listeners have taken the text");

        Future<Shell.Ended> waiting =
                shell.begin(new ByteArrayOutputStream(), "config put " + entry + " --wait --text", "size: 2");
        client.reportOutcome("pool.yaml", group, given.take(), ConfigOutcome.restartNeeded("bean=pool"));
        client.reportOutcome("pool.yaml", group, first, ConfigOutcome.rejected("late"));

        assertThat(waiting.get().is(0).err()).contains("orders  restart-needed  bean=pool", "1 restart-needed");
    }

    @Test
    void aListenerThatEndsWithTheChangeFailsTheWait() throws Exception {
        put("size: 1", "").is(0);
        try (ConfigClient ending = nacosListener("pool.yaml", "size: 1")) {
            Future<Shell.Ended> waiting = shell.begin(
                    new ByteArrayOutputStream(), "config put " + entry + " --wait --timeout 4s --text", "size: 2");
            ending.awaitChange();
            ending.connection().close();

            assertThat(waiting.get().is(1).err()).contains("ended or was replaced", "to go back");
        }
    }

    @Test
    void aListenerThatStaysBehindOrIsNotWatchedLongEnoughFailsTheWait() {
        put("size: 1", "").is(0);
        try (ConfigClient listener = nacosListener("pool.yaml", "size: 1")) {
            assertThat(put("size: 2", " --wait --timeout 1s").is(1).err()).contains("1 behind", "timed out");

            listener.query("pool.yaml");
            assertThat(put("size: 2", " --wait --timeout 1s").is(1).err())
                    .contains("1 received", "does not report whether it worked", "watched for 20 s");
        }
    }

    @Test
    void aReleaseMustReachSomebodyButAnEntryNeedNot() {
        assertThat(put("size: 1", " --wait").is(0).err()).contains("nobody listens");
        follow("orders", "127.0.4.1", ChangeOutcomesTest::parse);
        String start = "config gray start " + entry + " canary --wait --text";
        String widen = "config gray widen " + entry + " canary --wait --addresses 127.0.4.0/24";

        assertThat(shell.run(start, "size: bad", "--addresses", "127.0.4.9")
                        .is(1)
                        .err())
                .contains("reaches no listener");
        assertThat(shell.run(widen).is(1).err())
                .contains("1 rejected", "to go back: registry config gray stop " + entry + " canary");
        assertThat(shell.run(start, "size: 2").is(0).err()).contains("1 applied");
        assertThat(put("size: 1", " --wait").is(0).err()).contains("all listeners get a gray release");
        assertThat(put("size: 2", " --wait").is(0).err()).contains("all listeners get a gray release");
    }

    @Test
    void aFolderFailsAgainWhileItsTextIsRejected() throws IOException {
        Path file = Files.createDirectory(folder.resolve(group)).resolve("pool.yaml");
        follow("orders", "127.0.4.1", ChangeOutcomesTest::parse);
        Files.writeString(file, "size: bad");

        JsonNode result = JsonMapper.shared()
                .readTree(shell.run("config apply --wait --json", folder).is(1).out());
        assertThat(result.at("/wait/taken").asBoolean()).isFalse();
        assertThat(result.at("/wait/entries/0/states")).hasToString("{\"rejected\":1}");
        assertThat(result.at("/wait/entries/0/listeners/0/application").asString())
                .isEqualTo("orders");
        assertThat(result.at("/wait/goBack")).containsExactly(result.path("undo"));

        Shell.Ended again = shell.run("config apply --wait", folder).is(1);
        assertThat(again.out()).contains("1 unchanged");
        assertThat(again.err())
                .contains(
                        entry + ": 1 rejected",
                        "to go back: " + result.path("undo").asString());
        Files.writeString(file, "size: 1");
        assertThat(shell.run("config apply --wait", folder).is(0).err()).contains(entry + ": 1 applied");

        shell.ok("config gray start " + entry + " forgotten --percent 100 --text", "size: 2");
        Files.writeString(file, "size: 3");
        for (int run = 0; run < 2; run++) {
            assertThat(shell.run("config apply --wait", folder).is(1).err())
                    .contains(entry + ": listeners that get an older gray release instead: 1");
        }
    }

    @Test
    void aFolderFailsAgainWhileItsDeletionIsRejected() throws IOException {
        put("size: 1", "").is(0);
        follow("orders", "127.0.4.1", now -> parse(Optional.of(now.orElseThrow())));
        Path files = Files.createDirectory(folder.resolve("files"));
        Files.writeString(files.resolve("other"), "x");

        for (int run = 0; run < 2; run++) {
            assertThat(shell.run("config apply --prune --yes --wait -g", group, files)
                            .is(1)
                            .err())
                    .contains(entry + ": 1 rejected", "to go back: registry config undo");
        }
        shell.ok("config apply --prune --yes --wait -g", group + "-other", files);

        Http admin = SERVER.http();
        Http stranger = admin.bearer(admin.newUser(group, "public:" + group + "-other:config/*", "r")
                        .login(group, group))
                .header("Content-Type", "application/json");
        String batch = "/v3/admin/cs/config/listeners/batch?failing=true";
        String name = "{\"groupName\":\"" + group + "\",\"dataId\":\"pool.yaml\"}";
        assertThat(stranger.body(ofString("[]")).post(batch).data()).isEmpty();
        stranger.body(ofString("[" + name + "]")).post(batch).expect(403);
        assertThat(stranger.body(ofString("[" + (name + ",").repeat(2_500) + name + "]"))
                        .post(batch)
                        .expect(400)
                        .body())
                .contains("at most 2500 entries");
    }

    @Test
    void optionsWithoutEffectAreRefusedBeforeAnyWrite() {
        assertThat(put("size: 1", " --timeout 5s").is(2).err()).contains("--timeout: has no effect");
        assertThat(put("size: 1", " --wait --timeout 5").is(2).err()).contains("--timeout: 5 (expected");
        assertThat(shell.run("config gray start " + entry + " canary --percent 5 --dry-run --wait")
                        .is(2)
                        .err())
                .contains("--wait: has no effect");
        shell.run("config get", entry).is(1);
    }

    private ConfigClient nacosListener(String dataId, String text) {
        ConfigClient client = ConfigClient.on(SERVER, group);
        client.listen(ConfigOperator.md5(text), dataId);
        return client;
    }

    /** Fetches a changed entry and listens again, as nacos-client does. Returns its MD5. */
    private static String take(ConfigClient client, String dataId) {
        client.awaitChange();
        String md5 = client.query(dataId).text("md5");
        client.listen(md5, dataId);
        return md5;
    }

    private String call(String path) {
        return "/v3/admin/cs/" + path + "?groupName=" + group + "&dataId=pool.yaml";
    }

    @Test
    void aRollbackGivesOnlyNacosListenersOtherBytesFirst() {
        String good = "size: 1";
        String interim = "\nsize: 1";
        put(good, "").is(0);
        put("size: 2", "").is(0);
        List<String> ours = new CopyOnWriteArrayList<>();
        follow("orders", "127.0.4.1", now -> ours.add(now.orElseThrow().text()));
        Await.until("the first content", SOON, () -> !ours.isEmpty());
        String read = "/v1/cs/configs?group=" + group + "&dataId=pool.yaml";
        try (ConfigClient listener = nacosListener("pool.yaml", "size: 2");
                ConfigClient starting = ConfigClient.on(SERVER, group)) {
            String version = versions(entry).get(0);
            assertThat(SERVER.http()
                            .post(call("history/rollback"), "nid", version, "message", group)
                            .ok())
                    .isEqualTo("{\"code\":0,\"message\":\"success\",\"data\":true}");

            assertThat(take(listener, "pool.yaml")).isEqualTo(ConfigOperator.md5(interim));
            assertThat(SERVER.http()
                            .header("Client-Version", "Nacos-Java-Client:v1.4.8")
                            .get(read)
                            .ok())
                    .isEqualTo(interim);
            var poll = SERVER.http()
                    .header("Long-Pulling-Timeout", "30000")
                    .start(
                            "POST",
                            "/v1/cs/configs/listener",
                            "Listening-Configs",
                            "pool.yaml\2" + group + "\2" + ConfigOperator.md5(interim) + "\1");
            assertThat(List.of(
                            starting.query("pool.yaml").text("content"),
                            SERVER.http().get(read).ok(),
                            shell.ok("config get", entry)))
                    .containsOnly(good);
            SERVER.http()
                    .post(call("config"), "content", interim + "0", "casMd5", ConfigOperator.md5(interim))
                    .expect(500);

            assertThat(take(listener, "pool.yaml")).isEqualTo(ConfigOperator.md5(good));
            assertThat(poll.join().ok()).contains("pool.yaml");
            assertThat(ours).containsExactly("size: 2", good);
            assertThat(versions(entry)).hasSize(3).element(1).isEqualTo(version);
        }
    }

    @Test
    void anEncryptedEntryIsHealedAndItsLabelsReturn() {
        String dataId = "cipher-aes-pool.properties";
        String good = "\ufeffsize: 1";
        String call = "/v3/admin/cs/config?groupName=" + group + "&dataId=" + dataId;
        SERVER.http()
                .form("content", good, "desc", "first", "configTags", "old")
                .post(call)
                .ok();
        try (ConfigClient listener = nacosListener(dataId, good)) {
            SERVER.http()
                    .form("content", "size: bad", "desc", "later", "configTags", "new")
                    .post(call)
                    .ok();
            take(listener, dataId);

            assertThat(shell.run("config rollback", group + "/" + dataId).is(0).err())
                    .isEmpty();

            listener.awaitChange();
            var served = listener.query(dataId);
            assertThat(new CipherAes().decrypt(served.text("encryptedDataKey"), served.text("content")))
                    .isEqualTo("\ufeff\nsize: 1");
            assertThat(shell.ok("config get", group + "/" + dataId)).isEqualTo(good);
            assertThat(SERVER.http().get(call).ok()).contains("\"desc\":\"first\"", "\"configTags\":\"old\"");
        }
    }

    @Test
    void aDeletionTakesItsValuesBackOnlyWhenAskedAndARollbackBringsThemAgain() {
        put("size: 1", "").is(0);
        try (ConfigClient listener = nacosListener("pool.yaml", "size: 1")) {
            assertThat(shell.run("config delete", entry).is(0).err()).isEmpty();
            listener.awaitChange();
            assertThat(listener.query("pool.yaml").text("content")).isNullOrEmpty();
            listener.listen("", "pool.yaml");

            shell.ok("config rollback", entry, versions(entry).get(0));
            assertThat(take(listener, "pool.yaml")).isEqualTo(ConfigOperator.md5("\nsize: 1"));

            shell.ok("config delete --heal", entry);
            take(listener, "pool.yaml");
            assertThat(listener.query("pool.yaml").text("content")).matches("registry-rollback: \\d+");
            shell.run("config get", entry).is(1);
        }
    }

    /** Without a base content, nothing but the end of the release explains why the listener loses its placeholder. */
    @Test
    @Tag("long")
    void thePlaceholderOfAStoppedReleaseEnds() {
        shell.ok("config gray start " + entry + " canary --percent 100 --text", "size: bad");
        try (ConfigClient listener = nacosListener("pool.yaml", "size: bad")) {
            shell.ok("config gray stop", entry, "canary");
            take(listener, "pool.yaml");
            assertThat(listener.query("pool.yaml").text("content")).startsWith("registry-rollback");

            listener.awaitChange();

            assertThat(listener.query("pool.yaml").text("message")).isEqualTo(ConfigAnswers.ABSENT);
        }
    }

    @Test
    @Tag("long")
    void theWaitLastsUntilTheListenerHasTheStoredContent() throws Exception {
        put("size: 1", "").is(0);
        put("size: 2", "").is(0);
        try (ConfigClient listener = nacosListener("pool.yaml", "size: 2")) {
            Future<Shell.Ended> back =
                    shell.begin(new ByteArrayOutputStream(), "config rollback --wait --timeout 25s", entry);

            assertThat(take(listener, "pool.yaml")).isEqualTo(ConfigOperator.md5("\nsize: 1"));

            assertThat(back.get().is(1).err()).contains("1 behind");
        }
    }

    @Test
    void aRefusedRollbackWritesNothing() {
        put("size: 1", "").is(0);
        put("size: 2", "").is(0);
        List<String> before = versions(entry);
        try (ConfigClient listener = nacosListener("pool.yaml", "size: 2")) {
            Http http = SERVER.http();
            String rollback = call("history/rollback") + "&nid=" + before.get(0);
            String healed = call("config") + "&heal=always";
            assertThat(http.post(rollback, "heal", "true").expect(400).body())
                    .contains("heal", "true (expected: one of always, retrying)");
            http.post(rollback, "heal", "always", "casMd5", "other").expect(409);
            http.post(rollback, "heal", "always", "message", "m".repeat(1_025)).expect(400);
            http.post(call("history/rollback"), "heal", "always", "nid", 999_999)
                    .expect(404);
            http.post(healed).expect(400);
            http.post(call("config"), "content", "size: 1", "message", "rollback, write 2 of 2")
                    .expect(400);
            http.post(healed, "content", "size: 1", "casMd5", "other").expect(409);
            http.post(healed, "content", "size: 1", "betaIps", "127.0.4.1").expect(400);
            http.delete(healed, "casMd5", "other").expect(409);
            http.delete(healed, "tag", "blue").expect(400);
            http.delete(call("config/gray"), "heal", "always", "grayName", "absent")
                    .expect(404);

            assertThat(versions(entry)).isEqualTo(before);
            assertThat(listener.query("pool.yaml").text("content")).isEqualTo("size: 2");
        }
    }

    @Test
    void theUndoOfADescriptionGivesListenersNoOtherText() {
        put("size: 1", "").is(0);
        String md5 = ConfigOperator.md5("size: 1");
        String set = """
                {"entries": [{"groupName": "%s", "dataId": "pool.yaml", "expectedMd5": "%s",
                  "content": "size: 1", "desc": "new"}]}""".formatted(group, md5);
        String id = SERVER.http()
                .body("application/json", set.getBytes(StandardCharsets.UTF_8))
                .post("/v3/admin/cs/config/changes")
                .data()
                .path("id")
                .asString();
        try (ConfigClient listener = nacosListener("pool.yaml", "size: 1")) {
            JsonNode undone =
                    SERVER.http().post("/v3/admin/cs/history/undo", "id", id).data();

            assertThat(undone.path("writes").asInt()).isEqualTo(1);
            assertThat(listener.query("pool.yaml").text("md5")).isEqualTo(md5);
            assertThat(SERVER.http().get(call("config")).ok()).doesNotContain("\"new\"");
        }
    }

    @Test
    void aPlainPublicationForcesNoRefreshButARewindDoes() {
        put("size: 1", "").is(0);
        put("size: 2", "").is(0);
        try (ConfigClient listener = nacosListener("pool.yaml", "size: 2")) {
            assertThat(put("size: 1", "").is(0).err()).doesNotContain("write", "Nacos");
            assertThat(take(listener, "pool.yaml")).isEqualTo(ConfigOperator.md5("size: 1"));

            long then =
                    SERVER.http().get(call("config")).data().path("modifyTime").asLong();
            Await.until("the clock advances", SOON, () -> System.currentTimeMillis() > then);
            put("size: 3", "").is(0);
            take(listener, "pool.yaml");
            shell.ok("config rewind --yes", Instant.ofEpochMilli(then));
            assertThat(take(listener, "pool.yaml")).isEqualTo(ConfigOperator.md5("\nsize: 1"));
        }
    }
}
