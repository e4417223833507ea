package io.registry.server.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Other tests would pass unnoticed if the client let a failure through, or sent the wrong credentials. */
@ExtendWith(SharedServer.class)
@Tag("node")
class HttpTest {

    private static final String USERS = "/v3/auth/user/list?pageNo=1";

    @Test
    void anUnexpectedStatusFailsWithTheRequest(TestServer server) {
        Http.Response refused = server.http().anonymous().get(USERS, "username", "a&é");

        assertThatThrownBy(refused::ok).hasMessageContaining(USERS + "&username=a%26%C3%A9: 403");
        assertThatThrownBy(refused::data).hasMessageContaining("(expected: status 200)");
    }

    @Test
    void credentialsChangeOnlyInTheCopy(TestServer server) {
        Http admin = server.http();
        String token = admin.login("nacos", Administrator.PASSWORD);

        assertThat(admin.header("authorization", null).get(USERS).statusCode()).isEqualTo(403);
        assertThat(admin.anonymous().bearer(token).get(USERS).statusCode()).isEqualTo(200);
        assertThat(admin.get(USERS).statusCode()).isEqualTo(200);
    }
}
