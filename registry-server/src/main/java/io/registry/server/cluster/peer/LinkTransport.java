package io.registry.server.cluster.peer;

import io.registry.server.cluster.ClusterMember;

/**
 * What carries lines.
 *
 * <p><b>Threading</b>: immutable.
 */
public interface LinkTransport {

    /** Returns where a member takes them, {@code host:port}; empty where it has no such address. */
    String addressOf(ClusterMember member);

    /**
     * Makes a port that is not open yet, with its thread.
     *
     * @param refused told of each caller that was turned away before it had a line
     */
    LinkPort port(Runnable refused);
}
