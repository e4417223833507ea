package io.registry.server.http;

import io.registry.server.core.command.OverrideOperator;
import io.registry.server.core.model.naming.InstanceOverride;
import org.jspecify.annotations.Nullable;

/** The parameters that end an override, a drain or an API token. */
public final class Expiry {

    private static final String LIMIT = "at most " + OverrideOperator.TERM_MAX.toDays() + " days ahead.";

    public static final Param<Long> AT =
            Param.longInteger("expiresAtMillis", "When it ends, in epoch milliseconds; " + LIMIT);
    public static final Param<Long> AFTER =
            Param.longInteger("expiresAfterSeconds", "When it ends, instead of expiresAtMillis; " + LIMIT);

    private Expiry() {}

    /** Returns the requested expiry in epoch milliseconds, or {@link InstanceOverride#NEVER}. */
    public static long read(Params params, long now) {
        return read(params, now, AT, AFTER);
    }

    /** The same for another pair of parameters. */
    public static long read(Params params, long now, Param<Long> atMillis, Param<Long> afterSeconds) {
        String at = params.sent(atMillis);
        if (at != null) {
            params.refuse("not beside " + atMillis.name(), afterSeconds);
            return inRange(atMillis, at, now + 1, now + OverrideOperator.TERM_MAX.toMillis());
        }
        String after = params.sent(afterSeconds);
        return after == null
                ? InstanceOverride.NEVER
                : now + 1_000 * inRange(afterSeconds, after, 1, OverrideOperator.TERM_MAX.toSeconds());
    }

    /** Returns an expiry for a response, which omits {@link InstanceOverride#NEVER}. */
    public static @Nullable Long orNull(long expiresAtMillis) {
        return expiresAtMillis == InstanceOverride.NEVER ? null : expiresAtMillis;
    }

    private static long inRange(Param<Long> param, String text, long least, long most) {
        try {
            long value = Long.parseLong(text);
            if (value >= least && value <= most) {
                return value;
            }
        } catch (NumberFormatException e) {
            // Rejected below, like a number out of range.
        }
        throw param.refusal(text, "a whole number from " + least + " to " + most);
    }
}
