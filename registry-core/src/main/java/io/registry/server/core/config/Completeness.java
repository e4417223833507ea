package io.registry.server.core.config;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;

/** A member that has not caught up with the Raft log cannot tell that something is absent. */
final class Completeness {

    private Completeness() {}

    static void check(boolean complete, Object what) {
        if (!complete) {
            throw new RegistryException(
                    ErrorCode.NO_LEADER,
                    "cannot look up " + what + ": this member has not caught up with the Raft log");
        }
    }
}
