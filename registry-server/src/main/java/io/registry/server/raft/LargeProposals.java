package io.registry.server.raft;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Limits the bytes of large entries that wait for their commit, since each is held in several forms until then. A single
 * one always passes, and so do small ones, whose number is limited elsewhere.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
final class LargeProposals {

    static final int SMALL_BYTES_MAX = 16 << 10;

    private final long bytesMax;
    private final AtomicLong pending = new AtomicLong();

    LargeProposals(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Makes a proposal of so many bytes, or throws {@code OVERLOADED}. */
    <T> CompletionStage<T> admit(int bytes, Supplier<CompletionStage<T>> proposal) {
        if (bytes <= SMALL_BYTES_MAX) {
            return proposal.get();
        }
        long before = pending.getAndAdd(bytes);
        try {
            if (before > 0 && before + bytes > bytesMax) {
                throw new RegistryException(
                        ErrorCode.OVERLOADED,
                        "bytes of large changes in progress: " + before + " and " + bytes + " more (expected: at most "
                                + bytesMax + ", a share of the heap; try again later)");
            }
            return proposal.get().whenComplete((done, failure) -> pending.addAndGet(-bytes));
        } catch (RuntimeException e) {
            pending.addAndGet(-bytes);
            throw e;
        }
    }
}
