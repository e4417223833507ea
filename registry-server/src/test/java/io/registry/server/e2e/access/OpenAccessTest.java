package io.registry.server.e2e.access;

import static io.registry.server.testkit.WireAssert.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.NamingClient;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Logins and tokens on a node without access control. */
@ExtendWith(SharedServer.class)
@Tag("node")
class OpenAccessTest {

    private static final String TOKEN = "a.b.c";

    private final TestServer server;
    private final Http http;

    OpenAccessTest(TestServer server) {
        this.server = server;
        this.http = server.http();
    }

    @Test
    void failedLoginDoesNotReturn200() {
        Response answer = http.body(Http.FORM, "password=wrong&").post("/v1/auth/users/login?username=u");

        assertThat(answer.statusCode()).isEqualTo(403);
        assertThat(answer.body()).startsWith("user not found!");
    }

    @Test
    void tokensAreIgnored() {
        String service = Unique.name("svc");
        try (NamingClient client = NamingClient.on(server.port())) {
            String body =
                    client.body(service, "type", "registerInstance", "instance", NamingClient.instance("10.0.0.1", 1));

            ok(
                    "InstanceResponse",
                    client.connection().request("InstanceRequest", body, Map.of("accessToken", TOKEN, "app", "x")));
            assertThat(client.query(service).addresses()).containsExactly("10.0.0.1:1");
            assertThat(http.get("/v1/ns/instance/list", "serviceName", "G1@@" + service, "accessToken", TOKEN)
                            .ok())
                    .contains("\"10.0.0.1\"");
        }
    }
}
