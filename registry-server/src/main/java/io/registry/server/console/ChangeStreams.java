package io.registry.server.console;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Principal;
import io.registry.server.auth.Rule;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Fault;
import io.registry.server.http.Access;
import io.registry.server.http.AccessGuard;
import io.registry.server.http.AuthFilter;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.Permits;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import io.registry.server.http.StreamHandler;
import io.registry.server.http.Watch;
import io.registry.server.http.servlet.ResponseBudget;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code /v3/admin/core/watch}: follows read calls, and writes a line whenever the response to one of them changes. Each
 * call is authorized like a request of its own, and again while the stream lasts. Not in Nacos.
 *
 * <p><b>Threading</b>: thread-safe. An open stream holds no thread, and no timer runs without one. A password or a
 * JWT may have to wait for its source, so it is checked on threads that deliver no lines.
 */
final class ChangeStreams {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeStreams.class);
    private static final int CALLS_MAX = 8;
    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final long UNREAD_BYTES_MAX = 16L << 20;
    private static final byte[] NO_BODY = {};

    /** All streams count as one caller, so that their few workers do not wait behind the other calls of a reader. */
    private static final Origin STREAMS = Origin.of(Origin.Protocol.HTTP, "");

    /** Only a write reveals that the reader has gone. */
    private static final byte[] KEEP_ALIVE = {'\n'};

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    /** A stream whose check takes longer is closed, so that no outage delays a revocation. */
    private static final Duration CHECK_MAX = Duration.ofSeconds(10);

    private static final Param<String> CALL = Param.text(
                    "call",
                    "The path and query of an admin query, such as /v3/admin/ns/catalog?search=db. Repeat it for up to "
                            + CALLS_MAX + " calls; the lines number them from 0.")
            .required();
    private static final Param.Given<Integer> TIMEOUT = Param.integer(
                    "timeoutSeconds", "Ends the stream after about this time; 0 means never.")
            .orElse(0);

    private final AuthFilter auth;
    private final Permits permits;
    private final ScheduledExecutorService threads;
    private final Executor slowChecks;
    private final LongSupplier nanos;
    private final WatchScheduler local;

    /** Separate, so that a slow member cannot occupy the workers of local calls. */
    private final WatchScheduler acrossMembers;

    private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
    private final int streamsMax;
    private final Semaphore room;
    private final LongAdder rejected;
    private final ResponseBudget unreadLines;
    private final AtomicBoolean ticking = new AtomicBoolean();
    private long checkedAt;
    private volatile boolean stopping;

    /** {@code threads} needs seven threads. Both executors must discard tasks after their shutdown. */
    ChangeStreams(
            AuthFilter auth,
            Permits permits,
            ScheduledExecutorService threads,
            Executor slowChecks,
            LongSupplier nanos,
            LongSupplier threadCpuNanos,
            int streamsMax,
            LongAdder rejected) {
        this.streamsMax = streamsMax;
        this.room = new Semaphore(streamsMax);
        this.rejected = rejected;
        // A line that finds no memory is offered again, so it counts as no rejection.
        this.unreadLines = new ResponseBudget(UNREAD_BYTES_MAX, new LongAdder(), nanos);
        this.auth = auth;
        this.permits = permits;
        this.threads = threads;
        this.slowChecks = slowChecks;
        this.nanos = nanos;
        this.local = new WatchScheduler(threads, nanos, threadCpuNanos);
        this.acrossMembers = new WatchScheduler(threads, nanos, threadCpuNanos);
        this.checkedAt = nanos.getAsLong();
    }

    /** {@code versions} gives a call a number that is cheap to read and changes with its data. */
    void addTo(Routes routes, Function<HttpCall, LongSupplier> versions) {
        routes.under("/v3/admin/core", Access.ANY_USER).get("/watch", openOperation(routes, versions));
    }

    public int count() {
        return watchers.size();
    }

    /** Ends all streams, which would otherwise delay the shutdown. */
    public void close() {
        stopping = true;
        watchers.forEach(watcher -> watcher.stream.close());
    }

    private Operation openOperation(Routes routes, Function<HttpCall, LongSupplier> versions) {
        StreamHandler handler = (request, servlet) -> {
            open(request, servlet, routes, versions);
            return null;
        };
        return Operation.stream(
                        "Follows admin queries, and writes a JSON line with call, status and body whenever a response changes.",
                        handler)
                .params(CALL, TIMEOUT)
                .returnsFile(LineStream.MEDIA_TYPE);
    }

    private void open(
            HttpServletRequest request,
            HttpServletResponse servlet,
            Routes routes,
            Function<HttpCall, LongSupplier> versions)
            throws IOException {
        Params params = Params.parse(request.getQueryString(), NO_BODY);
        List<String> texts = params.all(CALL.name());
        if (texts.isEmpty() || texts.size() > CALLS_MAX) {
            throw CALL.refusal(texts.size() + " times", "1 to " + CALLS_MAX + " times");
        }
        int seconds = params.get(TIMEOUT);
        if (seconds < 0) {
            throw TIMEOUT.refusal(seconds, "a positive number, or 0 for none");
        }
        Map<String, String> headers = headers(request, params);
        List<Target> targets = new ArrayList<>();
        for (String text : texts) {
            String[] parts = text.split("\\?", 2);
            Route route = watchable(routes, parts[0]);
            byte[] query = parts.length == 1 ? NO_BODY : parts[1].getBytes(StandardCharsets.UTF_8);
            HttpCall call = new HttpCall(
                            "GET", parts[0], Params.parse(null, query), headers::get, request.getRemoteAddr())
                    .on(route);
            AccessPolicy.Decision decision = auth.decide(route.access(), call);
            targets.add(new Target(
                    text,
                    route,
                    route.watch() == Watch.LOCAL ? local : acrossMembers,
                    call.by(decision.principal()),
                    versions.apply(call),
                    decision));
        }
        if (!room.tryAcquire()) {
            rejected.increment();
            throw Fault.BUSY.error("open streams: " + streamsMax + " (expected: fewer, try again later)");
        }
        LineStream stream;
        try {
            stream = new LineStream(request, servlet, unreadLines);
        } catch (IOException | RuntimeException e) {
            room.release();
            throw e;
        }
        List<Follower> followers = IntStream.range(0, targets.size())
                .mapToObj(i -> new Follower(i, targets.get(i), stream))
                .toList();
        Watcher watcher = new Watcher(stream, followers, TimeUnit.SECONDS.toNanos(seconds));
        watchers.add(watcher);
        stream.start(() -> begin(watcher), () -> {
            watchers.remove(watcher);
            followers.forEach(Follower::stop);
            room.release();
        });
    }

    private static Route watchable(Routes routes, String path) {
        Route route = routes.find("GET", path);
        if (route == null || route.watch() == Watch.NEVER) {
            List<String> paths = routes.all().stream()
                    .filter(each -> each.watch() != Watch.NEVER)
                    .map(Route::path)
                    .sorted()
                    .toList();
            throw CALL.refusal(path, "one of " + String.join(", ", paths));
        }
        return route;
    }

    /** Copies the headers, which a shared call needs beyond its request, and adds credentials given as parameters. */
    private static Map<String, String> headers(HttpServletRequest request, Params params) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Collections.list(request.getHeaderNames()).forEach(name -> headers.put(name, request.getHeader(name)));
        for (String name : List.of("accessToken", "username", "password")) {
            params.all(name).stream().findFirst().ifPresent(value -> headers.put(name, value));
        }
        return headers;
    }

    private void begin(Watcher watcher) {
        watcher.followers.forEach(Follower::start);
        if (stopping || !watchers.contains(watcher)) {
            watcher.followers.forEach(Follower::stop);
            watcher.stream.close();
        }
        scheduleTick();
    }

    private void scheduleTick() {
        if (!watchers.isEmpty() && ticking.compareAndSet(false, true)) {
            var unused = threads.schedule(this::tick, WatchScheduler.TICK.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        try {
            local.tick();
            acrossMembers.tick();
            long now = nanos.getAsLong();
            if (now - checkedAt >= CHECK_INTERVAL.toNanos()) {
                checkedAt = now;
                watchers.forEach(watcher -> watcher.check(now));
            }
        } catch (RuntimeException e) {
            LOG.error("change streams: a check failed, continuing", e);
        } finally {
            ticking.set(false);
            scheduleTick();
        }
    }

    private Response evaluate(Route route, HttpCall call) {
        try {
            Response closed = route.mount().gate().refusal("GET", call.path(), call.path());
            if (closed != null) {
                return closed;
            }
            route.dialect().checkFormats(call);
            Response response;
            try (Permits.Permit permit = permits.request(route.cost(call), STREAMS, 0)) {
                permit.check();
                response = route.handler().handle(call);
            }
            if (response.length() > RESPONSE_BYTES_MAX) {
                throw Fault.LIST_TOO_LONG.error("bytes of this response: " + response.length()
                        + " (expected in a stream: at most " + RESPONSE_BYTES_MAX + ", such as by a smaller pageSize)");
            }
            return response;
        } catch (RejectedRequest e) {
            return e.response(NacosDialect.V3);
        } catch (RegistryException e) {
            return NacosDialect.V3.error(e);
        } catch (RuntimeException e) {
            LOG.error("watched call failed, answered with 500: {}", call.path(), e);
            return NacosDialect.V3.error(ErrorCode.INTERNAL, "server error");
        }
    }

    private record Target(
            String text,
            Route route,
            WatchScheduler scheduler,
            HttpCall call,
            LongSupplier version,
            AccessPolicy.Decision decision) {
        /** Includes the user, because some responses show only what that user may see. */
        Object key() {
            return List.of(call.caller(), text);
        }

        /** Returns whether the caller has sent a password or a JWT, rather than a token of this registry. */
        boolean mayWait() {
            Principal caller = call.caller();
            boolean password =
                    AccessGuard.attempt(Rule.ANY_USER, call).credentials().password() != null;
            return caller.isKnown() && caller.token() == null && (password || caller.roles() != null);
        }
    }

    /** One stream. Only the tick calls {@link #check}. */
    private final class Watcher {
        private final LineStream stream;
        private final List<Follower> followers;
        private final long openedAt = nanos.getAsLong();
        private final long timeoutNanos;
        private final Executor checks;
        private volatile boolean checking;
        private long checkBeganAt;

        Watcher(LineStream stream, List<Follower> followers, long timeoutNanos) {
            this.stream = stream;
            this.followers = followers;
            this.timeoutNanos = timeoutNanos;
            this.checks = followers.stream().anyMatch(each -> each.target.mayWait()) ? slowChecks : Runnable::run;
        }

        void check(long now) {
            if (!checking) {
                checking = true;
                checkBeganAt = now;
                checks.execute(this::reauthorize);
            }
            if (now - checkBeganAt >= CHECK_MAX.toNanos() || (timeoutNanos > 0 && now - openedAt >= timeoutNanos)) {
                stream.close();
            } else {
                stream.offer(KEEP_ALIVE);
            }
        }

        private void reauthorize() {
            try {
                if (watchers.contains(this)) {
                    followers.forEach(Follower::reauthorize);
                }
                checking = false;
            } catch (RegistryException e) {
                // Neither allowed nor denied: the caller may open a new stream.
                LOG.debug("stream closed, its credentials cannot be checked now", e);
                stream.close();
            } catch (RuntimeException e) {
                LOG.error("stream closed, its check has failed", e);
                stream.close();
            }
        }
    }

    /** One call of one stream. */
    private final class Follower implements ObjLongConsumer<Response> {
        private static final long REFUSAL_CHECKSUM = -1;

        private final ReentrantLock sending = new ReentrantLock();
        private final int index;
        private final Target target;
        private final LineStream stream;
        private volatile AccessPolicy.Decision decision;
        private long sentChecksum;

        Follower(int index, Target target, LineStream stream) {
            this.index = index;
            this.target = target;
            this.stream = stream;
            this.decision = target.decision();
        }

        void start() {
            if (decision.allowed()) {
                target.scheduler()
                        .follow(target.key(), () -> evaluate(target.route(), target.call()), target.version(), this);
            } else {
                refuse();
            }
        }

        void stop() {
            target.scheduler().unfollow(target.key(), this);
        }

        void reauthorize() {
            // What an anonymous caller may do changes only with a restart.
            if (decision.allowed() && target.call().caller().isKnown()) {
                decision = auth.decide(target.route().access(), target.call());
            }
            if (!decision.allowed()) {
                refuse();
            }
        }

        private void refuse() {
            stop();
            accept(
                    ResultBody.error(403, ResultBody.Code.ACCESS_DENIED, decision.refusal())
                            .because(decision.fault()),
                    REFUSAL_CHECKSUM);
        }

        @Override
        public void accept(Response response, long checksum) {
            sending.lock();
            try {
                // A refusal is the last line of its call.
                if (checksum != sentChecksum && sentChecksum != REFUSAL_CHECKSUM && stream.offer(line(response))) {
                    sentChecksum = checksum;
                }
            } finally {
                sending.unlock();
            }
        }

        private byte[] line(Response response) {
            Response json = String.valueOf(response.contentType()).startsWith("application/json")
                    ? response
                    : ResultBody.error(
                            response.status(),
                            ResultBody.Code.PARAMETER_INVALID,
                            response.body().strip());
            String fault = response.headers().get(Response.FAULT);
            // A fault has no character that JSON escapes.
            byte[] head = ("{\"call\":" + index + ",\"status\":" + json.status()
                            + (fault == null ? "" : ",\"fault\":\"" + fault + "\"") + ",\"body\":")
                    .getBytes(StandardCharsets.US_ASCII);
            return ByteBuffer.allocate(head.length + json.length() + 2)
                    .put(head)
                    .put(json.head())
                    .put(json.shared())
                    .put(json.tail())
                    .put((byte) '}')
                    .put((byte) '\n')
                    .array();
        }
    }
}
