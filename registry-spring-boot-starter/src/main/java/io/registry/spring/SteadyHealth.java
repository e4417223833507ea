package io.registry.spring;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Turns the looks at an application's readiness into what it tells the registry. Each change is pushed to all consumers,
 * so it takes two looks that agree, and more for each relapse.
 *
 * <p><b>Threading</b>: one thread.
 */
final class SteadyHealth {

    private static final int PATIENCE_MIN = 2;
    private static final int PATIENCE_MAX = 8;

    /** After so many looks without a change, the earlier ones are forgiven. */
    private static final int CALM_LOOKS = 30;

    private @Nullable String reported;
    private @Nullable String last;

    /** How many looks in a row have found {@link #last}. */
    private long equalLooks;

    private long looksSinceChange = CALM_LOOKS;

    /** How many equal looks end a sickness, or change its reason. */
    private int patience = PATIENCE_MIN;

    /** Takes why a look has failed, or null if it has not. Returns the same for the registry. */
    @Nullable
    String after(@Nullable String failure) {
        boolean failsAgain = failure != null && last != null;
        equalLooks = Objects.equals(failure, last) ? equalLooks + 1 : 1;
        last = failure;
        looksSinceChange++;
        if (reported == null ? failsAgain : !reported.equals(failure) && equalLooks >= patience) {
            if (failure != null) {
                patience = looksSinceChange > CALM_LOOKS ? PATIENCE_MIN : Math.min(2 * patience, PATIENCE_MAX);
            }
            reported = failure;
            looksSinceChange = 0;
        }
        return reported;
    }
}
