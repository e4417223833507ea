package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.remote.Call;
import io.registry.server.remote.Catalog;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The commands {@code import} and {@code export}. The other side is a second server, or the Nacos with login that
 * {@code -Dtests.nacos=HOST:PORT} and {@code -Dtests.nacos.password} name; the tests write to it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("migration")
@Tag("slow")
class TransferTest {

    private static final String MARKS = "v3/admin/core/import/marks";
    private static final Map<String, String> LASTING = Map.of(
            "ephemeral", "true", "metadata", "preserved.heart.beat.timeout=900000,preserved.ip.delete.timeout=900000");
    private static final String BETA_ERROR = "{\"code\":500,\"message\":\"query beta data error\",\"data\":null}";
    private static final String ADDRESS = "X-Real-IP";
    private static final String TAG = "Vipserver-Tag";
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String NACOS = System.getProperty("tests.nacos", "");

    private final TestServer server = TestServer.start();
    private final TestServer second = NACOS.isEmpty() ? TestServer.start() : TestServer.elsewhere(0);
    private final Side here = Side.of(server);
    private final Side there =
            NACOS.isEmpty() ? Side.of(second) : Side.of(NACOS, System.getProperty("tests.nacos.password", ""));

    @AfterAll
    void stop() {
        server.close();
        second.close();
    }

    private TransferRun importing(String options) {
        return new TransferRun(
                "import --from=" + there.address() + " --server=" + here.address() + " " + options, there.password());
    }

    private TransferRun importing(String namespace, String options) {
        return importing(there.address(), here.address(), namespace, options);
    }

    private TransferRun importing(String from, String to, String namespace, String options) {
        return new TransferRun(
                "import --only=entries,services --from=" + from + " --server=" + to + " --namespaces=" + namespace + " "
                        + options,
                there.password());
    }

    private TransferRun exporting(String namespace, String options) {
        return new TransferRun(
                "export --to=" + there.address() + " --server=" + here.address() + " --namespaces=" + namespace + " "
                        + options,
                there.password());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.4.8", "2.5.1", "3.0.3"})
    void eachRecordedVersionIsImported(String version) throws Exception {
        char major = version.charAt(0);
        String dev = "dev" + major;
        try (RecordedNacos nacos = new RecordedNacos(version)) {
            String line = "import --history --from=" + nacos.address() + " --server=" + here.address();
            String output = new TransferRun(line, RecordedNacos.PASSWORD).ends(1);

            assertThat(nacos.writes).isEmpty();
            assertThat(output)
                    .contains("source: Nacos " + version)
                    .doesNotContain("not taken: gray release of " + dev)
                    .contains("not taken: service " + dev + "/OPS/cron: ", "status 500: not recorded")
                    .contains("cluster " + dev + "/SHOP/orders db has a MYSQL check")
                    .contains("orders.yaml has only its newest 1 of 3 versions")
                    .doesNotContain("not taken: entry " + dev, "not taken: instance", "not taken: cluster")
                    .doesNotContain("not taken: user", "not taken: role", "not taken: permission")
                    .doesNotContain("not taken: service " + dev + "/SHOP/orders", "not taken: namespace " + dev)
                    .doesNotContain("not-a-secret", "$2a$", RecordedNacos.PASSWORD);
        }

        assertThat(Json.texts(here.call(Call.get("v3/admin/cs/config/beta")
                        .with(Map.of("namespaceId", dev, "groupName", "SHOP", "dataId", "flags")))))
                .containsEntry("content", "beta")
                .containsEntry("addresses", "127.0.0.9,127.0.0.10");
        Map<String, String> key = Map.of("namespaceId", dev, "groupName", "SHOP", "dataId", "orders.yaml");
        assertThat(Json.texts(here.call(Call.get("v3/admin/cs/config").with(key))))
                .containsEntry("content", "limit: 3\r\nname: 订单 😀 \n")
                .containsEntry("type", "yaml")
                .containsEntry("desc", "order settings")
                .containsEntry("configTags", "blue,red");
        assertThat(here.call(Call.get("v3/admin/cs/history/list").with(key)).path("pageItems"))
                .extracting(row -> Json.text(row, "md5"))
                .containsExactly("1069ece7761849333aa08e6e522cc8ca");
        assertThat(new Catalog(here.server()).namespaces())
                .contains(new Catalog.Namespace(dev, "Development", "for trials"));

        ServiceKey orders = new ServiceKey(dev, "SHOP", "orders");
        Catalog.Service service = new Catalog(here.server()).service(orders);
        assertThat(service.protectThreshold()).isEqualTo(0.6f);
        assertThat(service.selector()).containsEntry("expression", "CONSUMER.label.zone = PROVIDER.label.zone");
        assertThat(service.clusters())
                .containsEntry(
                        "east",
                        new Catalog.Cluster(
                                Map.of(
                                        "type",
                                        "HTTP",
                                        "path",
                                        "/up",
                                        "headers",
                                        "X-Probe:1",
                                        "expectedResponseCode",
                                        "200"),
                                22591,
                                false,
                                Map.of("rack", "r1")));
        assertThat(here.instances(orders).values())
                .extracting(Instance::ip, Instance::weight, Instance::enabled, Instance::healthy)
                .containsExactlyInAnyOrder(
                        tuple("127.0.1.1", 2.0, true, true),
                        tuple("127.0.1.2", 7.0, true, true),
                        tuple("127.0.1.3", 1.0, false, true),
                        tuple("127.0.1.4", 1.0, true, false));
        // A persistent service of this name would refuse the application when it moves.
        assertThat(new Catalog(here.server()).services(dev))
                .extracting(each -> each.key().name())
                .containsExactly("orders");

        here.server().loggedIn("alice" + major, "alice-pass-1");
        here.server().loggedIn("nacos", Administrator.PASSWORD);
    }

    @Test
    void anImportedUserLogsInWithTheOldPasswordAndHasTheOldPermissions() throws Exception {
        String user = Unique.name("user");
        String other = Unique.name("user");
        List.of(user, other).forEach(this::addUserWithRole);
        Map<String, String> permission = Map.of("role", user, "resource", "dev:*:*", "action", "r");
        there.call(there.to("POST", "auth/permissions", "auth/permission").with(permission));
        here.call(Call.of("POST", "v3/auth/user").with("username", other).with("password", "somebody else's"));
        String shared = Unique.name("role");
        Map<String, String> wider = Map.of("role", shared, "resource", "prod:*:*", "action", "rw");
        there.call(there.to("POST", "auth/roles", "auth/role").with(Map.of("role", shared, "username", user)));
        Await.until(
                "Nacos knows the role",
                WAIT,
                () -> takes(
                        there.to("POST", "auth/permissions", "auth/permission").with(wider)));
        here.call(Call.of("POST", "v3/auth/role").with(Map.of("role", shared, "username", other)));

        assertThat(importing("--only=users").ends(1))
                .contains("not taken: user " + other + ": differs in password; --overwrite replaces it")
                .contains("not taken: role " + other + " of " + other + ": its user was not taken")
                .contains("not taken: role " + shared + " of " + user + ": at the target, other users have a role");
        assertThat(here.call(Call.get("v3/auth/permission").with(wider)).asBoolean())
                .isFalse();

        RemoteServer imported = here.server().loggedIn(user, "the old one");
        assertThat(here.call(Call.get("v3/auth/permission").with(permission)).asBoolean())
                .isTrue();
        assertThatThrownBy(() -> imported.call(Call.get("v3/auth/user/hash/list")))
                .hasMessageContaining("status 403");
        here.server().loggedIn(other, "somebody else's");

        for (String action : List.of("POST /v3/auth/user/hash", "GET /v3/auth/user/hash/list")) {
            Await.until("audit of " + action, WAIT, () -> audit().contains(action));
        }
        assertThat(audit()).doesNotContain("$2a$");

        importing("--only=users --overwrite").ends(0);
        here.server().loggedIn(other, "the old one");
    }

    private String audit() {
        return here.call(Call.get("v3/admin/core/ops/flight")).toString();
    }

    private boolean takes(Call write) {
        try {
            there.server().call(write);
            return true;
        } catch (RemoteException | InterruptedException e) {
            return false;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nacos | another | 04 | username: nacos (expected: another user than the administrator)
            eve   | another | 13 | passwordHash: of another form (expected: bcrypt with a cost from 4 to 12)
            eve   | nacos   | 04 | passwordHash: that of a well-known default
            """)
    void unsafePasswordHashesAreRefused(String user, String password, String cost, String reason) {
        String hash =
                String.valueOf(new BCryptPasswordEncoder(4).encode(password)).replace("$04$", "$" + cost + "$");

        assertThatThrownBy(() -> here.call(Call.of("POST", "v3/auth/user/hash")
                        .with(Map.of("username", user, "passwordHash", hash, "overwrite", "true"))))
                .hasMessageContaining(reason)
                .hasMessageNotContaining(hash);
    }

    @Test
    void itemsEditedHereAreReplacedOnlyWithOverwrite() {
        String namespace = there.newNamespace();
        ServiceKey service = new ServiceKey(namespace, Side.GROUP, "db");
        there.call(there.entry("POST", namespace, "a")
                .with(Map.of("content", " a: 1\r\n", "type", "yaml", "desc", "描述 & more", "appName", "shop"))
                .with(there.server().speaksV3() ? "configTags" : "config_tags", "x,y"));
        there.call(there.instance("POST", namespace, "db", "127.0.2.1").with("metadata", "{\"k\":\"a=b,c\"}"));
        awaitInstances(service, all -> all.size() == 1);

        assertThat(importing(namespace, "--dry-run").ends(1))
                .contains("would create namespace " + namespace, "would create entry " + namespace + "/G/a")
                .contains("would create instance " + namespace + "/G/db 127.0.2.1:8080");
        assertThat(here.text(namespace, "a")).isEmpty();

        assertThat(importing(namespace, "").ends(0)).contains("the target has 4 of 4 items");
        assertThat(Json.texts(here.detail(namespace, "a")))
                .containsAllEntriesOf(Map.of(
                        "content",
                        " a: 1\r\n",
                        "type",
                        "yaml",
                        "desc",
                        "描述 & more",
                        "appName",
                        "shop",
                        "configTags",
                        "x,y"));
        importing(namespace, "--dry-run").ends(0);

        here.publish(namespace, "a", "a: 2");
        here.call(here.instance("PUT", namespace, "db", "127.0.2.1").with("weight", 5));
        assertThat(importing(namespace, "").ends(1))
                .contains("/G/a: differs in content; --overwrite", "127.0.2.1:8080: differs in weight; --overwrite");
        assertThat(here.text(namespace, "a")).isEqualTo("a: 2");

        importing(namespace, "--overwrite").ends(0);
        assertThat(here.text(namespace, "a")).isEqualTo(" a: 1\r\n");
        assertThat(here.instances(service).values())
                .extracting(Instance::weight, Instance::metadata)
                .containsExactly(tuple(1.0, Map.of("k", "a=b,c")));
    }

    /** Nacos shows a write a moment later. */
    private void awaitInstances(ServiceKey service, Predicate<Map<String, Instance>> expected) {
        Await.until("instances of " + service, WAIT, () -> {
            try {
                return new Catalog(there.server())
                                .services(service.namespace()).stream()
                                        .anyMatch(each -> each.key().equals(service))
                        && expected.test(there.instances(service));
            } catch (RemoteException | InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    @Test
    void anEphemeralInstanceStaysDisabledWhenItsApplicationMoves() throws Exception {
        String namespace = there.newNamespace();
        ServiceKey service = new ServiceKey(namespace, Side.GROUP, "web");
        registerDisabled(service, "127.0.2.2");
        there.call(there.naming("PUT", "cluster", namespace, "web")
                .with(Map.of("clusterName", "DEFAULT", "checkPort", "81", "useInstancePort4Check", "false"))
                .with("healthChecker", "{\"type\":\"NONE\"}"));

        importing(namespace, "").ends(0);

        assertThat(here.instances(service)).isEmpty();
        here.call(here.instance("POST", namespace, "web", "127.0.2.2").with(LASTING));
        assertThat(here.instances(service).values())
                .extracting(Instance::enabled)
                .containsExactly(false);
        assertThat(new Catalog(here.server()).service(service).clusters().values())
                .extracting(Catalog.Cluster::checkPort)
                .containsExactly(81);
    }

    @Test
    void theHistoryKeepsItsAuthorsAndTimesAndCanBeRolledBack() {
        String namespace = there.newNamespace();
        there.publish(namespace, "a", "one");
        there.call(there.entry("DELETE", namespace, "a"));
        List.of("two", "three").forEach(text -> there.publish(namespace, "a", text));
        long changed = there.detail(namespace, "a").path("modifyTime").asLong();

        importing(namespace, "--history").ends(0);
        importing(namespace, "--history").ends(0);

        Map<String, String> key = Map.of("namespaceId", namespace, "groupName", Side.GROUP, "dataId", "a");
        JsonNode versions = versions(here, namespace, "a");
        assertThat(versions)
                .extracting(row -> Json.text(row, "opType").strip(), row -> Json.text(row, "srcUser"))
                .containsExactly(tuple("U", "nacos"), tuple("I", "nacos"), tuple("D", "nacos"), tuple("I", "nacos"));
        assertThat(versions.path(0).path("modifyTime").asLong())
                .isEqualTo(here.detail(namespace, "a").path("modifyTime").asLong())
                // Nacos reads its clock once for the entry and once for the version.
                .isCloseTo(changed, within(NACOS.isEmpty() ? 0L : 1_000L));
        here.call(Call.of("POST", "v3/admin/cs/history/rollback")
                .with(key)
                .with("nid", Json.text(versions.path(3), "id")));
        assertThat(here.text(namespace, "a")).isEqualTo("one");
    }

    @Test
    void followingCopiesChangesAndLosesNothingHere() {
        String namespace = there.newNamespace();
        List.of("changed", "deleted", "edited", "both").forEach(name -> there.publish(namespace, name, "first"));
        try (TransferRun run = importing(namespace, "--follow --interval=1")) {
            run.awaitOutput("following changes");
            here.publish(namespace, "edited", "from here");
            here.publish(namespace, "both", "from here");
            List.of("changed", "both", "new").forEach(name -> there.publish(namespace, name, "from there"));
            there.call(there.entry("DELETE", namespace, "deleted"));

            run.awaitOutput("/G/changed: copied");
            run.awaitOutput("/G/new: copied");
            run.awaitOutput("/G/edited: edited at the target; it stays");
            run.awaitOutput("/G/both: changed on both sides; the target's stays");
            run.awaitOutput("/G/deleted: deleted at the source; it stays");
        }

        assertThat(List.of("changed", "new", "edited", "both", "deleted"))
                .map(name -> here.text(namespace, name))
                .containsExactly("from there", "from there", "from here", "from here", "first");
    }

    @Test
    void followingWithOverwriteAlsoDeletesAndReplaces() {
        String namespace = there.newNamespace();
        List.of("deleted", "both", "edited").forEach(name -> there.publish(namespace, name, "first"));
        String emptied = there.newNamespace();
        there.publish(emptied, "last", "first");
        try (TransferRun run = importing(namespace + "," + emptied, "--follow --interval=1 --overwrite")) {
            run.awaitOutput("following changes");
            there.call(there.entry("DELETE", emptied, "last"));
            List.of("both", "edited").forEach(name -> here.publish(namespace, name, "from here"));
            there.publish(namespace, "both", "from there");
            List.of("deleted", "edited").forEach(name -> there.call(there.entry("DELETE", namespace, name)));

            run.awaitOutput("/G/both: changed on both sides; the target's is replaced");
            run.awaitOutput("/G/deleted: deleted at the source, and so at the target");
            run.awaitOutput("/G/edited: deleted at the source; it stays at the target, where it was edited");
            run.awaitOutput("/G/last: deleted at the source; it stays at the target, since the source has no entry");
        }
        assertThat(here.text(emptied, "last")).isEqualTo("first");

        assertThat(List.of("both", "deleted", "edited"))
                .map(name -> here.text(namespace, name))
                .containsExactly("from there", "", "from here");
    }

    @Test
    @Tag("long")
    void aClusterGetsEverythingThroughOutagesAndExpiredTokens() throws Exception {
        try (TestServer origin = TestServer.start();
                TestCluster cluster = TestCluster.start(3);
                CutProxy toSource = CutProxy.to(origin.port());
                CutProxy toTarget = CutProxy.to(cluster.node(1).port())) {
            Side source = Side.of(origin);
            String namespace = source.newNamespace();
            inParallel(250, i -> List.of("one", "two").forEach(text -> source.publish(namespace, "e" + i, text)));
            source.call(source.instance("POST", namespace, "db", "127.0.2.3"));
            String line = "import --history --from=" + toSource.address() + " --server=";

            toTarget.delay(Duration.ofMillis(100));
            try (TransferRun run = new TransferRun(line + toTarget.address(), source.password())) {
                run.awaitOutput("copying entries: 200 of");
                toTarget.cut();
                assertThat(run.ends(2)).contains("import failed: ", "no answer from " + toTarget.address());
            }
            new TransferRun(line + cluster.node(2).address(), source.password()).ends(0);
            Side target = Side.of(cluster.node(2));
            inParallel(
                    250, i -> assertThat(versions(target, namespace, "e" + i)).hasSize(2));

            line += cluster.node(0).address() + " --follow --interval=1 --overwrite";
            try (TransferRun run = new TransferRun(line, source.password())) {
                run.awaitOutput("following changes");
                toSource.cut();
                run.awaitOutput("following: failed, and is tried again");
                List.of(source, target)
                        .forEach(
                                side -> side.call(Call.of("POST", "v3/auth/key").with("keep", false)));
                String later = source.newNamespace();
                source.publish(later, "a", "new");
                source.publish(namespace, "e0", "three");
                toSource.restore();
                run.awaitOutput("/G/e0: copied");
                run.awaitOutput("/G/a: copied");
                assertThat(run.output()).doesNotContain(": deleted");
                assertThat(new Catalog(Side.of(cluster.node(0)).server()).namespaces())
                        .contains(new Catalog.Namespace(later, later, "to be moved"));
            }
        }
    }

    @Test
    @Tag("long")
    void entriesGoBackFromAClusterWithoutQuorum() {
        String namespace = there.newNamespace();
        try (TestCluster cluster = TestCluster.start(2)) {
            Side survivor = Side.of(cluster.node(0));
            survivor.publish(namespace, "a", "from here");
            cluster.node(1).stop();

            String line = "export --namespaces=" + namespace + " --to=" + there.address() + " --server=";
            assertThat(new TransferRun(line + survivor.address(), there.password()).ends(0))
                    .contains("marks are not stored");
        }
        assertThat(there.text(namespace, "a")).isEqualTo("from here");
    }

    @Test
    void aRepeatedImportUpdatesItsCopiesAndKeepsEditsAndDeletionsHere() {
        String namespace = there.newNamespace();
        List<String> names = List.of("stale", "edited", "both", "deleted", "gone");
        names.forEach(name -> there.publish(namespace, name, "first"));
        importing(namespace, "").ends(0);
        List.of("stale", "both").forEach(name -> there.publish(namespace, name, "there"));
        List.of("edited", "both", "own").forEach(name -> here.publish(namespace, name, "here"));
        here.call(here.entry("DELETE", namespace, "deleted"));
        there.call(there.entry("DELETE", namespace, "gone"));

        assertThat(importing(namespace, "").ends(1))
                .contains("/stale: differs in content (changed at the source)", "/deleted: deleted at the target")
                .contains("/gone: gone at the source", "/own: not known to be a copy")
                .contains("2 of 5 items that were compared, and keeps 2 that the source lacks");
        assertThat(names).map(name -> here.text(namespace, name)).containsExactly("there", "here", "here", "", "first");

        importing(namespace, "--overwrite").ends(1);
        assertThat(names)
                .map(name -> here.text(namespace, name))
                .containsExactly("there", "first", "there", "", "first");
        importing(namespace, "--recreate").ends(0);
        assertThat(here.text(namespace, "deleted")).isEqualTo("first");
    }

    @Test
    void anEntryDeletedOnBothSidesIsNewWhenItReturns() {
        String namespace = there.newNamespace();
        List.of("a", "b").forEach(name -> there.publish(namespace, name, "first"));
        importing(namespace, "").ends(0);
        List.of(here, there).forEach(side -> side.call(side.entry("DELETE", namespace, "a")));
        importing(namespace, "").ends(0);
        there.publish(namespace, "a", "first");

        importing(namespace, "").ends(0);

        assertThat(here.text(namespace, "a")).isEqualTo("first");
    }

    @Test
    void followingCopiesEditsFromBeforeItsStart() {
        String namespace = there.newNamespace();
        there.publish(namespace, "a", "v1");
        importing(namespace, "").ends(0);
        there.publish(namespace, "a", "v2");
        try (TransferRun run = importing(namespace, "--follow --interval=1")) {
            run.awaitOutput("following changes");
            assertThat(here.text(namespace, "a")).isEqualTo("v2");
            there.publish(namespace, "a", "v3");
            run.awaitOutput("/G/a: copied");
        }
        there.publish(namespace, "a", "v4");
        importing(namespace, "").ends(0);
        assertThat(here.text(namespace, "a")).isEqualTo("v4");
    }

    @Test
    void followingRefusesASharpDropAlsoAfterARestart() throws IOException {
        String namespace = there.newNamespace();
        List<String> lost = List.of("a", "b", "c");
        List.of("a", "b", "c", "edited", "later").forEach(name -> there.publish(namespace, name, "first"));
        Object pause = new Object();
        try (Stub source = new Stub(exchange -> {
            synchronized (pause) {
                Stub.forward(exchange, there, body -> body);
            }
        })) {
            String options = "--follow --interval=1 --overwrite";
            try (TransferRun run = importing(source.address(), here.address(), namespace, options)) {
                run.awaitOutput("following changes");
                synchronized (pause) {
                    lost.forEach(name -> there.call(there.entry("DELETE", namespace, name)));
                    there.publish(namespace, "new", "first");
                }
                run.awaitOutput("/G/new: copied");
                run.awaitOutput("/G/c: deleted at the source; it stays at the target, since the source dropped 3 ");
            }
            here.publish(namespace, "edited", "here");
            try (TransferRun run = importing(source.address(), here.address(), namespace, options)) {
                run.awaitOutput("following changes");
                there.call(there.entry("DELETE", namespace, "later"));
                run.awaitOutput("/G/later: deleted at the source, and so at the target");
            }
        }
        assertThat(lost).map(name -> here.text(namespace, name)).containsOnly("first");
        assertThat(here.text(namespace, "edited")).isEqualTo("here");
    }

    @Test
    void anExportFollowsChangesAndDeletions() {
        String namespace = here.newNamespace();
        List.of("changed", "deleted", "kept").forEach(name -> here.publish(namespace, name, "first"));
        try (TransferRun run = exporting(namespace, "--follow --interval=1 --overwrite")) {
            run.awaitOutput("following changes");
            List.of("changed", "new").forEach(name -> here.publish(namespace, name, "second"));
            here.call(here.entry("DELETE", namespace, "deleted"));
            run.awaitOutput("/G/deleted: deleted at the source, and so at the target");
        }
        assertThat(List.of("changed", "new", "deleted"))
                .map(name -> there.text(namespace, name))
                .containsExactly("second", "second", "");
    }

    @Test
    void aSecondSiteGetsEachCommitAsOneChange() throws IOException {
        assumeTrue(there.server().product() == RemoteServer.Product.REGISTRY, "Nacos has no change sets");
        String namespace = there.newNamespace();
        commit(namespace, Map.of("a", "1", "b", "1", "old", "1"));
        AtomicBoolean racing = new AtomicBoolean();
        try (Stub source = new Stub(exchange -> {
            String uri = exchange.getRequestURI().toString();
            if ((uri.contains("/config/read") || uri.contains("dataId=a")) && racing.getAndSet(false)) {
                commit(namespace, Map.of("a", "4", "b", "4"));
            }
            Stub.forward(exchange, there, body -> body);
        })) {
            String options = "--follow --interval=1 --overwrite";
            try (TransferRun run = importing(source.address(), here.address(), namespace, options)) {
                run.awaitOutput("following changes");
                commit(namespace, Map.of("a", "2", "new", "2", "old", ""));
                run.awaitOutput("/G/old: deleted at the source, and so at the target");
                assertChangedTogether(namespace, "a", "new", "old");

                // The round lists only a change of a, and then reads it from a later commit.
                racing.set(true);
                commit(namespace, Map.of("a", "3"));
                run.awaitOutput("/G/b: copied");
                assertChangedTogether(namespace, "a", "b");
            }
            commit(namespace, Map.of("b", "5", "new", "5"));
            try (TransferRun run = importing(source.address(), here.address(), namespace, options)) {
                run.awaitOutput("following changes");
                assertChangedTogether(namespace, "b", "new");
            }
        }
        assertThat(List.of("a", "b", "new", "old"))
                .map(name -> here.text(namespace, name))
                .containsExactly("4", "5", "5", "");
    }

    @Test
    void aRefusedEntryHoldsBackOnlyItsOwnCommit() {
        assumeTrue(there.server().product() == RemoteServer.Product.REGISTRY, "Nacos has no change sets");
        String namespace = there.newNamespace();
        try (TestServer strict = TestServer.start("--registry.config.refuse-malformed=true");
                TransferRun run = importing(there.address(), strict.address(), namespace, "--follow --interval=1")) {
            Side target = Side.of(strict);
            run.awaitOutput("following changes");
            commit(namespace, Map.of("a.json", "[", "b", "1"));
            there.publish(namespace, "c", "1");
            run.awaitOutput("/G/c: copied");
            assertThat(run.output()).contains("/G/a.json: failed", "/G/b: failed");
            assertThat(target.text(namespace, "b")).isEmpty();

            there.publish(namespace, "a.json", "[]");
            run.awaitOutput("/G/b: copied");
            assertThat(target.text(namespace, "a.json")).isEqualTo("[]");
        }
    }

    @Test
    void aRefusedEntryHoldsBackNoLaterChangeOfThoseThatCameWithIt() {
        assumeTrue(there.server().product() == RemoteServer.Product.REGISTRY, "Nacos has no change sets");
        String namespace = there.newNamespace();
        commit(namespace, Map.of("a.json", "[", "b", "1"));
        try (TestServer strict = TestServer.start("--registry.config.refuse-malformed=true");
                TransferRun run = importing(there.address(), strict.address(), namespace, "--follow --interval=1")) {
            run.awaitOutput("following changes");
            there.publish(namespace, "b", "2");
            there.publish(namespace, "c", "1");
            run.awaitOutput("/G/c: copied");
            assertThat(Side.of(strict).text(namespace, "b")).as(run.output()).isEqualTo("2");
        }
    }

    /** Makes a change set at the other side. An empty content is a deletion. */
    private void commit(String namespace, Map<String, String> contents) {
        List<Map<String, Object>> entries = contents.entrySet().stream()
                .map(each -> Map.<String, Object>of(
                        "groupName",
                        Side.GROUP,
                        "dataId",
                        each.getKey(),
                        "expectedMd5",
                        Json.text(there.detail(namespace, each.getKey()), "md5"),
                        each.getValue().isEmpty() ? "delete" : "content",
                        each.getValue().isEmpty() ? true : each.getValue()))
                .toList();
        there.call(Call.of("POST", "v3/admin/cs/config/changes")
                .with("namespaceId", namespace)
                .withJson(Map.of("entries", entries)));
    }

    private void assertChangedTogether(String namespace, String... names) {
        assertThat(Stream.of(names)
                        .map(name -> here.call(Call.get("v3/admin/cs/history/list")
                                .with(here.entry("GET", namespace, name).params())))
                        .map(page -> page.at("/pageItems/0/action").asString("") + " "
                                + page.at("/pageItems/0/changeSetId").asString(""))
                        .distinct())
                .singleElement()
                .asString()
                .matches("import .+");
    }

    /** The source comes back from an older backup, so the target has the only copy of a later entry. */
    @Test
    void followingKeepsAnEntryThatTheSourceHasLost() {
        try (TestServer home = TestServer.start()) {
            Side source = Side.of(home);
            String namespace = source.newNamespace();
            List.of("kept", "deleted").forEach(name -> source.publish(namespace, name, "first"));
            byte[] backup =
                    home.http().get("/v3/admin/core/ops/backup").expect(200).bytes();
            source.publish(namespace, "later", "first");
            try (TransferRun run = new TransferRun(
                    "import --only=entries --follow --interval=1 --overwrite --namespaces=" + namespace + " --from="
                            + home.address() + " --server=" + here.address(),
                    source.password())) {
                run.awaitOutput("following changes");
                home.stop();
                home.deleteData();
                try (TestServer rebuilt = home.with("--registry.backup.await-restore=true")) {
                    rebuilt.launch();
                    Await.until("the backup is restored", WAIT, () -> restores(rebuilt, backup));

                    run.awaitOutput("/G/later: ");
                    assertThat(here.text(namespace, "later")).isEqualTo("first");

                    Side restored = Side.of(rebuilt);
                    restored.call(restored.entry("DELETE", namespace, "deleted"));
                    run.awaitOutput("/G/deleted: deleted at the source, and so at the target");
                }
            }
        }
    }

    @Test
    void followingSaysThatItsTargetWasWipedAndANewRunFillsIt() {
        String namespace = there.newNamespace();
        there.publish(namespace, "a", "first");
        try (TestServer site = TestServer.start()) {
            try (TransferRun run = importing(there.address(), site.address(), namespace, "--follow --interval=1")) {
                run.awaitOutput("following changes");

                site.stop();
                site.deleteData();
                site.restart();

                run.awaitOutput("the target has lost its marks");
            }
            Side wiped = Side.of(site);
            assertThat(wiped.text(namespace, "a")).isEmpty();

            importing(there.address(), site.address(), namespace, "").ends(0);

            assertThat(wiped.text(namespace, "a")).isEqualTo("first");
        }
    }

    private static boolean restores(TestServer server, byte[] backup) {
        return server.passesProbe("liveness")
                && server.http()
                                .body("application/octet-stream", backup)
                                .post("/v3/admin/core/ops/restore")
                                .statusCode()
                        == 200;
    }

    @ParameterizedTest
    @ValueSource(strings = {"--follow --interval=1", "--follow --interval=1 --overwrite"})
    void followingRefusesASharpDropThatSpansRounds(String options) throws IOException {
        String namespace = there.newNamespace();
        List<String> names = List.of("a", "b", "c", "d", "e");
        names.forEach(name -> there.publish(namespace, name, "first"));
        there.publish(namespace, "unwanted", "first");
        Queue<List<String>> losses = new ConcurrentLinkedQueue<>();
        try (Stub source = new Stub(exchange -> {
                    if (exchange.getRequestURI().toString().contains("search=accurate") && !losses.isEmpty()) {
                        losses.remove().forEach(name -> there.call(there.entry("DELETE", namespace, name)));
                    }
                    Stub.forward(exchange, there, body -> body);
                });
                TransferRun run = importing(source.address(), here.address(), namespace, options)) {
            run.awaitOutput("following changes");
            here.call(here.entry("DELETE", namespace, "unwanted"));
            losses.addAll(List.of(List.of("a", "b", "unwanted"), List.of("c", "d")));
            run.awaitOutput("/G/d: deleted at the source");

            there.publish(namespace, "unwanted", "first");
            there.publish(namespace, "witness", "first");
            run.awaitOutput("/G/witness: copied");
        }
        assertThat(here.text(namespace, "unwanted")).isEmpty();
        assertThat(names).map(name -> here.text(namespace, name)).containsOnly("first");
    }

    @Test
    void followingDoesNotTakeAnotherRunsCopyForAnEdit() {
        String namespace = there.newNamespace();
        there.publish(namespace, "a", "first");
        try (TransferRun run = importing(namespace, "--follow --interval=1")) {
            run.awaitOutput("following changes");
            there.call(there.entry("POST", namespace, "a").with(Map.of("content", "first", "desc", "new")));
            importing(namespace, "").ends(0);
            there.publish(namespace, "a", "second");
            run.awaitOutput("/G/a: ");
        }
        assertThat(here.text(namespace, "a")).isEqualTo("second");
    }

    @Test
    void followingTakesNoOldMarkFromALaggingMember() throws IOException {
        String namespace = there.newNamespace();
        there.publish(namespace, "a", "first");
        CompletableFuture<String> oldMarks = new CompletableFuture<>();
        try (Stub lagging = new Stub(exchange -> {
                    String call = exchange.getRequestMethod() + " " + exchange.getRequestURI();
                    boolean lags = call.startsWith("GET") && call.contains(MARKS) && !call.contains("consistent=true");
                    Stub.forward(exchange, here, body -> lags ? oldMarks.getNow(body) : body);
                });
                TransferRun run = importing(there.address(), lagging.address(), namespace, "--follow --interval=1")) {
            run.awaitOutput("following changes");
            oldMarks.complete(
                    "{\"code\":0,\"data\":" + here.call(Call.get(MARKS).with("pageSize", 500)) + "}");
            there.publish(namespace, "a", "second");
            run.awaitOutput("/G/a: copied");
            // A conflict makes it read the marks again.
            here.publish(namespace, "b", "here");
            there.publish(namespace, "b", "there");
            run.awaitOutput("/G/b: ");

            there.publish(namespace, "a", "third");
            there.publish(namespace, "witness", "first");
            run.awaitOutput("/G/witness: copied");
        }
        assertThat(here.text(namespace, "a")).isEqualTo("third");
    }

    @Test
    void aRunStoresMarksWhileItCopiesAndWhenItsSourceFails() throws IOException {
        String namespace = there.newNamespace();
        int copied = ImportMark.BATCH_MAX + 10;
        inParallel(copied + 1, i -> there.publish(namespace, "e" + i, "first"));
        here.call(Call.of("DELETE", MARKS));
        AtomicInteger reads = new AtomicInteger();
        CompletableFuture<Boolean> failure = new CompletableFuture<>();
        try (Stub source = new Stub(exchange -> {
                    String url = exchange.getRequestURI().toString();
                    // Nacos is also asked about each entry's gray releases.
                    if (url.contains("dataId=e")
                            && !url.matches(".*(beta|history).*")
                            && reads.incrementAndGet() > copied) {
                        failure.join();
                        RecordedNacos.send(exchange, 503, "stopping");
                    } else {
                        Stub.forward(exchange, there, body -> body);
                    }
                });
                TransferRun run = importing(source.address(), here.address(), namespace, "")) {
            try {
                Await.until("a batch of marks", WAIT, () -> markCount() >= ImportMark.BATCH_MAX);
            } finally {
                failure.complete(true);
            }
            run.ends(2);
        }
        assertThat(markCount()).as("with that of the namespace").isEqualTo(copied + 1);
    }

    /** A member lets only a few large entries in at a time, so the items of one run are in each other's way. */
    @Test
    void anItemThatIsHeldBackKeepsTryingWhileOthersGetThrough() throws IOException {
        String namespace = there.newNamespace();
        inParallel(5, i -> there.publish(namespace, "e" + i, "first"));
        Map<String, Integer> tries = new ConcurrentHashMap<>();
        try (Stub busy = new Stub(exchange -> {
            byte[] body = exchange.getRequestBody().readAllBytes();
            exchange.setStreams(new ByteArrayInputStream(body), null);
            Matcher entry = Pattern.compile("dataId=e(\\d)")
                    .matcher(exchange.getRequestURI() + " " + new String(body, StandardCharsets.UTF_8));
            if (exchange.getRequestMethod().equals("POST")
                    && entry.find()
                    && tries.merge(entry.group(), 1, Integer::sum) <= Integer.parseInt(entry.group(1))) {
                RecordedNacos.send(exchange, 503, "large changes in progress");
            } else {
                Stub.forward(exchange, here, answer -> answer);
            }
        })) {
            importing(there.address(), busy.address(), namespace, "").ends(0);
        }
        assertThat(tries).containsEntry("dataId=e4", 5);
    }

    private int markCount() {
        return here.call(Call.get(MARKS)).path("totalCount").asInt();
    }

    @Test
    void aDirectoryUserComesWithoutPasswordAndStaysAdministrator() throws IOException {
        String page = "{\"totalCount\":1,\"pageItems\":[{\"username\":\"LDAP_Mei\",%s}]}";
        here.call(Call.of("POST", "v3/auth/user").with(Map.of("username", "mei", "password", "of another Mei")));
        here.call(Call.of("POST", "v3/auth/role").with(Map.of("username", "mei", "role", "ROLE_ADMIN")));
        try (Stub nacos = openNacos(Map.of(
                "/users?",
                page.replace("%s", "\"password\":\"a default\""),
                "/roles",
                page.replace("%s", "\"role\":\"ROLE_ADMIN\"")))) {
            String line = "import --only=users --from=" + nacos.address() + " --server=" + here.address();
            assertThat(new TransferRun(line, "").ends(0)).contains("making ldap/mei an administrator");

            assertThat(new TransferRun(line, "").ends(0)).doesNotContain("created: ", "making ");
            assertThat(here.call(Call.get("v3/auth/account").with("username", "ldap/mei"))
                            .toString())
                    .contains("\"source\":\"ldap\",\"administrator\":true");
            assertThat(here.call(Call.get("v3/auth/user/hash/list")).toString()).doesNotContainIgnoringCase("ldap");
        } finally {
            List.of("mei", "ldap/mei")
                    .forEach(name -> here.call(Call.of("DELETE", "v3/auth/user").with("username", name)));
        }
    }

    @Test
    void aRevokedRoleStaysRevokedWhenTheSourceLosesAndRegainsItsData() throws IOException {
        String role = Unique.name("role");
        String roles = "{\"totalCount\":1,\"pageItems\":[{\"role\":\"%s\",\"username\":\"nacos\"}]}";
        Map<String, String> answers = new ConcurrentHashMap<>(Map.of("/roles", roles.replace("%s", role)));
        try (Stub nacos = openNacos(answers)) {
            String line = "import --only=users --from=" + nacos.address() + " --server=" + here.address();
            new TransferRun(line, "").ends(0);
            here.call(Call.of("DELETE", "v3/auth/role").with(Map.of("role", role, "username", "nacos")));
            answers.put("/roles", roles.replace("%s", "ROLE_ADMIN"));
            new TransferRun(line, "").ends(0);
            answers.put("/roles", roles.replace("%s", role));

            assertThat(new TransferRun(line, "").ends(1)).contains(role + " of nacos: deleted at the target");
        }
    }

    @Test
    void anExportDoesNotReviveAnEntryDeletedThere() {
        String namespace = there.newNamespace();
        List.of("deleted", "edited").forEach(name -> there.publish(namespace, name, "first"));
        importing(namespace, "").ends(0);
        there.call(there.entry("DELETE", namespace, "deleted"));
        here.publish(namespace, "edited", "here");

        assertThat(exporting(namespace, "").ends(1)).contains("/edited: differs in content; --overwrite");
        assertThat(exporting(namespace, "--overwrite --keep-newer").ends(1))
                .contains("/deleted: deleted at the target; --recreate");

        assertThat(there.text(namespace, "deleted")).isEmpty();
        assertThat(exporting(namespace, "--recreate").ends(0)).contains("created: entry " + namespace + "/G/deleted");
    }

    @Test
    void anExportWithOnlyOverwriteRevivesAnEntryButNoGrayRelease() {
        String namespace = there.newNamespace();
        List.of("deleted", "stopped").forEach(name -> there.publish(namespace, name, "first"));
        there.publishBeta(namespace, "stopped", "10.0.0.1", "beta");
        importing(namespace, "").ends(0);
        there.call(there.entry("DELETE", namespace, "deleted"));
        there.stopBeta(namespace, "stopped");

        assertThat(exporting(namespace, "--overwrite").ends(1))
                .contains(
                        "created: entry " + namespace + "/G/deleted",
                        "stopped beta: deleted at the target; --recreate");
        assertThat(there.text(namespace, "deleted")).isEqualTo("first");
    }

    @Test
    void anyExportFillsAnEmptiedTarget() {
        String namespace = here.newNamespace();
        here.publish(namespace, "a", "text");
        try (TestServer emptied = TestServer.start()) {
            Side target = Side.of(emptied);
            String line =
                    "export --to=" + target.address() + " --server=" + here.address() + " --namespaces=" + namespace;
            new TransferRun(line, target.password()).ends(0);
            for (String options : List.of("", " --overwrite", " --overwrite --keep-newer")) {
                target.call(target.entry("DELETE", namespace, "a"));
                target.call(Call.of("DELETE", "v3/admin/core/namespace").with("namespaceId", namespace));

                assertThat(new TransferRun(line + options, target.password()).ends(0))
                        .contains("created: namespace " + namespace);
                assertThat(target.text(namespace, "a")).isEqualTo("text");
            }

            target.call(target.entry("DELETE", namespace, "a"));
            target.publish("public", "other", "text");
            assertThat(new TransferRun(line, target.password()).ends(1)).contains("/a: deleted at the target");
        }
    }

    @Test
    void marksOfAnotherAddressProtectDeletionsButReplaceNothing() throws IOException {
        String namespace = there.newNamespace();
        List.of("a", "deleted").forEach(name -> there.publish(namespace, name, "first"));
        importing(namespace, "").ends(0);
        there.publish(namespace, "a", "second");
        here.call(here.entry("DELETE", namespace, "deleted"));
        try (Stub other = new Stub(exchange -> Stub.forward(exchange, there, body -> body))) {
            String remedy = "--known-as=" + there.address();
            assertThat(importing(other.address(), here.address(), namespace, "").ends(1))
                    .contains(remedy);
            assertThat(here.text(namespace, "a")).isEqualTo("first");
            importing(other.address(), here.address(), namespace, remedy).ends(1);
        }
        assertThat(here.text(namespace, "a")).isEqualTo("second");
        assertThat(here.text(namespace, "deleted")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"GET, 403, only the administrator", "PUT, 503, no leader"})
    void anImportWorksWithoutStoredMarksAndALaterOneAddsThem(String method, int status, String reason)
            throws IOException {
        String namespace = there.newNamespace();
        List.of("equal", "stale").forEach(name -> there.publish(namespace, name, "first"));
        try (Stub failing = new Stub(exchange -> {
            if (exchange.getRequestURI().getPath().endsWith(MARKS)
                    && exchange.getRequestMethod().equals(method)) {
                RecordedNacos.send(exchange, status, "no leader");
            } else {
                Stub.forward(exchange, here, body -> body);
            }
        })) {
            assertThat(importing(there.address(), failing.address(), namespace, "")
                            .ends(0))
                    .contains("note: marks are not stored", reason);
        }
        there.publish(namespace, "stale", "second");
        assertThat(importing(namespace, "").ends(1)).contains("no mark tells which side changed it");
        there.publish(namespace, "equal", "second");

        importing(namespace, "").ends(1);

        assertThat(here.text(namespace, "equal")).isEqualTo("second");
        assertThat(here.text(namespace, "stale")).isEqualTo("first");
    }

    @Test
    void marksKeepTheirFormAndAreAuditedAndCanBeCleared() {
        String namespace = there.newNamespace();
        there.publish(namespace, "a", "first");
        here.call(Call.of("DELETE", MARKS));
        importing(namespace, "--dry-run").ends(1);
        assertThat(here.call(Call.get(MARKS)).path("pageItems")).isEmpty();

        importing(namespace, "").ends(0);

        assertThat(here.call(Call.get(MARKS)).path("pageItems"))
                .map(Json::texts)
                .contains(
                        Map.of(
                                "item",
                                "entry " + namespace + "/G/a",
                                "remote",
                                there.address(),
                                "fingerprint",
                                "8b04d5e3775d298e78455efc5ca404d5.3666300b19b37d7c8c8ecd7b7b7b404e.063c8813315bc242d2e7825489038d25"));
        Await.until("audit", WAIT, () -> audit().contains("PUT /" + MARKS));
    }

    @ParameterizedTest
    @CsvSource({"101, 1, 101 items (expected: at most 100)", "1, 2049, item: 2049 characters"})
    void oversizedMarksAreRefused(int count, int length, String reason) {
        List<ImportMark> marks = Collections.nCopies(count, new ImportMark("x".repeat(length), "a:1", "f"));

        assertThatThrownBy(() -> here.call(Call.of("PUT", MARKS).withJson(Map.of("marks", marks))))
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{'marks':[null]}",
                "{'marks':[{'item':'a','remote':'b'}]}",
                "{'marks':[{'item':'','remote':'b','fingerprint':'c'}]}",
                "{'marks':[{'item':'a','remote':'','fingerprint':'c'}]}"
            })
    void incompleteMarksAreRefused(String body) {
        JsonNode json = JsonMapper.shared().readTree(body.replace('\'', '"'));

        assertThatThrownBy(() -> here.call(Call.of("PUT", MARKS).withJson(json)))
                .hasMessageContaining("status 400");
    }

    @Test
    void onlyTheImportsOwnOverrideIsWithdrawnWhenTheSourceEnablesTheInstance() {
        String namespace = there.newNamespace();
        ServiceKey service = new ServiceKey(namespace, Side.GROUP, "web");
        List<String> ips = List.of("127.0.2.1", "127.0.2.2", "127.0.2.3");
        ips.forEach(ip -> registerDisabled(service, ip));
        Call override = here.naming("PUT", "override", namespace, "web")
                .with(Map.of("scope", "address", "port", "8080", "enabled", "false"));
        here.call(override.with("ip", "127.0.2.2"));
        importing(namespace, "").ends(0);
        here.call(override.with("ip", "127.0.2.3").with("weight", 3));
        ips.forEach(ip -> setEnabled(service, ip, true));

        assertThat(importing(namespace, "--dry-run").ends(1)).contains("would withdraw override of ");
        assertThat(importing(namespace, "").ends(0))
                .contains("withdrawn: override of " + namespace + "/G/web 127.0.2.1:8080")
                .contains("127.0.2.2:8080: enabled at the source, and disabled here");

        ips.forEach(ip -> here.call(here.instance("POST", namespace, "web", ip).with(LASTING)));
        assertThat(here.instances(service).values())
                .filteredOn(Instance::enabled)
                .extracting(Instance::ip)
                .containsExactly("127.0.2.1");
    }

    @Test
    void aDrainAtTheSourceDoesNotDisableTheMovedInstance() throws IOException {
        String namespace = there.newNamespace();
        ServiceKey service = new ServiceKey(namespace, Side.GROUP, "web");
        registerDisabled(service, "127.0.2.1");
        here.call(here.instance("POST", namespace, "web", "127.0.2.1").with(LASTING));

        assertThat(importing(namespace, "").ends(1)).contains("also registered at the target");
        try (Stub mirrored = new Stub(exchange -> Stub.forward(
                exchange,
                there,
                body -> body.replace("\"instanceId\"", "\"formerId\"")
                        .replace("\"ip\":", "\"instanceId\":\"mirror:a\",\"ip\":")))) {
            importing(mirrored.address(), here.address(), namespace, "--overwrite")
                    .ends(0);
        }

        assertThat(here.instances(service).values())
                .extracting(Instance::enabled)
                .containsExactly(true);
    }

    private void registerDisabled(ServiceKey service, String ip) {
        there.call(
                there.instance("POST", service.namespace(), service.name(), ip).with(LASTING));
        awaitInstances(service, all -> all.containsKey(ip));
        setEnabled(service, ip, false);
    }

    private void setEnabled(ServiceKey service, String ip, boolean enabled) {
        there.call(there.instance("PUT", service.namespace(), service.name(), ip)
                .with(LASTING)
                .with("enabled", enabled));
        awaitInstances(service, all -> Objects.requireNonNull(all.get(ip)).enabled() == enabled);
    }

    @Test
    void aHeaderThatIsNeverSentIsStoredWithAWarningUnlessTheCallerIsStrict() {
        String namespace = there.newNamespace();
        String checker = "{\"type\":\"HTTP\",\"path\":\"/he alth\",\"headers\":\"Host:hush\"}";
        Map<String, String> cluster = Map.of(
                "clusterName",
                "DEFAULT",
                "checkPort",
                "81",
                "useInstancePort4Check",
                "false",
                "healthChecker",
                checker);
        there.call(there.instance("POST", namespace, "db", "127.0.2.1"));
        there.call(there.naming("PUT", "cluster", namespace, "db").with(cluster));
        awaitInstances(new ServiceKey(namespace, Side.GROUP, "db"), all -> all.size() == 1);

        assertThat(importing(namespace, "").ends(0))
                .contains("db DEFAULT: ", "a header is stored, but never sent")
                .doesNotContain("hush");

        for (String path : List.of("/v1/ns/cluster", "/v3/admin/ns/cluster")) {
            String call = path + "?namespaceId=" + namespace + "&serviceName=" + Side.GROUP + "@@db&clusterName=east"
                    + "&checkPort=81&useInstancePort4Check=false&healthChecker=" + Http.encode(checker);
            assertThat(server.http()
                            .header("Prefer", "handling=strict")
                            .put(call)
                            .expect(400)
                            .header("Registry-Fault"))
                    .startsWith("check-path?");
            assertThat(server.http().put(call).expect(200).header("Registry-Fault"))
                    .contains(" check-header-name?name=Host&");
        }
    }

    @Test
    void aBlankInThePathOfACheckIsStoredWithAWarning() {
        String namespace = there.newNamespace();
        server.http()
                .post("/v1/ns/service?serviceName=db&namespaceId=" + namespace)
                .expect(200);
        String checker = Http.encode("{\"type\":\"HTTP\",\"path\":\"/health?key=hush \"}");

        for (String path : List.of("/v1/ns/cluster", "/v3/admin/ns/cluster")) {
            var response = server.http()
                    .put(path + "?namespaceId=" + namespace + "&serviceName=db&clusterName=east"
                            + "&checkPort=81&useInstancePort4Check=false&healthChecker=" + checker)
                    .expect(200);

            assertThat(response.header("Registry-Fault"))
                    .startsWith("check-path?value=%2Fhealth")
                    .doesNotContain("hush");
        }
    }

    @Test
    void servicesAndInstancesOnlyAtTheTargetAreNamedAndDeletedOnesStayDeleted() {
        String namespace = there.newNamespace();
        ServiceKey service = new ServiceKey(namespace, Side.GROUP, "db");
        List.of("127.0.2.1", "127.0.2.2", "127.0.2.3")
                .forEach(ip -> there.call(there.instance("POST", namespace, "db", ip)));
        awaitInstances(service, all -> all.size() == 3);
        importing(namespace, "").ends(0);
        there.call(there.instance("POST", namespace, "db", "127.0.2.1").with("weight", 4));
        there.call(there.instance("DELETE", namespace, "db", "127.0.2.2"));
        awaitInstances(service, all -> all.size() == 2);
        here.call(here.instance("DELETE", namespace, "db", "127.0.2.3"));
        String own = here.newNamespace();
        here.call(here.instance("POST", own, "cache", "127.0.2.4"));
        here.call(here.naming("PUT", "cluster", own, "cache")
                .with(Map.of("clusterName", "east", "checkPort", "81", "useInstancePort4Check", "false"))
                .with("healthChecker", "{\"type\":\"NONE\"}"));

        assertThat(importing(namespace + "," + own, "").ends(1))
                .contains("127.0.2.2:8080: gone at the source", "127.0.2.3:8080: deleted at the target")
                .contains(Stream.of("namespace ", "service ", "cluster ", "instance ")
                        .map(kind -> "only at the target: " + kind + own)
                        .toList());

        assertThat(here.instances(service).values())
                .extracting(Instance::ip, Instance::weight)
                .containsExactlyInAnyOrder(tuple("127.0.2.1", 4.0), tuple("127.0.2.2", 1.0));
    }

    @Test
    void aPermissionRevokedHereStaysRevokedAndAccountsDeletedThereAreNamed() {
        String kept = Unique.name("user");
        String gone = Unique.name("user");
        Map<String, String> read = Map.of("resource", "prod:*:*", "action", "r");
        for (String name : List.of(kept, gone)) {
            addUserWithRole(name);
            Await.until(
                    "Nacos knows the role",
                    WAIT,
                    () -> takes(there.to("POST", "auth/permissions", "auth/permission")
                            .with(read)
                            .with("role", name)));
        }
        importing("--only=users").ends(0);
        here.call(Call.of("DELETE", "v3/auth/permission").with(read).with("role", kept));
        there.call(there.to("DELETE", "auth/permissions", "auth/permission")
                .with(read)
                .with("role", gone));
        there.call(there.to("DELETE", "auth/roles", "auth/role").with(Map.of("role", gone, "username", gone)));
        there.call(there.to("DELETE", "auth/users", "auth/user").with("username", gone));

        assertThat(importing("--only=users --overwrite").ends(1))
                .contains("not taken: permission r on prod:*:* of " + kept + ": deleted at the target")
                .contains(Stream.of("user ", "role " + gone + " of ", "permission r on prod:*:* of ")
                        .map(item -> "only at the target: " + item + gone + ": gone at the source")
                        .toList());

        assertThat(here.call(Call.get("v3/auth/permission").with(read).with("role", kept))
                        .asBoolean())
                .isFalse();
        assertThat(here.call(Call.get(MARKS).with("pageSize", 500)).toString()).doesNotContain("$2a$");
        importing("--only=users --recreate").ends(0);
    }

    private void addUserWithRole(String name) {
        there.call(there.to("POST", "auth/users", "auth/user")
                .with("username", name)
                .with("password", "the old one"));
        Await.until(
                "Nacos knows the user",
                WAIT,
                () -> takes(there.to("POST", "auth/roles", "auth/role").with(Map.of("role", name, "username", name))));
    }

    /** A Nacos 2 without users, whose lists are empty unless a key of {@code answers} is in the URL. */
    private static Stub openNacos(Map<String, String> answers) throws IOException {
        return new Stub(exchange -> {
            String url = exchange.getRequestURI().toString();
            String usual = url.endsWith("/namespaces") ? "[]" : "{\"version\":\"2.5.1\",\"totalCount\":0}";
            RecordedNacos.send(
                    exchange,
                    url.contains("/v3/") ? 404 : url.endsWith("/login") ? 403 : 200,
                    answers.keySet().stream()
                            .filter(url::contains)
                            .findFirst()
                            .map(answers::get)
                            .orElse(usual));
        });
    }

    @Test
    void aPasswordForANacosWithoutLoginIsNotedAndNotNeeded() throws IOException {
        try (Stub nacos = openNacos(Map.of())) {
            assertThat(importing(nacos.address(), here.address(), "empty", "").ends(0))
                    .contains("failed, but it needs none");
        }
    }

    @ParameterizedTest
    @CsvSource({"public:*:*, more", "p*:*:*, more", "dev:(A|B):*, less", "*:*:config/a.yaml, the same", ":*:*, the same"
    })
    void aPermissionWithAnotherMeaningHereIsNoted(String resource, String grants) throws IOException {
        String list = "{\"totalCount\":1,\"pageItems\":[{\"role\":\"x\",\"action\":\"r\",\"resource\":\"" + resource
                + "\"}]}";
        String roles = "{\"totalCount\":1,\"pageItems\":[{\"role\":\"x\",\"username\":\"nacos\"}]}";
        try (Stub nacos = openNacos(Map.of("/roles", roles, "/permissions", list))) {
            String output = new TransferRun(
                            "import --only=users --dry-run --from=" + nacos.address() + " --server=" + here.address(),
                            "")
                    .ends(1);

            assertThat(output.contains("grants more here")).isEqualTo(grants.equals("more"));
            assertThat(output.contains("grants less here")).isEqualTo(grants.equals("less"));
            assertThat(output.contains("is left out: it can match no")).isEqualTo(grants.equals("less"));
        }
    }

    @Test
    @Tag("long")
    void followingFindsUncreatedNamespacesAndNewBetaReleases() throws IOException {
        Map<String, String> answers = new ConcurrentHashMap<>();
        String entry = "{\"tenant\":\"uncreated\",\"group\":\"G\",\"dataId\":\"a\",\"content\":\"text\"}";
        String list = "{\"totalCount\":1,\"pageItems\":[" + entry + "]}";
        try (Stub nacos = openNacos(answers);
                TransferRun run = new TransferRun(
                        "import --only=entries --follow --interval=1 --from=" + nacos.address() + " --server="
                                + here.address(),
                        "")) {
            run.awaitOutput("following changes");
            answers.putAll(Map.of(
                    "show=all",
                    entry,
                    "beta=true",
                    entry.replace("}", ",\"betaIps\":\"10.0.0.1\"}"),
                    "group=&tenant=uncreated",
                    list));
            answers.put("search=blur", list);

            run.awaitOutput("gray release of uncreated/G/a beta: copied");
            answers.put("beta=true", BETA_ERROR);
            run.awaitOutput("fails to say which entries have a beta release");
        }
        assertThat(here.text("uncreated", "a")).isEqualTo("text");
    }

    @Test
    void aDryRunNamesTheEntriesAndInstancesThatTheTargetWouldRefuse() throws IOException {
        String page = "{\"totalCount\":1,\"pageItems\":[%s]}";
        String entry = "{\"tenant\":\"refused\",\"group\":\"G\",\"dataId\":\"订单\",\"content\":\"text\"}";
        try (Stub nacos = openNacos(Map.of(
                "show=all",
                entry,
                "beta=true",
                "{\"code\":200,\"data\":null}",
                "group=&tenant=refused",
                page.formatted(entry),
                "catalog/services?",
                page.formatted("{\"groupName\":\"G\",\"name\":\"db\"}"),
                "catalog/service?",
                "{\"service\":{\"groupName\":\"G\"},\"clusters\":[{\"name\":\"east_1\"}]}",
                "catalog/instances?",
                page.formatted("{\"ip\":\"127.0.5.1\",\"port\":80,\"clusterName\":\"east_1\",\"ephemeral\":false}")))) {
            for (String options : List.of("--dry-run", "")) {
                assertThat(importing(nacos.address(), here.address(), "refused", options)
                                .ends(1))
                        .containsPattern("not taken: entry refused/G/.*'dataId' is illegal")
                        .containsPattern("not taken: instance refused/G/db 127.0.5.1:80: .*east_1");
            }
        }
    }

    @Test
    void aUserWhoMayOnlyReadGetsThePlanOfADryRun() {
        String namespace = there.newNamespace();
        there.publish(namespace, "a", "text");
        there.publishBeta(namespace, "a", "10.0.0.1", "beta");
        try (TestServer secured = TestServer.start("--registry.access.mode=required")) {
            Side target = Side.of(secured);
            target.call(
                    Call.of("POST", "v3/auth/user").with("username", "mei").with("password", Administrator.PASSWORD));
            target.call(Call.of("POST", "v3/auth/role").with(Map.of("role", "readers", "username", "mei")));
            target.call(Call.of("POST", "v3/auth/permission")
                    .with(Map.of("role", "readers", "resource", "*:*:*", "action", "r")));

            assertThat(importing(there.address(), target.address(), namespace, "--dry-run --user=mei")
                            .ends(1))
                    .contains("would create entry " + namespace + "/G/a", "note: this user may not write")
                    .contains("would create gray release of " + namespace + "/G/a beta")
                    .doesNotContain("not taken: ");
        }
    }

    @Test
    void aDryRunNamesAReleaseWhoseTextTheSourceDenies() throws IOException {
        String namespace = here.newNamespace();
        here.publishBeta(namespace, "a", "10.0.0.1", "beta");

        try (Stub source = new Stub(exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("/config/gray")) {
                RecordedNacos.send(exchange, 403, "denied");
            } else {
                Stub.forward(exchange, here, body -> body);
            }
        })) {
            String line = "export --dry-run --namespaces=" + namespace + " --to=" + there.address() + " --server="
                    + source.address();
            assertThat(new TransferRun(line, there.password()).ends(1))
                    .containsPattern("not taken: gray release of " + namespace + "/G/a beta: .*403")
                    .doesNotContain("may not write");
        }
    }

    @Test
    void aFailingQueryForBetaReleasesIsNotedAndCountsAsNone() throws IOException {
        String entry = "{\"tenant\":\"embedded\",\"group\":\"G\",\"dataId\":\"a\",\"content\":\"text\"}";
        String list = "{\"totalCount\":1,\"pageItems\":[" + entry + "]}";
        try (Stub nacos =
                openNacos(Map.of("show=all", entry, "beta=true", BETA_ERROR, "group=&tenant=embedded", list))) {
            assertThat(importing(nacos.address(), here.address(), "embedded", "")
                            .ends(0))
                    .contains(
                            "note: Nacos fails to say",
                            "not compared: other namespaces, beta releases",
                            "has 1 of 1 items");
        }
    }

    @Test
    void betasAndTagsAreStartedChangedAndStoppedLikeTheirOriginals() {
        String namespace = there.newNamespace();
        List.of("a", "edited", "stopped").forEach(name -> {
            there.publish(namespace, name, "plain");
            // The command itself has the first address.
            there.publishBeta(namespace, name, "127.0.0.1,10.0.0.1", "beta");
        });
        there.call(there.entry("POST", namespace, "a").with(Map.of("content", " 订单\r\n", "tag", "blue")));
        there.serves(namespace, "a", TAG, "blue", " 订单\r\n");
        String release = "gray release of " + namespace + "/G/";

        assertThat(importing(namespace, "--dry-run").ends(1)).contains("would create " + release + "a tag_blue");
        assertThat(releases(namespace)).isEmpty();
        importing(namespace, "--history").ends(0);
        assertThat(here.text(namespace, "a")).isEqualTo("plain");
        here.serves(namespace, "a", ADDRESS, "10.0.0.1", "beta");
        here.serves(namespace, "a", TAG, "blue", " 订单\r\n");
        assertThat(versions(here, namespace, "a"))
                .filteredOn(row -> Json.text(row, "publishType").equals("formal"))
                .extracting(row -> Json.text(row, "md5"))
                .containsExactly(ConfigOperator.md5("plain"));

        there.publishBeta(namespace, "a", "10.0.0.2", "beta");
        there.call(there.entry("DELETE", namespace, "a").with("tag", "tag_blue"));
        there.serves(namespace, "a", TAG, "blue", "plain");
        here.publishBeta(namespace, "edited", "10.0.0.1", "from here");
        here.stopBeta(namespace, "stopped");
        assertThat(importing(namespace, "--dry-run").ends(1)).contains("would withdraw " + release + "a tag_blue");
        assertThat(importing(namespace, "").ends(1))
                .contains("replaced: " + release + "a beta: differs in addresses (changed at the source)")
                .contains("withdrawn: " + release + "a tag_blue: stopped at the source")
                .contains("not taken: " + release + "edited beta: differs in addresses, content; --overwrite")
                .contains("not taken: " + release + "stopped beta: deleted at the target");
        assertThat(releases(namespace)).containsExactly("a beta", "edited beta");
        here.serves(namespace, "a", ADDRESS, "10.0.0.2", "beta");

        there.stopBeta(namespace, "edited");
        assertThat(importing(namespace, "--overwrite --recreate").ends(0))
                .contains("only at the target: " + release + "edited beta: gone at the source, and edited");
        assertThat(releases(namespace)).containsExactly("a beta", "edited beta", "stopped beta");
    }

    @Test
    void followingCarriesABetaToItsPromotion() {
        String namespace = there.newNamespace();
        there.publish(namespace, "a", "old");
        there.publishBeta(namespace, "a", "10.0.0.1", "first");
        try (TransferRun run = importing(namespace, "--follow --interval=1")) {
            run.awaitOutput("following changes");
            there.publishBeta(namespace, "a", "10.0.0.1", "new");
            run.awaitOutput("/G/a beta: copied");
            here.serves(namespace, "a", ADDRESS, "10.0.0.1", "new");

            there.publish(namespace, "a", "new");
            there.stopBeta(namespace, "a");
            run.awaitOutput("/G/a beta: stopped at the source, and so at the target");
            assertThat(run.output()).containsSubsequence("/G/a: copied", "and so at the target");
        }
        assertThat(releases(namespace)).isEmpty();
    }

    @Test
    void aPromotedReleaseStaysWhileItsTextCannotBeCopied() throws IOException {
        String namespace = there.newNamespace();
        there.publish(namespace, "a", "old");
        there.publishBeta(namespace, "a", "10.0.0.1", "new");
        importing(namespace, "").ends(0);
        there.publish(namespace, "a", "new");
        there.stopBeta(namespace, "a");

        try (Stub refusing = new Stub(exchange -> {
            if (exchange.getRequestMethod().equals("POST")
                    && exchange.getRequestURI().getPath().endsWith("/config")) {
                RecordedNacos.send(exchange, 400, "no room");
            } else {
                Stub.forward(exchange, here, body -> body);
            }
        })) {
            assertThat(importing(there.address(), refusing.address(), namespace, "")
                            .ends(1))
                    .contains("/G/a beta: stopped at the source; it stays until");
        }
        assertThat(releases(namespace)).containsExactly("a beta");
    }

    @Test
    void aPromotedReleaseStaysWhileItsEntryHasAConflict() {
        String namespace = there.newNamespace();
        there.publish(namespace, "a", "old");
        there.publishBeta(namespace, "a", "10.0.0.1", "new");
        importing(namespace, "").ends(0);
        here.call(here.entry("POST", namespace, "a").with(Map.of("content", "old", "desc", "from here")));
        there.publish(namespace, "a", "new");
        there.stopBeta(namespace, "a");

        assertThat(importing(namespace, "").ends(1)).contains("/G/a beta: stopped at the source; it stays until");
        here.serves(namespace, "a", ADDRESS, "10.0.0.1", "new");

        importing(namespace, "--overwrite").ends(0);
        assertThat(releases(namespace)).isEmpty();
        assertThat(here.text(namespace, "a")).isEqualTo("new");
    }

    @Test
    void aReleaseWithoutAPlainTextStaysWhileTheSourceIsEmpty() {
        String namespace = here.newNamespace();
        here.publishBeta(namespace, "a", "10.0.0.1", "only");
        exporting(namespace, "").ends(0);
        here.stopBeta(namespace, "a");

        assertThat(exporting(namespace, "--overwrite").ends(0)).contains("may have lost its data");
        there.serves(namespace, "a", ADDRESS, "10.0.0.1", "only");

        here.publish(namespace, "other", "text");
        assertThat(exporting(namespace, "--overwrite").ends(0)).contains("withdrawn: gray release of " + namespace);
    }

    @Test
    void anExportCarriesTheGrayReleasesThatTheOtherSideCanHold() {
        String namespace = here.newNamespace();
        here.publish(namespace, "a", "plain");
        here.publishBeta(namespace, "a", "127.0.0.1,10.0.0.1", "beta");
        here.call(here.entry("POST", namespace, "a").with(Map.of("content", "订单", "tag", "blue")));
        here.publishBeta(namespace, "wide", "10.0.0.0/8", "wide");
        here.call(Call.of("PUT", "v3/admin/cs/config/gray")
                .with(Map.of("namespaceId", namespace, "groupName", Side.GROUP, "dataId", "new"))
                .with(Map.of("grayName", "canary", "percent", "100", "content", "a: 1", "type", "yaml")));
        int code = NACOS.isEmpty() ? 0 : 1;

        String output = exporting(namespace, "").ends(code);
        there.serves(namespace, "a", ADDRESS, "10.0.0.1", "beta");
        there.serves(namespace, "a", TAG, "blue", "订单");
        assertThat(there.text(namespace, "a")).isEqualTo("plain");
        if (NACOS.isEmpty()) {
            there.serves(namespace, "wide", ADDRESS, "10.1.2.3", "wide");
            there.serves(namespace, "new", ADDRESS, "10.1.2.3", "a: 1");
        } else {
            assertThat(output).contains("has 4 of 6 items");
        }

        here.publishBeta(namespace, "a", "10.0.0.2", "wider");
        here.call(here.entry("DELETE", namespace, "a").with("tag", "blue"));
        assertThat(exporting(namespace, "").ends(1)).contains("tag_blue: stopped at the source; --overwrite stops it");
        assertThat(exporting(namespace, "--overwrite").ends(code))
                .contains("withdrawn: gray release of " + namespace + "/G/a tag_blue");
        there.serves(namespace, "a", ADDRESS, "10.0.0.2", "wider");
        there.serves(namespace, "a", TAG, "blue", "plain");
        here.stopBeta(namespace, "a");
        exporting(namespace, "--overwrite").ends(code);
        there.serves(namespace, "a", ADDRESS, "10.0.0.2", "plain");
    }

    @Test
    void anExportNamesTheGrayReleasesThatNacosCannotHold() throws IOException {
        String namespace = here.newNamespace();
        here.publishBeta(namespace, "a", "10.0.0.0/8", "wide");
        here.call(Call.of("PUT", "v3/admin/cs/config/gray")
                .with(Map.of("namespaceId", namespace, "groupName", Side.GROUP, "dataId", "a"))
                .with(Map.of("grayName", "canary", "labels", "env=test", "content", "some")));
        try (Stub nacos = openNacos(Map.of())) {
            String line =
                    "export --to=" + nacos.address() + " --server=" + here.address() + " --namespaces=" + namespace;
            assertThat(new TransferRun(line + " --dry-run", "").ends(1))
                    .contains("/G/a beta: a rule of Nacos matches single addresses")
                    .contains("/G/a canary: before 3.2.2 Nacos has only a beta and tags");
        }
    }

    @Test
    void aTaggedTextIsFoundThroughTheHistoryOfNacos() throws IOException {
        String entry = "{\"tenant\":\"tagged\",\"group\":\"G\",\"dataId\":\"a\",\"content\":\"plain\"}";
        String page = "{\"totalCount\":1,\"pageItems\":[%s]}";
        try (Stub nacos = openNacos(Map.of(
                "show=all",
                entry,
                "beta=true",
                "{\"code\":200,\"data\":null}",
                "group=&tenant=tagged",
                page.formatted(entry),
                "history?",
                page.formatted("{\"id\":1,\"publishType\":\"gray\",\"grayName\":\"tag_blue\"}"),
                "tag=blue",
                "not JSON"))) {
            importing(nacos.address(), here.address(), "tagged", "--history").ends(0);
        }
        here.serves("tagged", "a", TAG, "blue", "not JSON");
        assertThat(here.text("tagged", "a")).isEqualTo("plain");
    }

    private List<String> releases(String namespace) {
        return here.call(Call.get("v3/admin/cs/config/gray/list").with("namespaceId", namespace))
                .path("pageItems")
                .valueStream()
                .map(row -> Json.text(row, "dataId") + " " + Json.text(row, "grayName"))
                .toList();
    }

    @Test
    void entriesChangedHereGoBack() {
        String namespace = there.newNamespace();
        List.of("edited", "later", "deleted").forEach(name -> there.publish(namespace, name, "first"));
        importing(namespace, "").ends(0);
        here.publish(namespace, "later", "from here");
        here.call(here.entry("POST", namespace, "edited")
                .with("content", "from here")
                .with("configTags", "t"));
        here.publish(namespace, "new", "from here");
        here.call(here.entry("DELETE", namespace, "deleted"));
        long editedHere = here.detail(namespace, "later").path("modifyTime").asLong();
        Await.until("a later millisecond", WAIT, () -> System.currentTimeMillis() > editedHere);
        there.publish(namespace, "later", "from there");

        assertThat(exporting(namespace, "--overwrite --keep-newer").ends(1))
                .contains("/G/later: differs in content, and the target changed it later")
                .contains(
                        "only at the target: entry " + namespace + "/G/deleted: gone at the source",
                        "created: entry " + namespace + "/G/new")
                .contains("the target has 3 of 4 items");

        assertThat(List.of("edited", "new", "later", "deleted"))
                .map(name -> there.text(namespace, name))
                .containsExactly("from here", "from here", "from there", "first");
        exporting(here.newNamespace(), "").ends(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            import                                   | --from: missing
            import --from=nacos:hush@a:1             | --from: contains a login (expected: the user in --remote-user
            import --from=db/config.sql --history    | --history: has no effect (expected: only with a running registry
            import --from=a.sql.gz --follow          | --follow: has no effect
            import --from=a.sql --only=services      | --only=services: has no effect
            import --from=a.sql --remote-user=mei    | --remote-user: has no effect
            import --from=src/test                   | --from: a directory
            import --from=a:1 --password=hush        | --password: unknown option
            import --from=a:1 --server=b:1,a:1       | --from: the same as --server
            import --from=a:1 --only=entry           | --only: 'entry' (expected: entries, services or users)
            import --from=a:1 --namespaces=a,,b      | --namespaces: '' (expected: ids
            import --from=a:1 --follow --dry-run     | --follow: has no effect
            import --from=a:1 --keep-newer           | --keep-newer: has no effect (expected: only with --overwrite)
            import --from=a:1 --follow --interval=0  | --interval: 0 (expected: seconds from 1 to 3600)
            import --from=a:1 --follow --recreate    | --recreate: would undo every deletion
            import --from=a:1 --known-as=http://b    | --known-as: 'http://b' (expected: HOST:PORT
            export --to=a:1 --history                | --history: unknown option
            """)
    void aUsageErrorGivesItsReason(String line, String reason) {
        assertThat(new TransferRun(line, "").ends(2))
                .contains(reason, "\nusage: ")
                .doesNotContain("hush");
    }

    @Test
    void aRunThatCannotStartSaysWhy() throws IOException {
        try (RecordedNacos nacos = new RecordedNacos("2.5.1")) {
            String line = "import --from=" + nacos.address() + " --server=" + here.address();
            assertThat(new TransferRun(line, "hush").ends(2))
                    .contains(
                            "status 403: wrong user name or password",
                            "the password of nacos in REGISTRY_REMOTE_PASSWORD")
                    .doesNotContain("hush");
            assertThat(new TransferRun("import --from=" + here.address() + " --server=" + nacos.address(), "").ends(2))
                    .contains("--server: Nacos 2.5.1 at ", "export --to writes to Nacos");
        }
        assertThat(new TransferRun("import --from=127.0.0.1:" + Ports.free() + " --server=" + here.address(), "")
                        .ends(2))
                .contains("cannot connect", "in --from");
    }

    @Test
    void namesFromTheSourceCannotSteerTheTerminal() throws IOException {
        try (Stub stub = new Stub(exchange -> RecordedNacos.send(exchange, 200, """
                {"version":"3.0.3","totalCount":1,"pageItems":[{"username":"a\\u001b[2J\\nb","password":"x"}]}"""))) {
            String line = "import --only=users --from=" + stub.address() + " --server=" + here.address();
            assertThat(new TransferRun(line, "").ends(1)).contains("not taken: user a?[2J?b: ");
        }
    }

    @Test
    @Tag("long")
    void aLargeEstateIsEqualAlsoWhenInterruptedAndRepeated() {
        String namespace = there.newNamespace();
        if (NACOS.isEmpty()) {
            stopChecks(there);
        }
        inParallel(
                20_000,
                i -> there.call(there.instance("POST", namespace, service(i), "127.1." + i / 250 + "." + (i % 250 + 1))
                        .with("weight", 1 + i % 7)
                        .with("metadata", "number=" + i)));
        inParallel(
                5_000,
                i -> there.call(there.entry("POST", namespace, "e" + i)
                        .with(Map.of("content", text(i), "type", "properties", "desc", "entry " + i))));

        long start = System.nanoTime();
        importing(namespace, "").ends(0);
        System.out.println("import of 20,000 instances and 5,000 entries, with the comparison: "
                + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s");
        assertEqual(namespace, here);

        stopChecks(here);
        try (TestServer third = TestServer.start()) {
            Side repeated = Side.of(third);
            stopChecks(repeated);
            String line = "import --history --only=entries,services --namespaces=" + namespace + " --from="
                    + there.address() + " --server=" + third.address();
            for (String progress : List.of("copying entries: 2000 of", "copying persistent instances: 8000 of")) {
                try (TransferRun run = new TransferRun(line, there.password())) {
                    run.awaitOutput(progress);
                }
            }
            assertThat(new TransferRun(line, there.password()).ends(0)).contains("the target has 25502 of 25502 items");
            assertEqual(namespace, repeated);
            inParallel(
                    5_000,
                    i -> assertThat(versions(repeated, namespace, "e" + i)).hasSize(1));
        }
    }

    /** Only the timed target checks its instances: the checks of three servers would take most of two cores. */
    private static void stopChecks(Side side) {
        side.call(Call.of("PUT", "v3/admin/ns/ops/switches")
                .with(Map.of("entry", "healthCheckEnabled", "value", "false")));
    }

    private static JsonNode versions(Side side, String namespace, String dataId) {
        return side.call(Call.get("v3/admin/cs/history/list")
                        .with(Map.of("namespaceId", namespace, "groupName", Side.GROUP, "dataId", dataId)))
                .path("pageItems");
    }

    /** One service has a quarter of the instances. */
    private static String service(int instance) {
        return "s" + (instance < 5_000 ? 500 : instance % 500);
    }

    private static String text(int entry) {
        return ("key=" + entry + "\n").repeat(100);
    }

    private void assertEqual(String namespace, Side target) {
        inParallel(501, i -> {
            ServiceKey service = new ServiceKey(namespace, Side.GROUP, "s" + i);
            assertThat(essence(target.instances(service))).isEqualTo(essence(there.instances(service)));
        });
        inParallel(
                5_000,
                i -> assertThat(Json.texts(target.detail(namespace, "e" + i)))
                        .containsAllEntriesOf(Map.of("content", text(i), "type", "properties", "desc", "entry " + i)));
    }

    private static Set<List<Object>> essence(Map<String, Instance> instances) {
        return instances.values().stream()
                .map(each -> List.<Object>of(each.address(), each.weight(), each.ephemeral(), each.metadata()))
                .collect(Collectors.toSet());
    }

    private static void inParallel(int count, IntConsumer task) {
        ExecutorService pool = Executors.newFixedThreadPool(16);
        try {
            IntStream.range(0, count)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> task.accept(i), pool))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            pool.shutdownNow();
        }
    }
}
