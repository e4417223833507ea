package io.registry.server.health;

import io.registry.server.core.model.naming.HealthCheck;
import java.util.random.RandomGenerator;

/**
 * The adaptive interval between checks of one target. Slow targets are checked less often, and failing ones less often
 * still. The constants come from the Nacos documentation.
 */
final class CheckInterval {

    /** Interval bounds in milliseconds, and the weight of the previous interval in the moving average. */
    private record Kind(int min, int max, double factor) {}

    private static final Kind TCP = new Kind(1_000, 5_000, 0.75);
    private static final Kind HTTP = new Kind(500, 5_000, 0.85);

    /** An application's health endpoint often queries its database, so it is asked less often. Not from Nacos. */
    private static final Kind EPHEMERAL = new Kind(2_000, 5_000, 0.5);

    /** Minimum delay before the first check. */
    private static final int FIRST_MILLIS = 2_000;

    private final Kind kind;
    private double delayMillis;

    CheckInterval(HealthCheck check, RandomGenerator random) {
        this(check.type() == HealthCheck.Type.HTTP ? HTTP : TCP, random);
    }

    static CheckInterval ofEphemeral(RandomGenerator random) {
        return new CheckInterval(EPHEMERAL, random);
    }

    private CheckInterval(Kind kind, RandomGenerator random) {
        this.kind = kind;
        // The jitter favours short delays but still spreads checks that start together.
        this.delayMillis = FIRST_MILLIS + random.nextInt(1 + random.nextInt(kind.max));
    }

    long delayMillis() {
        return Math.round(delayMillis);
    }

    /** Adjusts the interval after a check that took {@code millis}. */
    void took(HealthProbe.Result result, long millis) {
        double taken = switch (result) {
            case SUCCESS -> millis;
            case REFUSED, NOT_ASKED -> kind.max;
            case FAILURE -> 2 * delayMillis;
        };
        double next = kind.factor * delayMillis + (1 - kind.factor) * taken;
        delayMillis = Math.max(kind.min, Math.min(kind.max, next));
    }
}
