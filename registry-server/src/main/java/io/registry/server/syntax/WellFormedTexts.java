package io.registry.server.syntax;

import io.registry.api.error.ErrorCode;
import io.registry.server.core.config.TextCheck;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses to publish malformed texts. Short texts have a lane of their own, so that they wait for no long one.
 *
 * <p><b>Threading</b>: thread-safe; {@link #check} blocks.
 */
public final class WellFormedTexts implements TextCheck {
    /** Nacos clients encrypt the entries whose data ids start with this. */
    private static final String ENCRYPTED = "cipher-";

    private static final Duration WAIT_MAX = Duration.ofSeconds(10);
    private static final int QUEUED_CHARS_MAX = 16 << 20;

    /** What a queued publication counts besides its text. */
    private static final int OVERHEAD_CHARS = 4_096;

    private static final int SHORT_CHARS_MAX = 16 << 10;

    private record Lane(CheckQueue checks, Executor executor, Semaphore queuedChars) {

        Lane(LongSupplier nanos, Executor executor) {
            this(new CheckQueue(nanos, Integer.MAX_VALUE, WAIT_MAX), executor, new Semaphore(QUEUED_CHARS_MAX));
        }
    }

    private final Lane shortTexts;
    private final Lane longTexts;

    /** {@code threads} supplies a new serial executor each time. */
    public WellFormedTexts(LongSupplier nanos, Supplier<Executor> threads) {
        this.shortTexts = new Lane(nanos, threads.get());
        this.longTexts = new Lane(nanos, threads.get());
    }

    private Lane lane(int chars) {
        return chars <= SHORT_CHARS_MAX ? shortTexts : longTexts;
    }

    /** Returns the syntax that an entry's text must have, or null if it has none or may be encrypted. */
    public static @Nullable Syntax syntaxOf(ConfigKey key, String type) {
        return key.dataId().startsWith(ENCRYPTED) ? null : Syntax.of(type, key.dataId());
    }

    @Override
    public void check(ConfigKey key, String type, String text) {
        Syntax syntax = syntaxOf(key, type);
        if (syntax == null) {
            return;
        }
        SyntaxError error = lane(text.length()).checks().check(syntax, text).error();
        if (error != null) {
            throw Fault.restore(
                    ErrorCode.INVALID_PARAMETER,
                    "content: " + error.describe() + " (expected: well-formed " + syntax.type() + ")",
                    Fault.MALFORMED.with(error.line(), error.column()) + " " + error.fault());
        }
    }

    @Override
    public <T> CompletionStage<T> offload(int chars, Supplier<CompletionStage<T>> publication) {
        int weight = Math.min(chars + OVERHEAD_CHARS, QUEUED_CHARS_MAX);
        Lane lane = lane(chars);
        if (!lane.queuedChars().tryAcquire(weight)) {
            throw CheckQueue.busy();
        }
        return CompletableFuture.supplyAsync(publication, lane.executor())
                .whenComplete((begun, failure) -> lane.queuedChars().release(weight))
                .thenCompose(Function.identity());
    }
}
