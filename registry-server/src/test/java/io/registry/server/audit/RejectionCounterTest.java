package io.registry.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RejectionCounterTest {

    private final RejectionCounter counter = new RejectionCounter();

    @Test
    void manyDeniedEntriesOfOneClientLeaveRoomForAnother() {
        for (int i = 0; i < 100; i++) {
            deny("127.0.0.1", "public:G:config/" + i);
        }

        assertThat(deny("127.0.0.2", "public:G:config/other")).isNotNull();
        assertThat(counter.end(0, true)).singleElement().satisfies(rest -> {
            assertThat(rest.resource()).isEmpty();
            assertThat(rest.count()).isEqualTo(100 - 32 - 1);
        });
    }

    private @Nullable AuditEntry deny(String address, String resource) {
        Origin caller = Origin.of(Origin.Protocol.GRPC, address);
        RegistryEvent.Refused refused = new RegistryEvent.Refused(caller, "listen", null, "denied", resource);
        return counter.take(refused, AuditEntries.of(0, refused).get(0));
    }
}
