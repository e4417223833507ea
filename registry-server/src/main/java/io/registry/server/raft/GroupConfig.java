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
 * @param statefulSet whether the members are the pods of a StatefulSet, which join and leave as it is scaled
 */
public record GroupConfig(
        MemberLookup lookup,
        int raftOffset,
        InetSocketAddress listen,
        PeerSecret secret,
        @Nullable SocketTls tls,
        boolean statefulSet) {

    /** A group whose members an operator adds and removes. */
    public GroupConfig(
            MemberLookup lookup, int raftOffset, InetSocketAddress listen, PeerSecret secret, @Nullable SocketTls tls) {
        this(lookup, raftOffset, listen, secret, tls, false);
    }

    /** Returns this group with a Raft port that is published so much higher. */
    GroupConfig shifted(int shift) {
        return new GroupConfig(lookup, raftOffset + shift, listen, secret, tls, statefulSet);
    }

    /** Derives the presumed Raft address from an HTTP address. */
    String raftAddress(String http) {
        HostPort address = HostPort.of(http);
        return address.withPort(address.port() + raftOffset).toString();
    }
}
