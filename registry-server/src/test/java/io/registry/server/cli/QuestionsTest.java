package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** The commands that say where a text is mentioned, what differs between namespaces, and who uses what. */
@Tag("node")
@Tag("configuration")
@ExtendWith(SharedServer.class)
class QuestionsTest {

    private static final Duration SOON = Duration.ofMinutes(1);

    private final TestServer server;
    private final Shell shell;
    private final String prod;
    private final String staging;
    private final String host = Unique.name("pg").replaceAll("\\W", "-");

    QuestionsTest(TestServer server) {
        this.server = server;
        shell = Shell.at(server.address());
        prod = shell.namespace();
        staging = prod + "-staging";
    }

    private void put(String namespace, String entry, String text) {
        shell.ok("config put --no-syntax-check -n", namespace, entry, "--text=" + text);
    }

    private List<String> compare(String options) {
        return shell.atTerminal("", ("config compare " + staging + " " + prod + " " + options).strip())
                .out()
                .replace(staging, "staging")
                .replace(prod, "prod")
                .lines()
                .toList();
    }

    @Test
    void grepShowsMaskedLinesOfAllNamespacesAndReleases() {
        put(prod, "A/db.yaml", "db:\r\n  url: mysql://shop:hush@" + host + "/shop\r\n  password: |\r\n    " + host);
        put(prod, "A/other", "\uFEFFnothing");
        put(staging, "B/cipher-db", "host=" + host + " hush");
        shell.ok("config gray start A/new canary --percent=5", "--text=" + "x".repeat(900) + host + "y".repeat(900));

        List<String> lines = shell.atTerminal("", "config grep", host.replace("pg", "PG"))
                .is(0)
                .out()
                .lines()
                .toList();

        assertThat(lines).hasSize(4);
        assertThat(lines.get(0)).isEqualTo(prod + "/A/db.yaml:2: url: mysql://shop:********@" + host + "/shop");
        assertThat(lines.get(1)).isEqualTo(prod + "/A/db.yaml:4: ********");
        assertThat(lines.get(2)).matches(prod + "/A/new \\(gray release canary\\):1: \\.{3}x+" + host + "y+\\.{3}");
        assertThat(lines.get(3)).isEqualTo(staging + "/B/cipher-db:1: ********");
        assertThat(shell.ok("config grep --show-secrets -g B", host).lines())
                .containsExactly(staging + "/B/cipher-db:1: host=" + host + " hush");
        assertThat(shell.ok("config grep --json -n", prod, "shop*" + host))
                .startsWith("[{\"namespaceId\":\"" + prod
                        + "\",\"groupName\":\"A\",\"dataId\":\"db.yaml\",\"lines\":[{\"number\":2,")
                .doesNotContain("hush");
        assertThat(shell.ok("config grep nothing -n", prod).lines()).containsExactly(prod + "/A/other:1: ********");
        assertThat(shell.run("config grep absent -n", prod).is(1).err()).contains("may read there: 3");
        assertThat(shell.run("config grep", "hush".repeat(51)).is(2).err())
                .contains("at most 200 characters")
                .doesNotContain("hush");
    }

    @Test
    void longAnswersComeInPartsWithoutAGap() {
        for (int i = 0; i < 7; i++) {
            String keys = IntStream.range(0, 1_001)
                    .mapToObj(key -> "key" + key + "=" + host)
                    .collect(Collectors.joining("\n"));
            put(i % 2 == 0 ? prod : staging, "G/" + i + ".properties", keys);
            put(i % 2 == 0 ? staging : prod, "G/" + i + ".properties", "#");
            put(i % 2 == 0 ? staging : prod, "G/" + i + "a", "alone");
        }
        Shell.Ended found = shell.run("config grep", host).is(0);
        List<String> compared = compare("");

        assertThat(server.http()
                        .get("/v3/admin/cs/config/grep", "namespaceId", "*", "text", host)
                        .data()
                        .has("cursor"))
                .isTrue();
        assertThat(found.out().lines()).hasSize(7_000).doesNotHaveDuplicates();
        assertThat(found.err().lines()).hasSize(7).allMatch(line -> line.endsWith("1 more lines are not shown"));
        assertThat(compared.stream().filter(line -> line.startsWith("G/")))
                .hasSize(14)
                .isSorted();
        assertThat(compared).hasSize(14 + 7 * 1_001).contains("  and 1 more keys");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a.yaml       | db: {host: a, pool: 5}           | db:~  pool: '5' # same   | db.host: a in staging, missing in prod
            a.yaml       | a: &x {b: 010}~c: {<<: *x}       | a.b: 010~c.b: 8          | c.b: 010 in staging, 8 in prod
            a.yaml       | a: 1~---~a: [x]                  | a: 1~---~a: [x, '']~---  | #2 a[1]: missing in staging, empty in prod
            a.yaml       | secret: {a: hush}                | secret: {a: hush2}       | secret.a: ******** in staging, ******** in prod
            a.yaml       | e: {name: PWD, value: hush}      | e: {name: PWD}           | e.value: ******** in staging, missing in prod
            a.properties | u=x://a:hush@b~k v               | k:v                      | u: x://a:********@b in staging, missing in prod
            a.properties | a=1~#---~a=3                     | a=2~#---~a=3             | a: 1 in staging, 2 in prod
            a.json       | {"a":[{"b":1}],"c":{}}           | {"c":{},"a":[{"b":"1"}]} | a[0].b: 1 in staging, "1" in prod
            a.yaml       | a: "000415"~b: "cache"           | a: 000415~b: cache       | a: "000415" in staging, 000415 in prod
            a.properties | a=1~AbCdEf==                     | a=1                      | ********: = in staging, missing in prod
            a.yaml       | pwd: &p hushed~auth: *p          | pwd: hushed              | auth: ******** in staging, missing in prod
            """)
    void compareShowsTheKeysThatDiffer(String name, String ofStaging, String ofProd, String difference) {
        put(staging, "G/" + name, ofStaging.replace('~', '\n'));
        put(prod, "G/" + name, ofProd.replace('~', '\n'));

        assertThat(compare("")).containsExactly("G/" + name, "  " + difference);
    }

    @Test
    void compareShowsWhereLongValuesDiffer() {
        String hosts = "db,".repeat(1_000);
        put(staging, "G/a.properties", "allow=" + hosts + "one," + hosts);
        put(prod, "G/a.properties", "allow=" + hosts + "two," + hosts);

        assertThat(compare("").get(1))
                .matches("  allow: \\.{3}[db,]+one,[db,]+\\.{3} in staging, \\.{3}[db,]+two,[db,]+\\.{3} in prod");
    }

    @Test
    void comparePairsGroupsAndNames() {
        Map.of("G/cart-dev.yaml", 1, "G/cart-prod.yaml", 2, "G/a-dev.yaml", 3, "G/b-prod.yaml", 3, "G/b-e-prod.yaml", 3)
                .forEach((name, limit) -> put(prod, name, "limit: " + limit));
        put(prod, "H/cart-dev.yaml", "limit: 1 # the same");
        put(prod, "H/cart-prod.yaml", "limit: 4");
        put(staging, "H/cart.properties", "limit=1");
        String both = "config compare " + prod + " " + prod;

        assertThat(shell.run(both + " *-dev.yaml -g G --other-name *-prod.yaml")
                        .is(1)
                        .out()
                        .lines())
                .containsExactly(
                        "G/a-dev.yaml: only in *-dev.yaml",
                        "G/b-prod.yaml: only in *-prod.yaml",
                        "G/b-e-prod.yaml: only in *-prod.yaml",
                        "G/cart-dev.yaml and G/cart-prod.yaml",
                        "  limit: 1 in *-dev.yaml, 2 in *-prod.yaml");
        assertThat(shell.run(both + " cart* -g G --other-group H").is(1).out().lines())
                .containsExactly("G/cart-prod.yaml and H/cart-prod.yaml", "  limit: 2 in G, 4 in H");
        shell.ok(
                "config compare",
                prod,
                staging,
                "cart-dev.yaml",
                "--group=G",
                "--other-group=H",
                "--other-name=cart.properties");
        assertThat(shell.run(both + " *-dev.yaml --other-name prod.yaml").is(2).err())
                .contains("as many *");
        assertThat(shell.run(both + " --other-group H").is(2).err()).contains("--group with --other-group");
    }

    @Test
    void aLogGetsKeysAndHarmlessValuesFromEveryCommand(@TempDir Path folder) throws IOException {
        String content = "# hush%1$d\ndb:\n  login: hush%1$d\n  pool: %1$d\n";
        put(prod, "G/a.yaml", content.formatted(1));
        put(staging, "G/a.yaml", content.formatted(1));
        put(prod, "G/rules", "[{\"app\":\"hush1\",\"path\":\"hush\"}]");
        Path group = Files.createDirectory(folder.resolve("G"));
        Files.writeString(group.resolve("a.yaml"), content.formatted(2));
        Files.writeString(group.resolve("rules"), "[{\"app\":\"hush2\",\"path\":\"hush\"}]");

        assertThat(shell.run("config diff", folder).is(1).out())
                .contains("-  login: ********", "+  login: ********", "-  pool: 1", "+  pool: 2")
                .contains("+  \"app\" : \"********\"", "\n   \"path\" : \"********\"");
        assertThat(shell.atTerminal("", "config diff", folder).out()).contains("+  login: hush2");
        assertThat(shell.with("CI", "true")
                        .atTerminal("", "config diff", folder)
                        .out())
                .doesNotContain("hush");

        String then = Instant.now().toString();
        Await.until(
                "the clock advances",
                SOON,
                () -> Instant.now().isAfter(Instant.parse(then).plusMillis(1)));
        String applied = shell.ok("config apply --json", folder);
        String id = JsonMapper.shared().readTree(applied).at("/changeSets/0").asString();
        shell.ok("config gray start G/a.yaml canary --percent=5", "--text=" + content.formatted(3));
        Files.writeString(group.resolve("a.yaml"), content.formatted(4));

        for (String format : List.of("", " --json")) {
            for (String command : List.of(
                    "diff " + folder,
                    "grep login -n " + prod,
                    "compare " + staging + " " + prod,
                    "history G/a.yaml --diff",
                    "rollback G/a.yaml --dry-run",
                    "undo --dry-run " + id,
                    "rewind --dry-run --diff " + then)) {
                Shell.Ended ended = shell.run("config " + command + format);
                assertThat(ended.out() + ended.err())
                        .as(command)
                        .contains("login")
                        .doesNotContain("hush");
                assertThat(shell.run("config " + command + format + " --show-secrets")
                                .out())
                        .contains("hush");
            }
            for (String command : List.of("list", "gray list", "gray list G/a.yaml", "history G/a.yaml")) {
                assertThat(shell.ok("config " + command + format)).as(command).doesNotContain("hush");
            }
        }
        assertThat(shell.ok("config gray list G/a.yaml --json --show-secrets")).contains("hush3");
        assertThat(applied).doesNotContain("hush");
    }

    @Test
    void compareNamesWhatItCannotReadByKey() {
        String bomb = "? " + "k".repeat(1_000) + "\n: [" + "0,".repeat(9_000) + "0]";
        Map.of("bad.yaml", "a: [hush", "big.yaml", bomb, "plain", "hush", "same.yaml", "a: 1 # why")
                .forEach((name, text) -> {
                    put(staging, "G/" + name, text);
                    put(prod, "G/" + name, "a: 1");
                });
        put(staging, "G/cipher-a.properties", "hush");
        put(prod, "G/cipher-a.properties", "hush2");
        put(staging, "G/new", "hush");
        put(prod, "H/old", "hush");

        assertThat(compare(""))
                .containsExactly(
                        "G/bad.yaml: the texts differ, and cannot be read by key",
                        "G/big.yaml: the texts differ, and cannot be read by key",
                        "G/cipher-a.properties: the texts differ, and cannot be read by key",
                        "G/new: only in staging",
                        "G/plain: the texts differ, and cannot be read by key",
                        "H/old: only in prod");
        assertThat(shell.run("config compare -g H --json", staging, prod).is(1).out())
                .startsWith("[{\"groupName\":\"H\",\"dataId\":\"old\",\"state\":\"onlyThere\"");
        assertThat(shell.ok("config compare", staging, prod, "same*")).isEmpty();
        assertThat(shell.run("config compare", staging, prod, "typo").is(2).err())
                .contains("nothing to compare");
        assertThat(shell.run("config compare", prod, "typo" + host).is(2).err()).contains("there is no namespace typo");
        assertThat(shell.run("config compare", prod, prod).is(2).err()).contains("another namespace");
    }

    @Test
    void listenersAndClientsAreFoundOverBothProtocols() {
        List.of("G/connected", "G/polled", "G/unused").forEach(entry -> put(prod, entry, "x"));
        server.http()
                .post("/v1/ns/instance", "namespaceId", prod, "serviceName", "old", "ip", "127.66.0.9", "port", 80)
                .ok();
        String md5 = "9dd4e461268c8034f5c8564e155c67a6";
        var unused = server.http()
                .headers("Long-Pulling-Timeout", "30000", "X-Real-IP", "127.66.0.1")
                .headers("Client-AppName", "job", "Client-Version", "1.4.6")
                .form("Listening-Configs", "polled\2G\2" + md5 + "\2" + prod + "\1")
                .start("POST", "/v1/cs/configs/listener");
        try (ConfigClient listener = ConfigClient.on(server, "G");
                NamingClient provider = NamingClient.on(server.port()).namespace(prod)) {
            provider.register("orders", "127.66.0.2", 80);
            listener.ask(
                    "ConfigBatchListenRequest",
                    "",
                    "configListenContexts",
                    List.of(Map.of("dataId", "connected", "group", "G", "tenant", prod, "md5", md5)));
            Await.until(
                    "the poll is held",
                    SOON,
                    () -> shell.ok("config listeners G/polled").contains("127.66.0.1"));

            Shell.Ended ended = shell.run("config list --no-listeners").is(0);
            assertThat(ended.out()).contains("unused").doesNotContain("connected", "polled");
            assertThat(ended.err()).contains("1 of 3 entries", "may still be read");
            assertThat(shell.ok("clients -n", prod))
                    .containsPattern("\njob +1.4.6 +http +1 +127.0.0.1")
                    .containsPattern("\nold +- +http +1 +127.66.0.9")
                    .containsPattern("\norders +Nacos-Java-Client:v2.5.1 +grpc +[12] +127.0.0.1");
            assertThat(shell.run("clients --json -n", staging).is(1).out()).isEqualToIgnoringNewLines("[]");

            assertThat(shell.ok("config listeners G/connected")).contains(SdkConnection.CLIENT_IP);
            Map.of(SdkConnection.CLIENT_IP, "connected+G", "127.66.0.1", "polled+G", "127.0.0.1", "polled+G")
                    .forEach((ip, entry) -> assertThat(server.http()
                                    .get("/v3/admin/cs/listener", "namespaceId", prod, "ip", ip)
                                    .ok())
                            .contains(entry));
        }
    }

    @Test
    void aClientOfANamespaceRegistersOrSubscribesThere() {
        try (NamingClient provider = NamingClient.on(server.port());
                NamingClient consumer = NamingClient.on(server.port());
                NamingClient stranger = NamingClient.on(server.port())) {
            provider.namespace(prod).register("orders", "127.66.2.1", 80);
            consumer.namespace(prod).subscribe("absent");
            stranger.namespace(staging).register("orders", "127.66.2.2", 80);
            stranger.namespace(staging).subscribe("orders");

            assertThat(Pattern.compile(" grpc +(\\d+) ")
                            .matcher(shell.ok("clients -n", prod))
                            .results()
                            .mapToInt(row -> Integer.parseInt(row.group(1)))
                            .sum())
                    .isEqualTo(2);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "config listeners G/typo, no such entry",
        "config list, no namespace",
        "config list --no-listeners, no namespace"
    })
    void aNameThatDoesNotExistIsNoEmptyTable(String line, String reason) {
        Shell.Ended ended = shell.run(line).is(1);

        assertThat(ended.out()).isEmpty();
        assertThat(ended.err()).contains(reason);
    }

    @Test
    @Tag("long")
    void aTeamAsksAllMembersAboutItsOwnGroupOnly() {
        try (TestCluster cluster = TestCluster.start(3, "--registry.access.clients=open");
                ConfigClient ours = ConfigClient.on(cluster.node(1), "OURS");
                NamingClient theirs = NamingClient.on(cluster.node(1).port())) {
            Http administrator = cluster.node(0).http();
            administrator.newUser("team", "public:OURS:*", "r");
            administrator
                    .post("/v3/auth/permission", "role", "team", "resource", "staging:OURS:config/used*", "action", "r")
                    .ok();
            Shell all = Shell.at(cluster.node(0).address())
                    .with("REGISTRY_CLI_NAMESPACE", "public")
                    .with(ServerOptions.PASSWORD, Administrator.PASSWORD);
            for (String entry : List.of("OURS/used.yaml", "OURS/unused.yaml", "THEIRS/used.yaml")) {
                all.ok("config put", entry, "--text=host: a");
                all.ok("config put -n staging", entry, "--text=host: b");
            }
            ours.listen("", "used.yaml");
            theirs.register("billing", "127.66.1.1", 80);
            Shell team = all.with("REGISTRY_CLI_USER", "team").with(ServerOptions.PASSWORD, "team");

            assertThat(team.ok("config grep host --show-secrets").lines())
                    .containsExactly(
                            "public/OURS/unused.yaml:1: host: a",
                            "public/OURS/used.yaml:1: host: a",
                            "staging/OURS/used.yaml:1: host: b");
            assertThat(team.run("config compare staging public --show-secrets")
                            .is(1)
                            .out()
                            .lines())
                    .containsExactly("OURS/used.yaml", "  host: b in staging, a in public");
            assertThat(team.run("config compare public other").is(2).err()).contains("403");
            assertThat(team.ok("config list --no-listeners").lines())
                    .hasSize(2)
                    .anyMatch(row -> row.contains("unused"));
            assertThat(team.ok("clients")).containsPattern("v2.5.1 +grpc +1 ").doesNotContain("billing");
            assertThat(all.ok("clients")).contains("billing");

            cluster.node(2).stop();
            for (String line : List.of("clients", "config listeners OURS/used.yaml", "config list --no-listeners")) {
                Shell.Ended ended = team.run(line).is(2);
                assertThat(ended.err())
                        .contains("the clients of " + cluster.node(2).address() + " are unknown");
                assertThat(ended.out()).doesNotContain("unused");
            }
        }
    }
}
