package io.registry.benchmark;

import io.registry.proto.envelope.Envelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * The connections of one scenario to one server, and the ways to wait for them. Each wait ends at the timeout, or as
 * soon as a call has failed or a connection is lost.
 *
 * <p><b>Threading</b>: any thread connects and watches; only the main thread waits.
 */
final class Clients implements AutoCloseable {

    static final int IN_FLIGHT = 32;

    private static final Duration HEALTH_INTERVAL = Duration.ofMillis(200);
    private static final int POLL_MILLIS = 20;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    interface Check {
        /** Returns what is still wrong, if anything. */
        Optional<String> problem() throws InterruptedException;
    }

    private final Target target;
    private final String module;
    private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();
    private final AtomicReference<Throwable> firstFailure = new AtomicReference<>();
    private final WireCounter wire = new WireCounter();
    private final Future<?> healthChecks;
    private volatile boolean closed;

    /** @param module {@code naming} or {@code config} */
    Clients(Target target, String module) {
        this.target = target;
        this.module = module;
        Queue<Connection> all = connections;
        this.healthChecks = target.network().every(HEALTH_INTERVAL, () -> {
            long now = System.nanoTime();
            all.removeIf(Connection::isClosed);
            all.forEach(connection -> connection.checkHealthIfSilent(now));
        });
    }

    WireCounter wire() {
        return wire;
    }

    /** @param client any number, which chooses the member round robin */
    CompletableFuture<Connection> connect(int client, Consumer<Envelope> onPush) {
        return connect(client, module, "", target.server().clients().token(), onPush);
    }

    /** The same for an application, which names its module, may name its zone, and may have to log in first. */
    CompletableFuture<Connection> connectApplication(
            int client, String ownModule, String zone, Consumer<Envelope> onPush) {
        ClientSettings settings = target.server().clients();
        if (settings.applicationLogin().isEmpty()) {
            return connect(client, ownModule, zone, settings.token(), onPush);
        }
        Executor threads = target.network().loginThreads();
        return CompletableFuture.supplyAsync(
                        () -> new HttpApi(target.server(), threads, target.timeout())
                                .logIn(client, settings.applicationLogin()),
                        threads)
                .thenCompose(token -> connect(client, ownModule, zone, token, onPush));
    }

    private CompletableFuture<Connection> connect(
            int client, String ownModule, String zone, String token, Consumer<Envelope> onPush) {
        Connection connection =
                new Connection(target.network().channel(target.server(), client, wire), token, onPush, this::fail);
        connections.add(connection);
        if (closed) {
            connection.close();
        }
        return connection.open(Requests.setup(ownModule, zone));
    }

    /** Opens connections that expect no pushes, round robin over the members. */
    List<Connection> connect(int count) throws InterruptedException {
        return collect(count, i -> connect(i, push -> {}));
    }

    /** Lets the failure of a call that nobody waits for end the next wait. */
    void watch(CompletableFuture<?> call) {
        var unused = call.whenComplete((result, failure) -> {
            if (failure != null) {
                fail(failure);
            }
        });
    }

    <T> T await(CompletableFuture<T> call) throws InterruptedException {
        return collect(1, i -> call).get(0);
    }

    /** Makes the calls numbered from 0, and returns their results in that order. */
    <T> List<T> collect(int count, IntFunction<CompletableFuture<T>> call) throws InterruptedException {
        AtomicReferenceArray<T> results = new AtomicReferenceArray<>(count);
        run(count, IN_FLIGHT, i -> call.apply(i).thenAccept(result -> results.set(i, result)));
        List<T> list = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            list.add(results.get(i));
        }
        return list;
    }

    /** Makes the calls numbered from 0, each as soon as an earlier one has made room. */
    void run(int count, int inFlight, IntFunction<CompletableFuture<?>> call) throws InterruptedException {
        run(count, inFlight, call, () -> 0);
    }

    /** The same for calls of many steps. The timeout begins anew whenever the number of steps taken has grown. */
    void run(int count, int inFlight, IntFunction<CompletableFuture<?>> call, LongSupplier steps)
            throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        CountDownLatch open = new CountDownLatch(count);
        try {
            for (int i = 0; i < inFlight; i++) {
                callNext(next, count, call, open);
            }
            long progressBefore = 0;
            long advancedAt = System.nanoTime();
            long shownAt = advancedAt;
            while (!open.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                throwIfFailed();
                long now = System.nanoTime();
                long done = count - open.getCount();
                long progress = done + steps.getAsLong();
                if (progress > progressBefore) {
                    progressBefore = progress;
                    advancedAt = now;
                }
                throwIfLate(advancedAt, "no response");
                if (now - shownAt > PROGRESS_NANOS) {
                    shownAt = now;
                    target.show("  " + done + " of " + count);
                }
            }
            throwIfFailed();
        } finally {
            next.set(count);
        }
    }

    private void callNext(AtomicInteger next, int count, IntFunction<CompletableFuture<?>> call, CountDownLatch open) {
        int number = next.getAndIncrement();
        if (number < count) {
            watch(call.apply(number).thenRun(() -> {
                open.countDown();
                callNext(next, count, call, open);
            }));
        }
    }

    /** Repeats the check until it finds no problem. */
    void until(Check check) throws InterruptedException {
        long start = System.nanoTime();
        for (Optional<String> problem = check.problem(); problem.isPresent(); problem = check.problem()) {
            throwIfFailed();
            throwIfLate(start, problem.get());
            Thread.sleep(POLL_MILLIS);
        }
        throwIfFailed();
    }

    /** Waits until a query on each of the connections returns the expected instances. */
    void untilListed(List<Connection> asking, String service, Fingerprint expected) throws InterruptedException {
        for (Connection connection : asking) {
            until(() -> {
                Envelope response = await(connection.call(Requests.query(service)));
                Fingerprint listed = InstanceList.scan(response).fingerprint();
                return listed.equals(expected)
                        ? Optional.empty()
                        : Optional.of("a query of " + service + " returns " + listed.insteadOf(expected));
            });
        }
    }

    /** The same for the services numbered from 0, with many queries in flight. */
    void untilListed(List<Connection> asking, int count, IntFunction<String> service, IntFunction<Fingerprint> expected)
            throws InterruptedException {
        for (Connection connection : asking) {
            List<InstanceList> lists = collect(
                    count,
                    i -> connection.call(Requests.query(service.apply(i))).thenApply(InstanceList::scan));
            for (int i = 0; i < count; i++) {
                if (!lists.get(i).fingerprint().equals(expected.apply(i))) {
                    untilListed(List.of(connection), service.apply(i), expected.apply(i));
                }
            }
        }
    }

    void throwIfFailed() {
        Throwable failure = firstFailure.get();
        if (failure != null) {
            throw BenchmarkException.of(failure);
        }
    }

    private void throwIfLate(long sinceNanos, String problem) {
        if (System.nanoTime() - sinceNanos > target.timeout().toNanos()) {
            throw new BenchmarkException("after " + target.timeout().toSeconds() + " s, " + problem);
        }
    }

    private void fail(Throwable failure) {
        firstFailure.compareAndSet(null, failure);
    }

    /** Closes all connections, which removes their instances and subscriptions. */
    @Override
    public void close() {
        closed = true;
        healthChecks.cancel(false);
        connections.forEach(Connection::close);
    }
}
