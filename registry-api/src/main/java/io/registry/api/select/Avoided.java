package io.registry.api.select;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * One instance that a consumer reports as avoided. Client and server share it; applications do not need it.
 *
 * @param cause any text becomes a status such as {@code status 503}, or one of the constants. So nothing that an
 *     exception quotes leaves a client, and nothing that a client writes reaches an operator
 * @param lasting whether its calls have gone wrong for at least a minute
 */
public record Avoided(String address, String cause, boolean lasting) {

    public static final String SLOW = "slow";
    public static final String CANNOT_CONNECT = "cannot connect";
    public static final String FAILURE = "calls fail";

    /** HTTP's, or those of gRPC that count as a fault of the provider. */
    private static final Pattern STATUS =
            Pattern.compile("status ([1-5][0-9]{2}|UNKNOWN|DEADLINE_EXCEEDED|INTERNAL|UNAVAILABLE|DATA_LOSS)");

    public Avoided {
        cause = known(cause);
    }

    private static String known(String cause) {
        if (STATUS.matcher(cause).matches()) {
            return cause;
        }
        String text = cause.toLowerCase(Locale.ROOT);
        if (text.equals(CANNOT_CONNECT) || text.contains("connectexception") || text.contains("connecttimeout")) {
            return CANNOT_CONNECT;
        }
        return text.equals(SLOW) || text.startsWith("no response") || text.contains("timeout") ? SLOW : FAILURE;
    }
}
