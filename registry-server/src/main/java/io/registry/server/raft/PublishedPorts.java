package io.registry.server.raft;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the Raft and cluster ports that a member announces if it advertises another HTTP port than it binds. They are
 * either published with the same shift, or reached unchanged. The settings are equal in both cases, so the member
 * tries at which Raft port it reaches itself.
 */
public final class PublishedPorts {

    private static final Logger LOG = LoggerFactory.getLogger(PublishedPorts.class);
    private static final int WAIT_MILLIS = 2_000;
    private static final int CALLERS_MAX = 16;
    private static final int PORT_MAX = 65_535;

    private PublishedPorts() {}

    /** Returns the configuration with the ports to announce. Blocks; call before the Raft port opens. */
    public static RaftConfig follow(RaftConfig config, int boundHttpPort) throws IOException {
        GroupConfig group = config.group();
        ClusterMember bound = config.self();
        int shift = HostPort.of(bound.http()).port() - boundHttpPort;
        if (group == null || shift == 0) {
            return config;
        }
        HostPort raft = shifted(bound.raft(), shift);
        HostPort cluster = shifted(bound.cluster(), shift);
        if (Stream.of(raft, cluster).anyMatch(each -> each.port() < 1 || each.port() > PORT_MAX)) {
            return config;
        }
        ClusterMember published = new ClusterMember(bound.id(), bound.http(), cluster.toString(), raft.toString());
        List<ClusterMember> stored = new MembersFile(config.directory()).read().members();
        // Both Raft ports may work, while only the cluster port that is in use does.
        ClusterMember chosen = (stored.contains(bound) ? Stream.of(bound, published) : Stream.of(published, bound))
                .filter(each -> reachesItself(each, group.listen()))
                .findFirst()
                .orElse(null);
        if (chosen == null) {
            chosen = stored.contains(published) ? published : bound;
            LOG.warn(
                    "this member reaches its own Raft port neither at {} nor at {}, and announces {}. If the others cannot"
                            + " reach that, set server.port to the advertised port, and publish all ports unchanged",
                    raft,
                    bound.raft(),
                    chosen.raft());
        }
        return chosen.equals(published) ? config.announcing(published, group.shifted(shift)) : config;
    }

    private static HostPort shifted(String address, int shift) {
        HostPort parts = HostPort.of(address);
        return parts.withPort(parts.port() + shift);
    }

    /** Sends the member's id as a mark, because another member on this host may answer at the address. */
    private static boolean reachesItself(ClusterMember self, InetSocketAddress listen) {
        HostPort address = HostPort.of(self.raft());
        byte[] mark = self.id().value().getBytes(StandardCharsets.US_ASCII);
        try (ServerSocket port = new ServerSocket();
                Socket caller = new Socket()) {
            port.bind(listen);
            port.setSoTimeout(WAIT_MILLIS);
            caller.connect(new InetSocketAddress(address.bareHost(), address.port()), WAIT_MILLIS);
            caller.getOutputStream().write(mark);
            // Other members may be calling too.
            for (int i = 0; i < CALLERS_MAX; i++) {
                if (sends(port.accept(), mark)) {
                    return true;
                }
            }
        } catch (IOException e) {
            LOG.debug("the own Raft port is not at {}", address, e);
        }
        return false;
    }

    private static boolean sends(Socket accepted, byte[] mark) {
        try (accepted) {
            accepted.setSoTimeout(WAIT_MILLIS / 4);
            return Arrays.equals(accepted.getInputStream().readNBytes(mark.length), mark);
        } catch (IOException e) {
            LOG.debug("no mark from {}", accepted.getRemoteSocketAddress(), e);
            return false;
        }
    }
}
