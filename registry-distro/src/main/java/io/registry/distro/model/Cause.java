package io.registry.distro.model;

/** Why a record was written or changed. */
public enum Cause {
    /** A registration or an update. */
    PUBLISHED,
    /** A heartbeat created, revived or took over the record. */
    HEARD,
    /** A timeout, such as a missed heartbeat, changed the content. */
    LAPSED,
    /** A deregistration. */
    WITHDRAWN,
    /** The connection ended without deregistering. */
    DISCONNECTED,
    /** The client timed out and was removed. */
    SILENCE,
    /** The record is missing on its owner: this node missed the removal. */
    OMITTED,
    /** The owner was lost and the record dropped locally. Reported to the listener, never stored. */
    FORGOTTEN,
    /** Loaded as an orphan from disk or a peer after a restart. Reported to the listener, never stored. */
    RESTORED;

    /** Whether a live record may carry this cause. */
    public boolean ofLife() {
        return this == PUBLISHED || this == HEARD || this == LAPSED;
    }

    /** Whether a tombstone may carry this cause. */
    public boolean ofDeath() {
        return this == WITHDRAWN || this == DISCONNECTED || this == SILENCE || this == OMITTED;
    }
}
