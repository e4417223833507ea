package io.registry.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.model.NodeId;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.ManualTime;
import io.registry.server.core.UnkeptLog;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.persistent.Drain;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemberSupportTest {

    private final ManualTime time = new ManualTime();
    private PeerCallException.@Nullable Reason failure;
    private boolean inUse;
    private int probes;

    private final MemberSupport support = new MemberSupport(
            "drains",
            new PeerCommand.ReadsDrains(),
            () -> inUse,
            new Pair(new NodeId("n1")),
            (peer, command, deadline) -> {
                probes++;
                return failure == null
                        ? CompletableFuture.completedFuture(PeerCommandCodec.encode(PeerReply.asked(0)))
                        : CompletableFuture.failedFuture(new PeerCallException(failure, "no"));
            });

    @Test
    void aDowngradedMemberIsNamedEvenAfterItGoesDown() {
        assertThat(support.all()).isCompleted();

        failure = PeerCallException.Reason.REFUSED;
        assertRefused();
        failure = PeerCallException.Reason.UNREACHED;
        assertRefused();
    }

    @Test
    void aMemberThatIsDownCountsOnlyIfItConfirmedEarlier() {
        failure = PeerCallException.Reason.UNREACHED;
        support.start(new RegistryLoop(time, 10));
        assertRefused();

        failure = null;
        probes = 0;
        time.advance(Duration.ofMinutes(5));
        assertThat(probes).isEqualTo(1);

        failure = PeerCallException.Reason.UNREACHED;
        assertThat(support.all()).isCompleted();
    }

    @Test
    void aFeatureInUseNeedsNoProbe() {
        inUse = true;

        assertThat(support.all()).isCompleted();
        assertThat(probes).isZero();
    }

    @Test
    void aDrainIsNotProposedWhileAMemberIsTooOld() {
        CoreFixture core = new CoreFixture();
        DrainOperator drains = new DrainOperator(
                core.services,
                new ClientCatalog(core.clients, core.services, core.store),
                new UnkeptLog(core.loop, core.store, core.services::changed, () -> true),
                core.time,
                support);
        failure = PeerCallException.Reason.REFUSED;

        var started = drains.start(new DrainOperator.OfAddress(new Drain.Address("127.0.0.7", 80)), 0);

        assertThatThrownBy(started.toCompletableFuture()::join)
                .cause()
                .hasMessageStartingWith("member 127.0.0.1:3")
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_READY));
        assertThat(core.store.state().drains()).isEmpty();
    }

    private void assertRefused() {
        assertThatThrownBy(support.all()::join)
                .hasRootCauseMessage(
                        "member 127.0.0.1:3 has not confirmed that it supports drains (expected: all members, of this version): no");
    }

    private record Pair(NodeId self) implements Membership {
        @Override
        public List<ClusterMember> members() {
            return List.of(
                    new ClusterMember(self, "127.0.0.1:1", "127.0.0.1:2", ""),
                    new ClusterMember(new NodeId("n2"), "127.0.0.1:3", "127.0.0.1:4", ""));
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.of(self);
        }

        @Override
        public void listen(Listener listener) {}
    }
}
