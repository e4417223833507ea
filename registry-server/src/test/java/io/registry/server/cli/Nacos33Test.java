package io.registry.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.nacos.Application;
import io.registry.server.testkit.nacos.Nacos;
import io.registry.server.testkit.nacos.StandIn;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/** The mirror, its report, the import and the export beside {@link Nacos} 3.3 with a login. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("migration")
@Tag("slow")
class Nacos33Test {

    private static final String CONFIG = "/v3/admin/cs/config";
    private static final String GRAY = CONFIG + "/gray";
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final Nacos nacos = Nacos.withLogin();
    private final TestServer server = TestServer.start(
            nacos.mirrorOptions(1, "--registry.mirror.settle=0s", "--registry.mirror.compare-interval=500ms"));
    private final Side own = Side.of(server);
    private final Http here = server.http();
    private final Http there = nacos.http();
    private String namespace = "";

    @BeforeEach
    void newNamespace() {
        namespace = own.newNamespace();
        there.post(
                        "/v3/admin/core/namespace",
                        "namespaceId",
                        namespace,
                        "namespaceName",
                        namespace,
                        "namespaceDesc",
                        "to be moved")
                .expect(200);
    }

    @AfterAll
    void stop() {
        server.close();
        nacos.close();
    }

    @Test
    void consumersOnEachSideFindTheProvidersOfTheOther() {
        try (Application left = Application.at(nacos).in(namespace);
                Application moved = Application.at(server.port()).in(namespace)) {
            left.register("orders", "127.0.5.1");
            moved.register("carts", "127.0.4.1");

            // Nobody here has subscribed, so only Nacos's list can have named it.
            Await.until("the import", WAIT, () -> moved.count("orders") == 1);
            Await.until("the export", WAIT, () -> left.count("carts") == 1);
            Await.until("two equal services and a safe move", WAIT, () -> {
                JsonNode report = report();
                return report.at("/comparison/states/equal").asInt(0) == 2
                        && report.at("/move/safe").asBoolean();
            });
        }
    }

    @Test
    void everyKindOfGrayReleaseIsImported() {
        publish(there, "G", "base");
        there.header("betaIps", "10.0.0.1")
                .post(entry(CONFIG), "content", "beta")
                .expect(200);
        there.post(entry(CONFIG), "content", "订单", "tag", "blue").expect(200);
        byLabels("canary", "env=a && team=shop || env=b && team=shop", 0);
        there.post(
                        entry(GRAY),
                        "content",
                        "one",
                        "grayName",
                        "one",
                        "grayType",
                        "beta",
                        "grayVersion",
                        "1.0.0",
                        "grayRuleExp",
                        "10.0.0.2",
                        "grayPriority",
                        1)
                .expect(200);
        byLabels("stopped", "env=c", 0);
        there.delete(entry(GRAY) + "&grayName=stopped").expect(200);

        importing("--history").ends(0);

        assertThat(releasesHere())
                .containsExactlyInAnyOrder(
                        "beta 10.0.0.1 beta",
                        "tag_blue Vipserver-Tag=blue 订单",
                        "one 10.0.0.2 one",
                        "canary env=a,b&&team=shop canary");
        assertThat(own.text(namespace, "a")).isEqualTo("base");
    }

    @Test
    void anImportAsksOnceForTheTextTheHistoryAndTheBetaOfAnEntry() {
        StandIn standIn = nacos.staged();
        there.post(CONFIG, "namespaceId", namespace, "groupName", "G", "dataId", "counted", "content", "one")
                .expect(200);
        long before = standIn.calls("dataId=counted");

        importing("").ends(0);

        assertThat(standIn.calls("dataId=counted") - before).isEqualTo(3);
        assertThat(own.text(namespace, "counted")).isEqualTo("one");
    }

    @Test
    void aRuleOrAnOrderThatThisServerCannotExpressIsNotTaken() {
        publish(there, "G", "base");
        byLabels("either", "env=x || team=y", 0);
        byLabels("a-wide", "env=test", 1);
        byLabels("b-narrow", "env=test && team=shop", 2);
        // No client matches both this and another one.
        byLabels("c-apart", "env=prod", 3);

        assertThat(importing("").ends(1).lines().filter(line -> line.startsWith("not taken: ")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("/G/a a-wide: a client that also matches b-narrow gets that"),
                        line -> assertThat(line).contains("/G/a either: grayRuleExp: env=x || team=y (expected: "));
        assertThat(releasesHere())
                .containsExactlyInAnyOrder("b-narrow env=test&&team=shop b-narrow", "c-apart env=prod c-apart");
    }

    @Test
    void followingCarriesAReleaseByLabelsToItsPromotion() {
        publish(there, "G", "base");
        byLabels("canary", "env=a", 0);
        try (TransferRun run = importing("--follow --interval=1")) {
            run.awaitOutput("following changes");
            publish(there, "nacos_internal", "renewed");
            byLabels("canary", "env=a,b", 0);
            run.awaitOutput("/G/a canary: copied");
            assertThat(releasesHere()).containsExactly("canary env=a,b canary");

            publish(there, "G", "canary");
            there.delete(entry(GRAY) + "&grayName=canary").expect(200);
            run.awaitOutput("/G/a canary: stopped at the source, and so at the target");
            assertThat(run.output()).doesNotContain("nacos_internal/a");
        }
        assertThat(releasesHere()).isEmpty();
        assertThat(own.text(namespace, "a")).isEqualTo("canary");
    }

    @Test
    void anExportStartsAndStopsTheReleasesThatNacosCanHold() {
        publish(here, "G", "base");
        here.post(entry(CONFIG), "content", "blue", "tag", "sixteen-letters-").expect(200);
        start("canary", "labels", "env=a&&team=shop");
        start("one", "addresses", "10.0.0.1");
        start("network", "addresses", "10.0.0.0/8");
        start("share", "percent", "10");
        start("spaced", "labels", "team=web shop");

        assertThat(exporting("").ends(1))
                .contains("/G/a network: a rule of Nacos matches single addresses")
                .contains("/G/a share: Nacos has no rule by percentage")
                .contains("/G/a spaced: labels: team=web shop (expected: ")
                .contains("the target has 5 of 8 items");
        assertThat(List.of("canary", "one", "tag_sixteen-letters-"))
                .map(this::releaseThere)
                .containsExactly(
                        "tagv2 1.1.0 env=a&&team=shop 0 canary",
                        "beta 1.0.0 10.0.0.1 1 one",
                        "tag 1.0.0 sixteen-letters- 2147483646 blue");

        List<String> all = List.of("canary", "one", "tag_sixteen-letters-", "network", "share", "spaced");
        all.forEach(name -> here.delete(entry(GRAY) + "&grayName=" + name).expect(200));
        exporting("--overwrite").ends(0);
        all.forEach(name -> there.get(entry(GRAY) + "&grayName=" + name).expect(404));
    }

    @Test
    void anExportKeepsTheSchemaAndThePrioritiesInNacos() {
        there.post(entry(CONFIG), "content", "base", "schema", "{\"type\":\"object\"}")
                .expect(200);
        byLabels("b", "env=test", 7);
        assertThat(importing("").ends(0)).contains("/G/a is copied without its schema");
        publish(here, "G", "edited");
        start("b", "labels", "env=test,dev");

        exporting("--overwrite").ends(0);

        assertThat(Json.texts(there.get(entry(CONFIG)).data()))
                .containsEntry("content", "edited")
                .containsEntry("schema", "{\"type\":\"object\"}");
        assertThat(releaseThere("b")).isEqualTo("tagv2 1.0.0 env=test,dev 7 b");

        start("a", "labels", "env=test");
        assertThat(exporting("").ends(1)).contains("/G/a b: a client that also matches a gets that release");
    }

    @Test
    void whatNacosKeepsForItselfNeverMakesTheMoveUnsafeAndIsNotExported() {
        publish(there, "nacos_internal", "first");
        publish(there, "nacos-ai-prompt", "first");
        there.post(entry(CONFIG, "agent"), "content", "first", "configTags", "nacos.internal.config=agent")
                .expect(200);
        assertThat(importing("").ends(0))
                .contains("left out: Nacos's own bookkeeping", "the source has MCP servers, agents, prompts");
        here.get(entry(CONFIG, "nacos_internal")).expect(404);
        here.get(entry(CONFIG, "nacos-ai-prompt")).expect(200);

        List<String> groups = List.of("nacos_internal", "nacos-ai-prompt", "agent");
        groups.forEach(group -> there.post(
                        entry(CONFIG, group),
                        "content",
                        "second",
                        "configTags",
                        group.equals("agent") ? "nacos.internal.config=agent" : "")
                .expect(200));
        // Users may have a group of this name too.
        there.post(CONFIG, "namespaceId", namespace, "groupName", "agent", "dataId", "users", "content", "text")
                .expect(200);
        Await.until("only the users' entry counts", WAIT, () -> {
            JsonNode move = report().path("move");
            return reasons(move.path("reasons")).equals(List.of("entries-missing 1"))
                    && reasons(move.path("warnings")).equals(List.of("entries-ai 2"));
        });

        // An import of 2.0.0 has left such a copy.
        publish(here, "nacos_internal", "first");
        assertThat(exporting("--overwrite").ends(0)).contains("left out: the entries of Nacos's AI registry");
        assertThat(groups)
                .map(group -> Json.text(there.get(entry(CONFIG, group)).data(), "content"))
                .containsOnly("second");
    }

    @Test
    void anExportRefillsANacosThatHasLostAllButWhatItMakesItself() {
        publish(there, "G", "base");
        importing("").ends(0);

        try (Nacos emptied = Nacos.withLogin()) {
            assumeFalse(emptied.isReal(), "a real Nacos keeps its data");
            publish(emptied.http(), "skill_enc.61__enc.31", "built in");

            transfer("export --to=", emptied, "--known-as=" + nacos.addresses()).ends(0);
            emptied.http().get(entry(CONFIG)).expect(200);
        }
    }

    @Test
    void anEndpointOfAnAgentThatThisServerRefusesOnlyGetsAWarning() {
        try (Application agent = Application.at(nacos).in(namespace).inGroup("agent-endpoints")) {
            agent.register("planner", List.of(Application.instance("127.0.5.1").put("clusterName", "a_b")));

            Await.until("a safe move with a warning", WAIT, () -> {
                JsonNode move = report().path("move");
                return move.path("safe").asBoolean()
                        && reasons(move.path("warnings")).equals(List.of("ai-endpoints 1"));
            });
        }
    }

    private JsonNode report() {
        return own.call(Call.get("v3/admin/core/mirror").with("namespaceId", namespace));
    }

    private static List<String> reasons(JsonNode items) {
        return items.valueStream()
                .map(item -> Json.text(item, "reason") + " " + Json.text(item, "count"))
                .toList();
    }

    private TransferRun importing(String options) {
        return transfer("import --from=", nacos, options);
    }

    private TransferRun exporting(String options) {
        return transfer("export --to=", nacos, options);
    }

    private TransferRun transfer(String command, Nacos other, String options) {
        return new TransferRun(
                command + other.addresses() + " --server=" + server.address() + " --namespaces=" + namespace + " "
                        + options,
                other.password());
    }

    private String entry(String path) {
        return entry(path, Side.GROUP);
    }

    private String entry(String path, String group) {
        return path + "?namespaceId=" + namespace + "&groupName=" + group + "&dataId=a";
    }

    private void publish(Http side, String group, String text) {
        side.post(entry(CONFIG, group), "content", text).expect(200);
    }

    /** Starts a release in Nacos. Here and below, its text is its name. */
    private void byLabels(String name, String rule, int priority) {
        there.post(
                        entry(GRAY),
                        "content",
                        name,
                        "grayName",
                        name,
                        "grayVersion",
                        "1.1.0",
                        "grayRuleExp",
                        rule,
                        "grayPriority",
                        priority)
                .expect(200);
    }

    private void start(String name, String kind, String rule) {
        here.put(entry(GRAY), "content", name, "grayName", name, kind, rule).expect(200);
    }

    private List<String> releasesHere() {
        return here.get(entry(GRAY))
                .data()
                .valueStream()
                .map(row -> Json.text(row, "grayName") + " " + Json.text(row, "addresses") + Json.text(row, "labels")
                        + " " + Json.text(row, "content"))
                .toList();
    }

    private String releaseThere(String name) {
        JsonNode row = there.get(entry(GRAY) + "&grayName=" + name).data();
        Map<String, String> rule =
                Json.texts(Json.parse(Json.text(row, "grayRule").getBytes(UTF_8)));
        return String.join(
                " ",
                rule.get("type"),
                rule.get("version"),
                rule.get("expr"),
                rule.get("priority"),
                Json.text(row, "content"));
    }
}
