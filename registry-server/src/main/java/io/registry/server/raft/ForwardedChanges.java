package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterChanges;
import io.registry.server.core.member.MemberAddress;
import io.registry.server.core.model.Fault;
import io.registry.server.raft.port.RaftPortClient;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortMessages.Outcome;
import io.registry.server.raft.port.Refusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards membership changes to the leader. A change that certainly did not start is retried for a few seconds, to
 * outlast an election. A change that may have started is never retried.
 *
 * <p><b>Threading</b>: thread-safe; blocks the caller.
 */
final class ForwardedChanges implements ClusterChanges {

    private static final int ATTEMPTS_MAX = 40;
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    /** Longer than the timeouts of the steps involved. */
    private static final int ANSWER_SECONDS = 60;

    private final Group group;
    private final GroupChanges changes;
    private final Supplier<@Nullable RaftMember> member;
    private final RegistryLoop loop;
    private final ExecutorService threads;

    private record Request(int kind, String node, CompletableFuture<Outcome> answer) {}

    ForwardedChanges(
            Group group,
            GroupChanges changes,
            Supplier<@Nullable RaftMember> member,
            RegistryLoop loop,
            ExecutorService threads) {
        this.group = group;
        this.changes = changes;
        this.member = member;
        this.loop = loop;
        this.threads = threads;
    }

    @Override
    public void add(String address) {
        try {
            MemberAddress.read(address);
        } catch (IllegalArgumentException e) {
            throw Fault.MEMBER_ADDRESS.error("address: " + e.getMessage());
        }
        run(RaftPortMessages.ADD, address);
    }

    @Override
    public void remove(String node) {
        run(RaftPortMessages.REMOVE, node);
    }

    private void run(int kind, String node) {
        Request request = new Request(kind, node, new CompletableFuture<>());
        begin(request, ATTEMPTS_MAX);
        Outcome outcome;
        try {
            outcome = request.answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (TimeoutException e) {
            throw Refusal.unknown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryException(ErrorCode.NOT_READY, "server is stopping, please try again later!");
        }
        if (!outcome.code().isEmpty()) {
            throw Fault.restore(code(outcome.code()), outcome.message(), outcome.fault());
        }
    }

    private static ErrorCode code(String name) {
        for (ErrorCode known : ErrorCode.values()) {
            if (known.name().equals(name)) {
                return known;
            }
        }
        return ErrorCode.INTERNAL;
    }

    private void begin(Request request, int attempts) {
        try {
            threads.execute(() -> attempt(request, attempts));
        } catch (RejectedExecutionException e) {
            // The pool is temporarily saturated.
            again(request, attempts);
        }
    }

    private void again(Request request, int attempts) {
        if (attempts == 1) {
            request.answer.complete(Outcome.refused(Refusal.noLeader()));
        } else {
            var unused = loop.after(RETRY_DELAY, () -> begin(request, attempts - 1));
        }
    }

    private void attempt(Request request, int attempts) {
        Outcome outcome;
        try {
            outcome = tryOnce(request);
        } catch (RaftPortClient.Unreached | RaftPortClient.Refused e) {
            outcome = null;
        } catch (IOException | RuntimeException e) {
            outcome = Outcome.refused(Refusal.unknown());
        }
        if (outcome != null) {
            request.answer.complete(outcome);
        } else {
            again(request, attempts);
        }
    }

    /** Returns null if the change did not start and may be retried. */
    private @Nullable Outcome tryOnce(Request request) throws IOException {
        RaftMember open = member.get();
        String leader = open == null ? null : open.leader();
        Outcome outcome;
        if (open != null && open.leads()) {
            outcome = changes.outcome(open, request.kind, request.node);
        } else if (leader != null) {
            outcome = group.change(leader, request.kind, request.node.getBytes(StandardCharsets.UTF_8));
        } else {
            return null;
        }
        return outcome.notTaken() ? null : outcome;
    }
}
