package io.registry.server.e2e.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Texts that are long enough for their responses to be shared and compressed. */
@ExtendWith(SharedServer.class)
@Tag("configuration")
@Tag("slow")
class SharedTextsTest {

    private final String group = Unique.name("shared");

    private static String text(String value) {
        return ("名: \"" + value + "\" 😀\n").repeat(4_000);
    }

    @Test
    void everyReaderGetsTheLatestTextOfItsRelease(TestServer server) {
        try (CutProxy proxy = CutProxy.to(server.port());
                ConfigClient plain = ConfigClient.on(server, group);
                ConfigClient gzip = new ConfigClient(SdkConnection.registerWithGzip(proxy.port()), group, "")) {
            Http http = server.http();
            for (String version : List.of("first", "second")) {
                for (String tag : List.of("", "canary")) {
                    http.form("dataId", "a", "group", group, "tag", tag, "content", text(version + tag))
                            .post("/v1/cs/configs")
                            .ok();
                }
                for (String tag : List.of("", "canary", "", "canary")) {
                    Object[] query = {"dataId", "a", "group", group, "tag", tag};
                    assertThat(List.of(
                                    plain.query("a", "tag", tag).text("content"),
                                    gzip.query("a", "tag", tag).text("content"),
                                    http.get("/v1/cs/configs", query).ok(),
                                    http.get("/v2/cs/config", query).data().asString(),
                                    http.get("/v3/client/cs/config", "dataId", "a", "groupName", group, "tag", tag)
                                            .data()
                                            .required("content")
                                            .asString()))
                            .containsOnly(text(version + tag));
                }
            }
            assertThat(proxy.answeredBytes())
                    .as("eight compressed responses")
                    .isLessThan(text("first").length());
            http.delete("/v1/cs/configs", "dataId", "a", "group", group).ok();
            assertThat(gzip.query("a").errorCode()).isEqualTo(300);
        }
    }
}
