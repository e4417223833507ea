package io.registry.server.raft;

import io.registry.distro.model.NodeId;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.raft.disk.Compaction;
import io.registry.server.raft.disk.DiskBudget;
import io.registry.server.raft.disk.LogErasure;
import io.registry.server.raft.disk.SnapshotFiles;
import io.registry.server.raft.port.Lineage;
import io.registry.server.raft.port.Refusal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries. During replay it builds a private store while readers keep the previous state; {@link
 * #publish} then swaps the state atomically. After that, commands update the shared store and the listener receives
 * their changes on the event loop.
 *
 * <p><b>Threading</b>: Ratis calls in on its apply thread; {@link #publish} from any thread. The lock prevents
 * publishing between applying a command and delivering its change.
 */
final class StoreStateMachine extends BaseStateMachine {

    interface Events {

        /** This member is the leader and has applied all committed entries. */
        void leading();

        /** A leader was elected. */
        void leader(String id);

        /** A member list was committed at this index. */
        void members(long index, List<ClusterMember> members);

        /** The log cannot be written any more. */
        void logFailed(Throwable cause);

        /** The log has content that this server cannot apply. */
        void unusable(String why);
    }

    /** Longer than any caller waits. It keeps a member that applies nothing from collecting waiters. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private final PersistentStore shared;
    private final RegistryLoop loop;
    private final Consumer<PersistentChange> listener;
    private final Events events;
    private final DiskBudget disk;
    private final SnapshotFiles files;
    private final Compaction compaction;
    private final CompactedLog compacted = new CompactedLog();
    private final LogErasure erasure;
    private final RecentResults results = new RecentResults();
    private final ReentrantLock applying = new ReentrantLock();

    /** Keeps {@link #publish} from the private store while that is empty. Taken before {@link #applying}. */
    private final ReentrantLock loading = new ReentrantLock();

    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>();
    private volatile PersistentStore target = new PersistentStore();

    /** The sum of the applied entries. Guarded by the lock. */
    private long logBytes;

    /** Whether all entries committed before the log was opened are applied. Written under the lock. */
    private volatile boolean caughtUp;

    /** Set at an undecodable entry, or if the state is lost. After it, nothing is applied, published or compacted into a snapshot. */
    private volatile boolean halted;

    /** The index of the latest purge, or of a snapshot that may include one. Written under the lock. */
    private volatile long purgeIndex;

    /** Written under the lock. */
    private volatile Lineage lineage = Lineage.UNKNOWN;

    private record Waiter(long index, CompletableFuture<TermIndex> future) implements Comparable<Waiter> {
        @Override
        public int compareTo(Waiter other) {
            return Long.compare(index, other.index);
        }
    }

    StoreStateMachine(
            RaftConfig config,
            PersistentStore shared,
            RegistryLoop loop,
            Consumer<PersistentChange> listener,
            Events events,
            DiskBudget disk) {
        this.shared = shared;
        this.loop = loop;
        this.listener = listener;
        this.events = events;
        this.disk = disk;
        this.files = new SnapshotFiles(RaftMember.directory(config));
        this.compaction = new Compaction(files, disk, config.entriesPerSnapshot(), compacted);
        this.erasure = new LogErasure(RaftMember.directory(config), files, compaction);
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            files.storage().init(storage);
                            load();
                        },
                        IOException.class);
    }

    /** Called after Ratis has installed a snapshot from the leader. */
    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().transition(LifeCycle.State.STARTING);
        files.installed();
        load();
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    /** Called when the leader's snapshot has arrived whole, before Ratis installs it. After a failure the leader sends it again. */
    @Override
    public void pause() {
        compaction.exclusively(() -> {
            try {
                compacted.checkSettled();
                files.syncTransfers();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            // Still paused if the installation before has failed.
            if (getLifeCycleState() != LifeCycle.State.PAUSED) {
                getLifeCycle().transition(LifeCycle.State.PAUSING);
                getLifeCycle().transition(LifeCycle.State.PAUSED);
            }
        });
    }

    /** Makes room for a snapshot of the leader, or throws if it does not fit. */
    void beginTransfer(long bytes) throws IOException {
        files.discardTransfers();
        if (!disk.fits(bytes)) {
            throw new IOException("no room on the disk for a snapshot of " + bytes + " bytes");
        }
    }

    /** Call about once a second, not on the event loop. */
    void compactIfDue() {
        compaction.whenDue();
    }

    /** Call once a second, not on the event loop. Its pauses and timeouts count these calls. */
    void eraseIfDue(PersistentLog log) {
        Compaction.Position now = compacted.position();
        if (now != null) {
            erasure.step(now, purgeIndex, log);
        }
    }

    /** Call once the log is open, and before this member takes part in an election. */
    void readLineage() {
        // A compaction during the replay would delete the segments under the reader.
        compaction.exclusively(() -> {
            SingleFileSnapshotInfo snapshot = files.storage().getLatestSnapshot();
            applying.lock();
            try {
                lineage = Lineage.read(division().getRaftLog(), snapshot == null ? null : snapshot.getTermIndex());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                applying.unlock();
            }
        });
    }

    Lineage lineage() {
        return lineage;
    }

    private RaftServer.Division division() throws IOException {
        return getServer().join().getDivision(getGroupId());
    }

    /** Runs a step while no snapshot is being written. Blocks. */
    void betweenSnapshots(Runnable step) {
        compaction.exclusively(step);
    }

    private void load() throws IOException {
        SingleFileSnapshotInfo snapshot = files.storage().getLatestSnapshot();
        if (snapshot == null) {
            return;
        }
        if (!loadInPlaceOfPrivateState(snapshot)) {
            restore(snapshot);
        }
    }

    /** Drops a state that has no readers first, so that the heap need not hold two. Returns false if it is published. */
    private boolean loadInPlaceOfPrivateState(SingleFileSnapshotInfo snapshot) throws IOException {
        loading.lock();
        try {
            if (target == shared) {
                return false;
            }
            target = new PersistentStore();
            restore(snapshot);
            return true;
        } catch (IOException | RuntimeException e) {
            halted = true;
            throw e;
        } finally {
            loading.unlock();
        }
    }

    private void restore(SingleFileSnapshotInfo snapshot) throws IOException {
        PersistentState state = SnapshotFiles.read(snapshot);
        applying.lock();
        try {
            deliver(target.restore(state));
            setLastAppliedTermIndex(snapshot.getTermIndex());
            purgeIndex = snapshot.getIndex();
            lineage = Lineage.UNKNOWN.plus(snapshot.getTermIndex());
            results.skipTo(snapshot.getIndex());
            compaction.covered(position());
            completeWaiters();
        } finally {
            applying.unlock();
        }
    }

    /**
     * Makes the loaded state visible to readers. Later calls can only mark it as caught up.
     *
     * @param whole whether all committed entries are applied; otherwise the following entries also count as replayed
     * @return false if an entry was not understood, so that the state is no longer updated
     */
    boolean publish(boolean whole) {
        loading.lock();
        applying.lock();
        try {
            if (target != shared && !halted) {
                List<PersistentChange> changes = shared.restore(target.state());
                target = shared;
                deliver(changes);
            }
            if (whole) {
                // Set last, so that a reader that sees the flag also sees the state.
                caughtUp = true;
            }
            return !halted;
        } finally {
            applying.unlock();
            loading.unlock();
        }
    }

    private void deliver(List<PersistentChange> changes) {
        if (target == shared && !changes.isEmpty()) {
            loop.post(() -> changes.forEach(this::notifyListener));
        }
    }

    /** Returns whether readers see a state that has caught up and is still being updated. Thread-safe. */
    boolean isCaughtUp() {
        return caughtUp && !halted;
    }

    /**
     * A listener failure is a bug, but must not block other changes or the proposal's future: Ratis would stop applying
     * entries and hang on shutdown.
     */
    private void notifyListener(PersistentChange change) {
        try {
            listener.accept(change);
        } catch (RuntimeException | StackOverflowError e) {
            loop.post(() -> {
                // The event loop logs and counts it.
                throw e;
            });
        }
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        Submission.appending(transaction);
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        CompletableFuture<Message> delivered = new CompletableFuture<>();
        if (halted) {
            delivered.completeExceptionally(new IllegalStateException("an entry before this one is not understood"));
            return delivered;
        }
        PersistentCommand command;
        try {
            command = command(entry);
        } catch (DecodeException e) {
            // Do not throw: on shutdown Ratis would retry the committed entry forever.
            delivered.completeExceptionally(e);
            return delivered;
        }
        Compaction.Position position;
        applying.lock();
        try {
            PersistentStore.Applied applied = target.apply(command);
            results.add(entry.getIndex(), applied.result());
            if (command instanceof ConfigCommand.PurgeHistory) {
                purgeIndex = entry.getIndex();
            }
            lineage = lineage.plus(entry);
            logBytes += entry.getSerializedSize();
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            position = position();
            if (target == shared) {
                PersistentChange change =
                        caughtUp ? applied.change() : applied.change().asRestored();
                loop.post(() -> {
                    notifyListener(change);
                    // Complete only after the events caused by this change have been delivered.
                    loop.post(() -> delivered.complete(Message.EMPTY));
                });
            } else {
                delivered.complete(Message.EMPTY);
            }
            completeWaiters();
        } finally {
            applying.unlock();
        }
        compaction.whenOverdue(position);
        return delivered;
    }

    /** The caller holds the lock. */
    private Compaction.Position position() {
        PersistentState state = target.state();
        return new Compaction.Position(
                getLastAppliedTermIndex(),
                state,
                target.bytes() + state.history().bytes(),
                logBytes);
    }

    /** Returns the result of the applied command at an index, or throws if a snapshot has replaced it. */
    CommandResult result(long index) {
        applying.lock();
        try {
            CommandResult result = results.get(index);
            if (result == null) {
                throw Refusal.resultUnknown();
            }
            return result;
        } finally {
            applying.unlock();
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        if (halted) {
            return;
        }
        applying.lock();
        try {
            super.notifyTermIndexUpdated(term, index);
            lineage = lineage.plus(TermIndex.valueOf(term, index));
            completeWaiters();
        } finally {
            applying.unlock();
        }
    }

    /**
     * Completes on the event loop once the index is applied and the listener has received its change. Fails if that
     * takes longer than {@link #WAIT_MAX}.
     */
    CompletableFuture<@Nullable Void> applied(long index) {
        return reached(index).thenAccept(position -> {});
    }

    /** As {@link #applied}, with the first applied position at or after the index since this call. */
    CompletableFuture<TermIndex> reached(long index) {
        CompletableFuture<TermIndex> future = new CompletableFuture<>();
        Waiter waiter = new Waiter(index, future);
        applying.lock();
        try {
            waiters.add(waiter);
            completeWaiters();
        } finally {
            applying.unlock();
        }
        return future.orTimeout(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS).exceptionally(late -> {
            applying.lock();
            try {
                waiters.remove(waiter);
            } finally {
                applying.unlock();
            }
            throw Refusal.unknown();
        });
    }

    /** The caller holds the lock. */
    private void completeWaiters() {
        TermIndex applied = getLastAppliedTermIndex();
        for (Waiter next = waiters.peek(); next != null && next.index <= applied.getIndex(); next = waiters.peek()) {
            CompletableFuture<TermIndex> future = next.future;
            waiters.poll();
            loop.post(() -> future.complete(applied));
        }
    }

    private PersistentCommand command(LogEntryProto entry) {
        try {
            return CommandCodec.decode(
                    entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
        } catch (DecodeException e) {
            halted = true;
            events.unusable("entry " + entry.getIndex() + " of the log is not understood: " + e.getMessage()
                    + "; start a server of the version that has written it");
            throw e;
        }
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
        events.leader(leader.toString());
    }

    @Override
    public void notifyLeaderReady() {
        events.leading();
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        if (configuration.getOldPeersCount() > 0) {
            // Joint consensus: the change is incomplete and may still fail.
            return;
        }
        events.members(
                index,
                configuration.getPeersList().stream()
                        .map(peer -> new ClusterMember(
                                new NodeId(peer.getId().toStringUtf8()),
                                peer.getClientAddress(),
                                peer.getAdminAddress(),
                                peer.getAddress()))
                        .toList());
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        events.logFailed(cause);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return files.storage();
    }

    private final class CompactedLog implements Compaction.Log {

        /** Guarded by the lock of {@link Compaction}. */
        private CompletableFuture<?> deletions = CompletableFuture.completedFuture(null);

        @Override
        public Compaction.@Nullable Position position() {
            applying.lock();
            try {
                boolean steady = !halted && getLifeCycleState() == LifeCycle.State.RUNNING;
                return steady ? StoreStateMachine.this.position() : null;
            } finally {
                applying.unlock();
            }
        }

        @Override
        public void purge(long index) throws IOException {
            // Ratis logs a failure, and deletes the segments with those of the next snapshot.
            deletions =
                    CompletableFuture.allOf(deletions, division().getRaftLog().purge(index));
        }

        /**
         * Throws while work on the files is queued. Ratis drops that queue when it installs a snapshot: a segment that it
         * takes for closed would stay open, and one that it takes for deleted would stay.
         */
        void checkSettled() throws IOException {
            var log = division().getRaftLog();
            long flushed = log.getFlushIndex();
            // An installation sets the flush index back to its own, although later entries may be stored.
            if (!deletions.isDone() || flushed < log.getNextIndex() - 1 && flushed > files.latestIndex()) {
                throw new IOException("segments of the log are still being written or deleted");
            }
        }
    }
}
