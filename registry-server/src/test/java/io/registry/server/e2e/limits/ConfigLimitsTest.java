package io.registry.server.e2e.limits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that takes only three configuration entries. */
@Tag("limits")
@Tag("slow")
class ConfigLimitsTest {

    private static final String ENTRY = "/v1/cs/configs?group=G";
    private static final String FULL = "configuration entries: 3 and 1 more (expected: at most 3)";

    @AutoClose
    private final TestServer server = TestServer.start("--registry.limits.configuration-entries=3");

    @Test
    void anEntryTooManyIsRefusedAndTheOthersStay() throws IOException {
        Http http = server.http();
        http.post(ENTRY, "dataId", "old", "content", "old").ok();

        assertThat(importEntries("a", "b", "c").body())
                .isEqualTo("configuration entries: 1 and 3 more (expected: at most 3)");
        http.get(ENTRY, "dataId", "a").expect(404);
        importEntries("a", "b").ok();

        assertThat(http.post(ENTRY, "dataId", "c", "content", "c").body()).contains(FULL);
        try (ConfigClient client = ConfigClient.on(server, "G")) {
            assertThat(client.publish("c", "c").text("message")).contains(FULL);
        }
        for (String kept : List.of("old", "a", "b")) {
            assertThat(http.get(ENTRY, "dataId", kept).ok()).isEqualTo(kept);
        }
        http.get(ENTRY, "dataId", "c").expect(404);
    }

    /** The text of each entry is its name. */
    private Http.Response importEntries(String... dataIds) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (String dataId : dataIds) {
                zip.putNextEntry(new ZipEntry("G/" + dataId));
                zip.write(dataId.getBytes(UTF_8));
            }
        }
        return server.http().body("application/zip", bytes.toByteArray()).post("/v1/cs/configs?import=true");
    }
}
