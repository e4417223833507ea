package io.registry.client.sim;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Network;
import io.registry.client.runtime.Outcome;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The ways out of one process. */
final class SimNetwork implements Network {

    private static final long LATENCY_MILLIS_MAX = 5;
    private static final long CONNECT_MILLIS_MAX = 1_000;

    private final SimLoop time;
    private final Chance chance;
    private final ClientLoop client;
    private final List<SimServer> servers;
    private final List<SimChannel> channels = new ArrayList<>();
    private int calls;

    SimNetwork(SimLoop time, Chance chance, ClientLoop client, List<SimServer> servers) {
        this.time = time;
        this.chance = chance;
        this.client = client;
        this.servers = servers;
    }

    /** Returns how many channels and calls are open. */
    int open() {
        channels.removeIf(channel -> !channel.isOpen());
        return channels.size() + calls;
    }

    private SimServer server(String host) {
        return servers.stream()
                .filter(server -> server.host().equals(host))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public SimChannel channel(InetSocketAddress address, @Nullable SslContext tls, String authority) {
        SimServer server = server(address.getHostString());
        SimChannel channel = new SimChannel(time, chance, client, server);
        server.opened(channel);
        channels.add(channel);
        return channel;
    }

    @Override
    public CompletableFuture<HttpAnswer> call(HttpCall call) {
        SimServer server = server(URI.create(call.url()).getHost());
        CompletableFuture<HttpAnswer> result = new CompletableFuture<>();
        calls++;
        Outcome.of(result, (answer, failure) -> calls--);
        long max = server.isCutOff()
                ? Math.min(CONNECT_MILLIS_MAX, call.max().toMillis())
                : call.max().toMillis();
        arrive(result, max, () -> result.completeExceptionally(new IOException("no answer in time")));
        if (!server.isCutOff()) {
            time.after(
                    latency(),
                    () -> server.turn(
                            () -> arrive(
                                    result, latency(), () -> result.completeExceptionally(new IOException("refused"))),
                            () -> {
                                if (result.isDone()) {
                                    // A real server that wakes does it all the same, and may undo a later change: a
                                    // known limit of HTTP.
                                    return;
                                }
                                HttpAnswer answer = server.answer(call);
                                if (!server.isCutOff()) {
                                    arrive(result, latency(), () -> result.complete(answer));
                                }
                            }));
        }
        return result;
    }

    private void arrive(CompletableFuture<HttpAnswer> result, long millis, Runnable outcome) {
        client.after(Duration.ofMillis(millis), () -> {
            if (!result.isDone()) {
                outcome.run();
            }
        });
    }

    private long latency() {
        return chance.upTo(LATENCY_MILLIS_MAX);
    }
}
