package io.registry.server.http;

/** How the calls of a route reach the audit log. Denied calls always do. */
public enum Audit {
    /** The default: an operator's POST, PUT, PATCH or DELETE is recorded. */
    BY_METHOD,
    /** Recorded whatever the method: for a GET that exports secrets or changes state. */
    ALWAYS,
    /** The handler records its successful changes itself, because the parameters do not describe them. */
    BY_HANDLER,
    /** The call changes nothing, or its handler records every outcome. */
    NONE,
    /** Like {@link #BY_METHOD}; the removal of the instance is also attributed to the operator. */
    DEREGISTRATION,
    /** The handler checks a password, and a failure is recorded as a denied call. */
    LOGIN
}
