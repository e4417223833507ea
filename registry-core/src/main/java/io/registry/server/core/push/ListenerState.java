package io.registry.server.core.push;

import java.util.Locale;

/** What a listener has made of the text that is due to it, from the worst to the best. The names are part of the API. */
public enum ListenerState {
    /** Its client reports that the application does not take the text. */
    REJECTED,
    /** Its client keeps reading the text, so its refresh probably fails; see {@link Rereads}. */
    RETRYING,
    /** It lacks the text. */
    BEHIND,
    APPLYING,
    /** The application has taken the text, but some of it takes effect only with a restart. */
    RESTART_NEEDED,
    /** It has the text, and its client says no more. */
    RECEIVED,
    APPLIED;

    private static final ListenerState[] ALL = values();

    private final String externalName = name().toLowerCase(Locale.ROOT).replace('_', '-');

    public String externalName() {
        return externalName;
    }

    /** Returns {@link #RECEIVED} for an unknown name. */
    public static ListenerState of(String externalName) {
        for (ListenerState state : ALL) {
            if (state.externalName.equals(externalName)) {
                return state;
            }
        }
        return RECEIVED;
    }

    /** Returns whether the application does not, or probably does not, take the text. */
    public boolean isFailure() {
        return this == REJECTED || this == RETRYING;
    }
}
