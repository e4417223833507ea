package io.registry.distro;

import io.registry.distro.Orphans.Orphan;
import io.registry.distro.Orphans.Why;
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
import io.registry.distro.model.Buckets;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.NodeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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
    private final Versioning stamps;
    private final Replica<K, D> replica;
    private final MemberTable members;
    private final Ownership<K, D> voices;
    private final Outbox<K, D> outbox;
    private final Receiver<K, D> receiver;
    private final Bootstrap<D> loading;
    private final GuardedListener<K, D> listener;
    private final Map<NodeId, PeerView<K, D>> views = new TreeMap<>();
    private List<NodeId> taking;
    private boolean leaving;
    private boolean running;

    /** Whether the digest timer runs. It stops when there are no peers. */
    private volatile boolean ticking;

    Peers(
            LocalNode<K, D> node,
            Versioning stamps,
            Replica<K, D> replica,
            MemberTable members,
            Ownership<K, D> voices,
            Outbox<K, D> outbox,
            Bootstrap<D> loading,
            GuardedListener<K, D> listener) {
        this.node = node;
        this.stamps = stamps;
        this.replica = replica;
        this.members = members;
        this.voices = voices;
        this.outbox = outbox;
        this.receiver = new Receiver<>(node, stamps, replica, voices, outbox, listener);
        this.loading = loading;
        this.listener = listener;
        this.taking = List.of(node.id());
    }

    void start(Collection<NodeId> configured) {
        loading.start(now());
        configure(configured);
        running = true;
        tick();
    }

    void stop() {
        running = false;
        members.others().forEach(outbox::close);
    }

    void leave() {
        leaving = true;
        chooseTaking();
        if (running) {
            members.others().forEach(this::sendDigest);
        }
    }

    /** Sets the members, and orphans the records of removed ones. */
    void configure(Collection<NodeId> configured) {
        for (NodeId gone : members.configure(configured, now())) {
            outbox.close(gone);
            views.remove(gone);
            receiver.forgetPieces(gone);
            voices.ownerSilent(gone, null);
        }
        for (NodeId other : members.others()) {
            views.computeIfAbsent(
                    other, id -> new PeerView<>(node.sync().ackTimeout().toMillis(), !loading.isReady()));
        }
        chooseTaking();
        if (running && !ticking) {
            tick();
        }
    }

    boolean isReady() {
        return loading.isReady();
    }

    /** Returns the node that should own a heartbeat client; this node if no other takes clients. */
    NodeId responsibleFor(String address) {
        return taking.size() == 1 ? taking.get(0) : Responsibility.among(taking, address);
    }

    boolean mayForget() {
        return voices.mayForget();
    }

    /** Whether the process paused and the node has not reloaded yet. Thread-safe. */
    boolean isBehind() {
        return ticking && loading.isBehind();
    }

    /** Reloads from the peers after a process pause, because the local records may be stale. */
    void lookWhetherStoodStill() {
        if (!running || !loading.hasStoodStill()) {
            return;
        }
        List<NodeId> up = members.others().stream().filter(members::isUp).toList();
        LOG.warn(
                "this process stood still, and asks those first that were up: millis={} members={}",
                node.ports().clock().standstill().millis(),
                up);
        loading.startAgain(now(), !up.isEmpty() && node.keeps(Rule.LOAD_AFTER_STANDSTILL));
        if (loading.isReady()) {
            listener.ready();
            return;
        }
        chooseTaking();
        for (NodeId peer : up) {
            sendDigest(peer);
            ask(peer, view(peer).loadAgain(now()));
        }
    }

    void onMessage(DistroMessage<K, D> message) {
        if (!running) {
            return;
        }
        lookWhetherStoodStill();
        NodeId from = message.sender();
        switch (members.heard(from, message.incarnation(), now())) {
            case STALE -> {
                return;
            }
            case RESTARTED -> {
                outbox.close(from);
                receiver.forgetPieces(from);
                voices.ownerRestarted(from, message.incarnation());
                opened(from);
            }
            case RETURNED -> {
                for (DistroRecord<D> record :
                        replica.living(each -> each.owner().equals(from))) {
                    Orphan mark = replica.orphan(record.client());
                    if (mark != null
                            && mark.why() == Why.OWNER_SILENT
                            && record.ownerIncarnation() == message.incarnation()) {
                        replica.spokenFor(record.client());
                    }
                }
                opened(from);
                outbox.tellOfTombstones(from);
            }
            case KNOWN -> {}
        }
        message.to(this);
    }

    /** Requests buckets from all members that are up, and returns those members. */
    List<NodeId> askAgain(Buckets buckets) {
        List<NodeId> asked = new ArrayList<>();
        for (Member member : members.pictures(now())) {
            if (running && member.up() && !buckets.isEmpty()) {
                ask(member.id(), buckets);
                asked.add(member.id());
            }
        }
        return asked;
    }

    @Override
    public void digest(Digest<K, D> digest) {
        NodeId from = digest.sender();
        stamps.heardClock(from, digest.clock());
        if (members.says(from, digest.state(), digest.leaving())) {
            chooseTaking();
            tellMember(from);
        }
        PeerView<K, D> view = view(from);
        Buckets ask = view.compare(digest, replica.sums(from, digest.incarnation()), now());
        if (!ask.isEmpty()) {
            ask(from, ask);
        }
        lookWhetherReady();
    }

    @Override
    public void resync(Resync<K, D> resync) {
        PeerSync<K, D> sync = outbox.to(resync.sender());
        if (sync != null) {
            sync.wants(resync.buckets(), resync.orphans() && node.keeps(Rule.ORPHANS_TO_LOADING));
        }
    }

    @Override
    public void bucketSync(BucketSync<K, D> sync) {
        NodeId from = sync.sender();
        PeerView<K, D> view = view(from);
        List<RecordRequest> wants = new ArrayList<>();
        sync.empty().forEach(bucket -> {
            omitted(from, sync.incarnation(), bucket, sync.asOf(), Collections.emptySet());
            view.empty(bucket, now());
        });
        for (BucketPart<K, D> part : sync.parts()) {
            Map<ClientId, Orphaned> orphans = new TreeMap<>();
            part.orphans().forEach(orphan -> orphans.put(orphan.client(), orphan));
            for (RecordUpdate<K, D> update : part.updates()) {
                Orphaned orphan = orphans.get(update.client());
                if (orphan == null) {
                    take(view, from, update, true, wants);
                } else if (isNews(update)) {
                    voices.hearOf(orphan);
                    take(view, from, update, true, wants);
                }
            }
            Set<ClientId> listed = view.arrived(part, now());
            if (listed != null) {
                omitted(from, sync.incarnation(), part.bucket(), part.asOf(), listed);
            }
        }
        acknowledge(from, sync.incarnation(), sync.sequence(), wants);
        lookWhetherReady();
    }

    @Override
    public void sync(Sync<K, D> sync) {
        PeerView<K, D> view = view(sync.sender());
        List<RecordRequest> wants = new ArrayList<>();
        for (RecordUpdate<K, D> update : sync.updates()) {
            take(view, sync.sender(), update, false, wants);
        }
        acknowledge(sync.sender(), sync.incarnation(), sync.sequence(), wants);
        lookWhetherReady();
    }

    @Override
    public void syncAck(SyncAck<K, D> ack) {
        PeerSync<K, D> sync = outbox.to(ack.sender());
        if (sync != null && ack.ofIncarnation() == node.incarnation()) {
            sync.acknowledged(ack);
        }
    }

    List<DistroStatus.Peer> pictures() {
        List<DistroStatus.Peer> pictures = new ArrayList<>();
        for (Member member : members.pictures(now())) {
            PeerView<K, D> view = view(member.id());
            PeerSync<K, D> sync = outbox.to(member.id());
            pictures.add(new DistroStatus.Peer(
                    member,
                    sync == null ? 0 : sync.waiting(),
                    sync == null ? 0 : sync.lagMillis(),
                    view.differing(),
                    view.differingMillis(now()),
                    view.toLoad(),
                    sync == null ? 0 : sync.setAside()));
        }
        return pictures;
    }

    NodeState state() {
        return loading.state(now());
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
        listener.guard(update.client(), () -> takeIn(view, from, update, ofBucket, wants));
    }

    private void takeIn(
            PeerView<K, D> view, NodeId from, RecordUpdate<K, D> update, boolean ofBucket, List<RecordRequest> wants) {
        RecordRequest want = receiver.take(from, update, ofBucket);
        if (want != null) {
            wants.add(want);
        }
        if (want != null
                && update instanceof Reference<K, D> mention
                && voices.speaksFor(from, mention.owner(), mention.ownerIncarnation())) {
            view.awaits(update.client());
        } else if (replica.store().known(update.client()) != null
                || (update instanceof Reference<K, D> mention && mention.setAside())) {
            view.came(update.client());
        }
    }

    private void omitted(NodeId owner, long ofIncarnation, int bucket, long asOf, Set<ClientId> listed) {
        if (!node.keeps(Rule.OMISSION)) {
            return;
        }
        for (DistroRecord<D> record : List.copyOf(replica.store().records(bucket))) {
            if (record.isOwnedBy(owner, ofIncarnation) && !listed.contains(record.client())) {
                listener.guard(record.client(), () -> receiver.omitted(record, asOf));
            }
        }
    }

    /** Whether to accept an orphan from a peer: only during loading, and only if its owner may not send it. */
    private boolean isNews(RecordUpdate<K, D> update) {
        if (loading.isReady()) {
            return false;
        }
        if (update instanceof Whole<K, D> whole) {
            DistroRecord<D> record = whole.record();
            return record.kind() == ClientKind.BEAT || !voices.isHeard(record.owner(), record.ownerIncarnation());
        }
        return update instanceof Reference<K, D> mention
                && !voices.isHeard(mention.owner(), mention.ownerIncarnation());
    }

    private void ask(NodeId peer, Buckets buckets) {
        node.ports().transport().send(peer, new Resync<>(node.id(), node.incarnation(), buckets, !loading.isReady()));
    }

    private void acknowledge(NodeId to, long ofIncarnation, long sequence, List<RecordRequest> wants) {
        node.ports()
                .transport()
                .send(to, new SyncAck<>(node.id(), node.incarnation(), ofIncarnation, sequence, wants, false));
    }

    private void opened(NodeId peer) {
        outbox.open(peer);
        view(peer).reset();
        chooseTaking();
        tellMember(peer);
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
        lookWhetherStoodStill();
        List<Member> downs = members.downs(now());
        for (Member down : downs) {
            outbox.close(down.id());
            view(down.id()).reset();
            receiver.forgetPieces(down.id());
            voices.ownerSilent(down.id(), down);
            chooseTaking();
            listener.memberChanged(down);
        }
        if (!downs.isEmpty()) {
            loadAgain();
        }
        voices.lookForMajority();
        lookWhetherReady();
        voices.forgetHearsay();
        members.others().forEach(this::sendDigest);
    }

    private void sendDigest(NodeId to) {
        node.ports()
                .transport()
                .send(
                        to,
                        new Digest<>(
                                node.id(),
                                node.incarnation(),
                                loading.state(now()),
                                leaving,
                                stamps.now(),
                                replica.sums(node.id(), node.incarnation()),
                                // Exclude all buckets after a pause, or peers would fetch records that ended during it.
                                loading.isAgain() ? Buckets.ALL : outbox.busy(to)));
    }

    private void lookWhetherReady() {
        if (loading.isReady()) {
            return;
        }
        List<Member> pictures = members.pictures(now());
        boolean allHeard = pictures.stream().allMatch(this::isHeardSinceLoading);
        if (!allHeard && loading.givesUpNow(now())) {
            loadAgain();
        }
        boolean settledPeer = pictures.stream().anyMatch(member -> member.up() && member.state() == NodeState.SETTLED);
        boolean loaded = pictures.stream()
                .filter(Member::up)
                .allMatch(member -> view(member.id()).isLoaded());
        for (SavedRecord<D> kept : loading.restoreNow(now(), allHeard, settledPeer)) {
            listener.guard(kept.record().client(), () -> restore(kept));
        }
        if (loading.readyNow(now(), allHeard, settledPeer, loaded || !node.keeps(Rule.LOAD_BEFORE_READY))) {
            chooseTaking();
            listener.ready();
            members.others().forEach(this::sendDigest);
        }
    }

    /** A member that was down before the pause is not awaited. */
    private boolean isHeardSinceLoading(Member member) {
        return member.up() ? member.silentMillis() <= now() - loading.startMillis() : loading.isAgain();
    }

    /**
     * Requests all buckets again after a member failed. Peers that answered before they noticed the failure did not
     * include its records as orphans.
     */
    private void loadAgain() {
        if (loading.isReady() || !node.keeps(Rule.ORPHANS_TO_LOADING)) {
            return;
        }
        for (Member member : members.pictures(now())) {
            if (member.up()) {
                ask(member.id(), view(member.id()).loadAgain(now()));
            }
        }
    }

    private void restore(SavedRecord<D> kept) {
        Duration lease = kept.lease();
        if (lease.isNegative() || lease.isZero() || kept.record().isTombstone() || !stamps.believe(kept.record())) {
            return;
        }
        long leaseMillis = Math.min(lease.toMillis(), node.config().ownerLease().toMillis());
        Orphan orphan = new Orphan(kept.record().client(), now() + leaseMillis, Why.RESTORED);
        replica.apply(kept.record(), null, Cause.RESTORED, orphan);
    }

    private void chooseTaking() {
        List<NodeId> nodes = new ArrayList<>();
        for (Member member : members.pictures(now())) {
            if (member.isTakingClients()) {
                nodes.add(member.id());
            }
        }
        if ((loading.isReady() && !leaving) || nodes.isEmpty()) {
            nodes.add(node.id());
        }
        taking = nodes;
    }

    private void tellMember(NodeId node) {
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
