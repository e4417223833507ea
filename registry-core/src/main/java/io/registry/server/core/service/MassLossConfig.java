package io.registry.server.core.service;

import java.time.Duration;

/**
 * Settings of {@link MassLossProtection}.
 *
 * @param percent protection starts when more than this percentage of a service is lost
 * @param instances minimum size of a protected service
 * @param addresses minimum number of distinct addresses among the lost clients
 * @param window detection window, inclusive at both ends; the heartbeat interval of lost clients is added
 * @param hold maximum retention time
 * @param rememberedMax limit on tracked lost instances across all services; further ones are not retained
 */
public record MassLossConfig(
        boolean enabled, int percent, int instances, int addresses, Duration window, Duration hold, int rememberedMax) {

    /** Returns the defaults. {@code rememberedMax} equals the node's default instance limit. */
    public static MassLossConfig defaults() {
        return new MassLossConfig(true, 50, 10, 3, Duration.ofSeconds(15), Duration.ofSeconds(60), 1_000_000);
    }

    /** Returns whether a loss counts as a mass loss by its size alone, where its addresses are not known. */
    public boolean isSharpDrop(int lost, int of) {
        return enabled && of >= instances && exceedsThreshold(lost, of);
    }

    /** Returns whether the lost share exceeds the threshold. */
    boolean exceedsThreshold(int lost, int of) {
        return 100L * lost > (long) percent * of;
    }
}
