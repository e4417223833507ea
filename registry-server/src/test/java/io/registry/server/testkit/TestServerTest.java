package io.registry.server.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("delivery")
@Tag("slow")
class TestServerTest {

    @Test
    void aProcessThatMissesItsStartTimeoutIsEnded() {
        try (TestServer server = TestServer.preparedBy("sh", "-c", "exec cat")) {
            assertThatThrownBy(() -> server.restart(Duration.ZERO)).hasMessageContaining("not within");

            assertThat(server.isAlive()).isFalse();
        }
    }
}
