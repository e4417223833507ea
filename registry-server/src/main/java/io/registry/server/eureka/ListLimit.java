package io.registry.server.eureka;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.net.RateLimitedLog;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The size limit of a list. Clients would take a partial list for the truth, but keep their own after an error.
 *
 * <p>The cached lists and deltas of all groups may take twice this limit. The changes for deltas may take half of it
 * and at most 10MB, which the groups share.
 *
 * <p><b>Threading</b>: any thread.
 */
final class ListLimit {

    private static final Logger log = LoggerFactory.getLogger(ListLimit.class);

    private final long bytesMax;
    private final RateLimitedLog warnings;
    private final LongAdder rejected;

    ListLimit(long bytesMax, LongSupplier nanos, LongAdder rejected) {
        this.bytesMax = bytesMax;
        this.warnings = new RateLimitedLog(nanos);
        this.rejected = rejected;
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Rejects the call if a list has too many bytes before compression. */
    void check(long bytes) {
        if (bytes <= bytesMax) {
            return;
        }
        rejected.increment();
        if (warnings.tryAcquire()) {
            log.warn(
                    "a Eureka list is too large, so its clients keep an old one; raise the heap, or divide the"
                            + " services among groups: bytesMax={}",
                    bytesMax);
        }
        throw new RegistryException(
                ErrorCode.OVERLOADED,
                "bytes of this list: more than " + bytesMax + " (expected: fewer, or a larger heap)");
    }
}
