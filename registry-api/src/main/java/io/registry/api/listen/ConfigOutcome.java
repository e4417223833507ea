package io.registry.api.listen;

/**
 * What an application has made of a configuration text. The registry shows it to those who may read the entry.
 *
 * @param reason names only, such as those of an exception's class and of a property. It must not quote the text, which
 *     may hold secrets. Only the first 200 characters are kept
 */
public record ConfigOutcome(State state, String reason) {

    public static final ConfigOutcome APPLYING = new ConfigOutcome(State.APPLYING, "");
    public static final ConfigOutcome APPLIED = new ConfigOutcome(State.APPLIED, "");

    private static final int REASON_MAX = 200;

    /** From the worst to the best. */
    public enum State {
        /** The application does not take the text. */
        REJECTED,
        /** It is still trying the text. */
        APPLYING,
        /** It has taken the text, but some of that takes effect only with a restart. */
        RESTART_NEEDED,
        APPLIED
    }

    public ConfigOutcome {
        if (reason.length() > REASON_MAX) {
            boolean splitsPair = Character.isHighSurrogate(reason.charAt(REASON_MAX - 1));
            reason = reason.substring(0, splitsPair ? REASON_MAX - 1 : REASON_MAX);
        }
    }

    public static ConfigOutcome rejected(String reason) {
        return new ConfigOutcome(State.REJECTED, reason);
    }

    public static ConfigOutcome restartNeeded(String reason) {
        return new ConfigOutcome(State.RESTART_NEEDED, reason);
    }
}
