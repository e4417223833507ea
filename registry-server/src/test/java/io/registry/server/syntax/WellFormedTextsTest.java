package io.registry.server.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.AdminHttp;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WellFormedTextsTest {
    private static final String REFUSAL = "content: line 1, column 2: ";

    private static String post(TestServer server, String path, byte[] zip) throws Exception {
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(
                        Administrator.request(server.url(path))
                                .header("Content-Type", "application/zip")
                                .POST(HttpRequest.BodyPublishers.ofByteArray(zip))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    @Test
    void everyWayOfPublishingRefusesAMalformedText() throws Exception {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            zip.putNextEntry(new ZipEntry("G/b.json"));
            zip.write("[".getBytes(StandardCharsets.UTF_8));
        }
        try (TestServer server = TestServer.start("--registry.config.refuse-malformed=true");
                ConfigClient client = ConfigClient.on(server, "G")) {
            client.publish("a", "[]", "additionMap", Map.of("type", "json"));
            client.publish("cipher-a.json", "[");
            client.publish("a.txt", "[");

            assertThat(client.ask("ConfigPublishRequest", "a", "content", "[").text("message"))
                    .contains(REFUSAL);
            for (String path : List.of("/v1/cs/configs", "/v2/cs/config", "/v3/admin/cs/config")) {
                String publish = path + "?dataId=b.json&group=G&content=%5B";
                assertThat(post(server, publish, new byte[0]))
                        .startsWith("400 ")
                        .contains(REFUSAL);
                assertThat(post(server, publish.replace("b.json", "c.json") + "&encryptedDataKey=k", new byte[0]))
                        .startsWith("200 ");
            }
            assertThat(post(server, "/v3/admin/cs/config/import", archive.toByteArray()))
                    .contains("G/b.json: " + REFUSAL);
            assertThat(client.query("a").text("content")).isEqualTo("[]");
            grayReleasesAreCheckedByTheTypeOfTheirEntry(server, client);
        }
    }

    private static void grayReleasesAreCheckedByTheTypeOfTheirEntry(TestServer server, ConfigClient client) {
        AdminHttp http = new AdminHttp(server);
        String gray = "/v3/admin/cs/config/gray";
        String release = "groupName=G&grayName=x&dataId=";
        assertThat(client.ask("ConfigPublishRequest", "a", "content", "[", "additionMap", Map.of("tag", "blue"))
                        .text("message"))
                .contains(REFUSAL);
        assertThat(http.form("PUT", gray, release + "a&percent=100&content=%5B").body())
                .contains(REFUSAL);

        client.publish("retyped", "[]");
        assertThat(http.form("PUT", gray, release + "retyped&percent=100&content=%5B")
                        .statusCode())
                .isEqualTo(200);
        client.publish("retyped", "[]", "additionMap", Map.of("type", "json"));
        HttpResponse<String> promotion = http.post(gray + "/promote", release + "retyped");

        assertThat(promotion.statusCode() + " " + promotion.body())
                .startsWith("400 ")
                .contains(REFUSAL);
        assertThat(http.send("GET", "/v3/admin/cs/config?groupName=G&dataId=retyped"))
                .contains("\"content\":\"[]\"");
        assertThat(http.form("PUT", gray, release + "retyped&content=%5B1%5D").statusCode())
                .isEqualTo(200);
        assertThat(http.post(gray + "/promote", release + "retyped").statusCode())
                .isEqualTo(200);
    }
}
