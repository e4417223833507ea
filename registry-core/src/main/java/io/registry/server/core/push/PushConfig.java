package io.registry.server.core.push;

import java.time.Duration;

/**
 * Push timing and memory limit.
 *
 * @param gather minimum interval between batches of a service; the first change after a quiet period is pushed at once
 * @param maxDelay how long a batch may wait for the {@link PushBudget}
 * @param settle delay between a response and the next push, so the push cannot overtake it
 * @param ackTimeout how long to wait for an acknowledgement before resending
 * @param retryDelay delay after a rejected push
 * @param subscriptionBytes memory limit for all subscriptions and watches
 */
public record PushConfig(
        Duration gather,
        Duration maxDelay,
        Duration settle,
        Duration ackTimeout,
        Duration retryDelay,
        long subscriptionBytes) {

    /** Returns the defaults. {@code ackTimeout} and {@code retryDelay} match Nacos. */
    public static PushConfig defaults() {
        return new PushConfig(
                Duration.ofMillis(20),
                Duration.ofMillis(3_500),
                Duration.ofMillis(50),
                Duration.ofSeconds(5),
                Duration.ofSeconds(1),
                256 << 20);
    }
}
