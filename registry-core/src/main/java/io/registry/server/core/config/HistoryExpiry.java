package io.registry.server.core.config;

import io.registry.server.core.event.RegistryLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets versions expire, also while nothing is written.
 *
 * <p><b>Threading</b>: on the loop.
 *
 * @param majorityMillis asks for the time that the clocks of a majority have reached
 */
public record HistoryExpiry(
        RegistryLoop loop, HistoryOperator history, Supplier<CompletionStage<Long>> majorityMillis) {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryExpiry.class);
    private static final Duration PERIOD = Duration.ofMinutes(1);

    public void start() {
        var unused = loop.after(PERIOD, this::check);
    }

    private void check() {
        var unused = CompletableFuture.completedFuture(majorityMillis)
                .thenCompose(history::trim)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.warn("failed to drop expired versions, will retry: cause={}", failure.toString());
                    }
                    start();
                });
    }
}
