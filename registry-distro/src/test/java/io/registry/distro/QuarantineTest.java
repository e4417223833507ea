package io.registry.distro;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.message.DistroMessage;
import io.registry.distro.message.DistroMessage.BucketPart;
import io.registry.distro.message.DistroMessage.BucketSync;
import io.registry.distro.message.DistroMessage.Sync;
import io.registry.distro.message.DistroMessage.SyncAck;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.message.RecordUpdate.Reference;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.testkit.Parts;
import io.registry.distro.testkit.PartsPort;
import io.registry.distro.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One record that a peer cannot take harms no other: node A sends what node B cannot read. */
class QuarantineTest {

    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final ClientId BAD = new ClientId("bad");
    private static final Parts GOOD_DATA = Parts.of("orders", "up");
    private static final Parts BAD_DATA = Parts.of("orders", "unreadable");

    /** How a message that cannot be taken comes to its end. */
    private enum Way {
        /** The peer reports that it cannot read it. */
        SAID(1),
        /** It cannot even be sent. */
        UNSENDABLE(1),
        /** It cannot even be made: every access to the record's data fails. */
        UNMADE(1),
        /** An older peer drops it silently. */
        SILENT(60);

        private final int seconds;

        /** Makes a way with so many seconds within which everything else has to be there. */
        Way(int seconds) {
            this.seconds = seconds;
        }
    }

    private final VirtualTime time = new VirtualTime();
    private final Map<NodeId, DistroProtocol<String, Parts>> nodes = new LinkedHashMap<>();
    private final List<ClientId> aside = new ArrayList<>();
    private Way way = Way.SAID;
    private int refused;

    private void start(Way how) {
        start(how, List.of(A, B));
    }

    private void start(Way how, List<NodeId> members) {
        way = how;
        members.forEach(id -> nodes.put(id, node(id)));
        nodes.values().forEach(node -> node.start(members, List.of()));
        time.pass(Duration.ofSeconds(10));
    }

    private DistroProtocol<String, Parts> node(NodeId self) {
        DistroPorts<String, Parts> ports = new DistroPorts<>(
                new Measuring(), (peer, message) -> send(self, peer, message), time, time, bound -> 0, client -> false);
        return new DistroProtocol<>(self, 1, DistroConfig.defaults(), ports, new DistroListener<>() {
            @Override
            public void changed(DistroChange<String, Parts> change) {}

            @Override
            public void setAside(NodeId peer, ClientId client) {
                aside.add(client);
            }
        });
    }

    /** Fails for what cannot be made. */
    private final class Measuring extends PartsPort {
        @Override
        public int bytes(Parts data, String key) {
            if (way == Way.UNMADE && data.toString().contains("unreadable")) {
                refused++;
                throw new IllegalStateException("data that fails");
            }
            return super.bytes(data, key);
        }
    }

    private void send(NodeId from, NodeId to, DistroMessage<String, Parts> message) {
        time.after(Duration.ofMillis(1), () -> {
            long sequence = to.equals(B) ? unreadable(message) : 0;
            DistroProtocol<String, Parts> there = nodes.get(to);
            if (sequence == 0 || there == null) {
                if (there != null) {
                    there.onMessage(message);
                }
                return;
            }
            refused++;
            switch (way) {
                case SAID -> at(from).onMessage(new SyncAck<>(to, 1, 1, sequence, List.of(), true));
                case UNSENDABLE -> at(from).unsendable(to, message);
                case SILENT, UNMADE -> {}
            }
        });
    }

    private DistroProtocol<String, Parts> at(NodeId id) {
        return requireNonNull(nodes.get(id), () -> "no node " + id);
    }

    /** Returns the number of a message that holds what cannot be read; 0 where it holds nothing like that. */
    private static long unreadable(DistroMessage<String, Parts> message) {
        Predicate<RecordUpdate<String, Parts>> bad =
                update -> !(update instanceof Reference) && update.toString().contains("unreadable");
        if (message instanceof Sync<String, Parts> sync) {
            return sync.updates().stream().anyMatch(bad) ? sync.sequence() : 0;
        }
        if (message instanceof BucketSync<String, Parts> buckets) {
            return buckets.parts().stream()
                            .map(BucketPart::updates)
                            .flatMap(List::stream)
                            .anyMatch(bad)
                    ? buckets.sequence()
                    : 0;
        }
        return 0;
    }

    private void publish(ClientId client, Parts data) {
        at(A).publish(client, ClientKind.CONNECTION, data, List.of("orders"));
    }

    private int shownOnB() {
        List<ClientId> shown = new ArrayList<>();
        at(B).forEachRecord(record -> shown.add(record.client()));
        return shown.size();
    }

    @ParameterizedTest
    @EnumSource
    void oneRecordThatCannotBeTakenHoldsUpNoOther(Way how) {
        start(how);

        for (int i = 0; i < 300; i++) {
            publish(new ClientId("before " + i), GOOD_DATA);
        }
        publish(BAD, BAD_DATA);
        for (int i = 0; i < 300; i++) {
            publish(new ClientId("after " + i), GOOD_DATA);
        }
        time.pass(Duration.ofSeconds(way.seconds));

        assertThat(shownOnB()).isEqualTo(600);
        assertThat(aside).containsExactly(BAD);
        assertThat(at(A).status().peers().get(0).setAside()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void aPeerKeepsTheLastGoodRecordDuringAQuarantine(Way how) {
        start(how);
        publish(BAD, GOOD_DATA);
        time.pass(Duration.ofSeconds(1));

        publish(BAD, BAD_DATA);
        time.pass(Duration.ofMinutes(2));
        DistroRecord<Parts> meanwhile = at(B).record(BAD);
        publish(BAD, Parts.of("orders", "down"));
        time.pass(Duration.ofMinutes(2));

        assertThat(meanwhile).isNotNull().extracting(DistroRecord::data).isEqualTo(GOOD_DATA);
        assertThat(at(B).record(BAD)).isNotNull().extracting(DistroRecord::data).isEqualTo(Parts.of("orders", "down"));
        assertThat(at(A).status().peers().get(0).setAside()).isZero();
    }

    /** Publishes a record that the peer cannot accept, and others until it is quarantined. */
    private void quarantine(ClientId client, ClientKind kind, Parts data) {
        at(A).publish(client, kind, data, List.of("orders"));
        awaitQuarantine();
    }

    private void awaitQuarantine() {
        for (int i = 0; i < 120 && setAside() == 0; i++) {
            publish(new ClientId("other " + i), GOOD_DATA);
            time.pass(Duration.ofSeconds(1));
        }
        assertThat(setAside()).isEqualTo(1);
    }

    private int setAside() {
        return at(A).status().peers().get(0).setAside();
    }

    @ParameterizedTest
    @EnumSource
    void theTombstoneOfAQuarantinedRecordIsSentAtOnce(Way how) {
        start(how);
        publish(BAD, GOOD_DATA);
        time.pass(Duration.ofSeconds(1));
        quarantine(BAD, ClientKind.CONNECTION, BAD_DATA);

        at(A).disconnected(BAD);
        time.pass(Duration.ofSeconds(1));

        assertThat(at(B).record(BAD)).isNull();
        assertThat(setAside()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aQuarantineEndsWhenAnotherMemberTakesTheClientOver(Way how) {
        start(how);
        quarantine(BAD, ClientKind.BEAT, BAD_DATA);

        at(B).publish(BAD, ClientKind.BEAT, GOOD_DATA, List.of("orders"));
        time.pass(Duration.ofSeconds(30));

        assertThat(at(A).record(BAD))
                .isNotNull()
                .extracting(DistroRecord::owner)
                .isEqualTo(B);
        assertThat(setAside()).isZero();
    }

    @Test
    void aRecordThatChangesItsOwnerWhileItIsIsolatedIsNotResentForever() {
        ClientId good = new ClientId("good");
        start(Way.SILENT, List.of(A, B, C));
        at(A).publish(BAD, ClientKind.BEAT, BAD_DATA, List.of("orders"));
        time.pass(Duration.ofSeconds(1));
        at(C).publish(BAD, ClientKind.BEAT, BAD_DATA, List.of("orders"));

        publish(good, GOOD_DATA);
        time.pass(Duration.ofMinutes(2));

        assertThat(at(A).record(BAD))
                .isNotNull()
                .extracting(DistroRecord::owner)
                .isEqualTo(C);
        assertThat(at(B).record(good)).isNotNull();
        assertThat(at(A).status().peers()).allMatch(peer -> peer.waiting() == 0 && peer.setAside() == 0);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "UNMADE")
    void theQuarantineOfATombstoneEndsWithTheTombstone(Way how) {
        ClientId client = new ClientId("unreadable");
        start(how);
        publish(client, GOOD_DATA);
        at(A).disconnected(client);
        awaitQuarantine();

        time.pass(Duration.ofHours(1));

        assertThat(at(A).known(client)).isNull();
        assertThat(setAside()).isZero();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SILENT")
    void retriesOfAQuarantinedRecordAreBounded(Way how) {
        start(how);
        publish(BAD, BAD_DATA);

        time.pass(Duration.ofMinutes(10));

        assertThat(refused).isLessThan(100);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SILENT")
    void aQuarantinedRecordDoesNotDelayAPeersReadiness(Way how) {
        way = how;
        nodes.put(A, node(A));
        at(A).start(List.of(A, B), List.of());
        time.pass(Duration.ofSeconds(10));
        publish(BAD, BAD_DATA);
        publish(new ClientId("good"), GOOD_DATA);

        nodes.put(B, node(B));
        at(B).start(List.of(A, B), List.of());
        time.pass(Duration.ofSeconds(8));

        assertThat(at(B).isReady()).isTrue();
        assertThat(shownOnB()).isEqualTo(1);
    }
}
