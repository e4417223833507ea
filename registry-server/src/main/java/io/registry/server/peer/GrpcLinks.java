package io.registry.server.peer;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.net.MemberTls;
import org.jspecify.annotations.Nullable;

/** Carries links as gRPC streams on the cluster port. */
public final class GrpcLinks implements LinkTransport {

    private final PeerConfig config;
    private final @Nullable MemberTls tls;

    /** A null {@code tls} means plain text. */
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
