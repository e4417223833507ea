package io.registry.server.core.service;

import org.jspecify.annotations.Nullable;

/**
 * How far a new instance has warmed up.
 *
 * @param sinceMillis when it could first be called, on the monotonic clock; null until then
 * @param step how many quarters of the warm-up have passed, from 0 to 3
 */
public record Warming(@Nullable Long sinceMillis, int step) {

    /** The part of its share that an instance gets in each quarter of the warm-up. */
    private static final int[] PERCENT = {10, 25, 50, 75};

    static final int STEPS = PERCENT.length;

    public int percent() {
        return PERCENT[step];
    }

    /** Returns the share of the step before this one, or of the first. */
    int previousPercent() {
        return PERCENT[Math.max(0, step - 1)];
    }
}
