package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.model.NodeId;
import io.registry.server.core.event.Failures;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterChanges;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.Membership;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.persistent.BoundedLog;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.ConfigStep;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Staleness;
import io.registry.server.core.persistent.TrafficCommand;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.net.MemberHosts;
import io.registry.server.net.RateLimitedLog;
import io.registry.server.raft.disk.DiskBudget;
import io.registry.server.raft.disk.DiskSpaceCheck;
import io.registry.server.raft.disk.LogSizes;
import io.registry.server.raft.disk.UnusableLogException;
import io.registry.server.raft.port.RaftPortClients;
import io.registry.server.raft.port.Refusal;
import io.registry.server.storage.LogMark;
import io.registry.server.storage.PrivateFiles;
import java.io.IOException;
import java.io.SyncFailedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.util.FileUtils;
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
 * <p><b>Threading</b>: {@link #propose} from any thread; the blocking executor opens, watches and reopens the log.
 */
public final class RaftLog implements PersistentLog {

    private static final Logger LOG = LoggerFactory.getLogger(RaftLog.class);

    private static final Duration REOPEN_DELAY = Duration.ofSeconds(2);

    /** The retry interval while the group is forming or this node is joining. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** The interval between checks of the log, the disk and the membership. */
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);

    /** Short enough that the followers learn of a leader's slow disk before their writes time out. */
    private static final Duration SYNCS_INTERVAL = Duration.ofMillis(200);

    /** A starting member serves its local state once it has seen no leader for this time. */
    private static final Duration LEADERLESS_MAX = Duration.ofSeconds(30);

    private static final String CLOSED = "the log of this node cannot be written at the moment; try again later";

    private final RaftConfig config;
    private final RegistryLoop loop;
    private final LongSupplier nanos;
    private final PersistentStore store;
    private final Consumer<PersistentChange> listener;
    private final ExecutorService blocking;
    private final Executor peers;
    private final Executor steps;
    private final Consumer<String> unusable;
    private final LongConsumer syncNanos;
    private final LongAdder leaderChanges = new LongAdder();
    private final DiskBudget disk;
    private final DiskSpaceCheck admission;
    private final HistoryRoom historyRoom;
    private final LargeProposals large;
    private final LogContinuity continuity;
    private final GroupMembership membership;
    private final @Nullable GroupParts group;
    private final ClusterLevel levels;
    private final RateLimitedLog refusalLog;
    private final @Nullable ScaleDown scaleDown;
    private final CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();

    /** Null while the log is not open. */
    private volatile @Nullable OpenLog current;

    /** The latest opening, even if it has failed: its state can still be served. */
    private volatile @Nullable OpenLog latest;

    /** Whether a standalone node has applied its whole log once. */
    private volatile boolean loaded;

    private final long createdNanos;

    /** Since when this node is a member that sees no leader. On the blocking executor. */
    private long leaderlessSinceNanos;

    /** Whether another cluster has taken the place of this node's. Written on the blocking executor. */
    private volatile boolean superseded;

    private volatile boolean closed;
    private volatile boolean failed;

    /**
     * Creates a closed log; {@link #start} opens it.
     *
     * @param largeBytesMax the memory for large entries that wait for their commit
     * @param listener receives each change on the event loop
     * @param blocking a serial executor for opening and closing files
     * @param peers runs blocking calls between members
     * @param steps runs the steps of {@link #whenCurrent}
     * @param unusable receives the reason for a fatal error that occurs after startup
     * @param syncNanos receives the time of each sync of the log
     */
    public RaftLog(
            RaftConfig config,
            long largeBytesMax,
            HeldBack heldBack,
            LogMark mark,
            RegistryLoop loop,
            LongSupplier nanos,
            PersistentStore store,
            Consumer<PersistentChange> listener,
            ExecutorService blocking,
            ExecutorService peers,
            MemberHosts hosts,
            Executor steps,
            Consumer<String> unusable,
            LongConsumer syncNanos)
            throws IOException {
        this.config = config;
        this.large = new LargeProposals(
                largeBytesMax, () -> propose(BoundedLog.BARRIER), this::lacksLeader, loop, nanos, steps, heldBack);
        this.loop = loop;
        this.nanos = nanos;
        this.store = store;
        this.listener = listener;
        this.blocking = blocking;
        this.peers = peers;
        this.steps = steps;
        this.unusable = reason -> {
            failed = true;
            unusable.accept(reason);
        };
        this.syncNanos = syncNanos;
        this.disk = new DiskBudget(config.directory(), config.diskReserve(), store::bytes);
        this.admission = new DiskSpaceCheck(disk, store);
        this.createdNanos = nanos.getAsLong();
        this.refusalLog = new RateLimitedLog(nanos);
        this.leaderlessSinceNanos = createdNanos;
        this.continuity = new LogContinuity(config, mark, nanos);
        this.membership = new GroupMembership(config, loop);
        this.group = GroupParts.of(config, membership, new LocalLog(), mark, admission, hosts, loop, nanos, peers);
        this.levels = new ClusterLevel(group == null ? null : group.group(), membership, store, this::submit, peers);
        this.scaleDown = group == null ? null : group.scaleDown();
        this.historyRoom = new HistoryRoom(disk, store, this, () -> HistoryRoom.ask(group, membership, peers));
    }

    /** Throws if another running process is this member. Blocks; call before {@link #start} and before any port opens. */
    public void refuseClone() throws IOException {
        if (group != null) {
            group.clones().beforeStart(membership.known());
        }
    }

    @Override
    public CompletableFuture<@Nullable Void> start() {
        try {
            // Before anybody asks for the free space, which is 0 for a missing directory.
            PrivateFiles.makeDirectory(config.directory());
        } catch (IOException e) {
            ready.completeExceptionally(Refusal.root(e));
            return ready;
        }
        watchSyncsLater();
        blocking.execute(() -> attempt(() -> {
            GroupParts.checkDirectory(config);
            continuity.checkUnmarked(group != null && membership.includesSelf());
            if (group == null) {
                open(membership.members());
                watch(WATCH_INTERVAL);
                return;
            }
            group.open();
            if (membership.left()) {
                logRemoval();
                return;
            }
            form(group.group());
            group.catchUp().start();
            watch(WATCH_INTERVAL);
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
            if (!ready.completeExceptionally(cause) && !closed) {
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
        continuity.check(RaftMember.recover(RaftMember.directory(config)));
        OpenLog opening = new OpenLog();
        RaftProperties settings = RaftSettings.of(config);
        try {
            RaftMember.sync(RaftMember.directory(config));
        } catch (SyncFailedException e) {
            if (latest != null) {
                throw e;
            }
            // The start needs a state to serve. This opening only replays what is committed, and acknowledges nothing.
            opening.logFailed(e);
            settings = RaftSettings.withoutElections(config);
        }
        if (group != null) {
            group.group().foreignNodes.follow(opening.machine::lineage);
        }
        GroupTransport transport = group == null
                ? null
                : new GroupTransport(
                        group.group().clients,
                        RaftPortClients.socketAddress(config.self().raft()),
                        peers);
        if (transport != null) {
            transport.addMembers(members);
        }
        RaftMember opened = RaftMember.open(config, settings, opening.machine, members, transport, syncNanos);
        latest = opening;
        current = opening.failed ? null : opening;
        opening.member = opened;
        if (closed) {
            opened.close();
        } else if (opening.failed) {
            opening.end(opened);
        } else if (group != null) {
            group.catchUp().start();
        }
    }

    /** Runs until the log is closed for good, also while it is being reopened. */
    private void watch(Duration sinceErasure) throws IOException {
        if (closed || membership.left() && current == null) {
            return;
        }
        boolean settled = true;
        boolean erases = sinceErasure.compareTo(WATCH_INTERVAL) >= 0;
        OpenLog open = current;
        RaftMember member = open == null ? null : open.member;
        if (open != null && member != null) {
            open.machine.betweenSnapshots(historyRoom::check);
            open.machine.compactIfDue();
            if (erases) {
                open.machine.eraseIfDue(this);
            }
            open.keepVote(member);
            continuity.markIfDue(member);
            if (group != null) {
                settled = watchMembership(group, open, member);
            } else if (member.isClosed()) {
                open.closedItself();
            }
        }
        if (!ready.isDone() && cannotCatchUp()) {
            serveLocalState();
        }
        Duration delay = settled ? WATCH_INTERVAL : RETRY_DELAY;
        later(delay, () -> watch(erases ? delay : sinceErasure.plus(delay)));
    }

    /** Not on the blocking executor, which syncs too and so stalls with the disk. */
    private void watchSyncsLater() {
        var unused = loop.after(SYNCS_INTERVAL, () -> {
            try {
                if (!closed) {
                    peers.execute(this::watchSyncs);
                }
            } catch (RejectedExecutionException e) {
                // The pool is temporarily saturated.
                watchSyncsLater();
            }
        });
    }

    private void watchSyncs() {
        try {
            RaftMember member = openMember();
            if (member != null) {
                member.sampleSyncs(nanos.getAsLong());
                List<NodeId> successors = member.syncs().successors();
                if (group != null && !successors.isEmpty()) {
                    group.asLeader().yieldForDisk(member, successors::contains, "has stalled");
                }
            }
        } catch (IOException | RuntimeException e) {
            // Ratis throws either when the log is closed meanwhile.
            LOG.debug("the syncs of the log were not checked, retrying", e);
        } finally {
            watchSyncsLater();
        }
    }

    /** Returns false while this node is joining or looking for the leader. */
    private boolean watchMembership(GroupParts parts, OpenLog open, RaftMember member) throws IOException {
        Joining.State state = parts.joining().check(member, open.machine.isCaughtUp());
        superseded = parts.catchUp().isAhead()
                || parts.group().foreignNodes.holdMajority() && !parts.catchUp().seesLeader();
        switch (state) {
            case BEHIND -> {}
            case MEMBER -> {
                parts.identity().check(member);
                if (scaleDown != null) {
                    scaleDown.dropFormerState(member, config.directory());
                    scaleDown.removeVanished(member);
                }
                if (!disk.hasRoom()) {
                    parts.asLeader().yieldForDisk(member, any -> true, "has no room");
                }
            }
            case CLOSED -> open.closedItself();
            case LEFT -> {
                current = null;
                member.close();
                if (scaleDown == null) {
                    logRemoval();
                } else if (!parts.group().isStopping()) {
                    // A node keeps its id for as long as it runs.
                    throw new UnusableLogException(
                            "this node was removed from the cluster, and joins it as a new member at its next start");
                }
            }
            case STRANDED -> {
                LOG.warn(
                        "the cluster that this node waited to join has ended or been replaced; starting over: members={}",
                        membership.members());
                current = null;
                latest = null;
                member.close();
                continuity.reset();
                FileUtils.deleteFully(RaftMember.directory(config));
                membership.forget();
                parts.group().foreignNodes.forget();
                superseded = false;
                form(parts.group());
            }
        }
        return state != Joining.State.BEHIND;
    }

    private void logRemoval() {
        LOG.warn(
                "this node is no longer a member of the cluster: it is not ready and does not vote; stop it, or start it with"
                        + " a new data directory and add it again: members={}",
                membership.members());
    }

    /** Returns whether waiting any longer would not bring a later state. */
    private boolean cannotCatchUp() {
        if (group == null) {
            return current == null || !disk.fits(LogSizes.CHUNK_BYTES_MAX);
        }
        long now = nanos.getAsLong();
        // A member that half of the cluster refuses would serve apart from the others, and let a rollout go on.
        // If fewer refuse, the fault may be theirs.
        Map<String, String> refusals = refusals();
        boolean refused = !refusals.isEmpty()
                && 2 * refusals.size() >= membership.members().size();
        if (refused && refusalLog.tryAcquire()) {
            LOG.warn("not ready, because this member and others refuse each other: causes={}", refusals);
        }
        if (!membership.includesSelf() || group.catchUp().seesLeader() || refused) {
            leaderlessSinceNanos = now;
        }
        return superseded && membership.includesSelf() || now - leaderlessSinceNanos >= LEADERLESS_MAX.toNanos();
    }

    /** Completes the start with what the local log holds, once that is replayed. */
    private void serveLocalState() {
        OpenLog last = latest;
        RaftMember member = last == null ? null : last.member;
        if (last == null || member == null || !member.hasReplayed()) {
            return;
        }
        LOG.warn(
                "{}; serving local state: it may be out of date, and persistent writes are refused meanwhile",
                group == null ? "the Raft log cannot be written" : "no majority of the members answers");
        last.machine.publish(false);
        completeStart();
    }

    /** Only a member below the baseline fails the start: reads need no level, and the next write tries again. */
    private void initializeLevel() {
        var unused = levels.initialize().whenComplete((done, failure) -> {
            if (failure != null) {
                if (Failures.cause(failure) instanceof RegistryException e && e.code() == ErrorCode.ILLEGAL_STATE) {
                    ready.completeExceptionally(e);
                }
                LOG.debug("the feature level was not stored, retrying", failure);
            }
            completeStart();
        });
    }

    /** Queued after the published changes, so that the service index is current when the start completes. */
    private void completeStart() {
        loop.post(() -> ready.complete(null));
    }

    /** The log from one opening until it fails or closes. */
    private final class OpenLog implements StoreStateMachine.Events {

        private final StoreStateMachine machine = new StoreStateMachine(config, store, loop, listener, this, disk);
        private final AtomicBoolean ended = new AtomicBoolean();
        private volatile @Nullable RaftMember member;
        private volatile boolean failed;

        @Override
        public void leading() {
            if (group != null) {
                group.catchUp().start();
            } else if (machine.publish(true)) {
                loaded = true;
                initializeLevel();
            }
        }

        @Override
        public void leader(String id) {
            NodeId leader = new NodeId(id);
            membership.leads(leader, RaftLog.this::hasLeader);
            leaderChanges.increment();
            if (group != null) {
                LOG.info(
                        "Raft leader elected: member={}{}", id, leader.equals(membership.self()) ? " (this node)" : "");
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

        /** Reopening restores the term and vote that Ratis has failed to write. */
        private void keepVote(RaftMember of) {
            try {
                of.keepVote();
            } catch (IOException e) {
                logFailed(new IOException("term and vote are not stored", e));
            }
        }

        private void closedItself() {
            logFailed(new IOException("Ratis has closed it; an error before this line says why"));
        }

        /** Schedules one reopening, even if both the opening thread and the failure callback detect the failure. */
        private void end(RaftMember over) {
            if (ended.compareAndSet(false, true)) {
                // At once: if the leader repeated an entry whose sync has failed, Ratis would acknowledge it.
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

    private final class LocalLog implements Forwarding.Log, CatchUp.Log {

        @Override
        public @Nullable RaftMember member() {
            return openMember();
        }

        @Override
        public CompletableFuture<CommandResult> visible(long index) {
            OpenLog open = current;
            // With a closed log this never completes, and the proposal times out.
            return open == null
                    ? new CompletableFuture<>()
                    : open.machine.applied(index).thenApply(applied -> open.machine.result(index));
        }

        @Override
        public boolean isStopped() {
            return closed || membership.left();
        }

        @Override
        public void caughtUp() {
            // A long replay ends stale; the next round follows at once.
            if (staleness().isCurrent() && !(ready.isDone() && levels.allows(FeatureLevel.BASELINE))) {
                initializeLevel();
            }
        }
    }

    private @Nullable RaftMember openMember() {
        OpenLog open = current;
        return open == null ? null : open.member;
    }

    private boolean lacksLeader() {
        RaftMember open = openMember();
        return group != null && open != null && !open.hasLeader();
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
            // Below the reserve too: only an open log can be compacted.
            if (!disk.fits(LogSizes.CHUNK_BYTES_MAX)) {
                reopenLater(null);
                return;
            }
            open(membership.members());
            LOG.info("Raft log reopened");
        } catch (UnusableLogException e) {
            unusable.accept(e.getMessage());
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot reopen the Raft log, retrying in {}: cause={}", REOPEN_DELAY, e.toString());
            reopenLater(null);
        }
    }

    @Override
    public CompletionStage<CommandResult> propose(PersistentCommand command) {
        return propose(command, entries(command));
    }

    private CompletionStage<CommandResult> propose(PersistentCommand command, List<ConfigKey> ordered) {
        byte[] entry = CommandCodec.encode(command);
        int bytesMax = LogSizes.ENTRY_BYTES_MAX - LogSizes.HEADER_BYTES;
        if (entry.length > bytesMax) {
            throw Fault.CHANGE_TOO_LARGE.error(
                    "bytes of one change: " + entry.length + " (expected: at most " + bytesMax + ")", bytesMax);
        }
        if (membership.left()) {
            throw noLongerMember();
        }
        if (superseded) {
            throw Refusal.superseded();
        }
        admission.check(entry);
        int level = command.featureLevel();
        // A drain of many addresses is large too, and must not depend on what others publish.
        return command instanceof TrafficCommand
                ? submit(entry, level)
                : large.admit(origin(command), ordered, entry.length, () -> submit(entry, level));
    }

    @Override
    public CompletionStage<CommandResult> inOrder(PersistentCommand command, Decision decision) {
        return large.inOrder(origin(command), entries(command), () -> decision.make(() -> propose(command, List.of())));
    }

    /** Returns the caller as far as the history records it, which has no protocol. */
    private static @Nullable Origin origin(PersistentCommand command) {
        return command instanceof ConfigCommand.Versioned write
                ? Origin.of(Origin.Protocol.HTTP, write.context().address())
                        .as(write.context().user())
                : null;
    }

    /** A rewind names none, and needs no order: it fails if the namespace has changed. */
    private static List<ConfigKey> entries(PersistentCommand command) {
        if (command instanceof ConfigCommand.ChangeConfigs set) {
            return set.steps().stream().map(ConfigStep::key).toList();
        }
        return command instanceof ConfigCommand.OfEntry write ? List.of(write.key()) : List.of();
    }

    private CompletionStage<CommandResult> submit(byte[] entry, int level) {
        // Another member may just have finalized the upgrade.
        return levels.allows(level)
                ? submit(entry)
                : catchUp().thenCompose(current -> levels.require(level)).thenCompose(allowed -> submit(entry));
    }

    private CompletionStage<CommandResult> submit(byte[] entry) {
        if (group != null) {
            return group.forwarding().propose(entry);
        }
        RaftMember open = openMember();
        if (open == null) {
            throw new RegistryException(ErrorCode.STORAGE, CLOSED);
        }
        try {
            return open.submit(entry).handle(Refusal::unlessDone).thenApply(open.machine()::result);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(Refusal.of(e));
        }
    }

    @Override
    public <T extends @Nullable Object> CompletionStage<T> whenCurrent(Supplier<CompletionStage<T>> step) {
        if (group == null) {
            return loaded
                    ? step.get()
                    : CompletableFuture.failedFuture(new RegistryException(ErrorCode.STORAGE, CLOSED));
        }
        if (membership.left()) {
            return CompletableFuture.failedFuture(noLongerMember());
        }
        return group.catchUp().current().thenComposeAsync(current -> step.get(), steps);
    }

    private static RegistryException noLongerMember() {
        return Fault.REMOVED_MEMBER.error("this node is no longer a member of the cluster");
    }

    @Override
    public int featureLevel() {
        return levels.committed();
    }

    /** Raises the feature level to this server's, and completes with it; see {@link ClusterLevel#finalizeUpgrade}. */
    public CompletionStage<Integer> finalizeUpgrade() {
        return catchUp().thenCompose(current -> levels.finalizeUpgrade()).thenApply(done -> featureLevel());
    }

    @Override
    public long historyBytesMax() {
        return historyRoom.bytesMax();
    }

    /** Returns the local reason why writes are rejected, or null. Checks the disk but not the quorum. */
    public @Nullable String writeProblem() {
        if (!disk.hasRoom()) {
            return disk.refusal();
        }
        return openMember() == null && ready.isDone() && !membership.left() ? CLOSED : null;
    }

    /** Returns whether entries have been waiting for this node's disk for longer than a write may take. Does not block. */
    public boolean isDiskStalled() {
        RaftMember member = openMember();
        return member != null && member.syncs().isStalled();
    }

    @Override
    public Staleness staleness() {
        if (group != null) {
            Staleness staleness = group.catchUp().staleness();
            return superseded ? new Staleness(staleness.age(), Staleness.State.SUPERSEDED) : staleness;
        }
        return loaded
                ? Staleness.NONE
                : new Staleness(Duration.ofNanos(nanos.getAsLong() - createdNanos), Staleness.State.UNCONFIRMED);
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

    /** Returns the HTTP addresses of the nodes of other clusters that this one has recently met. */
    public List<String> foreignNodes() {
        return group == null ? List.of() : group.group().foreignNodes.addresses();
    }

    /**
     * Returns the members with which no handshake succeeds, for a secret or a certificate: the causes by HTTP address.
     * Empty while there is a leader, because only a member without one calls all others. Anybody at a member's address can
     * refuse, so this must not end the service of a member.
     */
    public Map<String, String> refusals() {
        Map<String, String> causes = new TreeMap<>();
        if (group != null && !group.catchUp().seesLeader()) {
            for (ClusterMember member : membership.others()) {
                String cause = group.group().clients.to(member.raft()).refusal();
                if (cause != null) {
                    causes.put(member.http(), cause);
                }
            }
        }
        return causes;
    }

    public ClusterChanges changes() {
        return group == null ? new NoChanges() : group.changes();
    }

    /** Begins the stop of this node. Call {@link #leaveIfScaledDown} once its clients have left. */
    public void announceStop() {
        if (scaleDown != null) {
            scaleDown.announceStop();
        } else if (group != null) {
            group.group().announceStop();
        }
    }

    /** Call after {@link #announceStop}. In a StatefulSet, blocks for as long as the majority needs this member. */
    public void awaitDispensable() {
        if (group == null || scaleDown == null) {
            return;
        }
        group.guard().await(() -> {
            RaftMember member = openMember();
            return !failed && member != null && member.machine().isCaughtUp();
        });
        // The members may have changed meanwhile.
        scaleDown.announceStop();
    }

    /**
     * If this member leads, hands over to one that keeps running. Blocks until the successor has decided all entries that
     * this member took. After a failure the others elect a leader by themselves.
     */
    public void handOver() {
        RaftMember member = openMember();
        try {
            if (group != null
                    && member != null
                    && member.leads()
                    && group.asLeader().yieldBeforeStop(member)) {
                group.catchUp().current().join();
            }
        } catch (IOException | RegistryException | CompletionException e) {
            LOG.warn(
                    "no successor has taken the lead, continuing the shutdown: cause={}",
                    Refusal.root(e).getMessage());
        }
    }

    /** Completes when the cluster of a StatefulSet can do without this node, which may be never. Blocks briefly. */
    public CompletableFuture<@Nullable Void> leaveIfScaledDown() {
        return scaleDown == null ? CompletableFuture.completedFuture(null) : scaleDown.leave();
    }

    @Override
    public boolean leads() {
        if (group == null) {
            return membership.leader().isPresent();
        }
        RaftMember member = openMember();
        return member != null && member.leadsMajority();
    }

    private boolean hasLeader() {
        RaftMember member = openMember();
        return group == null || (member != null && member.hasLeader());
    }

    /** Returns how often this node has learned of a newly elected leader, including the first. */
    public long leaderChanges() {
        return leaderChanges.sum();
    }

    /** Returns what keeps this node from forming its cluster, while it knows no members. */
    public String waitingFor() {
        return group == null ? "" : group.group().waitingFor();
    }

    @Override
    public String describe() {
        if (group == null) {
            return "one member, in " + config.directory();
        }
        List<String> members =
                membership.members().stream().map(ClusterMember::http).toList();
        String among = members.isEmpty() ? group.group().where() : String.join(", ", members);
        return config.self().raft() + " among " + among + ", in " + config.directory();
    }

    @Override
    public void close() {
        closed = true;
        // Also one that has failed and waits to be reopened.
        OpenLog last = latest;
        RaftMember open = last == null ? null : last.member;
        current = null;
        try {
            if (open != null) {
                open.close();
                continuity.markNow(open);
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
            return Fault.STANDALONE.error("this node is standalone (expected: a member of a cluster)");
        }
    }
}
