package io.registry.distro;

import static io.registry.distro.DistroFixture.B;
import static io.registry.distro.DistroFixture.LINK;
import static io.registry.distro.DistroFixture.UP;
import static io.registry.distro.DistroFixture.fromB;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.message.DistroMessage;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.NodeState;
import io.registry.distro.model.Version;
import io.registry.distro.testkit.Parts;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How long a node that has not caught up keeps the ended connection of another one. */
class DeferredEndsTest {

    private final DistroFixture a = new DistroFixture();

    @BeforeEach
    void connect() {
        receive(1, UP, Cause.PUBLISHED);
    }

    @Test
    void aNodeThatNeverCatchesUpKeepsItForTenSecondsHoweverOftenItHearsOfTheEnd() {
        for (int second = 0; second < 10; second++) {
            receive(2, null, Cause.TIMED_OUT);
            assertThat(a.node.record(LINK)).isNotNull();
            a.time.pass(Duration.ofSeconds(1));
            a.digestOfB();
        }

        assertThat(a.node.record(LINK)).isNull();
    }

    @Test
    void aMatchingDigestEndsItAtOnce() {
        receive(2, null, Cause.TIMED_OUT);
        assertThat(a.node.record(LINK)).isNotNull();

        a.node.onMessage(new DistroMessage.Digest<>(B, 1, NodeState.READY, false, 0, BucketSums.ZERO, Buckets.NONE));

        assertThat(a.node.record(LINK)).isNull();
    }

    private void receive(long time, @Nullable Parts data, Cause cause) {
        a.receive(fromB(LINK, ClientKind.CONNECTION, new Version(time, time, 0, B, 1), data, cause));
    }
}
