package io.registry.spring;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Consumes the results of the client's asynchronous calls. */
final class Stages {

    private static final Logger log = LoggerFactory.getLogger(Stages.class);

    private Stages() {}

    /** Waits for a stage, and fails as the client's blocking calls do. */
    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RegistryException shared) {
                // Callers share the original, whose stack trace is that of another thread.
                RegistryException own = new RegistryException(shared.code(), shared.getMessage());
                own.addSuppressed(shared);
                throw own;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryException(ErrorCode.UNREACHABLE, "interrupted while waiting for a server");
        }
    }

    /** Waits for a change. A failure that the client retries is only logged. */
    static void awaitUnlessRetried(String change, CompletionStage<Void> stage) {
        try {
            await(stage);
        } catch (RegistryException e) {
            if (!e.isRetryable()) {
                throw e;
            }
            log.warn("{} failed, retrying in the background: cause={}", change, e.getMessage());
        }
    }

    /** Logs it if a change that nobody waits for is rejected. */
    static void logRejection(String change, String service, CompletionStage<Void> stage) {
        onCompletion(stage, (done, failure) -> {
            if (isRejection(failure) && !isClosed(failure)) {
                log.error("{} rejected: service={} cause={}", change, service, String.valueOf(failure));
            }
        });
    }

    /** Passes the value or the unwrapped failure to a handler. An exception of the handler is logged. */
    @SuppressWarnings("FutureReturnValueIgnored") // the handler's failure is logged here
    static <T> void onCompletion(CompletionStage<T> stage, BiConsumer<@Nullable T, @Nullable Throwable> handler) {
        stage.whenComplete((value, failure) -> {
            try {
                handler.accept(value, unwrap(failure));
            } catch (RuntimeException e) {
                log.error("completion handler failed", e);
            }
        });
    }

    /** Returns whether a call failed in a way that the client does not retry. */
    static boolean isRejection(@Nullable Throwable failure) {
        return failure != null && !(unwrap(failure) instanceof RegistryException known && known.isRetryable());
    }

    /** Returns whether a call ended because the client was closed, as is normal at shutdown. */
    static boolean isClosed(@Nullable Throwable failure) {
        return unwrap(failure) instanceof RegistryException known && known.code() == ErrorCode.ILLEGAL_STATE;
    }

    private static @Nullable Throwable unwrap(@Nullable Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
