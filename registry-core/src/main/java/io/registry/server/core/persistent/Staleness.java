package io.registry.server.core.persistent;

import java.time.Duration;

/**
 * How old a member's persistent state may be, and what follows from that. Readiness, problems, metrics and queries for
 * missing entries all derive from this value.
 *
 * @param age the time since the latest moment up to which everything committed is known to be applied
 */
public record Staleness(Duration age, State state) {

    public static final Staleness NONE = new Staleness(Duration.ZERO, State.CURRENT);

    public enum State {
        /** A leader has recently confirmed the state. */
        CURRENT,
        /** No leader is known, or one has only just appeared. The member keeps its clients: no other may be better. */
        UNCONFIRMED,
        /** A leader exists, and this member does not catch up with it. Its clients must leave. */
        BEHIND,
        /** Most members belong to another cluster or follow another log, so no leader will come. Its clients must leave too. */
        SUPERSEDED,
        /** The others have seen a later start of this member, and share no instances with it. Its clients must leave too. */
        REVERTED
    }

    public boolean isCurrent() {
        return state == State.CURRENT;
    }

    public boolean isBehind() {
        return state == State.BEHIND || state == State.SUPERSEDED || state == State.REVERTED;
    }
}
