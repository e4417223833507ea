package io.registry.server.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.check.Names;
import io.registry.server.testkit.ConfigClient;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A value with too many elements or characters is refused with its limit, and the largest real ones are accepted. */
@NullMarked
@ExtendWith(SharedServer.class)
@Tag("limits")
@Tag("slow")
class ElementLimitsTest {

    private final TestServer server;
    private final Http http;
    private final String name = Unique.name("elements");

    ElementLimitsTest(TestServer server) {
        this.server = server;
        this.http = server.http();
    }

    @Test
    void tagsAreCountedAsTheyWereSent() {
        assertRefused(
                publish("config_tags=" + "a,".repeat(3_000_000)), "'config_tags': 6000000 characters", "at most 65536");
        assertRefused(publish("config_tags=" + "a,".repeat(300)), "config_tags: more than 256 tags", "at most 32");
        try (ConfigClient client = ConfigClient.on(server, name)) {
            assertThat(client.publish("d", "x", "additionMap", Map.of("config_tags", "a,".repeat(300)))
                            .text("message"))
                    .contains("config_tags: more than 256 tags");
            assertThat(client.publish("d", "x", "additionMap", Map.of("config_tags", "a,".repeat(1_000_000)))
                            .text("message"))
                    .contains("config_tags: 2000000 characters (expected: at most 65536)");
            assertThat(client.query("d").errorCode()).isEqualTo(300);
        }

        publish("config_tags=" + joined(64, i -> "%0128d, ".formatted(i % 32))).ok();
    }

    @Test
    void metadataHasALimitedNumberOfValues() {
        assertRefused(
                register("[" + joined(140_000, i -> "[[[[[[0]]]]]]") + "]"),
                "'metadata': too many values",
                "at most 20000");
        assertRefused(register(joined(20_001, i -> "k=v")), "'metadata': too many values", "at most 20000");

        register("{" + joined(Names.METADATA_MAX, i -> "\"" + (char) (0x4e00 + i) + "\":\"\"") + "}")
                .ok();
    }

    @Test
    void aBatchMayNameItsInstancesWithAllTheirFieldsAndMetadata() {
        String fields =
                joined(12, i -> "\"field" + i + "\":1") + ",\"metadata\":{" + joined(40, i -> "\"k" + i + "\":1") + "}";
        String instances = "[" + joined(1_000, i -> "{\"ip\":\"127.0.0.1\",\"port\":" + i + "," + fields + "}") + "]";
        register("a=1").ok();

        assertThat(http.form("serviceName", name, "metadata", "b=2", "instances", instances)
                        .put("/v1/ns/instance/metadata/batch")
                        .ok())
                .contains("127.0.0.1:1:");
    }

    @Test
    void aPollHasAtMostTenThousandLines() {
        publish("").ok();
        String outdated = "d\2" + name + "\2outdated\1";

        assertThat(poll("other\2g\2\1".repeat(9_999) + outdated).ok()).contains(name);
        assertRefused(poll(outdated.repeat(10_001)), "Listening-Configs: too many lines", "at most 10000");
    }

    @Test
    void aCloneOfTenThousandEntriesIsReadAndALongerBodyIsNot() {
        IntFunction<Response> clone = count -> http.json("["
                        + joined(
                                count,
                                i -> "{\"configId\":1,\"targetDataId\":\"d" + i + "\",\"targetGroupName\":\"g\"}")
                        + "]")
                .post("/v3/admin/cs/config/clone/preview", "namespaceId", "public");

        assertThat(clone.apply(10_000).body()).doesNotContain("body");
        assertRefused(clone.apply(13_000), "body: too complex", "at most 100000 tokens");
    }

    @Test
    void aEurekaRegistrationIsLimitedInJsonAndXml() {
        String start = "{\"instance\":{\"app\":\"" + name + "\",\"hostName\":\"127.0.0.1\",\"port\":{\"$\":1},";

        assertRefused(
                eureka("json", start + "\"metadata\":{" + joined(20_000, i -> "\"" + i + "\":1") + "}}}"),
                "at most 40000 tokens");
        for (String field : List.of("vipAddress", "secureVipAddress")) {
            assertRefused(
                    eureka("json", start + "\"" + field + "\":\"" + "a,".repeat(10_000) + "\"}}"),
                    field + ": 20000 characters",
                    "at most 16384");
        }
        assertRefused(
                eureka("xml", "<instance>" + "<a b='' c=''/>".repeat(4_000) + "</instance>"),
                "10000 elements and attributes");
        assertRefused(eureka("xml", "<instance>" + "a".repeat(200_000) + "</instance>"), "131072 characters");
    }

    @Test
    void listsAndPositionsAreMeasuredBeforeTheyAreSplit() {
        String list = "a/b,".repeat(5_000);

        assertRefused(
                http.form("name", name, "networks", list).put("/v3/admin/ns/zone"), "'networks'", "at most 16384");
        assertRefused(
                http.form("entry", "limitedUrlMap", "value", list).put("/v3/admin/ns/ops/switches"), "at most 4096");
        assertRefused(http.form("fromEntry", list).get("/v3/admin/cs/config/list"), "'fromEntry'", "at most 512");
    }

    @Test
    void namesAndIdsThatCannotExistAreRefused() {
        String endless = "1".repeat(2_000);

        assertRefused(http.delete("/v3/auth/user", "username", endless), "'username'", "at most 1024");
        assertRefused(http.delete("/v3/auth/role", "role", name, "username", endless), "'username'", "at most 1024");
        assertRefused(
                http.delete("/v3/auth/permission", "role", name, "resource", endless, "action", "r"),
                "'resource'",
                "at most 1024");
        assertRefused(http.get("/v3/admin/cs/config/list", "ids", endless), "ids: 2000 characters", "at most 256");
    }

    private Response publish(String more) {
        return http.body(Http.FORM, "dataId=d&content=x&group=" + name + "&" + more)
                .post("/v1/cs/configs");
    }

    private Response register(String metadata) {
        return http.body(Http.FORM, "ip=127.0.0.1&port=1&serviceName=" + name + "&metadata=" + metadata)
                .post("/v1/ns/instance");
    }

    private Response poll(String lines) {
        return http.form("Listening-Configs", lines).post("/v1/cs/configs/listener");
    }

    private Response eureka(String format, String body) {
        return http.body("application/" + format, body).post("/eureka/apps/" + name);
    }

    private static String joined(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    private static void assertRefused(Response response, String... parts) {
        assertThat(response.expect(400).body()).contains(parts);
    }
}
