package io.registry.server.core.balance;

import java.time.Duration;

/**
 * Settings for migrating connections between members.
 *
 * @param enabled whether a member with more than its share migrates connections automatically
 * @param settle how long the same members must all have been ready before rebalancing starts
 * @param permillePerSecond cluster-wide rate, in thousandths of all clients per second
 * @param leaveWithin how long a stopping member waits for its clients to migrate before it closes its port
 */
public record BalanceConfig(boolean enabled, Duration settle, int permillePerSecond, Duration leaveWithin) {}
