package io.registry.server.grpc;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.Selection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps a subscription from getting an empty list while providers return after a restore. Most clients are refused, and
 * go on with the list that they have. One with {@link SdkFault#FORGETS_LIST} would fail its application's call, so its
 * subscription waits for the first provider, without a thread.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
final class ProviderWait {

    /**
     * nacos-client waits 3 s for an answer. After an {@code ErrorResponse} within that time, it sends the request again and
     * waits as long once more, so a lookup outlasts two waits.
     */
    private static final long MILLIS_MAX = 2_600;

    /** A provider reconnects at most 5 s after its consumer, and registers within 3 s. Later, waiting only delays a redo. */
    private static final long CONNECTION_AGE_MAX_MILLIS = 9_000;

    private static final long CHECK_MILLIS = 100;

    private final Semaphore waiting = new Semaphore(10_000);
    private final Discovery discovery;
    private final LongSupplier wallMillis;

    ProviderWait(Discovery discovery, LongSupplier wallMillis) {
        this.discovery = discovery;
        this.wallMillis = wallMillis;
    }

    /** Subscribes once the list can be trusted, or throws, or fails the stage. */
    <T> CompletionStage<T> then(
            Connection connection, ServiceKey service, Selection selection, Supplier<CompletionStage<T>> subscribe) {
        boolean waits = !discovery.isKnown(service, selection)
                && connection.has(SdkFault.FORGETS_LIST)
                && wallMillis.getAsLong() - connection.openedMillis() < CONNECTION_AGE_MAX_MILLIS
                && waiting.tryAcquire();
        if (!waits) {
            discovery.requireKnown(service, selection);
            return subscribe.get();
        }
        CompletableFuture<Boolean> known = new CompletableFuture<>();
        checkLater(connection, service, selection, known);
        return known.completeOnTimeout(false, MILLIS_MAX, TimeUnit.MILLISECONDS)
                .whenComplete((outcome, failure) -> waiting.release())
                .thenComposeAsync(
                        isKnown -> isKnown
                                ? subscribe.get()
                                : CompletableFuture.failedStage(
                                        new RegistryException(ErrorCode.NOT_READY, Discovery.PROVIDERS_RETURN)),
                        connection.transport());
    }

    private void checkLater(
            Connection connection, ServiceKey service, Selection selection, CompletableFuture<Boolean> known) {
        CompletableFuture.delayedExecutor(CHECK_MILLIS, TimeUnit.MILLISECONDS, connection.transport())
                .execute(() -> {
                    if (discovery.isKnown(service, selection)) {
                        known.complete(true);
                    } else if (!known.isDone()) {
                        checkLater(connection, service, selection, known);
                    }
                });
    }
}
