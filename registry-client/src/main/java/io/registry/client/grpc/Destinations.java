package io.registry.client.grpc;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.server.HostResolver;
import io.registry.client.server.ServerAddress;
import io.registry.client.tls.TlsContexts;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a server's address and loads the current certificates. Both may block, so they run off the loop.
 *
 * <p><b>Threading</b>: called and completed on the client loop.
 */
final class Destinations {

    /** A resolved address and its TLS context, which is null for plain text. */
    record Destination(InetSocketAddress address, @Nullable SslContext tls) {}

    private final ClientRuntime runtime;
    private final HostResolver resolver;
    private final @Nullable TlsContexts tls;

    /** The running lookups, and some that have ended. */
    private final Map<ServerAddress, CompletableFuture<?>> lookups = new HashMap<>();

    Destinations(ClientRuntime runtime, @Nullable TlsContexts tls) {
        this.runtime = runtime;
        this.resolver = new HostResolver(runtime);
        this.tls = tls;
    }

    CompletableFuture<Destination> find(ServerAddress server, int port) {
        TlsContexts contexts = tls;
        if (server.isLiteral() && contexts == null) {
            return resolver.resolve(server, port).thenApply(to -> new Destination(to, null));
        }
        lookups.values().removeIf(CompletableFuture::isDone);
        if (lookups.containsKey(server)) {
            // One lookup per server, so that a name that hangs blocks only one thread, and no other server.
            return CompletableFuture.failedFuture(new IllegalStateException("the previous lookup is still running"));
        }
        CompletableFuture<InetSocketAddress> address = resolver.resolve(server, port);
        CompletableFuture<Destination> found = contexts == null
                ? address.thenApply(to -> new Destination(to, null))
                : address.thenCompose(to -> runtime.apart(() -> new Destination(to, contexts.grpc())));
        lookups.put(server, found);
        return found;
    }
}
