package io.registry.server.core.push;

import io.registry.server.codec.UntrustedText;

/**
 * What a listener has made of the text that it holds, which need not be the newest.
 *
 * @param reason as the client gave it; may be empty
 */
public record ListenerOutcome(ListenerState state, String reason, Refresh refresh) {

    /** That of a client which reports nothing and reads nothing. */
    public static final ListenerOutcome RECEIVED = new ListenerOutcome(ListenerState.RECEIVED, "", Refresh.QUIET);

    private static final int REASON_MAX = 200;

    /** What the reads of a Nacos client suggest about its application. */
    public enum Refresh {
        QUIET,
        /** It got its text too recently to tell, or it reads the entry without a known cause. */
        UNDECIDED,
        /** It retries this entry or another one. */
        RETRYING
    }

    /** Takes the fields of a listen request. A client can send anything there. */
    public static ListenerOutcome reported(String outcome, String reason) {
        ListenerState state = ListenerState.of(outcome);
        return switch (state) {
            case APPLYING, APPLIED -> new ListenerOutcome(state, "", Refresh.QUIET);
            case REJECTED, RESTART_NEEDED ->
                new ListenerOutcome(
                        state,
                        UntrustedText.sanitize(UntrustedText.fit(reason, REASON_MAX), REASON_MAX),
                        Refresh.QUIET);
            case RETRYING, BEHIND, RECEIVED -> RECEIVED;
        };
    }
}
