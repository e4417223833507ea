package io.registry.distro;

/**
 * The rules that make replicas converge. Production enables all of them. Ablation tests disable one at a time to prove
 * that the simulation detects it.
 */
enum Rule {
    /** The record with the greater version wins. */
    GREATER_VERSION_WINS,
    /** A removal leaves a tombstone for a while. */
    TOMBSTONES,
    /** A timeout does not advance the times of a version. */
    TIMEOUTS_DO_NOT_RENEW,
    /** A node answers a stale heartbeat record with its newer one. */
    HAND_BACK,
    /** A node refutes a timeout of a client whose heartbeats it receives. */
    DEFENCE,
    /** A timeout applies only once its writer has been known as the owner for a while. */
    HANDOVER,
    /** A client is asked to register again if two nodes stored different content for it. */
    CONTENT_IN_DOUBT,
    /** A record missing from its owner's complete bucket is removed. */
    OMISSION,
    /** A node without a majority expires no records. */
    MAJORITY,
    /** A node keeps the record of a connection that may have moved until it has caught up with all members. */
    CATCH_UP,
    /** A migrated connection's record gets a grace period. */
    DRAIN_GRACE,
    /** A restarted owner's records get a grace period. */
    RESTART_GRACE,
    /** Digests exclude buckets with pending changes. */
    BUSY_BUCKETS,
    /** A delta applies only to a record that has reached its base version. */
    DELTA_BASE,
    /** The result of a delta is verified against its checksum. */
    DELTA_SUM,
    /** Only chunks of the same write are assembled. */
    CHUNKS_OF_ONE_WRITE,
    /** A node becomes ready only after loading its peers' records. */
    LOAD_BEFORE_READY,
    /** A loading node receives orphans too. */
    ORPHANS_TO_LOADING,
    /** A node reloads after a process pause. */
    LOAD_AFTER_STANDSTILL,
    /** A connection that ended during a process pause gets a grace period. */
    STANDSTILL_GRACE
}
