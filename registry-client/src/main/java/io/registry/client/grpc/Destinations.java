package io.registry.client.grpc;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.server.ServerAddress;
import io.registry.client.tls.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a server's addresses, anew for each connection, and loads the current certificates. Both may block, so they run off the loop.
 *
 * <p><b>Threading</b>: called and completed on the client loop.
 */
final class Destinations {

    /** A resolved address and its TLS context, which is null for plain text. */
    record Destination(InetSocketAddress address, @Nullable SslContext tls) {}

    private final ClientRuntime runtime;
    private final @Nullable TlsContexts tls;

    /** The running lookups, and some that have ended. */
    private final Map<ServerAddress, CompletableFuture<?>> lookups = new HashMap<>();

    Destinations(ClientRuntime runtime, @Nullable TlsContexts tls) {
        this.runtime = runtime;
        this.tls = tls;
    }

    /** Returns all addresses of a server, in a random order that spreads the clients. */
    CompletableFuture<List<Destination>> find(ServerAddress server, int port) {
        if (server.isLiteral() && tls == null) {
            return CompletableFuture.completedFuture(
                    List.of(new Destination(new InetSocketAddress(server.host(), port), null)));
        }
        lookups.values().removeIf(CompletableFuture::isDone);
        if (lookups.containsKey(server)) {
            // One lookup per server, so that a name that hangs blocks only one thread, and no other server.
            return CompletableFuture.failedFuture(new IllegalStateException("the previous lookup is still running"));
        }
        CompletableFuture<List<Destination>> found =
                runtime.apart(() -> lookUp(server.host(), port)).thenApply(this::shuffled);
        lookups.put(server, found);
        return found;
    }

    private List<Destination> lookUp(String host, int port) throws IOException {
        InetAddress[] addresses = InetAddress.getAllByName(host);
        SslContext context = tls == null ? null : tls.grpc();
        return Stream.of(addresses)
                .distinct()
                .map(address -> new Destination(new InetSocketAddress(address, port), context))
                .toList();
    }

    private List<Destination> shuffled(List<Destination> destinations) {
        List<Destination> mixed = new ArrayList<>();
        for (Destination each : destinations) {
            mixed.add((int) (runtime.loop().random() * (mixed.size() + 1)), each);
        }
        return mixed;
    }
}
