package io.registry.server.raft;

import io.registry.server.core.member.HostPort;
import io.registry.server.core.member.MemberLookup;
import io.registry.server.net.PeerSecret;
import io.registry.server.net.SocketTls;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a Raft group with several members. Once the group has formed, the Raft log defines the members and the
 * lookup only helps to locate them.
 *
 * @param raftOffset this member's Raft port minus its HTTP port; also assumed for members whose Raft port is unknown
 * @param listen the bind address of the Raft port
 * @param tls null for plain text
 */
public record GroupConfig(
        MemberLookup lookup,
        int raftOffset,
        InetSocketAddress listen,
        PeerSecret secret,
        @Nullable SocketTls tls) {

    /** Derives the presumed Raft address from an HTTP address. */
    String raftAddress(String http) {
        HostPort address = HostPort.of(http);
        return address.withPort(address.port() + raftOffset).toString();
    }
}
