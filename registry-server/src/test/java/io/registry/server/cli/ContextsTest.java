package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Named servers and remembered logins. A context is always in use, so that no command reaches the default port. */
@Tag("node")
@ExtendWith(SharedServer.class)
class ContextsTest {

    private static final String PASSWORD = "hush and hush again";

    private final String address;
    private final Shell shell;
    private final Shell administrator;
    private final Path file;
    private final String user = Unique.name("mei").replaceAll("\\W", "-");

    ContextsTest(TestServer server, @TempDir Path home) {
        address = server.address();
        shell = new Shell(Map.of("XDG_CONFIG_HOME", home.toString()));
        administrator = Shell.at(address).with(ServerOptions.PASSWORD, Administrator.PASSWORD);
        file = home.resolve("registry/contexts.json");
        shell.ok("context set dev --server " + address + " -n " + user + "-dev");
        shell.ok("context set prod --server " + address + " -n " + user + "-prod");
        shell.ok("context use dev");
    }

    private void logIn() {
        setPassword("create", PASSWORD);
        assertThat(shell.with(ServerOptions.PASSWORD, PASSWORD + "\r").ok("login --user", user))
                .startsWith("logged in to " + address + " as " + user + ", until ");
    }

    private void setPassword(String command, String password) {
        administrator
                .piped(password.getBytes(StandardCharsets.UTF_8), "user " + command + " --password-file -", user)
                .is(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                       | NONE=               | @-dev, context dev
            --context prod           | NONE=               | @-prod, context prod
            -n @-own                 | NAMESPACE=@-other   | @-own, context dev
            ''                       | NAMESPACE=@-other   | @-other, context dev
            ''                       | CONTEXT=prod        | @-prod, context prod
            --context prod           | SERVER=no address   | @-prod, context prod
            --context prod           | NAMESPACE=@-other   | @-prod, context prod
            --context prod --server #| NONE=               | @-prod
            --server #               | NONE=               | public
            ''                       | SERVER=#            | public
            """)
    void anOptionWinsOverAVariableAndThatOverTheFile(String options, String variable, String target) {
        String[] set = variable.replace("@", user).replace("#", address).split("=", -1);
        String line =
                "config put " + user + " --text=x " + options.replace("@", user).replace("#", address);
        String namespace = target.replace("@", user).replaceFirst(",.*", "");

        Shell.Ended ended = shell.with(ServerOptions.VARIABLES + set[0], set[1])
                .run(line.strip())
                .is(0);

        assertThat(ended.target()).isEqualTo(address + ", namespace " + target.replace("@", user));
        assertThat(ended.out()).isEqualToIgnoringNewLines("created DEFAULT_GROUP/" + user);
        assertThat(administrator.ok("config delete -n", namespace, user)).startsWith("deleted");
    }

    @Test
    void theContextsOfAServerShareALoginWithoutItsPassword() throws IOException {
        logIn();

        assertThat(shell.run("--context prod token list").is(0).target()).isEmpty();
        assertThat(shell.run("token create mine --json --server", address).is(0).out())
                .contains("\"username\":\"" + user);
        assertThat(shell.ok("context list")).containsPattern("dev +\\* +" + address + " +" + user + "-dev +" + user);
        assertThat(shell.ok("context list --json")).doesNotContain("token", "eyJ");
        assertThat(Files.readString(file)).doesNotContain("hush");
        assertThat(shell.run("user list").is(2).err())
                .contains("authorization failed")
                .doesNotContain("has ended");
        shell.with(ServerOptions.PASSWORD, Administrator.PASSWORD).ok("user list");
        assertThat(shell.run("token list --user nacos").is(2).err()).contains("no password of nacos");

        shell.ok("logout");
        assertThat(shell.run("token list").is(2).err()).contains("no password of nacos");
        assertThat(shell.run("logout").is(2).err()).contains("no login at " + address);
    }

    @Test
    void aLoginGoesToNoOtherServer() throws IOException {
        logIn();
        List<String> logins = new CopyOnWriteArrayList<>();
        try (Stub other = new Stub(exchange -> {
            logins.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            RecordedNacos.send(exchange, 200, "{\"totalCount\":1,\"pageItems\":[{}]}");
        })) {
            shell.ok("config list --server", other.address());
            shell.ok("config list --context prod --server", other.address() + "," + address);
            shell.with(ServerOptions.SERVER, other.address()).ok("config list");
            shell.ok("context set dev --server", other.address());
            shell.ok("config list");
        }
        assertThat(logins).hasSize(4).containsOnly("null");
    }

    /** In the variables, # is the server of dev and prod, and ~ that of the context other. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --context other | PASSWORD=x                | Basic
            --context other | TOKEN=x                   | Bearer
            --context other | ADMIN=x                   | Basic
            --server=~      | PASSWORD=x                | Basic
            ''              | CONTEXT=other TOKEN=x     | Bearer
            ''              | SERVER=~ PASSWORD=x       | Basic
            --context other | SERVER=http://~/ TOKEN=x  | Bearer
            --server=~      | SERVER=#,~ ADMIN=x        | Basic
            --server=~      | CONTEXT=other TOKEN=x     | Bearer
            --context other | SERVER=# PASSWORD=x       | null
            --context other | SERVER=# TOKEN=x ADMIN=x  | null
            --context other | SERVER=# CA_FILE=none.pem | null
            --context other | CONTEXT=prod TOKEN=x      | null
            --server=~      | SERVER=# ADMIN=x          | null
            --server=~,#    | SERVER=# PASSWORD=x       | null
            --server=~      | CONTEXT=prod PASSWORD=x   | null
            """)
    void theSecretsOfTheVariablesGoOnlyToTheirServer(String options, String variables, String sent) throws IOException {
        List<String> logins = new CopyOnWriteArrayList<>();
        try (Stub other = new Stub(exchange -> {
            logins.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            RecordedNacos.send(exchange, 200, "{\"totalCount\":1,\"pageItems\":[{}]}");
        })) {
            shell.ok("context set other --server", other.address());
            Shell exported = shell;
            for (String variable : variables.split(" ", -1)) {
                String[] set = variable.replace("#", address)
                        .replace("~", other.address())
                        .split("=", -1);
                String name = set[0].equals("ADMIN") ? ServerOptions.ADMIN_PASSWORD : ServerOptions.VARIABLES + set[0];
                exported = exported.with(name, set[1]);
            }

            exported.ok(("config list " + options.replace("#", address).replace("~", other.address())).strip());
        }
        assertThat(logins).last().asString().startsWith(sent);
    }

    @Test
    void aNamedContextKeepsItsLoginBesideWhatWasExportedForAServer() {
        logIn();
        Shell exported = shell.with(ServerOptions.ADMIN_PASSWORD, Administrator.PASSWORD);

        exported.ok("user list");
        exported.ok("user list --context prod --user nacos");
        assertThat(exported.ok("whoami --context prod")).contains(user);
        Shell.Ended beside = exported.with(ServerOptions.SERVER, "127.0.0.1:1")
                .with(ServerOptions.VARIABLES + "USER", "nacos")
                .run("whoami --context prod");
        assertThat(beside.is(0).out()).contains(user);
        assertThat(beside.err()).contains("not using " + ServerOptions.ADMIN_PASSWORD);
    }

    @Test
    void theVariablesNameAServerOrAContextButNotBoth() {
        Shell both = shell.with(ServerOptions.SERVER, address).with(ServerOptions.VARIABLES + "CONTEXT", "prod");

        assertThat(both.run("config put a --text=b").is(2).err()).contains("REGISTRY_CLI_CONTEXT: both are set");
        both.ok("config put a --text=b --context prod");
    }

    @Test
    void anEditedContextNeedsOnlyItsServer() throws IOException {
        String contexts = "{\"contexts\":{\"dev\":{%s}},\"logins\":[],\"current\":\"dev\"}";

        Files.writeString(file, contexts.formatted("\"server\":\"" + address + "\""));
        assertThat(shell.run("config put --text=x", user).is(0).target()).contains("namespace public");
        shell.ok("config delete", user);

        Files.writeString(file, contexts.formatted(""));
        assertThat(shell.run("context list").is(2).err()).contains(file + ": the context dev has no address");
    }

    @Test
    void aLoginThatHasEndedSaysHowToRenewIt() throws IOException {
        logIn();
        setPassword("password", PASSWORD + "!");
        assertThat(shell.run("token list").is(2).err())
                .contains("the login of " + user + " has ended", "\"registry login --context dev\"");

        assertThat(shell.with(ServerOptions.PASSWORD, PASSWORD)
                        .run("login")
                        .is(2)
                        .err())
                .contains("wrong user name or password");
        assertThat(shell.with(ServerOptions.PASSWORD, PASSWORD + "!").ok("login"))
                .contains(" as " + user);
        Files.writeString(file, Files.readString(file).replaceFirst("Millis\":\\d+", "Millis\":1"));
        assertThat(shell.run("config put a --text=b --server", address).is(2).err())
                .contains("the login of " + user + " expired at ", "\"registry login --server " + address + "\"");
    }

    @Test
    void anApiTokenIsRememberedUntilTheLastContextOfItsServerGoes() throws IOException {
        setPassword("create", PASSWORD);
        String token = administrator.ok("token create laptop --owner", user).strip();

        assertThat(shell.with(ServerOptions.TOKEN, token).ok("login")).contains(" as " + user);
        shell.ok("context delete prod");
        assertThat(shell.ok("token list")).contains("laptop");
        administrator.ok("token revoke laptop --owner", user);
        assertThat(shell.run("token list").is(2).err()).contains("has ended");

        shell.ok("context delete dev");
        assertThat(Files.readString(file)).doesNotContain(token, "dev");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            config list --context prdo            | --context: prdo (expected: a context that
            context use prdo                      | NAME: prdo (expected: a context that
            context use                           | NAME or --none: missing
            context delete prdo                   | NAME: prdo (expected: a context that
            context set a/b --server a:1          | NAME: a/b (expected: up to 64 letters
            context set dev                       | --server: no value
            context set dev --server mei:hush@a:1 | --server: contains a login
            context set dev --server a:1 -n *     | --namespace
            """)
    void badInputChangesNothing(String line, String reason) throws IOException {
        String before = Files.readString(file);

        assertThat(shell.run(line).is(2).err()).contains(reason).doesNotContain("hush");
        assertThat(file).hasContent(before);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aFileThatIsDamagedOrOpenToOthersIsRefused() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");

        Files.writeString(file, "{\"logins\":hush}");
        assertThat(shell.run("context list").is(2).err())
                .contains(file + ": malformed")
                .doesNotContain("hush");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(shell.run("context list").is(2).err()).contains(file + ": open to other users", "chmod 600");
        shell.with(ServerOptions.PASSWORD, Administrator.PASSWORD).ok("user list --server", address);
    }
}
