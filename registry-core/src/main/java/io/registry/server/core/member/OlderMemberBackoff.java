package io.registry.server.core.member;

import io.registry.distro.model.NodeId;
import io.registry.server.core.event.Failures;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Spares a member that is too old for a command, because it logs an error for each. Its rejection is repeated from memory
 * for a while.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
final class OlderMemberBackoff {
    private static final long REMEMBERED_MILLIS = 30_000;

    private record Key(NodeId member, Class<? extends PeerCommand> kind) {}

    private record Rejection(Throwable cause, long atMillis) {}

    private final LongSupplier monotonicMillis;
    private final Map<Key, Rejection> rejections = new ConcurrentHashMap<>();

    OlderMemberBackoff(LongSupplier monotonicMillis) {
        this.monotonicMillis = monotonicMillis;
    }

    /** Returns whether a call failed because the member does not know its kind. */
    static boolean isUnknownCommand(Throwable cause) {
        return cause instanceof PeerCallException
                && String.valueOf(cause.getMessage()).contains("kind of command");
    }

    /** Runs {@code send}, unless the member has recently rejected this kind of command as unknown. */
    CompletableFuture<byte[]> ask(
            NodeId member, Class<? extends PeerCommand> kind, Supplier<CompletableFuture<byte[]>> send) {
        Key key = new Key(member, kind);
        long now = monotonicMillis.getAsLong();
        rejections.values().removeIf(each -> now - each.atMillis() >= REMEMBERED_MILLIS);
        Rejection known = rejections.get(key);
        if (known != null) {
            return CompletableFuture.failedFuture(known.cause());
        }
        return send.get().whenComplete((reply, failure) -> {
            if (failure != null && isUnknownCommand(Failures.cause(failure))) {
                rejections.put(key, new Rejection(Failures.cause(failure), now));
            }
        });
    }
}
