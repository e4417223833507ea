package io.registry.server.core.member;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.model.NodeId;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.event.Failures;
import io.registry.server.core.model.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes {@link PeerCall}s to members, and answers theirs. Each part registers the handlers of its own calls, before the
 * ports open. A call to this member runs its handler without the network, and has no deadline.
 *
 * <p><b>Threading</b>: any thread; never blocks. Replies complete on an I/O thread or the loop, so callbacks must not
 * block.
 */
public final class Members implements PeerCalls.Answers {

    /** The default deadline. It is short because a client is usually waiting for the caller. */
    public static final Duration DEADLINE = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(Members.class);

    private final Membership membership;
    private final PeerCalls peers;
    private final Function<NodeId, CompletableFuture<Boolean>> isDown;
    private final PeerCall.Json json;
    private final Executor workers;
    private final Executor urgentWorkers;
    private final Map<String, Function<PeerCommand, CompletableFuture<byte[]>>> handlers = new ConcurrentHashMap<>();

    /**
     * {@code workers} run the handlers that may block, and must reject what exceeds a bounded queue. {@code urgentWorkers}
     * queue all that the peers may have in flight.
     */
    public Members(
            Membership membership,
            PeerCalls peers,
            Function<NodeId, CompletableFuture<Boolean>> isDown,
            PeerCall.Json json,
            Executor workers,
            Executor urgentWorkers) {
        this.membership = membership;
        this.peers = peers;
        this.isDown = isDown;
        this.json = json;
        this.workers = workers;
        this.urgentWorkers = urgentWorkers;
    }

    public Membership membership() {
        return membership;
    }

    /**
     * Registers a handler that may scan or block. It runs on a worker; if too many calls wait for one, the caller gets
     * {@code OVERLOADED}. A {@link RegistryException} reaches the caller with its code and message.
     */
    public <Q, R> void handle(PeerCall<Q, R> call, Function<Q, R> handler) {
        register(call, workers, request -> CompletableFuture.completedFuture(handler.apply(request)));
    }

    /** Like the other form, but an urgent request waits for no scan. All requests are decoded on an I/O thread. */
    public <Q, R> void handle(PeerCall<Q, R> call, Function<Q, R> handler, Predicate<Q> isUrgent) {
        handleAsync(
                call,
                request -> CompletableFuture.supplyAsync(
                        () -> handler.apply(request), isUrgent.test(request) ? urgentWorkers : workers));
    }

    /** Registers a handler that returns at once. It runs on an I/O thread, so it never queues behind a scan. */
    public <Q, R> void handleAsync(PeerCall<Q, R> call, Function<Q, CompletionStage<R>> handler) {
        register(call, Runnable::run, handler);
    }

    private <Q, R> void register(PeerCall<Q, R> call, Executor executor, Function<Q, CompletionStage<R>> handler) {
        Function<PeerCommand, CompletionStage<byte[]>> run =
                command -> handler.apply(call.request(command, json)).thenApply(call.replyFormat(json)::encode);
        var earlier = handlers.putIfAbsent(
                call.name(),
                command -> CompletableFuture.completedFuture(command).thenComposeAsync(run, executor));
        if (earlier != null) {
            throw new IllegalStateException("a second handler for " + call.name());
        }
    }

    /** Throws if a numbered command lacks a handler. Other members rely on all of them. */
    public void checkHandlers() {
        for (Class<?> type : PeerCommand.class.getDeclaredClasses()) {
            if (type != PeerCommand.Invoke.class && !handlers.containsKey(PeerCall.nameOf(type))) {
                throw new IllegalStateException("no handler for " + type);
            }
        }
    }

    /** Calls one member within the default deadline. */
    public <Q, R> CompletableFuture<R> ask(NodeId member, PeerCall<Q, R> call, Q request) {
        return ask(member, call, request, DEADLINE);
    }

    /**
     * Calls one member, without retrying.
     *
     * @return the reply. Fails with the handler's {@link RegistryException}, with a {@link PeerCallException} that shows
     *     whether the request was sent, or with a {@link DecodeException} if the reply is malformed
     */
    public <Q, R> CompletableFuture<R> ask(NodeId member, PeerCall<Q, R> call, Q request, Duration deadline) {
        return askLazily(member, call, request, deadline).thenApply(Supplier::get);
    }

    /**
     * Like {@link #ask}, for large replies: decoding one on the I/O thread would delay replication.
     *
     * @return a supplier that decodes the reply, and throws the handler's {@link RegistryException} or a {@link
     *     DecodeException}
     */
    public <Q, R> CompletableFuture<Supplier<R>> askLazily(
            NodeId member, PeerCall<Q, R> call, Q request, Duration deadline) {
        var format = call.replyFormat(json);
        return send(member, call.command(request, json), deadline).thenApply(bytes -> () -> format.decode(bytes));
    }

    /** Calls all members within the default deadline. */
    public <Q, R> CompletableFuture<List<MemberResult<R>>> askAll(PeerCall<Q, R> call, Q request) {
        return askEach(membership.members(), member -> ask(member, call, request));
    }

    /**
     * Calls all members in parallel, including this node while it is one. The deadline binds this node too.
     *
     * @return a result for each, ordered by id; never fails
     */
    public <Q, R> CompletableFuture<List<MemberResult<R>>> askAll(PeerCall<Q, R> call, Q request, Duration deadline) {
        return askEach(membership.members(), member -> {
            CompletableFuture<R> reply = ask(member, call, request, deadline);
            return member.equals(membership.self())
                    ? reply.orTimeout(deadline.toMillis(), TimeUnit.MILLISECONDS)
                    : reply;
        });
    }

    /** Like {@link #askAll}, without this node. */
    public <Q, R> CompletableFuture<List<MemberResult<R>>> askOthers(PeerCall<Q, R> call, Q request) {
        return askEach(membership.others(), member -> ask(member, call, request));
    }

    private static <R> CompletableFuture<List<MemberResult<R>>> askEach(
            List<ClusterMember> members, Function<NodeId, CompletableFuture<R>> ask) {
        return MemberResult.all(members.stream()
                .map(member -> MemberResult.of(member, ask.apply(member.id())))
                .toList());
    }

    private CompletableFuture<byte[]> send(NodeId member, PeerCommand command, Duration deadline) {
        if (member.equals(membership.self())) {
            return execute(command);
        }
        byte[] bytes = PeerCommandCodec.encode(command);
        // Named calls skip a member that is down, or every screen would wait for the deadline during an outage.
        CompletableFuture<Boolean> skipped =
                command instanceof PeerCommand.Invoke ? isDown.apply(member) : CompletableFuture.completedFuture(false);
        return skipped.thenCompose(skip ->
                skip ? CompletableFuture.failedFuture(PeerCallException.down()) : peers.ask(member, bytes, deadline));
    }

    @Override
    public CompletionStage<byte[]> answer(NodeId from, byte[] bytes) {
        PeerCommand command;
        try {
            command = PeerCommandCodec.command(bytes);
        } catch (DecodeException e) {
            throw new RegistryException(ErrorCode.UNSUPPORTED, String.valueOf(e.getMessage()));
        }
        return execute(command);
    }

    private CompletableFuture<byte[]> execute(PeerCommand command) {
        String name = PeerCall.nameOf(command);
        var handler = handlers.get(name);
        if (handler == null) {
            return CompletableFuture.completedFuture(
                    PeerCommandCodec.refusal(ErrorCode.UNSUPPORTED, "unknown function"));
        }
        return handler.apply(command).exceptionally(failure -> refusal(name, Failures.cause(failure)));
    }

    private static byte[] refusal(String call, Throwable cause) {
        if (cause instanceof RegistryException refused) {
            return PeerCommandCodec.refusal(refused.code(), refused.getMessage(), Fault.of(refused));
        }
        if (cause instanceof RejectedExecutionException) {
            return PeerCommandCodec.refusal(ErrorCode.OVERLOADED, "too many calls");
        }
        LOG.error("member call failed: call={}", call, cause);
        throw new PeerCallException(
                PeerCallException.Reason.REFUSED, Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
    }
}
