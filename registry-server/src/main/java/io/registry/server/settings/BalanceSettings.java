package io.registry.server.settings;

import io.registry.server.core.balance.BalanceConfig;
import java.time.Duration;

/** The settings of connection rebalancing. */
final class BalanceSettings {

    private BalanceSettings() {}

    static BalanceConfig read(Settings settings) {
        return new BalanceConfig(
                settings.bool("registry.rebalance.enabled", true),
                settings.duration(
                        "registry.rebalance.settle", Duration.ofSeconds(15), Duration.ZERO, Duration.ofHours(1)),
                // Half of the 1 % that may move in any second, since two members may move clients in the same second.
                settings.integer("registry.rebalance.permille-per-second", 5, 1, 1_000),
                settings.duration(
                        "registry.shutdown.move-within", Duration.ofSeconds(10), Duration.ZERO, Duration.ofMinutes(5)));
    }
}
