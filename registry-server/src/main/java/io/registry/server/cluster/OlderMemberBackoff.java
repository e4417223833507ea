package io.registry.server.cluster;

import io.registry.distro.model.NodeId;
import io.registry.server.core.event.Failures;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Spares a member that is too old for a command, because it logs an error for each. Its rejection is repeated from memory
 * for a while. Use one instance per kind of command.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
public final class OlderMemberBackoff implements PeerCalls {
    private static final long REMEMBERED_MILLIS = 30_000;

    private record Rejection(Throwable cause, long atMillis) {}

    private final PeerCalls peers;
    private final LongSupplier monotonicMillis;
    private final Map<NodeId, Rejection> rejections = new ConcurrentHashMap<>();

    public OlderMemberBackoff(PeerCalls peers, LongSupplier monotonicMillis) {
        this.peers = peers;
        this.monotonicMillis = monotonicMillis;
    }

    /** Returns whether a call failed because the member does not know its kind. */
    public static boolean isUnknownCommand(Throwable cause) {
        return cause instanceof PeerCallException
                && String.valueOf(cause.getMessage()).contains("kind of command");
    }

    @Override
    public CompletableFuture<byte[]> ask(NodeId peer, byte[] command, Duration deadline) {
        long now = monotonicMillis.getAsLong();
        rejections.values().removeIf(each -> now - each.atMillis() >= REMEMBERED_MILLIS);
        Rejection known = rejections.get(peer);
        if (known != null) {
            return CompletableFuture.failedFuture(known.cause());
        }
        return peers.ask(peer, command, deadline).whenComplete((reply, failure) -> {
            if (failure != null && isUnknownCommand(Failures.cause(failure))) {
                rejections.put(peer, new Rejection(Failures.cause(failure), now));
            }
        });
    }
}
