package io.registry.server.testkit;

import io.registry.server.testkit.network.HostNetwork;
import io.registry.server.testkit.network.Place;
import io.registry.testing.Loopback;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Nodes that listen at 127.0.0.2 and are known by the same ports of 127.0.0.1, where proxies stand. It delays what members
 * send to a node without root, and on a kernel that cannot delay packets. Links cannot be broken.
 */
public final class ProxiedNetwork implements HostNetwork {

    private static final String HIDDEN = "127.0.0.2";

    private final List<CutProxy> ofClients = new ArrayList<>();
    private final List<CutProxy> ofMembers = new ArrayList<>();

    /** Skips the test where the system has 127.0.0.1 only. */
    public ProxiedNetwork() {
        Loopback.assume(HIDDEN);
    }

    @Override
    public String description() {
        return "proxies on the loopback interface, whose links can be delayed but not cut";
    }

    @Override
    public boolean breaks() {
        return false;
    }

    @Override
    public Place add() {
        int port = Ports.free();
        InetAddress hidden = new InetSocketAddress(HIDDEN, port).getAddress();
        ofClients.add(CutProxy.before(hidden, port, 0, 1000));
        ofMembers.add(CutProxy.before(hidden, port, -1000, 1001));
        return new Place(
                "127.0.0.1",
                port,
                List.of(),
                List.of("--server.address=" + HIDDEN, "--registry.cluster.advertise=127.0.0.1:" + port));
    }

    /** Delays both directions of the connections that other members open to a node. */
    @Override
    public void slow(int node, Duration delay) {
        ofMembers.get(node).delay(delay);
    }

    @Override
    public void deafen(int node, int other) {
        throw new UnsupportedOperationException(description());
    }

    @Override
    public void unplug(int node) {
        throw new UnsupportedOperationException(description());
    }

    @Override
    public void lose(int node, int percent) {
        throw new UnsupportedOperationException(description());
    }

    @Override
    public void heal() {
        ofMembers.forEach(proxy -> proxy.delay(Duration.ZERO));
    }

    @Override
    public void close() {
        ofClients.forEach(CutProxy::close);
        ofMembers.forEach(CutProxy::close);
    }
}
