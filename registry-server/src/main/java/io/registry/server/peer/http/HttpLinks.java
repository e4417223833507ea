package io.registry.server.peer.http;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.peer.LinkPort;
import io.registry.server.peer.LinkTransport;
import io.registry.server.peer.PeerConfig;

/** Carries links over the HTTP port. */
public final class HttpLinks implements LinkTransport {

    private final PeerConfig config;
    private final DatumServlet servlet;
    private final String contextPath;

    /** {@code contextPath} must be the same on every member. */
    public HttpLinks(PeerConfig config, DatumServlet servlet, String contextPath) {
        this.config = config;
        this.servlet = servlet;
        this.contextPath = contextPath;
    }

    @Override
    public String addressOf(ClusterMember member) {
        return member.http();
    }

    @Override
    public LinkPort port(Runnable refused) {
        return new HttpPort(config, servlet, contextPath + DatumWire.PATH, refused);
    }
}
