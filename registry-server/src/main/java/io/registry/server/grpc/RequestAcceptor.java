package io.registry.server.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.proto.codec.Answers;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.PayloadTypes;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.HealthCheckRequest;
import io.registry.proto.payload.NamingRequest;
import io.registry.proto.payload.PayloadError;
import io.registry.proto.payload.ServerCheckRequest;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.event.Failures;
import io.registry.server.core.push.MessageLimit;
import io.registry.server.net.RateLimitedLog;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles unary calls: checks them in the order that Nacos does, runs their row of {@link RequestTable}, and turns
 * every outcome into a response. Only a call without exactly one valid envelope ends with a gRPC error status.
 *
 * <p><b>Threading</b>: a call arrives on its transport's thread. The response is sent there or, if the loop was busy,
 * on the thread that ran the command.
 */
final class RequestAcceptor implements ServerCallHandler<Envelope, OutboundEnvelope> {

    private static final Logger LOG = LoggerFactory.getLogger(RequestAcceptor.class);
    private static final OutboundEnvelope STARTING =
            Answers.error(PayloadError.NOT_READY, "Server is starting,please try later.");

    /** Less than the 3 s for which clients wait for the response to a server check. */
    private static final int RELOAD_WAIT_SECONDS = 2;

    private final Readiness readiness;
    private final ConnectionManager manager;
    private final UnreadResponses unread;
    private final LargeRequests large;
    private final Authorizer authorizer;
    private final RequestTable.Targets targets;
    private final ListCompression offered;
    private final GrpcCounters counters;
    private final LongSupplier nanos;
    private final RateLimitedLog failureLog;
    private final KeyWait keyWait = new KeyWait();
    private final SetupWait setupWait = new SetupWait();
    private final CatchUpWait catchUpWait;
    private final RefusalPause refusalPause;

    RequestAcceptor(
            Readiness readiness,
            ConnectionManager manager,
            UnreadResponses unread,
            LargeRequests large,
            Authorizer authorizer,
            NamingCalls calls,
            ConfigRequests configuration,
            ListCompression offered,
            GrpcCounters counters,
            LongSupplier nanos) {
        this.readiness = readiness;
        this.catchUpWait = new CatchUpWait(readiness);
        this.refusalPause = new RefusalPause(nanos);
        this.manager = manager;
        this.unread = unread;
        this.large = large;
        this.authorizer = authorizer;
        this.targets = new RequestTable.Targets(calls, configuration);
        this.offered = offered;
        this.counters = counters;
        this.nanos = nanos;
        this.failureLog = new RateLimitedLog(nanos);
    }

    @Override
    public ServerCall.Listener<Envelope> startCall(ServerCall<Envelope, OutboundEnvelope> call, Metadata headers) {
        Connection connection = call.getAttributes().get(Connection.KEY);
        if (connection == null) {
            call.close(Status.UNAVAILABLE.withDescription("no connection is known for this transport"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        // Request two messages to detect a second one, which a unary call must not send.
        call.request(2);
        return new Unary(call, connection, offered.ifAccepted(headers), InboundBudget.CallTracer.KEY.get());
    }

    private CompletionStage<OutboundEnvelope> serve(
            Connection connection, Envelope message, ListCompression compression) {
        String type = message.type();
        if (PayloadTypes.isClusterOnly(type)) {
            counters.unknownTypes.increment();
            return now(Answers.clusterOnly(type));
        }
        if (readiness.isStarting()) {
            return now(STARTING);
        }
        if (type.equals(ServerCheckRequest.TYPE)) {
            counters.countRequest(type);
            connection.noteServerCheck();
            return checkAfterReload(connection, message);
        }
        if (readiness.isBehind() && !type.equals(HealthCheckRequest.TYPE)) {
            return catchUpWait.then(message, () -> serve(connection, message, compression));
        }
        RequestTable.Row<?> row = RequestTable.find(connection, message);
        if (row == null) {
            counters.unknownTypes.increment();
            return now(Answers.noHandler());
        }
        if (!connection.registered()) {
            CompletionStage<OutboundEnvelope> later =
                    setupWait.retry(connection, message, () -> serve(connection, message, compression));
            if (later != null) {
                return later;
            }
            counters.unregistered.increment();
            return now(Answers.unregistered());
        }
        return serve(connection, message, compression, row);
    }

    /** A starting nacos-client spends all its attempts at once on refusals, so it is not refused for a short reload. */
    private CompletionStage<OutboundEnvelope> checkAfterReload(Connection connection, Envelope message) {
        Supplier<CompletionStage<OutboundEnvelope>> check = () -> {
            boolean unfit = readiness.isBehind() || readiness.staleness().isBehind();
            return unfit ? refuseCheck(connection, message, STARTING) : serverCheck(connection, message);
        };
        if (!readiness.isBehind() || readiness.staleness().isBehind()) {
            return check.get();
        }
        return catchUpWait
                .then(message, check)
                .toCompletableFuture()
                .completeOnTimeout(STARTING, RELOAD_WAIT_SECONDS, TimeUnit.SECONDS);
    }

    private <R> CompletionStage<OutboundEnvelope> serve(
            Connection connection, Envelope message, ListCompression compression, RequestTable.Row<R> row) {
        R request;
        try {
            request = row.decoder().decode(message);
        } catch (MalformedBodyException e) {
            counters.malformed.increment();
            String text = "body of " + row.type() + ": " + e.getMessage();
            return now(
                    row.configuration()
                            ? Answers.refusal(row.responseType(), PayloadError.INVALID_PARAMETER, text)
                            : GrpcErrors.malformed(connection, row.responseType(), text));
        }
        connection.active(nanos.getAsLong());
        Caller caller = Caller.of(connection, message, compression);
        AccessPolicy policy = authorizer.policy();
        Supplier<AccessPolicy.Decision> decide = () -> policy.decide(
                caller.attempt(service(request)), row.rule(), row.resource().apply(request));
        AccessPolicy.Decision decision;
        try {
            decision = decide.get();
        } catch (RegistryException e) {
            return keyWait.retry(
                    e, policy.sources(), connection, message, () -> serve(caller, row, request, decide.get()));
        }
        return serve(caller, row, request, decision);
    }

    private <R> CompletionStage<OutboundEnvelope> serve(
            Caller caller, RequestTable.Row<R> row, R request, AccessPolicy.Decision decision) {
        String denial = decision.refusal();
        if (denial != null) {
            return now(rejected(caller.connection(), row, ErrorCode.FORBIDDEN, denial));
        }
        if (!row.configuration() || request instanceof ConfigRequest.Watch) {
            caller.connection().usedBy(decision.principal());
        }
        counters.countRequest(row.type());
        return row.call().serve(targets, caller.as(decision.principal()), request);
    }

    private static @Nullable ServiceKey service(Object request) {
        return request instanceof NamingRequest about && !about.serviceName().isEmpty() ? about.service() : null;
    }

    private CompletionStage<OutboundEnvelope> serverCheck(Connection connection, Envelope message) {
        String refusal = connection.registered() ? null : manager.refusal(connection, message.clientIp());
        return refusal == null
                ? now(Answers.serverCheck(connection.client().value(), true))
                : refuseCheck(connection, message, Answers.error(PayloadError.NOT_READY, refusal));
    }

    private CompletionStage<OutboundEnvelope> refuseCheck(
            Connection connection, Envelope message, OutboundEnvelope refusal) {
        return refusalPause.then(connection.remoteIp(), message.clientIp(), refusal);
    }

    private OutboundEnvelope rejected(Connection connection, RequestTable.Row<?> row, ErrorCode code, String text) {
        (code == ErrorCode.FORBIDDEN ? counters.forbidden : counters.refusals).increment();
        return row.configuration()
                ? GrpcErrors.ofConfiguration(row.responseType(), code, text)
                : GrpcErrors.of(connection, row.responseType(), code, text);
    }

    /** Returns the response, or a refusal if the client cannot receive it. */
    private OutboundEnvelope within(MessageLimit limit, OutboundEnvelope response) {
        return response.size() <= limit.bytes()
                ? response
                : tooLarge(response.type(), limit.refusal(response.type(), response.size(), "request less data"));
    }

    private OutboundEnvelope tooLarge(String responseType, String text) {
        counters.refusals.increment();
        return GrpcErrors.tooLarge(responseType, text);
    }

    private OutboundEnvelope failed(Connection connection, String type, Throwable problem) {
        Throwable cause = Failures.cause(problem);
        RequestTable.Row<?> row = RequestTable.find(type);
        if (cause instanceof MessageTooLargeException && row != null) {
            return tooLarge(row.responseType(), String.valueOf(cause.getMessage()));
        }
        if (cause instanceof RegistryException error
                && row != null
                && (row.configuration() || error.code() != ErrorCode.INTERNAL)) {
            return rejected(connection, row, error.code(), error.getMessage());
        }
        counters.failures.increment();
        if (failureLog.tryAcquire()) {
            LOG.error("request failed with 500 (logged at most every 30 s): type={}", type, cause);
        }
        return GrpcErrors.failed(connection, row == null ? null : row.responseType());
    }

    /** An unreadable envelope has no type to respond to, so its call ends with this status. */
    static Status malformed(Envelope message) {
        return message.isTooLarge()
                ? Status.RESOURCE_EXHAUSTED.withDescription(message.defect())
                : Status.INVALID_ARGUMENT.withDescription("malformed envelope: " + message.defect());
    }

    private static CompletionStage<OutboundEnvelope> now(OutboundEnvelope answer) {
        return CompletableFuture.completedFuture(answer);
    }

    private final class Unary extends ServerCall.Listener<Envelope> implements LargeRequests.Request {

        private final ServerCall<Envelope, OutboundEnvelope> call;
        private final Connection connection;
        private final ListCompression compression;
        private final InboundBudget.CallTracer tracer;
        private final OutboundResponses.Response response;
        private final UnreadResponses.Call memory;
        private @Nullable Envelope message;
        private boolean refused;

        /** What the request counts for in {@link LargeRequests}. */
        private int bytes;

        Unary(
                ServerCall<Envelope, OutboundEnvelope> call,
                Connection connection,
                ListCompression compression,
                InboundBudget.CallTracer tracer) {
            this.call = call;
            this.connection = connection;
            this.compression = compression;
            this.tracer = tracer;
            this.response = connection.answers().begin();
            this.memory = unread.begin(connection);
        }

        @Override
        public void onMessage(Envelope received) {
            if (received.defect() != null && !refused) {
                counters.malformed.increment();
                refused = true;
                call.close(malformed(received), new Metadata());
            }
            if (refused) {
                return;
            }
            if (message != null) {
                refused = true;
                call.close(Status.INTERNAL.withDescription("more than one message (expected: one)"), new Metadata());
                return;
            }
            message = received;
        }

        @Override
        public void onHalfClose() {
            memory.whenRoom(this::respond);
        }

        private void respond() {
            tracer.complete();
            if (refused) {
                return;
            }
            Envelope received = message;
            if (received == null) {
                call.close(Status.INTERNAL.withDescription("no message (expected: one)"), new Metadata());
                return;
            }
            // A client whose check waits would leave its connection, and one whose read waits would fail to start.
            String type = received.type();
            boolean isRead =
                    type.equals("ConfigQueryRequest") && received.array().length <= LargeRequests.SMALL_BYTES_MAX;
            if (isRead || type.equals(HealthCheckRequest.TYPE) || RequestTable.find(type) == null) {
                serve();
            } else {
                bytes = received.array().length;
                large.admit(connection, this, bytes);
            }
        }

        @Override
        public void serve() {
            Envelope received = take();
            if (call.isCancelled() && bytes > LargeRequests.SMALL_BYTES_MAX) {
                large.answered(connection, bytes, false);
                return;
            }
            String type = received.type();
            CompletionStage<OutboundEnvelope> answer;
            try {
                answer = RequestAcceptor.this.serve(connection, received, compression);
            } catch (RuntimeException e) {
                answer = CompletableFuture.failedFuture(e);
            }
            answer.whenComplete((value, problem) -> {
                large.answered(connection, bytes, problem == null);
                send(type, problem == null ? value : failed(connection, type, problem));
            });
        }

        @Override
        public void refuse(RegistryException refusal) {
            String type = take().type();
            send(type, failed(connection, type, refusal));
        }

        private Envelope take() {
            Envelope received = Objects.requireNonNull(message);
            message = null;
            return received;
        }

        @Override
        public void onComplete() {
            memory.over();
            response.over();
        }

        @Override
        public void onCancel() {
            memory.over();
            response.over();
        }

        private void send(String type, OutboundEnvelope answer) {
            OutboundEnvelope sent = within(connection.limit(), answer);
            memory.add(sent);
            if (!response.send(sent, () -> write(sent))) {
                String text = "too many large responses wait for clients to read, try again later";
                send(type, failed(connection, type, new RegistryException(ErrorCode.OVERLOADED, text)));
            }
        }

        private void write(OutboundEnvelope answer) {
            if (call.isCancelled()) {
                return;
            }
            try {
                if (answer.isCompressed()) {
                    call.setCompression(ListCompression.ENCODING);
                }
                call.sendHeaders(new Metadata());
                call.sendMessage(answer);
                call.close(Status.OK, new Metadata());
            } catch (IllegalStateException e) {
                // The call was closed after the check above.
                LOG.debug("response dropped, call already closed: type={}", answer.type());
            } catch (Error e) {
                // The stage that this runs in would swallow it.
                Failures.escalate(e);
                throw e;
            }
        }
    }
}
