package io.registry.server.core.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrafficBoundsTest extends TrafficFixture {

    @Test
    void oneZoneTooManyIsRefusedAndTheLastCanChange() {
        for (int i = 3; i <= 100; i++) {
            putZone(i, 1);
        }

        assertThatThrownBy(() -> putZone(101, 1)).hasMessageContaining("zones: 100");
        assertThatThrownBy(() -> putZone(100, 257)).hasMessageContaining("257 networks (expected: 1 to 256)");
        putZone(100, 256);

        assertThat(core.store.state().traffic().zones()).hasSize(100);
        assertThat(core.services.zones().at("10.100.0.255")).isEqualTo("z100");
    }

    @Test
    void oneRuleTooManyIsRefusedAndTheLastCanChange() {
        for (int i = 1; i <= 10_000; i++) {
            putRule(i, TrafficRule.NONE);
        }

        assertThatThrownBy(() -> putRule(10_001, NEARBY)).hasMessageContaining("traffic rules: 10000");
        putRule(10_000, NEARBY);

        assertThat(core.store.state().traffic().rules().values())
                .hasSize(10_000)
                .containsOnlyOnce(NEARBY);
    }

    private void putZone(int number, int networks) {
        List<String> addresses = IntStream.range(0, networks)
                .mapToObj(i -> "10." + number + ".0." + i)
                .toList();
        traffic.putZone(new Zone("z" + number, addresses)).toCompletableFuture().join();
    }

    private void putRule(int number, TrafficRule rule) {
        traffic.putRule(new ServiceKey("public", "G", "s" + number), rule)
                .toCompletableFuture()
                .join();
    }
}
