package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.Orphans.Reason;
import io.registry.distro.member.Member;
import io.registry.distro.member.MemberTable;
import io.registry.distro.member.Responsibility;
import io.registry.distro.message.DistroMessage;
import io.registry.distro.message.DistroMessage.BucketPart;
import io.registry.distro.message.DistroMessage.BucketSync;
import io.registry.distro.message.DistroMessage.Digest;
import io.registry.distro.message.DistroMessage.Orphaned;
import io.registry.distro.message.DistroMessage.RecordRequest;
import io.registry.distro.message.DistroMessage.Resync;
import io.registry.distro.message.DistroMessage.Sync;
import io.registry.distro.message.DistroMessage.SyncAck;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.message.RecordUpdate.Reference;
import io.registry.distro.message.RecordUpdate.Whole;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.NodeState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends periodic digests, handles messages from peers, and reacts when a peer fails, returns or restarts.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class Peers<K, D> implements DistroMessage.Handler<K, D> {

    private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

    private final LocalNode<K, D> node;
    private final Versioning versioning;
    private final Replica<K, D> replica;
    private final MemberTable members;
    private final Ownership<K, D> ownership;
    private final Outbox<K, D> outbox;
    private final Takeovers<K, D> takeovers;
    private final DeferredEnds<K, D> ends;
    private final Receiver<K, D> receiver;
    private final Bootstrap bootstrap;
    private final SavedRecords<K, D> saved;
    private final GuardedListener<K, D> listener;
    private final Map<NodeId, PeerView<K, D>> views = new TreeMap<>();
    private List<NodeId> candidates;
    private boolean leaving;
    private boolean running;
    private int repeatedLoads;

    /** Whether the digest timer runs. It stops when there are no peers. */
    private volatile boolean ticking;

    Peers(
            LocalNode<K, D> node,
            Versioning versioning,
            Replica<K, D> replica,
            MemberTable members,
            Ownership<K, D> ownership,
            Outbox<K, D> outbox,
            Bootstrap bootstrap,
            GuardedListener<K, D> listener) {
        this.node = node;
        this.versioning = versioning;
        this.replica = replica;
        this.members = members;
        this.ownership = ownership;
        this.outbox = outbox;
        this.takeovers = new Takeovers<>(node, replica);
        this.ends = new DeferredEnds<>(node, replica, listener, bootstrap::isReady, this::isCatchingUp);
        this.receiver = new Receiver<>(node, versioning, replica, ownership, takeovers, ends, outbox, listener);
        this.bootstrap = bootstrap;
        this.saved = new SavedRecords<>(
                node, versioning, replica, members, ownership, bootstrap, listener, views, this::loadSinceDigest);
        this.listener = listener;
        this.candidates = List.of(node.id());
    }

    void start(Collection<NodeId> configured, Collection<SavedRecord<D>> records, long savedMillis) {
        saved.keep(records, savedMillis);
        bootstrap.start(now());
        configure(configured);
        running = true;
        tick();
    }

    void expectMajority(boolean expected) {
        bootstrap.expectMajority(expected);
        if (running) {
            checkReady();
        }
    }

    long savedMillis() {
        return saved.snapshotMillis();
    }

    void stop() {
        running = false;
        members.others().forEach(outbox::close);
    }

    void leave() {
        leaving = true;
        updateCandidates();
        if (running) {
            members.others().forEach(this::sendDigest);
        }
    }

    /** Sets the members, and orphans the records of removed ones. */
    void configure(Collection<NodeId> configured) {
        for (NodeId gone : members.configure(configured, now())) {
            outbox.close(gone);
            views.remove(gone);
            receiver.dropChunks(gone);
            ownership.ownerDown(gone, null);
        }
        for (NodeId other : members.others()) {
            if (!views.containsKey(other)) {
                views.put(other, new PeerView<>(node.sync().ackTimeout().toMillis(), !bootstrap.isReady()));
                bootstrap.moreToLoad();
            }
        }
        updateCandidates();
        if (running && !ticking) {
            tick();
        }
    }

    boolean isReady() {
        return bootstrap.isReady();
    }

    /** Returns the node that should own a heartbeat client; this node if no other takes clients. */
    NodeId responsibleFor(String address) {
        return candidates.size() == 1 ? candidates.get(0) : Responsibility.among(candidates, address);
    }

    /**
     * Returns the node that should get a heartbeat client's next call. That is the responsible one, unless it has only
     * just returned: the owner may not see it yet, and would then time the client out.
     */
    NodeId routeOf(ClientId client, String address) {
        NodeId responsible = responsibleFor(address);
        if (responsible.equals(node.id()) || ownership.isSeenByAll(responsible)) {
            return responsible;
        }
        // Also a tombstone, so that one clock orders a deregistration and the registration after it.
        DistroRecord<D> record = replica.store().known(client);
        if (record == null || replica.orphan(client) != null) {
            return responsible;
        }
        return candidates.contains(record.owner()) && ownership.isSeenByAll(record.owner())
                ? record.owner()
                : responsible;
    }

    boolean mayForget() {
        return ownership.mayForget();
    }

    /** Whether the process paused and the node has not reloaded yet. Thread-safe. */
    boolean isBehind() {
        return ticking && bootstrap.isBehind();
    }

    /** Reloads from the peers after a process pause, because the local records may be stale. */
    void checkForPause() {
        if (!running || !bootstrap.hasPaused()) {
            return;
        }
        List<NodeId> up = members.others().stream().filter(members::isUp).toList();
        LOG.warn(
                "process pause detected, reloading from members: millis={} members={}",
                node.ports().clock().standstill().millis(),
                up);
        bootstrap.startAgain(now(), !up.isEmpty() && node.isEnabled(Rule.LOAD_AFTER_STANDSTILL));
        if (bootstrap.isReady()) {
            listener.ready();
            return;
        }
        updateCandidates();
        for (NodeId peer : up) {
            sendDigest(peer);
            ask(peer, view(peer).loadAfterPause(now()));
        }
    }

    void onMessage(DistroMessage<K, D> message) {
        if (!running) {
            return;
        }
        checkForPause();
        NodeId from = message.sender();
        switch (members.onMessage(from, message.incarnation(), now())) {
            case STALE -> {
                return;
            }
            case RESTARTED -> {
                outbox.close(from);
                receiver.dropChunks(from);
                ownership.ownerRestarted(from, message.incarnation());
                opened(from);
            }
            case RETURNED -> {
                for (DistroRecord<D> record :
                        replica.living(each -> each.owner().equals(from))) {
                    Orphan mark = replica.orphan(record.client());
                    if (mark != null
                            && mark.reason() == Reason.OWNER_DOWN
                            && record.ownerIncarnation() == message.incarnation()) {
                        replica.clearOrphan(record.client());
                    }
                }
                opened(from);
                outbox.resendTombstones(from);
            }
            case KNOWN -> {}
        }
        ends.messageBegins();
        message.to(this);
    }

    /** Requests buckets from all members that are up, and returns those members. */
    List<NodeId> requestResync(Buckets buckets) {
        List<NodeId> asked = new ArrayList<>();
        for (Member member : members.snapshots(now())) {
            if (running && member.up() && !buckets.isEmpty()) {
                ask(member.id(), buckets, null);
                asked.add(member.id());
            }
        }
        return asked;
    }

    @Override
    public void digest(Digest<K, D> digest) {
        NodeId from = digest.sender();
        versioning.observeClock(from, digest.clock());
        PeerView<K, D> view = view(from);
        view.heard(digest);
        if (members.updateState(from, digest.state(), digest.leaving())) {
            updateCandidates();
            notifyMemberChanged(from);
        }
        // Before the comparison, which would request the same buckets.
        saved.review();
        Buckets ask = view.compare(digest, replica.sums(from, digest.incarnation()), now());
        if (!ask.isEmpty()) {
            ask(from, ask);
        }
        ends.release();
        checkReady();
    }

    @Override
    public void resync(Resync<K, D> resync) {
        PeerSync<K, D> sync = outbox.to(resync.sender());
        if (sync != null) {
            sync.wants(resync.buckets(), resync.orphans() && node.isEnabled(Rule.ORPHANS_TO_LOADING), resync.held());
        }
    }

    @Override
    public void bucketSync(BucketSync<K, D> sync) {
        NodeId from = sync.sender();
        PeerView<K, D> view = view(from);
        List<RecordRequest> wants = new ArrayList<>();
        sync.empty().forEach(bucket -> {
            omitted(from, sync.incarnation(), bucket, sync.asOf(), client -> false);
            view.empty(bucket, sync.asOf(), now());
        });
        Buckets again = Buckets.NONE;
        for (BucketPart<K, D> part : sync.parts()) {
            Map<ClientId, Orphaned> orphans = new TreeMap<>();
            part.orphans().forEach(orphan -> orphans.put(orphan.client(), orphan));
            for (RecordUpdate<K, D> update : part.updates()) {
                Orphaned orphan = orphans.get(update.client());
                if (orphan == null) {
                    take(view, from, update, true, wants);
                } else if (acceptsOrphan(from, update)) {
                    ownership.learnOrphan(orphan);
                    listener.guard(update.client(), () -> saved.listed(from, update));
                    take(view, from, update, true, wants);
                }
            }
            boolean shortened = part.heldSum() != 0;
            if (shortened
                    && part.heldSum() != replica.sums(from, sync.incarnation()).of(part.bucket())) {
                // The records have changed here since the request, so what was left out is not known.
                again = again.with(part.bucket());
                continue;
            }
            Set<ClientId> listed = view.arrived(part, now());
            if (listed != null) {
                // The checksum stands for all of the owner's records here but the orphans.
                omitted(
                        from,
                        sync.incarnation(),
                        part.bucket(),
                        part.asOf(),
                        client -> listed.contains(client) || (shortened && replica.orphan(client) == null));
            }
        }
        acknowledge(from, sync.incarnation(), sync.sequence(), wants);
        if (!again.isEmpty()) {
            ask(from, again);
        }
        checkReady();
    }

    @Override
    public void sync(Sync<K, D> sync) {
        PeerView<K, D> view = view(sync.sender());
        List<RecordRequest> wants = new ArrayList<>();
        for (RecordUpdate<K, D> update : sync.updates()) {
            take(view, sync.sender(), update, false, wants);
        }
        acknowledge(sync.sender(), sync.incarnation(), sync.sequence(), wants);
        checkReady();
    }

    @Override
    public void syncAck(SyncAck<K, D> ack) {
        PeerSync<K, D> sync = outbox.to(ack.sender());
        if (sync != null && ack.ofIncarnation() == node.incarnation()) {
            sync.acknowledged(ack);
        }
    }

    List<DistroStatus.Peer> snapshots() {
        List<DistroStatus.Peer> snapshots = new ArrayList<>();
        for (Member member : members.snapshots(now())) {
            PeerView<K, D> view = view(member.id());
            PeerSync<K, D> sync = outbox.to(member.id());
            snapshots.add(new DistroStatus.Peer(
                    member,
                    sync == null ? 0 : sync.waiting(),
                    sync == null ? 0 : sync.lagMillis(),
                    view.differing(),
                    view.differingMillis(now()),
                    view.toLoad(),
                    sync == null ? 0 : sync.setAside(),
                    sync == null ? 0 : sync.unansweredMillis()));
        }
        return snapshots;
    }

    NodeState state() {
        return bootstrap.state(now());
    }

    boolean isLeaving() {
        return leaving;
    }

    boolean seesMajority() {
        return members.seesMajority();
    }

    /** Applies an update. A failure affects neither other updates nor the acknowledgement. */
    private void take(
            PeerView<K, D> view, NodeId from, RecordUpdate<K, D> update, boolean ofBucket, List<RecordRequest> wants) {
        listener.guard(update.client(), () -> applyUpdate(view, from, update, ofBucket, wants));
    }

    private void applyUpdate(
            PeerView<K, D> view, NodeId from, RecordUpdate<K, D> update, boolean ofBucket, List<RecordRequest> wants) {
        RecordRequest request = receiver.take(from, update, ofBucket);
        if (request != null) {
            wants.add(request);
        }
        if (request != null
                && update instanceof Reference<K, D> reference
                && ownership.isOwner(from, reference.owner(), reference.ownerIncarnation())) {
            view.awaits(update.client(), update.version());
        } else if (request == null && !receiver.isIncomplete(update)) {
            view.came(update.client(), update.version());
        }
    }

    private void omitted(NodeId owner, long ofIncarnation, int bucket, long asOf, Predicate<ClientId> listed) {
        if (!node.isEnabled(Rule.OMISSION)) {
            return;
        }
        for (DistroRecord<D> record : List.copyOf(replica.store().records(bucket))) {
            if (record.isOwnedBy(owner, ofIncarnation) && !listed.test(record.client())) {
                listener.guard(record.client(), () -> receiver.omitted(record, asOf));
            }
        }
    }

    /** Whether to accept an orphan from a peer: only during a load, and only if its owner may not send it. */
    private boolean acceptsOrphan(NodeId from, RecordUpdate<K, D> update) {
        if ((bootstrap.isReady() && !saved.isGivingWay()) || saved.isOutdated(from)) {
            return false;
        }
        if (update instanceof Whole<K, D> whole) {
            DistroRecord<D> record = whole.record();
            return record.kind() == ClientKind.BEAT || !ownership.isOwnerUp(record.owner(), record.ownerIncarnation());
        }
        return update instanceof Reference<K, D> reference
                && !ownership.isOwnerUp(reference.owner(), reference.ownerIncarnation());
    }

    private void ask(NodeId peer, Buckets buckets) {
        ask(peer, buckets, replica.sums(peer, members.incarnation(peer)));
    }

    private void ask(NodeId peer, Buckets buckets, @Nullable BucketSums held) {
        // This node may have begun to give way when the reply arrives, and would take it for complete.
        boolean orphans = !bootstrap.isReady() || saved.mayGiveWay();
        node.ports().transport().send(peer, new Resync<>(node.id(), node.incarnation(), buckets, orphans, held));
    }

    private void loadSinceDigest(NodeId peer) {
        ask(peer, view(peer).loadSinceDigest(now()));
    }

    private void acknowledge(NodeId to, long ofIncarnation, long sequence, List<RecordRequest> wants) {
        node.ports()
                .transport()
                .send(to, new SyncAck<>(node.id(), node.incarnation(), ofIncarnation, sequence, wants, false, now()));
    }

    private void opened(NodeId peer) {
        outbox.open(peer);
        view(peer).reset();
        updateCandidates();
        notifyMemberChanged(peer);
        // Send at once, so that the two nodes need not wait for the next digest interval.
        sendDigest(peer);
    }

    /** Runs once per digest interval. */
    private void tick() {
        ticking = running && !members.others().isEmpty();
        if (ticking) {
            // Reschedule first, so that a failure below does not stop the timer.
            node.ports().timer().after(node.sync().digestInterval(), this::tick);
        }
        if (!running) {
            return;
        }
        checkForPause();
        List<Member> downs = members.downs(now());
        for (Member down : downs) {
            outbox.close(down.id());
            view(down.id()).reset();
            receiver.dropChunks(down.id());
            ownership.ownerDown(down.id(), down);
            updateCandidates();
            listener.memberChanged(down);
        }
        if (!downs.isEmpty()) {
            loadAgain();
        }
        ownership.checkMajority();
        checkReady();
        ownership.pruneReportedOrphans();
        takeovers.prune();
        ends.release();
        members.others().forEach(this::sendDigest);
    }

    private void sendDigest(NodeId to) {
        outbox.prune(to);
        node.ports()
                .transport()
                .send(
                        to,
                        new Digest<>(
                                node.id(),
                                node.incarnation(),
                                bootstrap.state(now()),
                                leaving,
                                versioning.now(),
                                replica.sums(node.id(), node.incarnation()),
                                // Exclude all buckets after a pause, or peers would fetch records that ended during it.
                                bootstrap.isReloading() ? Buckets.ALL : outbox.busy(to),
                                saved.announcedMillis()));
    }

    private void checkReady() {
        saved.review();
        if (bootstrap.isReady()) {
            return;
        }
        List<Member> snapshots = members.snapshots(now());
        List<Member> up = snapshots.stream().filter(Member::up).toList();
        for (Member member : up) {
            if (view(member.id()).mustLoadOnceMore()) {
                ask(member.id(), view(member.id()).loadOnceMore(now()));
            }
        }
        bootstrap.leftToLoad(
                views.values().stream().mapToLong(PeerView::leftToLoad).sum(), now());
        if (bootstrap.awaitsMajority(now(), 2 * (up.size() + 1) > snapshots.size() + 1)
                || (snapshots.stream().anyMatch(this::livesUnheard) && bootstrap.awaitsUnheard(now()))) {
            return;
        }
        boolean allPeersSeen = snapshots.stream().allMatch(this::isSeenSinceLoading);
        if (!allPeersSeen && bootstrap.givesUpNow(now())) {
            loadAgain();
        }
        boolean settledPeer =
                up.stream().anyMatch(member -> member.state() == NodeState.SETTLED && !saved.isOutdated(member.id()));
        boolean awaitsBetter = saved.awaitsBetter();
        boolean loaded = !awaitsBetter
                && up.stream().allMatch(member -> view(member.id()).isLoaded());
        if (!awaitsBetter && (allPeersSeen || bootstrap.hasWaited(now()))) {
            // Already now, so that the peers that are loading get them too.
            saved.restore();
        }
        if (bootstrap.readyNow(now(), allPeersSeen, settledPeer, loaded || !node.isEnabled(Rule.LOAD_BEFORE_READY))) {
            saved.restore();
            saved.review();
            updateCandidates();
            listener.ready();
            members.others().forEach(this::sendDigest);
        }
    }

    /** A member that is down counts only while another has just returned. Otherwise it is the one that is away. */
    private boolean isCatchingUp() {
        List<NodeId> up = members.others().stream().filter(members::isUp).toList();
        boolean awaitsMore = up.size() < views.size() && !up.stream().allMatch(ownership::isSeenByAll);
        return bootstrap.isReady()
                && (awaitsMore || !up.stream().allMatch(peer -> view(peer).isInStep()));
    }

    /** After a restart at another IP address, peers send to the former one until their DNS caches expire. */
    private boolean livesUnheard(Member member) {
        return !member.up() && node.ports().transport().isConnected(member.id());
    }

    /** A member that was down before the pause is not awaited. */
    private boolean isSeenSinceLoading(Member member) {
        return member.up() ? member.silentMillis() <= now() - bootstrap.startMillis() : bootstrap.isReloading();
    }

    /**
     * Requests all buckets again after a member failed. Peers that answered before they noticed the failure did not
     * include its records as orphans.
     */
    private void loadAgain() {
        if (bootstrap.isReady() || !node.isEnabled(Rule.ORPHANS_TO_LOADING)) {
            return;
        }
        // Bounded, or a member that keeps failing would keep this node unready for ever.
        if (repeatedLoads++ < views.size()) {
            bootstrap.moreToLoad();
        }
        for (Member member : members.snapshots(now())) {
            if (member.up()) {
                ask(member.id(), view(member.id()).loadAgain(now()));
            }
        }
    }

    private void updateCandidates() {
        List<NodeId> nodes = new ArrayList<>();
        for (Member member : members.snapshots(now())) {
            if (member.isTakingClients()) {
                nodes.add(member.id());
            }
        }
        if ((bootstrap.isReady() && !leaving) || nodes.isEmpty()) {
            nodes.add(node.id());
        }
        candidates = nodes;
    }

    private void notifyMemberChanged(NodeId node) {
        Member member = members.find(node, now());
        if (member != null) {
            listener.memberChanged(member);
        }
    }

    private PeerView<K, D> view(NodeId peer) {
        @Nullable PeerView<K, D> view = views.get(peer);
        if (view == null) {
            throw new IllegalStateException("no member: " + peer);
        }
        return view;
    }

    private long now() {
        return node.nowMillis();
    }
}
