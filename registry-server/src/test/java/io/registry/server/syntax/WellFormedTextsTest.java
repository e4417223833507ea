package io.registry.server.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("configuration")
@Tag("slow")
class WellFormedTextsTest {
    private static final String REFUSAL = "content: line 1, column 2: ";

    private static String post(TestServer server, String path, byte[] zip) throws Exception {
        Response response = server.http().body("application/zip", zip).post(path);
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
            String set =
                    "{\"entries\":[{\"groupName\":\"G\",\"dataId\":\"a\",\"content\":\"[\",\"expectedMd5\":\"%s\"}]}"
                            .formatted(client.query("a").text("md5"));
            assertThat(server.http()
                            .json(set)
                            .post("/v3/admin/cs/config/changes")
                            .expect(400)
                            .body())
                    .contains("G/a: " + REFUSAL);
            assertThat(client.query("a").text("content")).isEqualTo("[]");
            grayReleasesAreCheckedByTheTypeOfTheirEntry(server, client);
        }
    }

    private static void grayReleasesAreCheckedByTheTypeOfTheirEntry(TestServer server, ConfigClient client) {
        Http http = server.http();
        String gray = "/v3/admin/cs/config/gray";
        String release = "groupName=G&grayName=x&dataId=";
        assertThat(client.ask("ConfigPublishRequest", "a", "content", "[", "additionMap", Map.of("tag", "blue"))
                        .text("message"))
                .contains(REFUSAL);
        assertThat(http.body(Http.FORM, release + "a&percent=100&content=%5B")
                        .put(gray)
                        .body())
                .contains(REFUSAL);

        client.publish("retyped", "[]");
        assertThat(http.body(Http.FORM, release + "retyped&percent=100&content=%5B")
                        .put(gray)
                        .statusCode())
                .isEqualTo(200);
        client.publish("retyped", "[]", "additionMap", Map.of("type", "json"));
        Response promotion = http.body(Http.FORM, release + "retyped").post(gray + "/promote");

        assertThat(promotion.statusCode() + " " + promotion.body())
                .startsWith("400 ")
                .contains(REFUSAL);
        assertThat(http.get("/v3/admin/cs/config?groupName=G&dataId=retyped").ok())
                .contains("\"content\":\"[]\"");
        assertThat(http.body(Http.FORM, release + "retyped&content=%5B1%5D")
                        .put(gray)
                        .statusCode())
                .isEqualTo(200);
        assertThat(http.body(Http.FORM, release + "retyped")
                        .post(gray + "/promote")
                        .statusCode())
                .isEqualTo(200);
    }
}
