package io.registry.server.dns;

import io.registry.server.testkit.Http;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Calls {@code orders} through the program of a recipe, with one try for each call and lookup. Thread-safe. */
final class RecipeCaller {

    /** That of the C library's resolver. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    record Count(int calls, List<String> failures) {}

    private final DnsRecipe.Running program;
    private final int providerPort;
    private final Executor threads;
    private final Set<String> reached = ConcurrentHashMap.newKeySet();
    private final List<CompletableFuture<@Nullable String>> outcomes = new ArrayList<>();
    private int newNames;

    RecipeCaller(DnsRecipe.Running program, int providerPort, Executor threads) {
        this.program = program;
        this.providerPort = providerPort;
        this.threads = threads;
    }

    DnsRecipe recipe() {
        return program.recipe();
    }

    void startCall() {
        start(() -> {
            String address =
                    recipe().isProxy() ? "127.0.0.1:" + program.port() : resolve("orders") + ":" + providerPort;
            return reached.add(Http.at("http://" + address)
                    .timeout(TIMEOUT)
                    .get("/")
                    .expect(204)
                    .header("Provider"));
        });
    }

    /** Asks a forwarder for a name that its cache cannot have. */
    synchronized void startNewLookup() {
        if (!recipe().isProxy()) {
            String name = "7f%06x.addr".formatted(++newNames);
            start(() -> resolve(name));
        }
    }

    boolean hasReached(String provider) {
        program.assertAlive();
        return reached.contains(provider);
    }

    /** Awaits and counts what was started since the last count. */
    Count count() {
        List<CompletableFuture<@Nullable String>> started;
        synchronized (this) {
            started = List.copyOf(outcomes);
            outcomes.clear();
        }
        return new Count(
                started.size(),
                started.stream()
                        .map(CompletableFuture::join)
                        .filter(Objects::nonNull)
                        .toList());
    }

    private synchronized void start(Callable<?> call) {
        CompletableFuture<@Nullable String> outcome = new CompletableFuture<>();
        outcomes.add(outcome);
        threads.execute(() -> {
            try {
                call.call();
                outcome.complete(null);
            } catch (Exception | AssertionError e) {
                outcome.complete(Instant.now() + " " + e);
            }
        });
    }

    private String resolve(String name) throws IOException {
        SimpleResolver resolver = new SimpleResolver(new InetSocketAddress(DnsFixture.LOOPBACK, program.port()));
        resolver.setTimeout(TIMEOUT);
        Message reply = resolver.send(DnsFixture.query(name, Type.A));
        List<String> addresses = DnsFixture.data(reply, Section.ANSWER);
        if (addresses.isEmpty()) {
            throw new IOException(name + " has no address: " + Rcode.string(reply.getRcode()));
        }
        return addresses.get(ThreadLocalRandom.current().nextInt(addresses.size()));
    }
}
