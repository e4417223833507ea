package io.registry.distro;

import static io.registry.distro.DistroFixture.A;
import static io.registry.distro.DistroFixture.B;
import static io.registry.distro.DistroFixture.LINK;
import static io.registry.distro.DistroFixture.UP;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.message.DistroMessage.BucketPart;
import io.registry.distro.message.DistroMessage.BucketSync;
import io.registry.distro.message.DistroMessage.Resync;
import io.registry.distro.message.DistroMessage.Sync;
import io.registry.distro.message.RecordUpdate.Whole;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.Version;
import io.registry.distro.testkit.Parts;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A loading node holds one record of its peer, and gets that record's bucket without it. */
class ShortenedBucketTest {

    private static final int BUCKET = Buckets.of(LINK);

    private final DistroFixture a = new DistroFixture();
    private long heldSum;

    @BeforeEach
    void holdARecordAndAsk() {
        a.node.start(List.of(A, B), List.of());
        write(1);
        a.digestOfB();
        heldSum = requireNonNull(lastRequest().held()).of(BUCKET);
        a.node.onMessage(new BucketSync<>(B, 1, 2, 10, Buckets.ALL.without(BUCKET), List.of()));
    }

    @Test
    void itCompletesTheLoadAndDeletesNothing() {
        assertThat(a.node.isReady()).isFalse();

        receiveShortened();

        assertThat(a.node.isReady()).isTrue();
        assertThat(a.node.record(LINK)).isNotNull();
    }

    @Test
    void itIsRequestedAgainIfTheRecordsHaveChangedSinceTheRequest() {
        write(2);

        receiveShortened();

        assertThat(a.node.isReady()).isFalse();
        assertThat(a.node.record(LINK)).isNotNull();
        assertThat(lastRequest().buckets()).isEqualTo(Buckets.NONE.with(BUCKET));
        assertThat(requireNonNull(lastRequest().held()).of(BUCKET)).isNotIn(0L, heldSum);
    }

    @Test
    void aRepairThatAnOperatorAsksForGivesNoChecksums() {
        a.node.requestResync(Buckets.ALL);

        assertThat(lastRequest().held()).isNull();
    }

    private void write(long time) {
        Version version = new Version(time, time, 0, B, 1);
        a.node.onMessage(new Sync<>(
                B,
                1,
                time,
                List.of(new Whole<>(DistroFixture.fromB(LINK, ClientKind.CONNECTION, version, UP, Cause.PUBLISHED)))));
    }

    private void receiveShortened() {
        BucketPart<String, Parts> part = new BucketPart<>(BUCKET, 10, 0, 1, List.of(), List.of(), heldSum);
        a.node.onMessage(new BucketSync<>(B, 1, 3, 10, Buckets.NONE, List.of(part)));
    }

    private Resync<String, Parts> lastRequest() {
        return a.sent.stream()
                .filter(Resync.class::isInstance)
                .map(message -> (Resync<String, Parts>) message)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }
}
