package io.registry.server.cli.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.cli.shell.CommandFailure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a script means, and which ones are refused. {@code DatabaseDumpIT} compares with a real MariaDB. */
@Tag("migration")
class DumpTest {

    private static final String INSERT = "INSERT INTO config_info (id, data_id, content) VALUES ";

    private static String sample() throws IOException {
        return Files.readString(Path.of("src/test/resources/config/dump.sql"));
    }

    private static Dump read(byte[] file) throws IOException {
        return Dump.read(new ByteArrayInputStream(file));
    }

    private static List<String> texts(byte[] file) throws IOException {
        return read(file).rows(NacosTable.CONFIG_INFO).stream()
                .map(row -> row.getOrDefault("content", ""))
                .toList();
    }

    /** In a script of these tests, {@code +} starts an insertion and {@code ~} is a line break. */
    private static byte[] script(String text) {
        return text.replace("+", INSERT).replace('~', '\n').getBytes(UTF_8);
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(content);
        }
        return packed.toByteArray();
    }

    @Test
    void aFileGivesTheSameTextsHoweverItWasSaved() throws IOException {
        String windows = "\ufeff" + sample().replace("\n", "\r\n");

        for (byte[] file : List.of(
                sample().getBytes(UTF_8),
                gzip(sample().getBytes(UTF_8)),
                sample().getBytes(UTF_16LE),
                (windows + "\032").getBytes(UTF_8),
                windows.getBytes(UTF_16LE),
                gzip(windows.getBytes(UTF_16BE)))) {
            assertThat(texts(file)).containsExactly("[\"限流\",\r\n 1]", "a: 1\nb: 'C:\\\\'\n", "c2VjcmV0");
            assertThat(read(file).unread()).isEqualTo(Map.of("his_config_info", 2L));
        }
    }

    @Test
    void aFileThatCannotBeDecodedNamesTheCause() throws IOException {
        byte[] packed = gzip(sample().getBytes(UTF_8));

        assertThatThrownBy(() -> read(sample().getBytes(Charset.forName("GBK"))))
                .hasMessageStartingWith("line 27: a text in another encoding");
        assertThatThrownBy(() -> read(Arrays.copyOf(packed, packed.length - 9))).hasMessageContaining("cut off");
        assertThatThrownBy(() -> read(Arrays.copyOf(packed, 5))).hasMessageContaining("cut off");
        assertThatThrownBy(() -> read(script(sample().replace('\n', '\r')))).hasMessageContaining("CR alone");
        assertThatThrownBy(() -> read(script("USE\u00a0nacos;"))).hasMessageContaining("no-break space");
        assertThatThrownBy(() -> read("PK\3\4".getBytes(UTF_8)))
                .hasMessageContainingAll("packed with zip", "config apply");
    }

    @Test
    void aDumpIsRefusedWhereverItIsCutOff() throws IOException {
        byte[] whole = sample().strip().getBytes(UTF_8);

        for (int length = 0; length < whole.length; length++) {
            byte[] start = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> read(start), "%d bytes", length).isInstanceOf(CommandFailure.class);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            +(1, 'a', 'it''s'), (2, 'b', "is ""so"" \\q\\%\\_");                             | it's,is "so" q\\%\\_
            +(1, 'a', 0xE4B8AD), (2, 'b', x'61'), (3, 'c', _utf8mb4'b'), (4, 'd', N'c');  | 中,a,b,c
            +(1, 'a', '-- /* # ;') /* ' */, # '~(2, 'b', 7); -- '                         | -- /* # ;,7
            -----~use nacos~+(NULL, 'a', 'x'), (NULL, 'b', 'y'), (LAST_INSERT_ID(), 'c', 'z'); | x,y,z
            REPLACE config_info (content) VALUE ('x'); INSERT LOW_PRIORITY IGNORE config_info (content) VALUES ('x'); | x
            +(1, 'a', 'x'); DELETE FROM config_info; +(1, 'a', 'y');                      | y
            +(1, 'a', 'x'); DROP TABLE IF EXISTS a, config_info; +(1, 'a', 'y');          | y
            +(1, 'a', 'x'); DROP TABLES config_info; +(2, 'b', 'y');                      | y
            USE a; +(1, 'a', 'x'); DROP DATABASE IF EXISTS a; USE b; +(2, 'b', 'y');      | y
            /*!50717 PREPARE s FROM @rocksdb_enable_bulk_load */; EXECUTE s; DEALLOCATE PREPARE s; +(1, 'a', 'x'); | x
            +(1, 'a', 'x'); ALTER TABLE config_info ADD PRIMARY KEY (id), MODIFY id int;  | x
            +(1, 'a', 'x'); UPDATE his_config_info SET a = 1; DELETE FROM b WHERE c;      | x
            DELIMITER $$~CREATE TRIGGER t BEGIN +(2, 'b', 'y'); END$$~DELIMITER ;~+(1, 'a', 'x'); | x
            CREATE TABLE config_info (content text, data_id text, group_id text, tenant_id text); INSERT n.config_info VALUES ('x', 'a', 'G', ''); | x
            INSERT config_info VALUES (1, 'a', 'G', 'x', MD5('x'), NOW(), NOW(), '', '', '', '', '', '', '', '', ''); | x
            +(1, 'a', 'xXx'), (2, 'b', 'x'); UPDATE config_info SET content = REPLACE(content, 'x', 'y') WHERE id = 1; | yXy,x
            """)
    void aScriptMeansWhatItDoesInMysql(String script, String texts) throws IOException {
        assertThat(String.join(",", texts(script(script)))).isEqualTo(texts);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            +(1, 'a', 'hush');~UPDATE config_info SET content = 'hush' WHERE id = 1; | line 2: UPDATE of config_info
            +(1, 'a', 'x'); UPDATE config_info SET content = REPLACE(content, 'x', 'y'); | UPDATE of config_info
            +(1, 'a', 'x'); UPDATE config_info SET content = REPLACE(content, 'x', 'y') WHERE id = 1 OR 1; | UPDATE of
            UPDATE a JOIN `users` SET password = 'hush';           | UPDATE of users
            DELETE FROM roles WHERE role = 'a';                    | DELETE of roles
            ALTER TABLE config_info DROP COLUMN type;              | ALTER of config_info
            LOAD DATA INFILE 'a' INTO TABLE config_info;           | LOAD of config_info
            INSERT INTO config_info SELECT * FROM a;               | 'select' (expected: VALUES
            +~(1, 'a', CONCAT('hush', 'y'));                       | line 2: 'concat' (expected: a plain value for config_info.content
            +(1, 'a', 'x') ON DUPLICATE KEY UPDATE content = 'y';  | 'on' (expected: ',' or ';'
            +(1, 'a', 'x'),~(2, 'a', 'y');                         | line 2: a second row
            +(1, 'a', 'x'), (1, 'b', 'y');                         | a second row
            +(1, 'a', 'x'); REPLACE config_info (id, data_id, content) VALUES (1, 'b', 'y'); | a second row
            +(1, 'a', 'x'); INSERT IGNORE config_info (data_id, content) VALUES ('a', 'y'); | a second row
            +(1, 'a', 'x');~CREATE TABLE IF NOT EXISTS config_info (id int); | line 2: config_info is created, but exists
            +(1, 'a', 0xD6D0);                                     | a text in another encoding
            +(1, 'a');                                             | 2 values in a row of config_info (expected: 3)
            INSERT INTO config_info (tenant) VALUES ('dev');       | 'tenant' (expected: a column
            +(1, 'a', 'x'); INSERT INTO a VALUES (1)~+(2, 'b', 'y'); | line 2: a statement inside another
            DELIMITER $$~DROP PROCEDURE p; UPDATE config_info SET content = 'hush'$$ | line 2: a statement inside another
            DELIMITER $$~SET @a = 1; DELETE FROM config_info$$     | line 2: ';' (expected: the end of SET
            SET STATEMENT a = 1 FOR DELETE FROM config_info;       | 'for' (expected: the end of SET
            SET GLOBAL sql_mode = 'NO_BACKSLASH_ESCAPES';          | the mode ANSI or NO_BACKSLASH_ESCAPES
            SET SQL_MODE='NO_AUTO_VALUE_ON_ZERO,ANSI';             | line 1: the mode ANSI
            PREPARE s FROM @patch;                                 | 'prepare' (expected: a statement
            EXECUTE IMMEDIATE 'hush';                              | 'execute' (expected: a statement
            ALTER IGNORE TABLE config_info DROP COLUMN type;       | ALTER of config_info
            ALTER ONLINE TABLE config_info DROP COLUMN type;       | ALTER of config_info
            ALTER TABLE edited RENAME TO config_info;              | ALTER of config_info
            +(1, 'a', 'hush' 'hush');                              | a text in quotes (expected: a plain value
            +(1, 'a', 'x');~+(2, 'b', 'hush~hush                   | line 2: the file is cut off in a text
            +(1, 'a', 'x')                                         | the file is cut off in a statement
            BEGIN;~+(1, 'a', 'x');                                 | (expected: COMMIT, to match line 1)
            +(1, 'a', 'x'); ROLLBACK;                              | 'rollback' (expected: a statement of a dump of MySQL
            source other.sql                                       | 'source' (expected: a statement
            SET NAMES gbk;                                         | 'gbk' (expected: the character set utf8mb4
            SET standard_conforming_strings = on;                  | the dialect of another database
            INSERT INTO public.config_info VALUES (1);             | the dialect of another database
            INSERT INTO "CONFIG_INFO" VALUES (1);                  | the dialect of another database
            USE [nacos]                                            | the dialect of another database
            CREATE TABLE config_info (content CLOB);               | the dialect of another database
            CREATE TABLE orders (id int);                          | no database has rows of config_info
            CREATE TABLE config_info (id int); INSERT config_info VALUES (1); | with the columns tenant_id, group_id, data_id
            USE shop; INSERT INTO users VALUES (1, 'hush');        | (expected: 3), in the database shop
            USE a; +(1, 'a', 'x'); USE b; +(1, 'a', 'y');          | each of the databases a, b
            """)
    void whatIsNotUnderstoodIsRefusedWithItsCause(String script, String cause) {
        assertThatThrownBy(() -> read(script(script)))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hush");
    }

    @Test
    void theBinaryValuesOfOtherTablesHideNoQuote() throws IOException {
        String cutOffCharacters = "('\303'), ('\344\270'), ('\360\237\230'), ('\344\\'')";
        String sql = "INSERT INTO pictures VALUES " + cutOffCharacters + ";" + INSERT + "(1, 'a', 'x');";

        assertThat(texts(sql.getBytes(ISO_8859_1))).containsExactly("x");
        assertThat(read(sql.getBytes(ISO_8859_1)).unread()).isEqualTo(Map.of("pictures", 4L));
    }

    @Test
    void theAccountsOfOtherApplicationsAreLeft() throws IOException {
        Dump dump = read(script("""
                USE blog; INSERT INTO users VALUES ('blogger', 'hash', 1);
                USE nacos; +(1, 'a', 'x'); CREATE TABLE roles (id int, title text); INSERT INTO roles VALUES (1, 'a');
                """));

        assertThat(dump.rows(NacosTable.USERS)).isEmpty();
        assertThat(dump.rows(NacosTable.ROLES)).isEmpty();
        assertThat(dump.unread()).isEqualTo(Map.of("other databases", 1L, "roles", 1L));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            users (id int, username text, deleted int)             | (1, 'mei', 1), (2, 'mei', 0), (3, 'mei', 0)
            users (id int, username text, password text)           | (1, 'mei', 'a'), (2, 'mei', 'b'), (3, 'li', 0xFF)
            tenant_info (id int, kp text, tenant_id text, plan text) | (1, 'a', 'a', ''), (1, 'b', 'b', ''), (2, 'b', 'b', '')
            config_info (id int, name text)                        | (1, 'a'), (2, 'b'), (3, 'c')
            """)
    void tablesOfOtherDatabasesAreOnlyCountedWhateverTheirNames(String table, String rows) throws IOException {
        String name = table.substring(0, table.indexOf(' '));
        String other = "USE shop; DROP TABLE IF EXISTS %s; CREATE TABLE %s; INSERT INTO %s VALUES %s;"
                .formatted(name, table, name, rows);
        String nacos = "USE nacos; +(1, 'a', 'x');";

        for (String sql : List.of(other + nacos, nacos + other)) {
            assertThat(texts(script(sql))).containsExactly("x");
            assertThat(read(script(sql)).unread()).isEqualTo(Map.of("other databases", 3L));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            USE n; CREATE TABLE users (username text, password text, enabled int); %s +(1, 'a', 'x');
            USE n; +(1, 'a', 'x'); CREATE TABLE users (username text, password text, mail text); %s
            CREATE TABLE users (username text, password text, mail text); %s +(1, 'a', 'x');
            """)
    void theAccountsOfNacosMayComeFirstOrHaveFurtherColumns(String sql) throws IOException {
        Dump dump = read(script(sql.replace("%s", "INSERT INTO users (username, password) VALUES ('mei', 'hash');")));

        assertThat(dump.rows(NacosTable.USERS)).containsExactly(Map.of("username", "mei", "password", "hash"));
    }

    @Test
    void accountsThatComeFirstAndHaveFurtherColumnsAreNotLeftOutSilently() {
        String sql = "USE n; CREATE TABLE users (username text, password text, mail text);"
                + " INSERT INTO users VALUES ('mei', 'hash', ''); +(1, 'a', 'x');";

        assertThatThrownBy(() -> read(script(sql))).hasMessageContaining("users has columns that Nacos lacks");
    }

    @Test
    @Tag("slow")
    void theCustomersOfAnotherDatabaseDoNotCountTowardTheLimit() throws IOException {
        String rows = IntStream.range(0, 140_000)
                .mapToObj(id -> "(" + id + ", 'user" + id + "')")
                .collect(Collectors.joining(","));

        Dump dump = read(script("USE app; CREATE TABLE users (id int, username text); INSERT INTO users VALUES " + rows
                + "; USE nacos; +(1, 'a', 'x');"));

        assertThat(dump.unread()).isEqualTo(Map.of("other databases", 140_000L));
    }

    @Test
    @Tag("slow")
    void onlyWhatIsKeptHasALimit() throws IOException {
        String large = "'" + "x".repeat(11 << 20) + "'";
        byte[] row = script("REPLACE config_info (content) VALUES ('" + "x".repeat(1 << 20) + "');");
        List<InputStream> rows = Stream.<InputStream>generate(() -> new ByteArrayInputStream(row))
                .limit(65)
                .toList();

        assertThat(texts(script("+(1, 'a', 'x'); INSERT his_config_info VALUES (" + large + ");")))
                .containsExactly("x");
        assertThatThrownBy(() -> read(script("+(1, 'a', " + large + ");"))).hasMessageContaining("too long");
        assertThatThrownBy(() -> Dump.read(new SequenceInputStream(Collections.enumeration(rows))))
                .hasMessageContaining("at most 64 MB");
    }
}
