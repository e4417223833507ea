package io.registry.server.cluster.peer;

import io.registry.server.cluster.ClusterMember;
import io.registry.server.net.MemberTls;
import org.jspecify.annotations.Nullable;

/** Lines over the cluster port of each member. */
public final class GrpcLinks implements LinkTransport {

    private final PeerConfig config;
    private final @Nullable MemberTls tls;

    /**
     * Makes what carries lines as the settings say.
     *
     * @param tls how they are encrypted; null where they are not
     */
    public GrpcLinks(PeerConfig config, @Nullable MemberTls tls) {
        this.config = config;
        this.tls = tls;
    }

    @Override
    public String addressOf(ClusterMember member) {
        return member.cluster();
    }

    @Override
    public LinkPort port(Runnable refused) {
        return new GrpcPort(config, tls, refused);
    }
}
