package io.registry.distro;

import static io.registry.distro.DistroFixture.A;
import static io.registry.distro.DistroFixture.B;
import static io.registry.distro.DistroFixture.LINK;
import static io.registry.distro.DistroFixture.UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.message.DistroMessage.BucketPart;
import io.registry.distro.message.DistroMessage.BucketSync;
import io.registry.distro.message.DistroMessage.Orphaned;
import io.registry.distro.message.DistroMessage.Sync;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.message.RecordUpdate.Reference;
import io.registry.distro.message.RecordUpdate.Whole;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.distro.testkit.Parts;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A slow peer still has the record of a connection that has ended, and offers it to a loading node as an orphan. */
class EndedConnectionTest {

    private static final NodeId GONE = new NodeId("gone");

    private final DistroFixture a = new DistroFixture();

    @BeforeEach
    void beginToLoad() {
        a.node.start(List.of(A, B), List.of());
        a.digestOfB();
    }

    @Test
    void anOrphanThatArrivesInTimeIsTaken() {
        announce(recordOf(GONE));
        a.passSecondsWithB(5);

        deliver(recordOf(GONE));

        assertThat(a.node.isOrphan(LINK)).isTrue();
    }

    @Test
    void anOrphanThatArrivesMinutesAfterItsDeadlineIsNotTaken() {
        announce(recordOf(GONE));
        a.passSecondsWithB(120);

        deliver(recordOf(GONE));

        assertThat(a.node.record(LINK)).isNull();
    }

    @Test
    void theOwnerDoesNotTakeItsOwnConnectionBack() {
        announce(recordOf(A));

        deliver(recordOf(A));

        assertThat(a.node.record(LINK)).isNull();
    }

    private static DistroRecord<Parts> recordOf(NodeId owner) {
        return new DistroRecord<>(
                LINK, ClientKind.CONNECTION, owner, 1, new Version(1, 1, 0, owner, 1), UP, Cause.PUBLISHED);
    }

    private void announce(DistroRecord<Parts> record) {
        RecordUpdate<String, Parts> reference =
                new Reference<>(LINK, record.owner(), 1, record.version(), UP.sum(), false);
        BucketPart<String, Parts> part = new BucketPart<>(
                Buckets.of(LINK), 10, 0, 1, List.of(reference), List.of(new Orphaned(LINK, 20_000)), 0);
        a.node.onMessage(new BucketSync<>(B, 1, 1, 10, Buckets.NONE, List.of(part)));
    }

    private void deliver(DistroRecord<Parts> record) {
        a.node.onMessage(new Sync<>(B, 1, 2, List.of(new Whole<>(record))));
    }
}
