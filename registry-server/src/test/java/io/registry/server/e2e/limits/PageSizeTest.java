package io.registry.server.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonValue;
import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.PageBody;
import io.registry.server.http.RecordJson;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A page has the size that was asked for, or is rejected. */
@ExtendWith(SharedServer.class)
@Tag("node")
class PageSizeTest {

    private static final int COUNT = Paging.SIZE_MAX + 1;

    @Test
    void listsOfInstancesAreNotShortened(TestServer server) {
        Http http = server.http();
        String service = Unique.name("paged");
        String query = "?pageNo=1&pageSize=" + Integer.MAX_VALUE + "&clusterName=DEFAULT&serviceName=DEFAULT_GROUP@@"
                + service;
        try (NamingService naming =
                RegistryClient.builder().serverAddr(server.address()).build()) {
            naming.batchRegisterInstance(
                    service,
                    "DEFAULT_GROUP",
                    IntStream.rangeClosed(1, COUNT)
                            .mapToObj(
                                    port -> Instance.builder("127.0.0.9", port).build())
                            .toList());

            for (String list :
                    List.of("/v1/ns/catalog/instances", "/v2/ns/catalog/instances", "/v3/console/ns/instance/list")) {
                JsonNode page = JsonMapper.shared()
                        .readTree(http.body(Http.FORM, "").get(list + query).body());
                assertThat(page.findValues("port")).as(list).hasSize(COUNT);
            }
            assertThat(http.body(Http.FORM, "")
                            .get("/v3/admin/ns/catalog/service" + query)
                            .body())
                    .contains("'pageSize'", "at most 500 for a list of 501 items");
        }
    }

    @Test
    void largePageBehindTheEndOfAMergedListIsEmpty(TestServer server) {
        String query = "?pageNo=2&pageSize=9999&groupName=G&dataId=" + Unique.name("paged");

        assertThat(server.http()
                        .body(Http.FORM, "")
                        .get("/v3/admin/cs/config/listeners" + query)
                        .body())
                .contains("\"pageItems\":[]");
    }

    @Test
    void rowsAreBoundedByTheirBytes() {
        Page<Integer> page = new Paging(1, COUNT).of(Collections.nCopies(COUNT, 1));

        assertThat(PageBody.rows(page, item -> "short").pageItems()).hasSize(COUNT);
        assertThatThrownBy(() -> PageBody.rows(page, item -> "x".repeat(40_000)))
                .hasMessageContaining("smaller pageSize");
    }

    @Test
    void rowsOfALongPageAreEncodedOnce() {
        AtomicInteger reads = new AtomicInteger();
        Page<String> page = new Paging(1, COUNT).of(Collections.nCopies(COUNT, "订单 \"😀\" \ud83d"));

        byte[] json = RecordJson.success(PageBody.rows(page, text -> new CountedRow(text, reads)))
                .shared();

        assertThat(json).isEqualTo(RecordJson.bytes(page));
        assertThat(reads).hasValue(COUNT);
    }

    @Test
    void longResponseKeepsSurrogatePairsAcrossItsBuffers() {
        String text = "😀x".repeat(20_000);

        byte[] json = RecordJson.success("\ude00" + text + "\ud83d").shared();

        assertThat(json).asString(StandardCharsets.UTF_8).isEqualTo("\"?" + text + "?\"");
    }

    record CountedRow(String text, AtomicInteger reads) {
        @JsonValue
        String read() {
            reads.incrementAndGet();
            return text;
        }
    }
}
