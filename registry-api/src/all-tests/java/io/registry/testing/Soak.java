package io.registry.testing;

import java.time.Duration;
import java.util.Random;
import java.util.function.IntPredicate;

/**
 * How much a randomized test does. It runs a fixed number of rounds from a fixed seed, and goes further with the
 * profile {@code soak}. A system property of the test's own overrides both.
 */
public final class Soak {

    private static final boolean ON = Boolean.getBoolean("tests.soak");

    private Soak() {}

    public static int count(String property, int ordinary, int soaking) {
        return Integer.getInteger(property, ON ? soaking : ordinary);
    }

    public static Duration minutes(String property, int ordinary, int soaking) {
        return Duration.ofMinutes(count(property, ordinary, soaking));
    }

    /** Returns a new seed when soaking, so the test must print it. */
    public static long seed(String property) {
        return Long.getLong(property, ON ? new Random().nextLong() : 1);
    }

    /** Accepts the first rounds, counted from 0, and further ones until the time has passed. */
    public static IntPredicate rounds(int least, Duration time) {
        long start = System.nanoTime();
        return round -> round < least || System.nanoTime() - start < time.toNanos();
    }
}
