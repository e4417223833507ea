package io.registry.server.e2e.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(SharedServer.class)
@Tag("node")
class HeadRequestTest {

    private final TestServer server;
    private final Http http;

    HeadRequestTest(TestServer server) {
        this.server = server;
        this.http = server.http();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/",
                "/console/main.js",
                "/v1/console/health/readiness",
                "/v3/admin/core/state/liveness",
                "/v1/ns/operator/metrics",
                "/v1/ns/instance"
            })
    void headIsAnsweredLikeGetWithoutTheBody(String path) {
        Response get = http.get(path);

        Response head = http.exchange("HEAD", path);

        assertThat(head.statusCode()).isEqualTo(get.statusCode()).isIn(200, 400);
        assertThat(head.body()).isEmpty();
        for (String header : new String[] {"Content-Type", "Content-Length"}) {
            assertThat(head.headers().allValues(header)).isEqualTo(get.headers().allValues(header));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v3/admin/core/watch", "/v3/admin/core/ops/backup", "/v3/auth/user/login"})
    void headStartsNoStreamAndNoWrite(String path) {
        assertThat(http.exchange("HEAD", path).statusCode()).isEqualTo(405);
    }

    @Test
    void headNeedsThePermissionOfGet() {
        assertThat(server.http()
                        .anonymous()
                        .exchange("HEAD", "/v3/auth/user/list?pageNo=1&pageSize=1")
                        .statusCode())
                .isEqualTo(403);
    }
}
