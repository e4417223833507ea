package io.registry.server.peer;

import io.registry.server.core.member.ClusterMember;

/** The transport that carries links: gRPC or HTTP. Immutable. */
public interface LinkTransport {

    /** Returns the member's {@code host:port} for this transport; empty if it has none. */
    String addressOf(ClusterMember member);

    /**
     * Creates an unopened port and its thread.
     *
     * @param refused runs for each caller that the transport itself rejects
     */
    LinkPort port(Runnable refused);
}
