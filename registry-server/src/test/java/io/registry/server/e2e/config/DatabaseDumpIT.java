package io.registry.server.e2e.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Runs the manual's recipe for SQL dumps with a MariaDB of its own, which opens no port. */
@ExtendWith(SharedServer.class)
@Tag("migration")
@Tag("long")
class DatabaseDumpIT {

    private static final String TABLES = """
            CREATE TABLE config_info (id bigint, data_id varchar(255), group_id varchar(128), content longtext,
                app_name varchar(128), tenant_id varchar(128), c_desc varchar(256), type varchar(64), encrypted_data_key text)
                CHARSET=utf8 COLLATE=utf8_bin;
            CREATE TABLE config_tags_relation (id bigint, tag_name varchar(128)) CHARSET=utf8 COLLATE=utf8_bin;
            INSERT INTO config_info VALUES
                (1, 'flow-rules', 'SHOP', '["限流",\\r\\n 1]', 'gate', 'dev', '规则: "a/b"\\n\\t# it''s \\\\', 'json', ''),
                (2, 'cart.yml', 'SHOP', 'a: 1\\n', NULL, 'dev', NULL, NULL, NULL),
                (3, 'cart.yml', 'SHOP', 'a: 2', NULL, 'prod', NULL, NULL, NULL);
            INSERT INTO config_tags_relation VALUES (1, 'eu'), (1, 'pay');
            """;

    private final TestServer server;
    private final String namespace = Unique.name("dump");

    @TempDir
    Path directory;

    DatabaseDumpIT(TestServer server) {
        this.server = server;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "CREATE DATABASE `shop-config`; USE `shop-config`;"})
    void entriesArriveWithTheirDetails(String selection) throws IOException, InterruptedException {
        Program.assume("zip");
        Program client = Program.assume("mariadb");
        Files.writeString(directory.resolve("dump.sql"), selection + TABLES);
        String socket = "--socket=" + directory.resolve("socket");
        Process database = Program.assume("mariadbd")
                .with(
                        "--no-defaults",
                        "--skip-networking",
                        "--skip-grant-tables",
                        "--user=root",
                        socket,
                        "--datadir=" + Files.createDirectory(directory.resolve("data")))
                .redirectOutput(server.logFile().resolveSibling("mariadb.log").toFile())
                .start();
        try {
            Await.until(
                    "MariaDB answers",
                    Duration.ofSeconds(90),
                    Duration.ofSeconds(1),
                    () -> client.output("--no-defaults", socket, "-Nse", "SELECT 1")
                            .equals("1"));
            String setup = "cd '%s'; mysql() { '%s' --no-defaults '%s' \"$@\"; }\n"
                    .formatted(directory, client.path(), socket);

            assertThat(Program.assume("bash").output("-ec", setup + recipe())).contains("\"succCount\":2");
        } finally {
            database.destroyForcibly().waitFor();
        }

        assertThat(fields("flow-rules"))
                .containsExactly("[\"限流\",\r\n 1]", "json", "gate", "规则: \"a/b\"\n\t# it's \\", "eu,pay");
        assertThat(fields("cart.yml")).containsExactly("a: 1\n", "yaml", "", "", "");
    }

    private String recipe() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "reference", "import.md"));
        return page.substring(page.indexOf("## From a database dump"))
                .split("```(bash)?\n", 3)[1]
                .replace("127.0.0.1:8848", server.address())
                .replace("namespaceId=dev", "namespaceId=" + namespace)
                .replace("-u nacos", "-u 'nacos:" + Administrator.PASSWORD + "'");
    }

    private List<String> fields(String dataId) {
        JsonNode entry = server.http()
                .get("/v3/admin/cs/config?groupName=SHOP", "namespaceId", namespace, "dataId", dataId)
                .data();
        return Stream.of("content", "type", "appName", "desc", "configTags")
                .map(field -> entry.path(field).asString(""))
                .toList();
    }
}
