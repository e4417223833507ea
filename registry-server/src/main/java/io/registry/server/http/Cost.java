package io.registry.server.http;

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

    /** A scan that a drain needs, or the console at its start. */
    URGENT_SCAN;

    public boolean isScan() {
        return this == SCAN || this == SCAN_ACROSS_MEMBERS || this == URGENT_SCAN;
    }

    public boolean isUrgent() {
        return this == URGENT || this == FIRST_LOGIN || this == URGENT_SCAN;
    }
}
