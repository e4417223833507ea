package io.registry.server.raft;

import io.registry.distro.model.NodeId;
import io.registry.server.cluster.ClusterMember;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.StateCodec;
import io.registry.server.storage.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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

    private static final Logger LOG = LoggerFactory.getLogger(StoreStateMachine.class);

    private final PersistentStore shared;
    private final RegistryLoop loop;
    private final Consumer<PersistentChange> listener;
    private final Events events;
    private final DiskReserve disk;
    private final SimpleStateMachineStorage files = new SimpleStateMachineStorage();
    private final ReentrantLock applying = new ReentrantLock();
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>();
    private volatile PersistentStore target = new PersistentStore();

    /** Whether all entries committed before the log was opened are applied. Written under the lock. */
    private volatile boolean caughtUp;

    /** Set at an undecodable entry. After it, nothing is applied, published or compacted into a snapshot. */
    private volatile boolean halted;

    private record Waiter(long index, CompletableFuture<TermIndex> future) implements Comparable<Waiter> {
        @Override
        public int compareTo(Waiter other) {
            return Long.compare(index, other.index);
        }
    }

    StoreStateMachine(
            PersistentStore shared,
            RegistryLoop loop,
            Consumer<PersistentChange> listener,
            Events events,
            DiskReserve disk) {
        this.shared = shared;
        this.loop = loop;
        this.listener = listener;
        this.events = events;
        this.disk = disk;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            files.init(storage);
                            load();
                        },
                        IOException.class);
    }

    /** Called after Ratis has installed a snapshot from the leader. */
    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().transition(LifeCycle.State.STARTING);
        files.loadLatestSnapshot();
        load();
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    private void load() throws IOException {
        SingleFileSnapshotInfo snapshot = files.getLatestSnapshot();
        if (snapshot == null) {
            return;
        }
        Path file = snapshot.getFile().getPath();
        PersistentState state;
        try (InputStream in = Files.newInputStream(file)) {
            state = StateCodec.read(in);
        } catch (IOException | DecodeException e) {
            throw new UnusableLogException("the snapshot cannot be read: " + file + ": " + e.getMessage()
                    + "; restore the data directory from a backup, or, in a cluster, let this member join again"
                    + " without it");
        }
        applying.lock();
        try {
            deliver(target.restore(state));
            setLastAppliedTermIndex(snapshot.getTermIndex());
            completeWaiters();
        } finally {
            applying.unlock();
        }
    }

    /**
     * Makes the loaded state visible to readers. Later calls can only mark it as caught up.
     *
     * @param whole whether all committed entries are applied; otherwise the following entries also count as replayed
     */
    void publish(boolean whole) {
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
        } finally {
            applying.unlock();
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
        applying.lock();
        try {
            PersistentChange applied = target.apply(command);
            PersistentChange change = caughtUp ? applied : applied.asRestored();
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            if (target != shared) {
                delivered.complete(Message.EMPTY);
                completeWaiters();
                return delivered;
            }
            loop.post(() -> {
                notifyListener(change);
                // Complete only after the events caused by this change have been delivered.
                loop.post(() -> delivered.complete(Message.EMPTY));
            });
            completeWaiters();
        } finally {
            applying.unlock();
        }
        return delivered;
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        if (halted) {
            return;
        }
        applying.lock();
        try {
            super.notifyTermIndexUpdated(term, index);
            completeWaiters();
        } finally {
            applying.unlock();
        }
    }

    /** Completes on the event loop once the index is applied and the listener has received its change. */
    CompletableFuture<@Nullable Void> applied(long index) {
        return reached(index).thenAccept(position -> {});
    }

    /** As {@link #applied}, with the first applied position at or after the index since this call. */
    CompletableFuture<TermIndex> reached(long index) {
        CompletableFuture<TermIndex> future = new CompletableFuture<>();
        applying.lock();
        try {
            waiters.add(new Waiter(index, future));
            completeWaiters();
        } finally {
            applying.unlock();
        }
        return future;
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
    public long takeSnapshot() {
        TermIndex at = getLastAppliedTermIndex();
        if (halted || !disk.hasRoom()) {
            // Keep the log. Ratis retries after further entries.
            return RaftLog.INVALID_LOG_INDEX;
        }
        PersistentState state = target.state();
        Path file = files.getSnapshotFile(at.getTerm(), at.getIndex()).toPath();
        try {
            AtomicFile.write(file, out -> StateCodec.write(state, out));
            MD5Hash sum = MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
            files.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file, sum), at));
            return at.getIndex();
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "snapshot not written, keeping the Raft log and retrying later: file={} cause={}",
                    file,
                    e.toString());
            return RaftLog.INVALID_LOG_INDEX;
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return files;
    }
}
