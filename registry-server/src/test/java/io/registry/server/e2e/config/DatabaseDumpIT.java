package io.registry.server.e2e.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.TransferRun;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports what a MariaDB of its own, which opens no port, has stored. {@code -Dtests.seed} chooses other texts. */
@ExtendWith(SharedServer.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("migration")
@Tag("long")
class DatabaseDumpIT {

    private static final long SEED = Long.getLong("tests.seed", 1);
    private static final int ENTRIES = 40;

    /** The columns of Nacos, in its order; a table of another application; and a trigger that names ours. */
    private static final String TABLES = """
            DROP DATABASE IF EXISTS nacos; CREATE DATABASE nacos CHARACTER SET utf8mb4; USE nacos;
            CREATE TABLE config_info (id bigint PRIMARY KEY AUTO_INCREMENT, data_id varchar(255), group_id varchar(128),
                content longtext COMMENT 'it''s; (the) "text"', md5 varchar(32), gmt_create datetime DEFAULT NOW(),
                gmt_modified datetime DEFAULT NOW(), src_user text, src_ip varchar(50), app_name varchar(128),
                tenant_id varchar(128) DEFAULT '', c_desc varchar(256), c_use varchar(64), effect varchar(64),
                type varchar(64), c_schema text, encrypted_data_key text, UNIQUE KEY name (data_id, group_id, tenant_id));
            CREATE TABLE pictures (picture blob);
            INSERT INTO pictures VALUES (0xFFFE275C00800D0A);
            CREATE TRIGGER copy AFTER DELETE ON pictures FOR EACH ROW INSERT INTO config_info (content) VALUES ('no');
            """;

    private static final List<String> STORED_PIECES = List.of(
            "'",
            "''",
            "\"",
            "`",
            "\\",
            "\\n",
            "\\%",
            "%",
            "_",
            "\n",
            "\r",
            "\r\n",
            "\t",
            "\0",
            "\b",
            "\032",
            " ",
            ";",
            ";\n",
            "),(",
            "-- ",
            "#",
            "/*",
            "*/",
            "/*!",
            "NULL",
            "0x41",
            "\nDELIMITER $$\n",
            "中",
            "é",
            "😀",
            "\ufeff",
            "\u2028");

    /** As they stand between single quotes in a script. */
    private static final List<String> TYPED_PIECES = List.of(
            "''",
            "\\'",
            "\"",
            "\\\"",
            "\\\\",
            "\\0",
            "\\b",
            "\\n",
            "\\r",
            "\\t",
            "\\Z",
            "\\z",
            "\\%",
            "\\_",
            "\\中",
            "\\N",
            "\n",
            "\r\n",
            "\r",
            "\\\r\n",
            "\n-- a\n",
            "\n\n",
            "#",
            "/*",
            ";\n",
            "😀",
            " ");

    private final TestServer server;
    private final List<Process> running = new ArrayList<>();
    private Path directory = Path.of("");

    DatabaseDumpIT(TestServer server) {
        this.server = server;
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        Program client = Program.assume("mariadb");
        running.add(Program.assume("mariadbd")
                .with(
                        "--no-defaults",
                        "--skip-networking",
                        "--skip-grant-tables",
                        "--user=root",
                        socket(),
                        "--datadir=" + Files.createDirectory(directory.resolve("data")))
                .redirectOutput(server.logFile().resolveSibling("mariadb.log").toFile())
                .start());
        Await.until(
                "MariaDB answers",
                Duration.ofSeconds(90),
                Duration.ofSeconds(1),
                () -> client.output("--no-defaults", socket(), "-Nse", "SELECT 1")
                        .equals("1"));
    }

    @AfterAll
    void stop() throws InterruptedException {
        for (Process database : running) {
            database.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nacos",
                "--all-databases --add-drop-database --hex-blob",
                "--skip-extended-insert --complete-insert --single-transaction nacos",
                "--compact --skip-quote-names --replace nacos",
                "--no-create-info --insert-ignore --no-autocommit nacos",
                "--default-character-set=binary --net-buffer-length=4096 nacos"
            })
    void dumpedTextsArriveByteForByte(String options) throws IOException, InterruptedException {
        String namespace = Unique.name("dump");
        List<String> texts = texts(STORED_PIECES);
        load(script(
                namespace,
                texts.stream()
                        .map(text -> "0x" + HexFormat.of().formatHex(text.getBytes(UTF_8)))
                        .toList()));
        Path dump = directory.resolve("dump.sql");

        run(program("mariadb-dump", options.split(" ")).redirectOutput(dump.toFile()));

        assertThat(imported(dump, namespace)).as("seed " + SEED).isEqualTo(texts);
    }

    @Test
    void typedTextsArriveAsMariadbStoresThem() throws IOException, InterruptedException {
        String namespace = Unique.name("typed");
        Path script = load(script(
                                namespace,
                                texts(TYPED_PIECES).stream()
                                        .map(text -> "'" + text + "'")
                                        .toList())
                        .replaceFirst("CREATE TRIGGER.*", "")
                + "UPDATE config_info SET content = REPLACE(content, 'a', '\\\\A\\n'), md5 = '' WHERE id = 1;");
        Path stored = directory.resolve("stored");
        run(program("mariadb", "-Nse", "SELECT HEX(content) FROM nacos.config_info ORDER BY id")
                .redirectOutput(stored.toFile()));

        assertThat(imported(script, namespace))
                .as("seed " + SEED)
                .isEqualTo(Files.readAllLines(stored).stream()
                        .map(hex -> new String(HexFormat.of().parseHex(hex), UTF_8))
                        .toList());
    }

    /** Each has a letter, since an entry cannot be blank. */
    private static List<String> texts(List<String> pieces) {
        Random random = new Random(SEED);
        return Stream.generate(() -> IntStream.range(0, 61)
                        .mapToObj(i -> i == 30 ? "a" : pieces.get(random.nextInt(pieces.size())))
                        .collect(Collectors.joining()))
                .limit(ENTRIES)
                .toList();
    }

    private static String script(String namespace, List<String> literals) {
        return IntStream.range(0, ENTRIES)
                .mapToObj(i -> "(%d, 'e%d', 'G', '%s', %s)".formatted(i + 1, i, namespace, literals.get(i)))
                .collect(Collectors.joining(
                        ",\n",
                        TABLES + "INSERT INTO config_info (id, data_id, group_id, tenant_id, content) VALUES ",
                        ";\n"));
    }

    private Path load(String script) throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("script.sql"), script);
        run(program("mariadb").redirectInput(file.toFile()));
        return file;
    }

    private String socket() {
        return "--socket=" + directory.resolve("socket");
    }

    private ProcessBuilder program(String name, String... arguments) {
        ProcessBuilder builder =
                Program.assume(name).with("--no-defaults", socket(), "--default-character-set=utf8mb4");
        builder.command().addAll(List.of(arguments));
        return builder.redirectErrorStream(false);
    }

    private static void run(ProcessBuilder program) throws IOException, InterruptedException {
        Process process = program.start();
        String errors = new String(process.getErrorStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(errors).isZero();
    }

    private List<String> imported(Path dump, String namespace) {
        new TransferRun(
                        "import --only=entries --from=" + dump + " --namespaces=" + namespace + " --server="
                                + server.address(),
                        "")
                .ends(0);
        return IntStream.range(0, ENTRIES)
                .mapToObj(i -> server.http()
                        .get("/v3/admin/cs/config?groupName=G", "namespaceId", namespace, "dataId", "e" + i)
                        .data()
                        .path("content")
                        .asString(""))
                .toList();
    }
}
