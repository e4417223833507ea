package io.registry.server.syntax;

import io.registry.api.error.ErrorCode;
import io.registry.server.core.config.ConfigOperator;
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
 * Refuses to publish malformed texts.
 *
 * <p><b>Threading</b>: thread-safe; {@link #check} blocks.
 */
public final class WellFormedTexts implements ConfigOperator.TextCheck {
    /** Nacos clients encrypt the entries whose data ids start with this. */
    private static final String ENCRYPTED = "cipher-";

    private static final Duration WAIT_MAX = Duration.ofSeconds(10);
    private static final int QUEUED_CHARS_MAX = 16 << 20;

    /** What a queued publication counts besides its text. */
    private static final int OVERHEAD_CHARS = 4_096;

    private final CheckQueue checks;
    private final Executor executor;
    private final Semaphore queuedChars = new Semaphore(QUEUED_CHARS_MAX);

    public WellFormedTexts(LongSupplier nanos, Executor executor) {
        this.checks = new CheckQueue(nanos, Integer.MAX_VALUE, WAIT_MAX);
        this.executor = executor;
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
        SyntaxError error = checks.check(syntax, text).error();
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
        if (!queuedChars.tryAcquire(weight)) {
            throw CheckQueue.busy();
        }
        return CompletableFuture.supplyAsync(publication, executor)
                .whenComplete((begun, failure) -> queuedChars.release(weight))
                .thenCompose(Function.identity());
    }
}
