package io.registry.server.http;

import io.registry.server.auth.Authenticator;

/** What a call takes of a member. Each kind has {@link Permits} of its own, and waits for no other kind. */
public enum Cost {
    /** Takes a thread. The response is short, shared with other calls, in proportion to the request, or has a budget. */
    SMALL,

    /** Walks over much of the state, or builds a response that can be large. */
    SCAN,

    /** A scan that waits for other members, so that a slow member holds up no local scan. */
    SCAN_ACROSS_MEMBERS,

    /** A small call that probes, logins and drains need. It does not wait behind the other calls of its caller. */
    URGENT,

    /** A login that probably needs a slow comparison of its password. */
    FIRST_LOGIN,

    /** A login that asks the directory, which may hang. */
    SOURCE_LOGIN,

    /** A scan that a drain needs, or the console at its start. */
    URGENT_SCAN;

    /** Returns the cost of checking a password. */
    public static Cost of(Authenticator.Delay delay) {
        return switch (delay) {
            case NONE -> URGENT;
            case COMPARISON -> FIRST_LOGIN;
            case SOURCE -> SOURCE_LOGIN;
        };
    }

    public boolean isSlowLogin() {
        return this == FIRST_LOGIN || this == SOURCE_LOGIN;
    }

    public boolean isScan() {
        return this == SCAN || this == SCAN_ACROSS_MEMBERS || this == URGENT_SCAN;
    }

    public boolean isUrgent() {
        return this == URGENT || isSlowLogin() || this == URGENT_SCAN;
    }
}
