package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.auth.BcryptPasswords;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.remote.Call;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.security.crypto.bcrypt.BCrypt;
import tools.jackson.databind.JsonNode;

/** The command {@code import} with a dump as its source. */
@Tag("migration")
@Tag("slow")
class DumpImportTest {

    private static final String INSERT =
            "INSERT INTO config_info (group_id, tenant_id, data_id, content, src_user) VALUES ";

    private static final String WITH_USERS = "--only=entries,users";

    @AutoClose
    private static final TestServer SERVER = TestServer.start("--registry.access.mode=required");

    private final Shell shell = Shell.at(SERVER.address()).with(ServerOptions.PASSWORD, Administrator.PASSWORD);
    private final Side side = Side.of(SERVER);
    private final String namespace = shell.namespace();

    @TempDir
    private Path directory;

    private String sample() throws IOException {
        return Files.readString(Path.of("src/test/resources/config/dump.sql"))
                .replace("shop", namespace)
                .replace("HASH", BCrypt.hashpw("her password", BCrypt.gensalt(BcryptPasswords.COST)));
    }

    private Shell.Ended importing(String name, String sql, String options) throws IOException {
        return shell.run(("import " + options).strip(), "--from=" + Files.writeString(directory.resolve(name), sql));
    }

    private List<String> fields(String within, String dataId) {
        JsonNode entry = side.detail(within, dataId);
        return Stream.of("content", "type", "appName", "desc", "configTags", "encryptedDataKey")
                .map(field -> entry.path(field).asString(""))
                .toList();
    }

    @Test
    void entriesArriveAndAccountsOnRequestAndTheRestIsNamed() throws IOException {
        String sql = sample();
        assertThat(importing("nacos.sql", sql, "--dry-run").is(1).out())
                .contains("would create entry " + namespace + "/G/cart.yml", "nothing was written");
        assertThat(side.text(namespace, "cart.yml")).isEmpty();

        assertThat(importing("nacos.sql", sql, "").is(0).out())
                .contains("left in the dump: 1 user, with roles and permissions", WITH_USERS);
        assertThat(shell.ok("user list") + shell.ok("role list") + shell.ok("permission list"))
                .doesNotContain(namespace + "-mei", namespace + "-team");
        assertThat(side.text(namespace, "cart.yml")).isNotEmpty();

        assertThat(importing("nacos.sql", sql, WITH_USERS).is(0).out())
                .doesNotContain(WITH_USERS)
                .contains(
                        "left in the dump: 2 rows of his_config_info, the history",
                        "left in the dump: the gray release of " + namespace + "/G/cart.yml beta",
                        "do not match their column md5: 1, such as " + namespace + "/G/flow-rules",
                        "the target has 7 of 7 items");

        assertThat(fields(namespace, "flow-rules"))
                .containsExactly("[\"限流\",\r\n 1]", "json", "gate", "规则", "eu,pay", "");
        assertThat(fields(namespace + "-unlisted", "cipher-kms-key"))
                .containsExactly("c2VjcmV0", "text", "", "", "", "a2V5");
        assertThat(side.call(Call.get("v3/admin/core/namespace").with("namespaceId", namespace))
                        .toString())
                .contains("商店");
        assertThat(shell.with(ServerOptions.PASSWORD, "her password")
                        .ok("config get G/cart.yml --user", namespace + "-mei"))
                .isEqualTo("a: 1\nb: 'C:\\\\'\n");
    }

    @Test
    void whatNacosKeepsForItselfIsLeftOutAndASchemaIsNamed() throws IOException {
        String sql = """
                INSERT INTO config_info (group_id, tenant_id, data_id, content, c_schema) VALUES
                ('nacos_internal', 'NS', 'lease', '1', NULL), ('G', '_nacos_internal_', 'progress', '1', NULL),
                ('G', 'NS', 'a', 'text', '{}');
                INSERT INTO users (username, password) VALUES ('__nacos_anonymous__', 'any');
                INSERT INTO roles (username, role) VALUES
                ('__nacos_anonymous__', '__nacos_anonymous_role__'), ('nacos', '__nacos_vis__.u.1');
                INSERT INTO permissions (role, resource, action) VALUES ('__nacos_anonymous_role__', '*:*:*', 'r');
                """.replace("'NS'", "'" + namespace + "'");

        assertThat(importing("own.sql", sql, WITH_USERS).is(0).out())
                .contains("left out: Nacos's own bookkeeping", "left out: the user and roles that Nacos makes")
                .contains("/G/a is copied without its schema", "the target has 1 of 1 items");
    }

    @Test
    void aRepeatedRunCopiesChangesAndKeepsWhatWasDoneHere() throws IOException {
        String sql = sample();
        importing("monday 1.sql", sql, "--only=entries").is(0);
        side.publish(namespace, "flow-rules", "[]");
        side.publishBeta(namespace, "cart.yml", "127.0.0.9", "a: 9");
        String later = sql.replace("a: 1", "a: 5");

        assertThat(importing("next.sql", later, "--only=entries").is(1).out())
                .contains("no mark tells", "add --known-as=dump:monday%201.sql");
        assertThat(importing("next.sql", later, "--only=entries --known-as=dump:monday%201.sql")
                        .is(1)
                        .out())
                .contains("replaced: entry " + namespace + "/G/cart.yml", "(edited at the target)");

        assertThat(side.text(namespace, "cart.yml")).startsWith("a: 5");
        assertThat(side.text(namespace, "flow-rules")).isEqualTo("[]");
        importing("next.sql", later, "--only=entries --overwrite --keep-newer").is(1);
        importing("next.sql", later, "--only=entries --overwrite").is(0);
        assertThat(side.text(namespace, "flow-rules")).contains("限流");
        side.serves(namespace, "cart.yml", "X-Real-IP", "127.0.0.9", "a: 9");
    }

    @Test
    void theUsersWhoCanLogInAreNamed() throws IOException {
        String sql = sample() + "INSERT INTO users VALUES ('" + namespace + "-refused', 'no hash', 1);";
        String note = "note: users of the source who can log in here: ";

        assertThat(importing("users.sql", sql, WITH_USERS + " --dry-run").is(1).out())
                .doesNotContain(note);
        assertThat(importing("users.sql", sql, "--only=entries").is(0).out()).doesNotContain(note);
        // The second run stands for one that follows an interruption, and finds the users there.
        for (int run = 0; run < 2; run++) {
            assertThat(importing("users.sql", sql, WITH_USERS).is(1).out().lines())
                    .contains(note + namespace + "-mei");
        }
    }

    @Test
    void whatGrantsNothingAtTheSourceOnlyGetsANote() throws IOException {
        String sql = sample() + """
                INSERT INTO roles VALUES ('deleted', 'ROLE_ADMIN'), ('deleted', 'former');
                INSERT INTO permissions VALUES ('former', ':*:*', 'rw'), ('unused', ':*:*', 'r');
                """;

        for (String options : List.of("", "--dry-run", "--overwrite")) {
            assertThat(importing("orphans.sql", sql, WITH_USERS + " " + options)
                            .is(0)
                            .out())
                    .contains(
                            "note: role ROLE_ADMIN of deleted is left out: the source has no such user",
                            "note: role former of deleted is left out",
                            "note: permission rw on :*:* of former is left out: no user of the source has that role",
                            "note: permission r on :*:* of unused is left out");
        }
        assertThat(side.call(Call.get("v3/auth/role/search")).toString()).doesNotContain("former", "unused");
    }

    @Test
    void aRoleThatSpellsItsUserInAnotherCaseIsNotTakenForUnused() throws IOException {
        String sql = sample() + "INSERT INTO roles VALUES ('NACOS', 'shouted');";

        assertThat(importing("case.sql", sql, WITH_USERS).is(1).out()).doesNotContain("no such user");
    }

    @Test
    void anEmptyTextIsCalledSo() throws IOException {
        String sql = INSERT + "('G', '%1$s', 'empty', '', ''), ('G', '%1$s', 'blank', ' ', '');".formatted(namespace);

        assertThat(importing("empty.sql", sql, "").is(1).out())
                .contains("G/empty: its text is empty or blank", "G/blank: its text is empty or blank");
    }

    @Test
    void aRefusedDumpWritesNothing() throws IOException {
        Shell.Ended ended = importing("bad.sql", sample() + "UPDATE config_info SET content = '';", "")
                .is(2);

        assertThat(ended.out() + ended.err())
                .contains("bad.sql: line 42: UPDATE of config_info", "nothing was written");
        assertThat(side.text(namespace, "cart.yml")).isEmpty();
    }

    @Test
    void ofTwoSpellingsOfTheDefaultNamespaceTheOneThatNacosServesCounts() throws IOException {
        String rows = INSERT + "('G', 'public', '%1$s', 'named', ''), ('G', '', '%1$s', 'empty', '%2$s');";

        assertThat(importing("2.sql", rows.formatted("two", "mei"), "").is(1).out())
                .contains("not taken: entry public/G/two of the tenant public");
        importing("3.sql", rows.formatted("three", "nacos_namespace_migrate"), "")
                .is(0);

        assertThat(side.text("public", "two")).isEqualTo("empty");
        assertThat(side.text("public", "three")).isEqualTo("named");
    }
}
