package io.registry.client.server;

import io.registry.client.runtime.ClientRuntime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;

/**
 * Resolves a server's host name off the loop, anew for each connection.
 *
 * <p><b>Threading</b>: called and completed on the client loop.
 */
public final class HostResolver {

    private final ClientRuntime runtime;

    public HostResolver(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** Returns one of the host's addresses, chosen at random. */
    public CompletableFuture<InetSocketAddress> resolve(ServerAddress server, int port) {
        if (server.isLiteral()) {
            return CompletableFuture.completedFuture(new InetSocketAddress(server.host(), port));
        }
        return runtime.apart(() -> {
            InetAddress[] found = InetAddress.getAllByName(server.host());
            InetAddress chosen = found[(int) (runtime.loop().random() * found.length)];
            return new InetSocketAddress(chosen, port);
        });
    }
}
