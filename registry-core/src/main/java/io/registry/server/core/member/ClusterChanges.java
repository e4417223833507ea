package io.registry.server.core.member;

/**
 * Adds and removes members, one at a time. The Raft leader makes the change, whichever member receives the request.
 *
 * <p><b>Threading</b>: any thread; blocks for up to a minute.
 */
public interface ClusterChanges {

    /**
     * Adds a running node that is waiting to join. Returns once it has caught up and votes.
     *
     * @param address its HTTP address, {@code host:port}
     * @throws io.registry.api.error.RegistryException {@code ILLEGAL_STATE} if the node or the cluster is not ready, or
     *     another change is in progress; {@code INVALID_PARAMETER} for a malformed address; {@code NO_LEADER} if there
     *     is no leader, or on a timeout, after which the change may still take effect
     */
    void add(String address);

    /**
     * Removes a member, running or not. Returns once it no longer votes. A leader transfers its leadership first.
     *
     * @param member its HTTP address or its id
     * @throws io.registry.api.error.RegistryException as for {@link #add}; {@code NOT_FOUND} if there is no such member
     */
    void remove(String member);
}
