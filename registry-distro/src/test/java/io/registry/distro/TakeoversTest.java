package io.registry.distro;

import static io.registry.distro.DistroFixture.B;
import static io.registry.distro.DistroFixture.BEAT;
import static io.registry.distro.DistroFixture.DOWN;
import static io.registry.distro.DistroFixture.UP;
import static io.registry.distro.DistroFixture.fromB;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.Version;
import io.registry.distro.testkit.Parts;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node does with the timeouts of another one that has a greater version of its heartbeat client. */
class TakeoversTest {

    private final DistroFixture a = new DistroFixture();
    private long registeredTime;

    @BeforeEach
    void register() {
        a.register(BEAT, ClientKind.BEAT);
        registeredTime = a.stamp(BEAT).contentTime();
    }

    @Test
    void anOwnerWithARecentHeartbeatRefutesAnUnhealthyMark() {
        a.hasRecentHeartbeat = true;
        DistroRecord<Parts> unhealthy = ofB(1, DOWN, Cause.HEARTBEAT_MISSED);

        a.receive(unhealthy);

        assertThat(a.record(BEAT).data()).isEqualTo(UP);
        assertThat(a.stamp(BEAT)).isGreaterThan(unhealthy.version());
    }

    @Test
    void aNewOwnerMarksUnhealthyOnlyAfterTheHandover() {
        a.receive(ofB(0, UP, Cause.HEARTBEAT));

        pass(9);
        assertThat(a.receive(ofB(1, DOWN, Cause.HEARTBEAT_MISSED))).isFalse();
        pass(1);

        assertThat(a.receive(ofB(1, DOWN, Cause.HEARTBEAT_MISSED))).isTrue();
    }

    @Test
    void anEarlyExpiryTakesEffectAfterTheHandoverWithoutBeingResent() {
        a.receive(ofB(0, UP, Cause.HEARTBEAT));
        a.receive(ofB(1, null, Cause.TIMED_OUT));

        pass(9);
        assertThat(a.node.record(BEAT)).isNotNull();
        pass(1);

        assertThat(a.node.record(BEAT)).isNull();
    }

    @Test
    void aDeregistrationDoesNotWait() {
        a.receive(ofB(0, UP, Cause.HEARTBEAT));

        a.receive(ofB(1, null, Cause.WITHDRAWN));

        assertThat(a.node.record(BEAT)).isNull();
    }

    private DistroRecord<Parts> ofB(int timeouts, @Nullable Parts data, Cause cause) {
        return fromB(
                BEAT, ClientKind.BEAT, new Version(registeredTime, registeredTime + 1, timeouts, B, 1), data, cause);
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            a.time.pass(Duration.ofSeconds(1));
            a.digestOfB();
        }
    }
}
