package io.registry.server.compat;

import static io.registry.server.compat.TeamPipeline.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.Shell;
import io.registry.server.cli.Stub;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two teams run the pipeline of {@code docs/command-line.md} in one namespace, on three members that require a login.
 * The application of the shop has the starter, that of the stock has Spring Cloud Alibaba, and Dubbo runs beside them.
 * All are called steadily. Each step builds on those before it.
 */
@Tag("configuration")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
class TwoTeamsIT {

    private static final SpringRelease SPRING = new SpringRelease("4.0.0", "2025.1.0", "2025.1.0.0");

    /** Begins every password in an entry. */
    private static final String SECRET = "n0t-f0r-l0gs";

    private static final String LOGIN = "the-password-of-apps";
    private static final String APP = "app.yaml";
    private static final String COMMON = "common.yaml";
    private static final String PARTNER = "shop.partner: http://partner\n";
    private static final List<String> WORK = List.of("work");
    private static final List<String> LIMIT = List.of("limit");

    private final Map<String, SteadyCalls> calls = new LinkedHashMap<>();
    private final List<DrivenProcess> providers = new ArrayList<>();
    private Path directory;
    private TestCluster cluster;
    private Shell operator;
    private TeamPipeline shop;
    private TeamPipeline stock;
    private String mappings;

    @BeforeAll
    void setUpTheTeams(@TempDir Path temporary) throws IOException {
        Program.assume("git");
        directory = temporary;
        cluster = TestCluster.start(3, "--registry.access.mode=required");
        operator = new Shell(Map.of(
                ServerOptions.SERVER,
                cluster.addresses(),
                ServerOptions.PASSWORD,
                Administrator.PASSWORD,
                "REGISTRY_CLI_NAMESPACE",
                NAMESPACE));
        operator.ok("namespace create", NAMESPACE);
        operator.ok("user create apps --password-file", Files.writeString(directory.resolve("login"), LOGIN));
        operator.ok("role assign apps apps");
        operator.ok("permission grant apps rw", NAMESPACE + ":*:*");
        shop = new TeamPipeline("SHOP", cluster.addresses(), operator, directory.resolve("shop"));
        stock = new TeamPipeline("STOCK", cluster.addresses(), operator, directory.resolve("stock"));
        // No mask knows this name, so only the folder's ownership keeps it out of the logs.
        operator.ok("config put SHOP/db-secrets.yaml --text", "db.pin: " + SECRET);
        operator.ok("config put STOCK/db-secrets.yaml --text", "db.pin: " + SECRET);
    }

    @AfterAll
    void close() {
        calls.values().forEach(SteadyCalls::close);
        providers.forEach(DrivenProcess::close);
        if (cluster != null) {
            cluster.close();
        }
    }

    private static String app(Object limit) {
        return "shop.limit: " + limit + "\nmail.password: " + SECRET + limit + "\n";
    }

    private static String common(int round) {
        return "cache.url: redis://shop:" + SECRET + round + "@cache\n";
    }

    @Test
    @Order(1)
    void theFirstCommitsAreReviewedAndMerged() throws IOException {
        for (TeamPipeline team : List.of(shop, stock)) {
            team.commit("begin", APP, app(10) + PARTNER, COMMON, common(0), "old.yaml", "pin: 1\n");
            assertThat(team.job("review", 0))
                    .contains("+shop.limit: 10", "+mail.password: ********", "+cache.url: ********");
            assertThat(team.job("merge", 0)).contains("3 created, 0 updated, 0 deleted", "nobody listens");
        }
    }

    @Test
    @Order(2)
    void theApplicationsStart() throws IOException {
        begin(
                "starter",
                SPRING.compileValidatingWithStarter("limits", directory.resolve("starter")),
                "--registry.client.server-addr=" + cluster.addresses(),
                "--registry.client.namespace=" + NAMESPACE,
                "--registry.client.username=apps",
                "--registry.client.password=" + LOGIN,
                "--spring.config.import=registry:app.yaml?group=SHOP,registry:common.yaml?group=SHOP");
        begin(
                "alibaba",
                SPRING.compileValidating("limits", false),
                "--spring.cloud.nacos.server-addr=" + cluster.addresses(),
                "--spring.cloud.nacos.config.namespace=" + NAMESPACE,
                "--spring.cloud.nacos.username=apps",
                "--spring.cloud.nacos.password=" + LOGIN,
                "--spring.config.import=nacos:app.yaml?group=STOCK,nacos:common.yaml?group=STOCK");
        DubboFramework dubbo = new DubboFramework(
                cluster.addresses().replaceFirst(",", "?backup=") + "&namespace=" + NAMESPACE
                        + "&username=apps&password=" + LOGIN,
                cluster.node(0).http(),
                directory,
                "dubbo");
        providers.add(dubbo.startProvider("", "127.1.0.1", false).process());
        calls.put("dubbo", new SteadyCalls(dubbo.startConsumer(), Duration.ofMillis(100)));
        callsOf("dubbo").begin(dubbo.call());

        Await.until("the mapping", Duration.ofMinutes(1), () -> mappings().contains("greeting.Greeting"));
        mappings = mappings();
        awaitLimit("starter", 10);
        awaitLimit("alibaba", 10);
    }

    private void begin(String name, ForeignApplication application, String... settings) {
        List<String> arguments = new ArrayList<>(List.of(settings));
        arguments.addAll(List.of("--spring.application.name=" + name, "--server.address=127.0.0.1", "--server.port=0"));
        DrivenProcess process = application.start("limits.Limits", arguments.toArray(String[]::new));
        calls.put(name, new SteadyCalls(process, Duration.ofMillis(50)));
        callsOf(name).begin(WORK);
        callsOf(name).begin(LIMIT);
    }

    private SteadyCalls callsOf(String application) {
        return Objects.requireNonNull(calls.get(application), application);
    }

    /** After a wrong type the bean keeps its value, so this asks for the property too. */
    private void awaitLimit(String application, int limit) {
        callsOf(application).awaitAnswers(WORK, "partner/" + 1_000 / limit, 1);
        callsOf(application).awaitAnswers(LIMIT, Integer.toString(limit), 1);
    }

    private String mappings() {
        return operator.ok("config list --group mapping --json")
                + operator.run("config history mapping/greeting.Greeting --diff")
                        .out();
    }

    @Test
    @Order(3)
    void aCommitThatMovesAKeyAndDeletesAnEntryIsOneChange() throws IOException {
        operator.ok("config put SHOP/old.yaml --text", "pin: " + SECRET);
        shop.commit("move the limit", APP, PARTNER, COMMON, common(1) + app(20), "old.yaml", "");

        assertThat(shop.job("review", 0))
                .contains("-shop.limit: 10", "SHOP/old.yaml: has no file, and would be deleted");
        assertThat(shop.job("merge", 0))
                .contains("0 created, 2 updated, 1 deleted", "SHOP/app.yaml: 1 applied", "SHOP/common.yaml: 1 applied");

        awaitLimit("starter", 20);
        assertThat(shop.type("registry config history SHOP/app.yaml --diff", 0))
                .contains("(3 entries)", "shop-ci", "move the limit");
        shop.job("drift", 0);
    }

    @Test
    @Order(4)
    void aRejectedCommitFailsUntilThePrintedCommandUndoesIt() throws IOException {
        shop.commit("a typo", APP, "shop.partner: http://other\n", COMMON, common(2) + app("2O"));
        String undo = wayBack(shop.job("merge", 1));
        String again = shop.job("merge", 1);
        assertThat(again).contains("2 unchanged", "rejected", "property=shop.limit");
        assertThat(wayBack(again)).isEqualTo(undo);
        awaitLimit("starter", 20);

        stock.type(undo, 2);
        assertThat(shop.type(undo + " --wait", 0)).contains("+shop.limit: 20", "SHOP/common.yaml: 1 applied");

        shop.job("drift", 1);
        shop.revert();
        assertThat(shop.job("merge", 0)).contains("0 updated, 0 deleted, 2 unchanged");
    }

    @Test
    @Order(5)
    void theUndoingOfACommitHealsSpringCloudAlibaba() throws IOException {
        stock.commit("a typo", APP, app("1O") + PARTNER, COMMON, common(1));
        String log = stock.job("merge", 1);
        assertThat(log).contains("STOCK/app.yaml: 1 probably retrying");
        callsOf("alibaba").awaitAnswers(LIMIT, "1O", 1);

        stock.type(wayBack(log), 0);

        awaitLimit("alibaba", 10);
        stock.revert();
        stock.job("drift", 0);
    }

    private static String wayBack(String log) {
        return command("to go back: ", log);
    }

    private static String undo(String log) {
        return command("to undo the change: ", log);
    }

    private static String command(String start, String log) {
        List<String> lines = log.lines().filter(line -> line.startsWith(start)).toList();
        assertThat(lines).as(log).singleElement().asString().contains("config undo", "-n " + NAMESPACE, "--server");
        return lines.get(0).substring(start.length());
    }

    @Test
    @Order(6)
    void anEditDuringTheMergeIsAConflictThatChangesNothing() throws IOException {
        stock.commit("a higher limit", APP, app(50) + PARTNER, COMMON, common(3));
        try (Stub slow = new Stub(exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("/changes")) {
                operator.ok("config put STOCK/common.yaml --text", common(4));
            }
            Stub.forward(exchange, cluster.node(1).address(), UnaryOperator.identity());
        })) {
            assertThat(stock.job("merge", slow.address(), 2))
                    .contains("STOCK/common.yaml: somebody else has changed it", "nothing was changed");
        }
        assertThat(operator.ok("config get STOCK/app.yaml")).isEqualTo(app(10) + PARTNER);
        assertThat(operator.ok("config get STOCK/common.yaml")).isEqualTo(common(4));

        assertThat(stock.job("merge", 0)).contains("2 updated", "STOCK/app.yaml: 1 received");
        awaitLimit("alibaba", 50);
    }

    @Test
    @Order(7)
    void anEditByHandIsDriftAndKeepsTheCommitFromBeingUndone() throws IOException {
        shop.commit("a higher limit", APP, PARTNER + "note: new\n", COMMON, common(5) + app(40));
        String undo = undo(shop.job("merge", 0));
        operator.ok("config put SHOP/common.yaml --text", common(6) + app(25));

        assertThat(shop.job("drift", 1)).contains("-shop.limit: 25", "+shop.limit: 40");
        assertThat(shop.type(undo, 2)).contains("SHOP/common.yaml");
        assertThat(operator.ok("config get SHOP/app.yaml")).contains("note: new");
        stock.job("drift", 0);

        shop.job("merge", 0);
        awaitLimit("starter", 40);
    }

    @Test
    @Order(8)
    void aGrayReleaseAndAnEntryWithoutAFileAreDrift() {
        operator.ok("config gray start SHOP/app.yaml forgotten --percent 100 --text", PARTNER + "password: " + SECRET);
        operator.ok("config put STOCK/by-hand.yaml --text", "pin: " + SECRET);

        assertThat(shop.job("drift", 1)).contains("the gray release forgotten is in force");
        assertThat(stock.job("drift", 1)).contains("STOCK/by-hand.yaml: has no file");

        shop.type("registry config gray stop SHOP/app.yaml forgotten", 0);
        shop.job("drift", 0);
        String pruned = stock.job("merge", 0);
        assertThat(pruned).contains("deleted STOCK/by-hand.yaml");
        assertThat(stock.type(undo(pruned), 0)).contains("STOCK/by-hand.yaml: restored");
    }

    /** The teams could not touch a mapping, but this caller can. */
    @Test
    @Order(9)
    void aFolderThatOwnsTheWholeNamespaceLeavesDubboAlone() throws IOException {
        Path all = directory.resolve("all");
        operator.ok("config pull", all);
        Files.writeString(all.resolve(".owned"), "*/*\n");

        assertThat(all.resolve("mapping")).doesNotExist();
        assertThat(operator.ok("config apply --prune --yes", all)).contains("0 deleted, 8 unchanged");
    }

    @Test
    @Order(10)
    void nothingHasLeakedAndNoCallHasFailed() {
        assertThat(shop.log()).contains("********").doesNotContain(SECRET, "STOCK/", "db-secrets");
        assertThat(stock.log()).contains("********").doesNotContain(SECRET, "SHOP/", "db-secrets");
        assertThat(operator.ok("config list db-secrets.yaml")).contains("SHOP", "STOCK");
        assertThat(mappings()).isEqualTo(mappings);

        assertThat(calls).hasSize(3).allSatisfy((name, each) -> {
            each.awaitCount(each.count() + 10);
            System.out.println(name + ": " + each.summary());
            each.assertNoFailure();
        });
    }
}
