package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.Fault;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.raft.port.RaftPortClient;
import io.registry.server.raft.port.RaftPortMessages.Outcome;
import io.registry.server.raft.port.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Submits proposals locally or forwards them to the leader. A proposal that was not sent, or was rejected because its
 * receiver is not the leader, is retried until its timeout, because an election takes a second or two. A proposal
 * without a response is never retried, nor is one that may still commit ({@link Submission}).
 *
 * <p><b>Threading</b>: thread-safe. A few threads send the queued entries in batches.
 */
final class Forwarding {

    /** Clients expect a response within 3 s. */
    static final Duration TIMEOUT = Duration.ofMillis(2_500);

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final int SENDERS_MAX = 4;
    private static final int BATCH_ENTRIES_MAX = 256;
    private static final int BATCH_BYTES_MAX = 2 << 20;
    private static final int QUEUED_MAX = 8_192;

    /** The local Raft log. */
    interface Log {

        /** Returns this node's member, or null while its log is not open. */
        @Nullable
        RaftMember member();

        /** Completes with the result of the command at this index when it is visible to local readers. */
        CompletableFuture<CommandResult> visible(long index);
    }

    /** An entry whose timeout is a definite refusal unless a log may have it at that moment. */
    private static final class Proposal {

        private enum State {
            WAITING,
            OFFERED,
            EXPIRED
        }

        final byte[] entry;
        final CompletableFuture<CommandResult> answer = new CompletableFuture<>();
        private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);

        Proposal(byte[] entry) {
            this.entry = entry;
        }

        /** Returns false after the timeout: the entry must not overwrite what its caller has written since. */
        boolean offer() {
            return state.compareAndSet(State.WAITING, State.OFFERED);
        }

        void notTaken() {
            state.compareAndSet(State.OFFERED, State.WAITING);
        }

        boolean isOffered() {
            return state.get() == State.OFFERED;
        }

        /** {@code slowDisk} is empty unless a disk is the cause. */
        void expire(String slowDisk) {
            boolean offered = state.getAndSet(State.EXPIRED) == State.OFFERED;
            if (slowDisk.isEmpty()) {
                answer.completeExceptionally(offered ? Refusal.unknown() : Refusal.noLeader());
            } else {
                answer.completeExceptionally(Refusal.slowDisk(slowDisk, offered));
            }
        }
    }

    private final Group group;
    private final Log log;
    private final RegistryLoop loop;
    private final ExecutorService threads;
    private final Queue<Proposal> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicInteger senders = new AtomicInteger();

    Forwarding(Group group, Log log, RegistryLoop loop, ExecutorService threads) {
        this.group = group;
        this.log = log;
        this.loop = loop;
        this.threads = threads;
    }

    CompletableFuture<CommandResult> propose(byte[] entry) {
        Proposal proposal = new Proposal(entry);
        Runnable expiry = () -> proposal.expire(group.slowDisk(log.member()));
        int extra = extraMillis(List.of(entry));
        var timer = loop.after(TIMEOUT, () -> {
            if (extra > 0 && proposal.isOffered()) {
                var last = loop.after(Duration.ofMillis(extra), expiry);
                var unused = proposal.answer.whenComplete((done, failure) -> last.cancel());
            } else {
                expiry.run();
            }
        });
        submitLocally(proposal);
        return proposal.answer.whenComplete((done, failure) -> timer.cancel());
    }

    /** Entries on their way get a second more for each whole megabyte, which members must send, store and apply. */
    static int extraMillis(List<byte[]> entries) {
        return 1_000 * (entries.stream().mapToInt(entry -> entry.length).sum() >> 20);
    }

    private void submitLocally(Proposal proposal) {
        RaftMember member = log.member();
        if (!proposal.offer()) {
            return;
        }
        if (member == null) {
            retryLater(proposal);
            return;
        }
        try {
            if (member.follows()) {
                send(proposal);
                return;
            }
            var unused = member.submit(proposal.entry).handle((reply, failure) -> {
                if (reply != null && reply.isSuccess()) {
                    answer(proposal, () -> member.machine().result(reply.getLogIndex()));
                    return null;
                }
                RegistryException refusal = Refusal.of(reply == null ? failure : reply.getException());
                if (Refusal.isNotTaken(refusal)) {
                    send(proposal);
                } else {
                    proposal.answer.completeExceptionally(refusal);
                }
                return null;
            });
        } catch (IOException | RuntimeException e) {
            proposal.answer.completeExceptionally(Refusal.of(e));
        }
    }

    private static void answer(Proposal proposal, Supplier<CommandResult> result) {
        try {
            proposal.answer.complete(result.get());
        } catch (RegistryException e) {
            proposal.answer.completeExceptionally(e);
        }
    }

    private void retryLater(Proposal proposal) {
        proposal.notTaken();
        var unused = loop.after(RETRY_DELAY, () -> submitLocally(proposal));
    }

    private void send(Proposal proposal) {
        proposal.notTaken();
        if (count.incrementAndGet() > QUEUED_MAX) {
            count.decrementAndGet();
            proposal.answer.completeExceptionally(new RegistryException(
                    ErrorCode.OVERLOADED,
                    "changes on their way to the leader: " + QUEUED_MAX + " (expected: fewer; try again later)"));
            return;
        }
        queue.add(proposal);
        startSender();
    }

    private void startSender() {
        if (senders.incrementAndGet() > SENDERS_MAX) {
            senders.decrementAndGet();
            return;
        }
        try {
            threads.execute(() -> {
                try {
                    for (List<Proposal> batch = take(); !batch.isEmpty(); batch = take()) {
                        sendBatch(batch);
                    }
                } finally {
                    endSender();
                }
            });
        } catch (RejectedExecutionException e) {
            // The pool is temporarily saturated.
            var unused = loop.after(RETRY_DELAY, this::endSender);
        }
    }

    private void endSender() {
        senders.decrementAndGet();
        if (!queue.isEmpty()) {
            startSender();
        }
    }

    private List<Proposal> take() {
        List<Proposal> batch = new ArrayList<>();
        int bytes = 0;
        while (batch.size() < BATCH_ENTRIES_MAX && bytes < BATCH_BYTES_MAX) {
            Proposal next = queue.poll();
            if (next == null) {
                break;
            }
            count.decrementAndGet();
            if (!next.answer.isDone()) {
                batch.add(next);
                bytes += next.entry.length;
            }
        }
        return batch;
    }

    private void sendBatch(List<Proposal> batch) {
        List<Outcome> outcomes;
        try {
            RaftMember member = log.member();
            String leader = member == null ? null : member.leader();
            if (leader == null) {
                batch.forEach(this::retryLater);
                return;
            }
            int extra =
                    extraMillis(batch.stream().map(proposal -> proposal.entry).toList());
            outcomes = group.propose(leader, extra, () -> {
                batch.removeIf(proposal -> !proposal.offer());
                return batch.stream().map(proposal -> proposal.entry).toList();
            });
        } catch (RaftPortClient.Unreached | RaftPortClient.Refused e) {
            batch.forEach(this::retryLater);
            return;
        } catch (IOException | RuntimeException e) {
            batch.forEach(proposal -> proposal.answer.completeExceptionally(Refusal.unknown()));
            return;
        }
        for (int i = 0; i < batch.size(); i++) {
            settle(
                    batch.get(i),
                    i < outcomes.size() ? outcomes.get(i) : new Outcome(0, "INTERNAL", "no outcome", "", false));
        }
    }

    private void settle(Proposal proposal, Outcome outcome) {
        if (outcome.code().isEmpty()) {
            var unused = log.visible(outcome.index()).whenComplete((result, failure) -> {
                if (failure == null) {
                    proposal.answer.complete(result);
                } else {
                    proposal.answer.completeExceptionally(Refusal.of(failure));
                }
            });
        } else if (outcome.notTaken()) {
            retryLater(proposal);
        } else {
            ErrorCode code = outcome.code().equals(ErrorCode.OVERLOADED.name())
                    ? ErrorCode.OVERLOADED
                    : outcome.code().equals(ErrorCode.NO_LEADER.name()) ? ErrorCode.NO_LEADER : ErrorCode.STORAGE;
            proposal.answer.completeExceptionally(Fault.restore(code, outcome.message(), outcome.fault()));
        }
    }
}
