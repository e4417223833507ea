package io.registry.server.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for namespaces and access, and those of a team, against a server that requires a login of operators. */
@Tag("node")
@SuppressWarnings("NullAway.Init")
class AccessCommandsTest {

    private static final String PASSWORD = "hush & 100% = 密码";

    private static TestServer server;
    private static Shell administrator;

    @BeforeAll
    static void start() {
        server = TestServer.start("--registry.access.clients=open");
        administrator = shell("nacos", Administrator.PASSWORD);
        create("kept");
        administrator.ok("role assign keepers kept");
        administrator.ok("permission grant keepers r kept:*:*");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void aUserMayDoWhatItsRoleIsGranted() {
        assertThat(create("shop")).isEqualToIgnoringNewLines("created user shop");
        Shell shop = shell("shop", PASSWORD);
        String write = "config put -n public a --text=b";
        assertThat(shop.run(write).is(2).err()).contains("403");

        assertThat(administrator.ok("role assign apps shop")).contains("assigned role apps to shop");
        assertThat(administrator
                        .ok("permission grant apps rw public:*:config/a public:*:naming/*")
                        .lines())
                .containsExactly("granted rw on public:*:config/a to apps", "granted rw on public:*:naming/* to apps");
        shop.ok(write);
        assertThat(administrator.ok("user list").lines()).contains("USER", "nacos", "shop");
        assertThat(administrator.ok("role list")).containsPattern("apps +shop");
        assertThat(administrator.ok("permission list")).containsPattern("apps +rw +public:\\*:config/a");
        assertThat(administrator.ok("role list --json")).contains("{\"role\":\"apps\",\"username\":\"shop\"}");
        assertThat(shop.run("user list").is(2).err()).contains("403");

        administrator.ok("permission revoke apps rw public:*:config/a");
        assertThat(shop.run(write).is(2).err()).contains("403");
        shop.ok("services -n public");
        assertThat(administrator.run("role unassign apps shop").is(0).err())
                .contains("also deleted the role apps and its permissions (1)");
        assertThat(administrator.ok("role list")).doesNotContain("shop");

        administrator.ok("role assign keepers shop");
        administrator.ok("role assign own shop");
        Shell.Ended deleted = administrator.run("user delete shop").is(0);
        assertThat(deleted.out()).contains("deleted user shop");
        assertThat(deleted.err()).contains("also deleted the role own ").doesNotContain("keepers");
        assertThat(administrator.ok("user list").lines()).doesNotContain("shop");
    }

    @Test
    void aScriptCanBeRunAgainButConfirmsNothingUntrue() {
        String grant = "permission grant again rw again:A:config/* again:A:naming/a --json";
        for (boolean first : List.of(true, false)) {
            assertThat(administrator.ok("namespace create again --name Again --json"))
                    .contains("\"created\":" + first);
            assertThat(create("again")).startsWith(first ? "created" : "user again exists already");
            assertThat(administrator.ok("role assign again again --json")).contains("\"assigned\":" + first);
            assertThat(administrator.ok(grant).lines())
                    .containsExactly(
                            "{\"role\":\"again\",\"action\":\"rw\",\"resources\":[\"again:A:config/*\",\"again:A:naming/a\"]}");
        }
        assertThat(administrator
                        .piped("another password".getBytes(UTF_8), "user create again --password-file=-")
                        .is(2)
                        .err())
                .contains("with another password");
        assertThat(administrator
                        .run("namespace create again --name Other")
                        .is(2)
                        .err())
                .contains("\"Again\"");

        Shell user = shell("again", PASSWORD);
        user.ok("config put -n again A/a --text=b");
        assertThat(user.ok("namespace list").replaceAll(" +", " ").lines())
                .containsExactly("ID NAME CREATED SERVICES ENTRIES DESCRIPTION", "again Again true 0 1 -");
        assertThat(user.run("namespace create again").is(2).err()).contains("missing role: ROLE_ADMIN");
        assertThat(administrator.run("namespace delete again").is(2).err()).contains("1 configuration entry");
        user.ok("config delete -n again A/a");
        assertThat(administrator.ok("namespace delete again")).startsWith("deleted");
        administrator.run("namespace delete again").is(1);
    }

    @Test
    void aCallerLearnsItsRightsAndWhatItLacks() {
        Shell kept = shell("kept", PASSWORD);
        String token = administrator.ok("token create looking --read-only").strip();
        Shell looking = Shell.at(server.address()).with(ServerOptions.TOKEN, token);

        assertThat(kept.ok("whoami").lines())
                .containsExactly("user: kept", "roles: keepers", "ACTION  RESOURCE", "r       kept:*:*");
        assertThat(administrator.ok("whoami")).contains("all, as an administrator");
        assertThat(looking.ok("whoami")).contains("nacos, with the read-only token looking", "r       *:*:*");
        assertThat(looking.ok("whoami --json")).contains("\"administrator\":false");
        assertThat(kept.run("config put -n kept G/a --text=b").is(2).err())
                .contains("missing permission: operate on kept:G:config/a");
        assertThat(looking.run("drain 127.67.0.1").is(2).err())
                .contains("operate on *:*:naming/*; this API token is read-only");
    }

    @Test
    void aTeamDeploysWithRightsOnItsOwnService() throws Exception {
        create("stock");
        administrator.ok("role assign stock stock");
        administrator.ok("permission grant stock rw deploy:G1:naming/stock");
        Shell team = shell("stock", PASSWORD).with("REGISTRY_CLI_NAMESPACE", "deploy");
        String disable = "disable G1@@stock 127.67.1.1:80 ";
        try (NamingClient other = client("deploy");
                NamingClient consumer = client("deploy")) {
            try (NamingClient old = client("deploy")) {
                old.register("stock", "127.67.1.1", 80);
                assertThat(team.run(disable + "--dry-run").is(1).err()).contains("has no other serving instance");
                other.register("stock", "127.67.1.2", 80);
                assertThat(team.ok(disable + "--dry-run")).contains("other serving instances: 1");
                consumer.subscribe("stock");
                consumer.awaitNotify("stock", "127.67.1.1:80", "127.67.1.2:80");
                consumer.connection().acks(SdkConnection.Acks.NONE);

                assertThat(team.run(disable + "--wait --timeout=1s --json")
                                .is(1)
                                .out()
                                .lines())
                        .singleElement(InstanceOfAssertFactories.STRING)
                        .contains("\"confirmed\":false", "that have it: 1");
                consumer.subscribe("stock");
                assertThat(team.run(disable + "--wait").is(0).err()).contains("no subscriber has it");
            }
            Await.until(
                    "the stop",
                    Duration.ofSeconds(30),
                    () -> !team.ok("instances G1@@stock").contains("disabled"));
            assertThat(team.run("enable G1@@stock 127.67.1.1:80 --wait --timeout=1s")
                            .is(1)
                            .out())
                    .startsWith("timed out");

            var listed = team.begin(new ByteArrayOutputStream(), "enable G1@@stock 127.67.1.1:80 --wait");
            consumer.register("stock", "127.67.1.1", 80);
            assertThat(listed.get().is(0).out()).contains("127.67.1.1:80 is shown");
        }
    }

    @Test
    void anExplanationNeedsNoAddressAndNamesOnlyWhatTheCallerMayRead() {
        create("asker");
        administrator.ok("role assign asker asker");
        administrator.ok("permission grant asker r why-prod:*:* why-staging:*:* why-dev:*:*");
        Shell asker = shell("asker", PASSWORD);
        try (NamingClient staging = client("why-staging");
                NamingClient hidden = client("why-hidden");
                NamingClient consumer = client("why-dev")) {
            staging.register("cart", "127.67.2.1", 80);
            hidden.register("cart", "127.67.2.2", 80);
            hidden.subscribe("cart");
            consumer.subscribe("cart");

            assertThat(asker.run("explain -n why-prod G1@@cart --consumer 127.0.0.1")
                            .is(1)
                            .out())
                    .isEqualToIgnoringNewLines("G1@@cart in the namespace why-prod has no instance."
                            + " There are instances of G1@@cart in the namespace why-staging."
                            + " The consumer subscribes to G1@@cart in the namespace why-dev.");
            assertThat(administrator
                            .run("explain -n why-staging cart --json")
                            .is(1)
                            .out())
                    .contains(
                            "\"registeredElsewhere\":[{\"namespaceId\":\"why-hidden\"",
                            "G1@@cart in the namespace why-staging");
            assertThat(asker.ok("explain -n why-staging G1@@cart"))
                    .contains("1 of 1 instances", "127.67.2.1:80 is shown");
            assertThat(asker.run("explain -n why-staging G1@@cart --consumer 127.0.0.1")
                            .is(1)
                            .out())
                    .contains("has no subscription", "subscribes to G1@@cart in the namespace why-dev");
            administrator.ok("disable -n why-staging G1@@cart 127.67.2.1:80");
            assertThat(asker.run("explain -n why-staging G1@@cart").is(1).out())
                    .contains("0 of 1 instances", "override disables it");
        }
    }

    private static NamingClient client(String namespace) {
        return NamingClient.on(server.port()).namespace(namespace);
    }

    @Test
    void aUserChangesItsOwnPasswordAndAnAdministratorAnybodys(@TempDir Path directory) throws IOException {
        create("mei");
        Path file = Files.writeString(directory.resolve("password"), "\ufefffrom a file\r\n");

        shell("mei", PASSWORD).ok("user password mei --password-file", file);
        assertThat(server.http().login("mei", "from a file")).isNotEmpty();
        assertThat(shell("mei", "from a file")
                        .run("user password kept --password-file", file)
                        .is(2)
                        .err())
                .contains("403");

        administrator
                .piped("from a pipe".getBytes(UTF_8), "user password mei --password-file=-")
                .is(0);
        assertThat(server.http().login("mei", "from a pipe")).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            user create new                              | --password-file: missing
            user create new hush                         | unexpected argument
            user create new --password=hush              | --password: unknown option
            user create new:hush --password-file=-       | NAME: contains a colon
            user create new --password-file=absent       | absent: no such file
            user create new --password-file=src          | src is a directory
            token list --owner nobody                    | nobody
            namespace create a/b                         | ID
            namespace create public --name Ours          | --name: Ours
            namespace delete public                      | always there
            user delete kep                              | NAME: kep (expected:
            role assign keepers nobody                   | nobody
            role unassign keeper kept                    | role: keeper (expected:
            role unassign keepers kep                    | user 'kep' not found
            role unassign keepers nobody                 | nothing was removed: nobody is no user
            permission grant keepers r                   | RESOURCE
            permission grant keepers read a:*:*          | read
            permission grant keepers r a:*:* malformed   | malformed
            permission grant keepers r a:*:* a:G:conf/x  | can match nothing
            permission grant nobodys r a:*:*             | role nobodys not found
            permission revoke keepers r kept:*:* kep:*:* | nothing was revoked
            permission revoke keepers rw kept:*:*        | no permission with exactly the action rw
            """)
    void aMistakeIsNamedAndChangesNothing(String line, String reason) {
        String before = everything();

        Shell.Ended ended = administrator.piped(PASSWORD.getBytes(UTF_8), line).is(2);

        assertThat(ended.err()).contains(reason).doesNotContain("hush");
        assertThat(ended.out()).isEmpty();
        assertThat(everything()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", " \r\n", "hush-hush\nhush-hush\n"})
    void aPasswordIsOneLine(String content) {
        assertThat(administrator
                        .piped(content.getBytes(UTF_8), "user create new --password-file=-")
                        .is(2)
                        .err())
                .contains("expected: one line")
                .doesNotContain("hush");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ${HUSH_PASSWORD}                             | has the text of a placeholder
            $(cat hush)                                  | has the text of a placeholder
            `cat hush`                                   | has the text of a placeholder
            %HUSH_PASSWORD%                              | has the text of a placeholder
            VGhpc0lzTXlDdXN0b21TZWNyZXRLZXkwMTIzNDU2Nzg= | has a key that Nacos has published
            hush-h\u00f6sh                               | expected: UTF-8 or UTF-16
            hush                                         | expected: at least 8 characters
            """)
    void aNewPasswordFollowsTheRulesOfTheAdministrators(String password, String reason) {
        for (String command : List.of("user create new", "user password kept")) {
            assertThat(administrator
                            .piped(password.getBytes(ISO_8859_1), command + " --password-file=-")
                            .is(2)
                            .err())
                    .contains(reason)
                    .doesNotContain(password);
        }
    }

    @Test
    void aComparisonCountsWhatItMayReadOnOnlyOneSide() {
        create("narrow");
        administrator.ok("role assign narrow narrow");
        administrator.ok("permission grant narrow r wide:*:config/* part:A:config/*");
        administrator.ok("namespace create wide");
        administrator.ok("namespace create part");
        for (String place : List.of("-n wide -g A", "-n wide -g B", "-n part -g A")) {
            administrator.ok("config put a.properties --text=a=1 " + place);
        }

        assertThat(shell("narrow", PASSWORD)
                        .run("config compare wide part")
                        .is(0)
                        .err())
                .contains("0 of 1 entries differ", "only one namespace: 1");
    }

    @Test
    void blanksAroundANewPasswordAreNoPartOfIt() {
        administrator
                .piped(" Xy7$k9`pQ 2z \r\n \r\n".getBytes(UTF_8), "user create padded --password-file=-")
                .is(0);

        assertThat(server.http().login("padded", "Xy7$k9`pQ 2z")).isNotEmpty();
    }

    private static String create(String user) {
        return administrator
                .piped((PASSWORD + "\n").getBytes(UTF_8), "user create --password-file=-", user)
                .is(0)
                .out();
    }

    private static String everything() {
        return administrator.ok("user list") + administrator.ok("role list") + administrator.ok("permission list");
    }

    private static Shell shell(String user, String password) {
        return Shell.at(server.address()).with("REGISTRY_CLI_USER", user).with(ServerOptions.PASSWORD, password);
    }
}
