package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

@ExtendWith(SharedServer.class)
@Tag("node")
class AdminClientTest {

    @Test
    void theVariableThatSetThePasswordAlsoLogsIn(TestServer server) throws IOException, InterruptedException {
        assertThat(progress(server, "nacos", Administrator.PASSWORD + " \r").has("done"))
                .isTrue();
    }

    @Test
    void aDenialIsOneSentence(TestServer server) {
        assertThatThrownBy(() -> progress(server, "nobody", "wrong"))
                .hasMessageStartingWith("refused with status 403: user not found!")
                .hasMessageNotContaining("{");
    }

    private static JsonNode progress(TestServer server, String user, String password)
            throws IOException, InterruptedException {
        return new AdminClient(server.url("/"), user, null)
                .loggedIn(
                        password,
                        client -> AdminClient.data(client.send(
                                client.request("v3/admin/core/ops/restore").build(),
                                HttpResponse.BodyHandlers.ofByteArray())));
    }
}
