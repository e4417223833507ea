package io.registry.proto.codec;

import io.registry.proto.payload.HostList;

/** The host lists that a client has already decoded. */
@FunctionalInterface
public interface KnownHosts {

    /** Returns the last list of a service, or an empty list. */
    HostList of(String group, String name);

    /** Returns a lookup that is always empty. */
    static KnownHosts none() {
        return (group, name) -> HostList.EMPTY;
    }
}
