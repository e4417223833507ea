package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.model.NodeId;
import io.registry.server.cluster.ClusterChanges;
import io.registry.server.cluster.ClusterMember;
import io.registry.server.cluster.Membership;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.storage.PrivateFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft log on Apache Ratis, for a standalone node or a cluster. A proposal completes once its entry is on disk on a
 * majority, applied locally and visible to readers.
 *
 * <p>A full or failing disk closes the log but does not end the process. Writes are rejected, reads use the applied
 * state, and reopening is retried until it succeeds.
 *
 * <p><b>Threading</b>: {@link #propose} from any thread; the blocking executor opens and reopens the log.
 */
public final class RaftLog implements PersistentLog {

    private static final Logger LOG = LoggerFactory.getLogger(RaftLog.class);

    private static final Duration REOPEN_DELAY = Duration.ofSeconds(2);

    /** The retry interval while the group is forming or this node is joining. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** The interval between checks that this node is still a member. */
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);

    /** Without a quorum, a member starts serving its local state after this time. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

    /** How old a member's state may be and still count as caught up. Outlasts an ordinary election. */
    private static final Duration STALENESS_MAX = Duration.ofSeconds(5);

    private static final String CLOSED = "the log of this node cannot be written at the moment; try again later";

    private final RaftConfig config;
    private final RegistryLoop loop;
    private final LongSupplier nanos;
    private final PersistentStore store;
    private final Consumer<PersistentChange> listener;
    private final ExecutorService blocking;
    private final ExecutorService peers;
    private final Consumer<String> unusable;
    private final DiskReserve disk;
    private final GroupMembership membership;
    private final @Nullable GroupParts group;
    private final CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();

    /** Null while the log is not open. */
    private volatile @Nullable OpenLog current;

    private volatile boolean closed;

    /**
     * Creates a closed log; {@link #start} opens it.
     *
     * @param listener receives each change on the event loop
     * @param blocking a serial executor for opening and closing files
     * @param peers runs blocking calls between members
     * @param unusable receives the reason for a fatal error that occurs after startup
     */
    public RaftLog(
            RaftConfig config,
            RegistryLoop loop,
            LongSupplier nanos,
            PersistentStore store,
            Consumer<PersistentChange> listener,
            ExecutorService blocking,
            ExecutorService peers,
            Consumer<String> unusable)
            throws IOException {
        this.config = config;
        this.loop = loop;
        this.nanos = nanos;
        this.store = store;
        this.listener = listener;
        this.blocking = blocking;
        this.peers = peers;
        this.unusable = unusable;
        this.disk = new DiskReserve(config.directory(), config.diskReserve());
        this.membership = new GroupMembership(config, loop);
        this.group = GroupParts.of(config, membership, new LocalLog(), loop, peers);
    }

    @Override
    public CompletableFuture<@Nullable Void> start() {
        blocking.execute(() -> attempt(() -> {
            PrivateFiles.makeDirectory(config.directory());
            GroupParts.checkDirectory(config);
            if (group == null) {
                open(membership.members());
                return;
            }
            group.open();
            if (membership.left()) {
                logRemoval();
                return;
            }
            var unused = loop.after(CATCH_UP_TIMEOUT, this::serveLocalState);
            form(group.group());
        }));
        return ready;
    }

    private interface Step {
        void run() throws IOException;
    }

    private void attempt(Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            Throwable cause = Refusal.root(e);
            if (!ready.completeExceptionally(cause)) {
                unusable.accept(String.valueOf(cause.getMessage()));
            }
        }
    }

    private void form(Group forming) throws IOException {
        if (closed) {
            return;
        }
        Optional<List<ClusterMember>> members = forming.form();
        if (members.isPresent()) {
            open(members.get());
        } else {
            later(RETRY_DELAY, () -> form(forming));
        }
    }

    private void later(Duration delay, Step step) {
        var unused = loop.after(delay, () -> {
            if (!closed) {
                blocking.execute(() -> attempt(step));
            }
        });
    }

    private void open(List<ClusterMember> members) throws IOException {
        OpenLog opening = new OpenLog();
        GroupTransport transport = group == null
                ? null
                : new GroupTransport(
                        group.group().clients,
                        PeerClients.socketAddress(config.self().raft()));
        if (transport != null) {
            transport.addMembers(members);
        }
        RaftMember opened = RaftMember.open(config, opening.machine, members, transport);
        current = opening;
        opening.member = opened;
        if (closed) {
            opened.close();
        } else if (opening.failed) {
            opening.end(opened);
        } else if (group != null) {
            new CatchUp(opening, opened, group.group(), membership, loop, peers).start();
            watch(group.joining(), opening, opened);
        }
    }

    /** Checks membership periodically until this log closes. */
    private void watch(Joining joining, OpenLog opened, RaftMember member) throws IOException {
        if (current != opened) {
            return;
        }
        switch (joining.check(member, opened.machine.isCaughtUp())) {
            case BEHIND -> later(RETRY_DELAY, () -> watch(joining, opened, member));
            case MEMBER -> later(WATCH_INTERVAL, () -> watch(joining, opened, member));
            case CLOSED -> opened.end(member);
            case LEFT -> {
                current = null;
                member.close();
                logRemoval();
            }
        }
    }

    private void logRemoval() {
        LOG.warn(
                "this node is no longer a member of the cluster: it is not ready and does not vote; stop it, or start it with"
                        + " an empty data directory and add it again: members={}",
                membership.members());
    }

    private void serveLocalState() {
        OpenLog open = current;
        if (!ready.isDone() && membership.includesSelf()) {
            LOG.warn("no majority of the members answers; serving local state: persistent instances may be out of"
                    + " date, and persistent writes are refused until it does");
            if (open != null) {
                open.machine.publish(false);
            }
            loop.post(() -> ready.complete(null));
        }
    }

    /** The log from one opening until it fails or closes. */
    private final class OpenLog implements StoreStateMachine.Events, CatchUp.Log {

        private final StoreStateMachine machine = new StoreStateMachine(store, loop, listener, this, disk);
        private final AtomicBoolean ended = new AtomicBoolean();
        private volatile @Nullable RaftMember member;
        private volatile boolean failed;
        private final AtomicLong caughtUpNanos = new AtomicLong(nanos());

        @Override
        public long nanos() {
            return nanos.getAsLong();
        }

        @Override
        public boolean isOpen() {
            return current == this && !closed;
        }

        @Override
        public void caughtUp(long asOfNanos) {
            caughtUpNanos.updateAndGet(before -> asOfNanos - before > 0 ? asOfNanos : before);
            if (!machine.isCaughtUp()) {
                machine.publish(true);
            }
            // A long replay ends stale; the next round follows at once.
            if (!ready.isDone() && (group == null || isCaughtUp())) {
                // Queued after the published changes, so that the service index is current when startup completes.
                loop.post(() -> ready.complete(null));
            }
        }

        private boolean isCaughtUp() {
            return machine.isCaughtUp() && nanos() - caughtUpNanos.get() < STALENESS_MAX.toNanos();
        }

        @Override
        public void leading() {
            caughtUp(nanos());
        }

        @Override
        public void leader(String id) {
            membership.leads(new NodeId(id));
            if (group != null) {
                LOG.info("Raft leader elected: member={}{}", id, leads() ? " (this node)" : "");
            }
        }

        @Override
        public void members(long index, List<ClusterMember> members) {
            membership.learnAnyway(index, members);
        }

        @Override
        public void logFailed(Throwable cause) {
            if (failed || closed) {
                return;
            }
            failed = true;
            LOG.error(
                    "the Raft log cannot be written; rejecting persistent writes until it recovers: cause={}",
                    cause.toString());
            RaftMember over = member;
            if (over != null) {
                end(over);
            }
        }

        /** Schedules one reopening, even if both the opening thread and the failure callback detect the failure. */
        private void end(RaftMember over) {
            if (ended.compareAndSet(false, true)) {
                current = null;
                reopenLater(over);
            }
        }

        @Override
        public void unusable(String why) {
            if (!ready.completeExceptionally(new UnusableLogException(why))) {
                unusable.accept(why);
            }
        }
    }

    private final class LocalLog implements Forwarding.Log {

        @Override
        public @Nullable RaftMember member() {
            return openMember();
        }

        @Override
        public CompletableFuture<@Nullable Void> visible(long index) {
            OpenLog open = current;
            // With a closed log this never completes, and the proposal times out.
            return open == null ? new CompletableFuture<>() : open.machine.applied(index);
        }
    }

    private @Nullable RaftMember openMember() {
        OpenLog open = current;
        return open == null ? null : open.member;
    }

    private void reopenLater(@Nullable RaftMember previous) {
        var unused = loop.after(REOPEN_DELAY, () -> blocking.execute(() -> reopen(previous)));
    }

    private void reopen(@Nullable RaftMember previous) {
        if (closed) {
            return;
        }
        try {
            if (previous != null) {
                previous.close();
            }
            if (!disk.hasRoom()) {
                reopenLater(null);
                return;
            }
            open(membership.members());
            LOG.info("Raft log reopened; accepting persistent writes");
        } catch (UnusableLogException e) {
            unusable.accept(e.getMessage());
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot reopen the Raft log, retrying in {}: cause={}", REOPEN_DELAY, e.toString());
            reopenLater(null);
        }
    }

    @Override
    public CompletionStage<@Nullable Void> propose(PersistentCommand command) {
        byte[] entry = CommandCodec.encode(command);
        if (entry.length > RaftSettings.COMMAND_BYTES_MAX) {
            throw new RegistryException(
                    ErrorCode.OVER_LIMIT,
                    "bytes of one change: " + entry.length + " (expected: at most " + RaftSettings.COMMAND_BYTES_MAX
                            + ")");
        }
        if (membership.left()) {
            throw new RegistryException(ErrorCode.NOT_READY, "this node is no longer a member of the cluster");
        }
        if (!disk.hasRoom()) {
            throw new RegistryException(ErrorCode.STORAGE, disk.refusal());
        }
        if (group != null) {
            return group.forwarding().propose(entry);
        }
        RaftMember open = openMember();
        if (open == null) {
            throw new RegistryException(ErrorCode.STORAGE, CLOSED);
        }
        try {
            return open.submit(entry).handle(Refusal::unlessDone);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(Refusal.of(e));
        }
    }

    /** Returns the local reason why writes are rejected, or null. Checks the disk but not the quorum. */
    public @Nullable String writeProblem() {
        if (!disk.hasRoom()) {
            return disk.refusal();
        }
        return openMember() == null && ready.isDone() && !membership.left() ? CLOSED : null;
    }

    /** Returns whether this member has caught up, so that data absent here was recently absent in the whole cluster. */
    public boolean isCaughtUp() {
        OpenLog open = current;
        return group == null || open != null && open.isCaughtUp();
    }

    RaftMember member() {
        RaftMember open = openMember();
        if (open == null) {
            throw new IllegalStateException("the log is not open");
        }
        return open;
    }

    /** Returns the committed membership. */
    public Membership membership() {
        return membership;
    }

    public ClusterChanges changes() {
        return group == null ? new NoChanges() : group.changes();
    }

    @Override
    public boolean leads() {
        return membership.leader().equals(Optional.of(membership.self()));
    }

    @Override
    public String describe() {
        String where = group == null
                ? "one member"
                : config.self().raft() + " among " + group.group().where();
        return where + ", in " + config.directory();
    }

    @Override
    public void close() {
        closed = true;
        RaftMember open = openMember();
        current = null;
        try {
            if (open != null) {
                open.close();
            }
            if (group != null) {
                group.close();
            }
        } catch (IOException e) {
            LOG.warn("failed to close the Raft log: cause={}", e.toString());
        }
    }

    /** Rejects membership changes on a standalone node. */
    private static final class NoChanges implements ClusterChanges {

        @Override
        public void add(String address) {
            throw refusal();
        }

        @Override
        public void remove(String member) {
            throw refusal();
        }

        private static RegistryException refusal() {
            return GroupChanges.illegal("this node is standalone (expected: a member of a cluster)");
        }
    }
}
