package io.registry.api.error;

/** Why a call failed. Each protocol maps these codes to its own in one place. */
public enum ErrorCode {
    /** A parameter is malformed or out of its range. */
    INVALID_PARAMETER,
    /** A required parameter is missing. */
    MISSING_PARAMETER,
    /** A weight outside 0..10000. */
    WEIGHT,
    /** Metadata that cannot be read. */
    METADATA,
    /** An instance's own settings contradict each other, or its id generator is unknown. */
    INSTANCE,
    /** The service is of the other kind: ephemeral instead of persistent, or the reverse. */
    KIND_MISMATCH,
    /** The instance does not exist. */
    INSTANCE_NOT_FOUND,
    /** A resource other than a service or an instance does not exist. */
    NOT_FOUND,
    /** The service does not exist. */
    SERVICE_NOT_FOUND,
    /** The service already exists. */
    SERVICE_EXISTS,
    /** The service has instances and cannot be removed. */
    SERVICE_NOT_EMPTY,
    /** The selector type is unknown. */
    SELECTOR,
    /** A health check controls the instance's health, so it cannot be set manually. */
    HEALTH_CHECK_WORKING,
    /** The namespace does not exist. */
    NAMESPACE_NOT_FOUND,
    /** The namespace already exists. */
    NAMESPACE_EXISTS,
    /** The namespace has instances, or is the default one, and cannot be removed. */
    NAMESPACE_IN_USE,
    /** The requested state is unknown, or the call is invalid in the current state. */
    ILLEGAL_STATE,
    /** A connection that is not, or no longer, registered. */
    UNREGISTERED,
    /** A limit of this node is reached. */
    OVER_LIMIT,
    /** The server is overloaded; a retry may succeed. */
    OVERLOADED,
    /** The node is not, or no longer, serving. */
    NOT_READY,
    /** The caller lacks permission. */
    FORBIDDEN,
    /**
     * No server responded in time, or the caller was interrupted. The request may still take effect. Raised by clients.
     */
    UNREACHABLE,
    /** The server does not support the operation. Raised by clients. */
    UNSUPPORTED,
    /** The Raft group currently has no leader. */
    NO_LEADER,
    /** The server's disk is full or has failed. */
    STORAGE,
    /** An internal error. */
    INTERNAL
}
