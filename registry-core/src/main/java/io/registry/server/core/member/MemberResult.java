package io.registry.server.core.member;

import io.registry.server.codec.DecodeException;
import io.registry.server.core.event.Failures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a call to one member.
 *
 * @param value null if the call failed
 * @param failure one of those that {@link Members#ask} lists; null on success
 */
public record MemberResult<R>(
        ClusterMember member, @Nullable R value, @Nullable Throwable failure) {

    /** Returns the outcome of a pending reply; never fails. */
    public static <R> CompletableFuture<MemberResult<R>> of(ClusterMember member, CompletableFuture<R> reply) {
        return reply.handle((value, failure) ->
                new MemberResult<>(member, value, failure == null ? null : Failures.cause(failure)));
    }

    public static <R> CompletableFuture<List<MemberResult<R>>> all(List<CompletableFuture<MemberResult<R>>> pending) {
        return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                .thenApply(done -> pending.stream().map(CompletableFuture::join).toList());
    }

    /** Returns why the call failed, for operators; empty on success. */
    public String problem() {
        if (failure == null) {
            return "";
        }
        return (failure instanceof DecodeException ? "reply: " : "") + failure.getMessage();
    }
}
