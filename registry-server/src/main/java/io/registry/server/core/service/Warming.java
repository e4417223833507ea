package io.registry.server.core.service;

import io.registry.api.model.Instance;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * How far a new instance has warmed up.
 *
 * @param sinceMillis when it could first be called, on the monotonic clock; null until then
 * @param step how many quarters of the warm-up have passed, from 0 to 3
 */
public record Warming(@Nullable Long sinceMillis, int step) {

    /** The share of the registered weight in each quarter of the warm-up. */
    private static final int[] PERCENT = {10, 25, 50, 75};

    static final int STEPS = PERCENT.length;

    public int percent() {
        return PERCENT[step];
    }

    /** Returns the instance with the weight of this step. */
    public Instance applyTo(Instance instance) {
        double weight = BigDecimal.valueOf(instance.weight())
                .multiply(BigDecimal.valueOf(percent(), 2))
                .doubleValue();
        return instance.with(weight, instance.enabled(), instance.metadata());
    }
}
