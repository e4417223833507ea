package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("capacity")
class MemoryWarningIT {

    @Test
    void aHeapThatLeavesTooLittleOfTheMemoryCausesAWarning() {
        try (TestServer server = TestServer.prepare(Ports.free(), 500, "-XX:MaxRAM=550m")) {
            server.restart();

            assertThat(server.log()).containsPattern("WARN .*memory of the container or host: 550 MB, .*-Xmx240m");
        }
    }
}
