package io.registry.server.net;

import io.registry.server.net.ip.IpAddresses;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Resolves host names on an executor. An IP address needs no thread, and callers that ask for the same name share one
 * lookup, so a name that hangs holds at most one thread.
 *
 * <p><b>Threading</b>: thread-safe; never blocks the caller.
 */
public final class HostResolver {

    /** A blocking lookup, such as {@link InetAddress#getByName}. */
    public interface Lookup {
        InetAddress address(String name) throws UnknownHostException;
    }

    private final Executor executor;
    private final Lookup lookup;
    private final ConcurrentMap<String, CompletableFuture<InetAddress>> pending = new ConcurrentHashMap<>();

    public HostResolver(Executor executor, Lookup lookup) {
        this.executor = executor;
        this.lookup = lookup;
    }

    /** The result fails if the name is unknown or the executor has stopped. */
    public CompletionStage<InetAddress> resolve(String host) {
        InetAddress literal = IpAddresses.literal(host);
        if (literal != null) {
            return CompletableFuture.completedFuture(literal);
        }
        CompletableFuture<InetAddress> result = new CompletableFuture<>();
        CompletableFuture<InetAddress> earlier = pending.putIfAbsent(host, result);
        if (earlier != null) {
            return earlier;
        }
        try {
            executor.execute(() -> lookUp(host, result));
        } catch (RejectedExecutionException e) {
            pending.remove(host);
            result.completeExceptionally(e);
        }
        return result;
    }

    /** Forgets the lookup before it completes, so that a callback which asks again gets a new one. */
    private void lookUp(String name, CompletableFuture<InetAddress> result) {
        try {
            InetAddress address = lookup.address(name);
            pending.remove(name);
            result.complete(address);
        } catch (UnknownHostException | RuntimeException e) {
            pending.remove(name);
            result.completeExceptionally(e);
        }
    }
}
