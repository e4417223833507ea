package io.registry.server.core.replication;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.DistroListener;
import io.registry.distro.DistroProtocol;
import io.registry.distro.SavedRecord;
import io.registry.distro.member.Member;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.Membership;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lifecycle of Distro replication: starts it once this node is a member, passes on membership changes, and signals
 * the end of the initial load.
 *
 * <p><b>Threading</b>: listener methods on the loop, the others on any thread.
 */
public final class Replication implements DistroListener<ServiceKey, ClientData> {

    private static final Logger LOG = LoggerFactory.getLogger(Replication.class);

    private static final Duration ACK_POLL_INTERVAL = Duration.ofMillis(20);

    private final RegistryLoop loop;
    private final Membership membership;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();
    private volatile Collection<SavedRecord<ClientData>> saved = List.of();
    private volatile long savedMillis;
    private volatile boolean started;

    public Replication(RegistryLoop loop, Membership membership, DistroProtocol<ServiceKey, ClientData> distro) {
        this.loop = loop;
        this.membership = membership;
        this.distro = distro;
    }

    /** Sets the records saved before a restart, and their {@link DistroProtocol#savedMillis}. Call before {@link #start}. */
    public void restore(Collection<SavedRecord<ClientData>> before, long millis) {
        saved = before;
        savedMillis = millis;
    }

    /** See {@link DistroProtocol#expectMajority}. */
    public void expectMajority(boolean expected) {
        loop.post(() -> distro.expectMajority(expected));
    }

    /** Starts replication as soon as this node is a member. Call once the peer transport is running. */
    public void start() {
        loop.post(() -> {
            membership.listen(members -> updateMembers());
            updateMembers();
        });
    }

    /** Whether Distro has taken over the saved records. */
    public boolean isStarted() {
        return started;
    }

    /** Blocks until the initial load is complete, and its events have reached the indexes that follow them. */
    public void awaitReady() {
        ready.join();
        CompletableFuture<@Nullable Void> nextTurn = new CompletableFuture<>();
        loop.post(() -> nextTurn.complete(null));
        nextTurn.join();
    }

    /** Completes on the loop, in the turn that finishes the initial load. */
    public CompletionStage<@Nullable Void> whenReady() {
        return ready;
    }

    /** Announces this node's shutdown to the other members. */
    public void leave() {
        loop.post(distro::leave);
    }

    /** Blocks until all live members have acknowledged the local changes; returns false on timeout. */
    public boolean awaitAcknowledged(Duration within) {
        // Do not use the loop's timer: a stuck loop may be the reason for the shutdown.
        CompletableFuture<Boolean> acknowledged =
                new CompletableFuture<Boolean>().completeOnTimeout(false, within.toMillis(), TimeUnit.MILLISECONDS);
        loop.post(() -> pollAcknowledged(acknowledged));
        return acknowledged.join();
    }

    /** Whether all live members have acknowledged the local changes. Call on the loop. */
    public boolean isAcknowledged() {
        return distro.status().peers().stream().noneMatch(peer -> peer.member().up() && peer.waiting() > 0);
    }

    private void pollAcknowledged(CompletableFuture<Boolean> acknowledged) {
        if (isAcknowledged()) {
            acknowledged.complete(true);
        } else if (!acknowledged.isDone()) {
            loop.after(ACK_POLL_INTERVAL, () -> pollAcknowledged(acknowledged));
        }
    }

    private void updateMembers() {
        List<NodeId> ids = membership.members().stream().map(ClusterMember::id).toList();
        boolean member = ids.contains(membership.self());
        if (started && !member) {
            // Removal is final: a node that rejoins has a new id.
            distro.stop();
        } else if (started) {
            distro.members(ids);
        } else if (member) {
            started = true;
            distro.start(ids, saved, savedMillis);
            saved = List.of();
        }
    }

    @Override
    public void changed(DistroChange<ServiceKey, ClientData> change) {}

    @Override
    public void ready() {
        ready.complete(null);
    }

    @Override
    public void setAside(NodeId peer, ClientId client) {
        LOG.error(
                "cannot replicate a record; the member keeps its old copy, retrying on change"
                        + " and periodically: member={} client={}",
                peer,
                client);
    }

    @Override
    public void memberChanged(Member member) {
        LOG.info(
                "member {}: node={} incarnation={} state={}{}",
                member.up() ? "up" : "down",
                member.id(),
                member.incarnation(),
                member.state(),
                member.leaving() ? " leaving" : "");
    }
}
