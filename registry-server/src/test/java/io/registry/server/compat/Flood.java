package io.registry.server.compat;

import io.registry.server.testkit.Envelope;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** One application that repeats a call on 200 threads until it is closed. */
final class Flood implements AutoCloseable {

    private static final int THREADS = 200;

    private final LongAdder served = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final List<SdkConnection> connections;
    private final List<Thread> threads;
    private volatile boolean closed;

    /** {@code call} gets a number that changes with each call, and returns whether it succeeded. */
    private Flood(List<SdkConnection> connections, IntPredicate call) {
        this.connections = connections;
        this.threads = IntStream.range(0, THREADS)
                .mapToObj(first -> new Thread(() -> repeat(first, call), "flood"))
                .toList();
        threads.forEach(Thread::start);
    }

    /** Sends the bodies in turn, over two connections. */
    static Flood overGrpc(TestServer member, String token, String type, Stream<? extends Map<String, ?>> bodies) {
        List<byte[]> requests = bodies.map(body -> request(token, type, body)).toList();
        List<SdkConnection> two = List.of(SdkConnection.register(member.port()), SdkConnection.register(member.port()));
        return new Flood(
                two,
                n -> two.get(n % 2).request(requests.get(n % requests.size())).resultCode() == 200);
    }

    /** Sends the requests in turn, on a connection for each thread. */
    static Flood overHttp(List<Http> requests, String method, String path) {
        return new Flood(
                List.of(),
                n -> requests.get(n % requests.size()).stream(method, path, BodyHandlers.discarding())
                                .join()
                                .statusCode()
                        == 200);
    }

    static byte[] request(String token, String type, Map<String, ?> body) {
        String json = JsonMapper.shared().writeValueAsString(body);
        return Envelope.of(type, Map.of("accessToken", token), SdkConnection.CLIENT_IP, json)
                .encoded();
    }

    private void repeat(int first, IntPredicate call) {
        for (int n = first; !closed; n++) {
            if (succeeds(call, n)) {
                served.increment();
            } else {
                failed.increment();
                // The server shares its processors with the test.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
    }

    private static boolean succeeds(IntPredicate call, int n) {
        try {
            return call.test(n);
        } catch (RuntimeException | AssertionError noAnswer) {
            return false;
        }
    }

    long served() {
        return served.sum();
    }

    @Override
    public void close() {
        closed = true;
        connections.forEach(SdkConnection::close);
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    @Override
    public String toString() {
        return served + " calls served, " + failed + " refused or failed";
    }
}
