package io.registry.server.testkit;

import io.registry.server.testkit.network.HostNetwork;
import io.registry.server.testkit.network.LoopbackNetwork;
import io.registry.server.testkit.network.NamespaceNetwork;
import io.registry.server.testkit.network.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A cluster of real servers, each at an address of its own, with faults: a node can be killed, stand still, or,
 * where the {@link #network} can be broken, be cut off.
 *
 * <p><b>Threading</b>: one thread at a time.
 */
public final class TestCluster implements AutoCloseable {

    private final HostNetwork network;
    private final UnaryOperator<TestServer> preparation;
    private final List<String> options;
    private final List<TestServer> nodes = new ArrayList<>();
    private final List<TestServer> all = new ArrayList<>();

    private TestCluster(HostNetwork network, UnaryOperator<TestServer> preparation, String... options) {
        this.network = network;
        this.preparation = preparation;
        this.options = new ArrayList<>(List.of(options));
        this.options.add("--registry.cluster.secret=a secret of the tests");
    }

    /** Starts a cluster in this JVM and waits until each of its nodes is ready. */
    public static TestCluster start(int size, String... options) {
        return startOn(false, LoopbackNetwork.onOneHost(Ports::free), size, UnaryOperator.identity(), options);
    }

    /** Prepares a cluster in this JVM; starts none of its nodes. */
    public static TestCluster prepare(int size, String... options) {
        TestCluster cluster =
                new TestCluster(LoopbackNetwork.onOneHost(Ports::free), UnaryOperator.identity(), options);
        cluster.prepareNodes(false, size);
        return cluster;
    }

    /** Starts a cluster of processes on ports of 127.0.0.1 and waits until each of its nodes is ready. */
    public static TestCluster fork(int size, String... options) {
        return forkOn(LoopbackNetwork.onOneHost(Ports::free), size, options);
    }

    /** Starts a cluster on 127.0.0.1, 127.0.0.2 and so on, with equal ports, and waits until each of its nodes is ready. */
    public static TestCluster forkApart(int size, String... options) {
        return forkOn(new LoopbackNetwork(Ports::free), size, options);
    }

    /**
     * Starts a cluster on a network that can be broken if this process may make one, else as {@link #forkApart} does;
     * prints which of the two on the standard output.
     */
    public static TestCluster forkBreakable(int size, String... options) {
        HostNetwork network;
        try {
            network = NamespaceNetwork.open();
        } catch (IllegalStateException e) {
            System.out.println(e.getMessage());
            network = new LoopbackNetwork(Ports::free);
        }
        System.out.println("the nodes of this cluster are on " + network.description());
        return forkOn(network, size, options);
    }

    /** Starts a cluster on a network, and waits until each of its nodes is ready; the network ends with it. */
    public static TestCluster forkOn(HostNetwork network, int size, String... options) {
        return forkOn(network, size, UnaryOperator.identity(), options);
    }

    /**
     * Starts a cluster on a network, and waits until each of its nodes is ready; the network ends with it.
     *
     * @param preparation gets each node before its first start, later ones too, and returns the one to start
     */
    public static TestCluster forkOn(
            HostNetwork network, int size, UnaryOperator<TestServer> preparation, String... options) {
        return startOn(true, network, size, preparation, options);
    }

    private static TestCluster startOn(
            boolean forked, HostNetwork network, int size, UnaryOperator<TestServer> preparation, String... options) {
        TestCluster cluster = new TestCluster(network, preparation, options);
        try {
            cluster.prepareNodes(forked, size);
            cluster.nodes.forEach(TestServer::launch);
            cluster.nodes.forEach(TestServer::awaitReady);
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private void prepareNodes(boolean forked, int size) {
        List<Place> places = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            places.add(network.add());
        }
        List<String> addresses = places.stream().map(Place::address).toList();
        places.forEach(place -> keep(TestServer.prepared(forked, place, options(addresses))));
    }

    /**
     * Starts one more node, which is no member but has a file with the members' addresses; does not wait.
     */
    public TestServer launchAnother() {
        Place place = network.add();
        List<String> addresses = nodeAddresses();
        addresses.add(place.address());
        TestServer another = keep(TestServer.prepared(true, place, options));
        try {
            Files.createDirectories(another.dataDirectory());
            Files.writeString(
                    another.dataDirectory().resolve("cluster.conf"), String.join("\n", addresses) + "  # this node\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        another.launch();
        return another;
    }

    /** Prepares a stopped node on other ports, in its own directory and in its place; does not start it. */
    public TestServer move(TestServer node) {
        int number = nodes.indexOf(node);
        int port = Ports.free();
        List<String> addresses = nodeAddresses();
        addresses.set(number, node.host() + ":" + port);
        TestServer moved = node.moved(port, options(addresses));
        nodes.set(number, moved);
        all.add(moved);
        return moved;
    }

    /**
     * Prepares a stopped node with some options of its own, beside those that all have or in their place; does not start
     * it, nor count it.
     */
    public TestServer changed(TestServer node, String... changes) {
        List<String> with = options(nodeAddresses());
        for (String change : changes) {
            String name = change.substring(0, change.indexOf('=') + 1);
            with.removeIf(each -> each.startsWith(name));
            with.add(change);
        }
        TestServer changed = node.moved(node.port(), with);
        all.add(changed);
        return changed;
    }

    /** Counts another server in the place of a stopped node; does not start it. */
    public void replace(TestServer node, TestServer successor) {
        nodes.set(nodes.indexOf(node), successor);
        all.add(successor);
    }

    /** No longer counts a node as one of the cluster; it ends with the cluster, if not before. */
    public void forget(TestServer node) {
        nodes.remove(node);
    }

    private TestServer keep(TestServer prepared) {
        TestServer node = preparation.apply(prepared);
        nodes.add(node);
        all.add(node);
        return node;
    }

    private List<String> nodeAddresses() {
        return new ArrayList<>(nodes.stream().map(TestServer::address).toList());
    }

    private List<String> options(List<String> addresses) {
        List<String> with = new ArrayList<>(options);
        with.add("--registry.cluster.members=" + String.join(",", addresses));
        return with;
    }

    /** Returns a node, by its number from 0. */
    public TestServer node(int number) {
        return nodes.get(number);
    }

    /** Returns all nodes. */
    public List<TestServer> nodes() {
        return nodes;
    }

    /** Returns the running node that reports itself as the leader; fails during an election. */
    public TestServer leader() {
        return nodes.stream()
                .filter(TestServer::isRunning)
                .filter(node -> node.http()
                        .get("/v3/admin/core/cluster/member")
                        .data()
                        .valueStream()
                        .anyMatch(row -> row.path("leader").asBoolean()
                                && row.path("address").asString().equals(node.address())))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the addresses of all nodes, with commas between them, as clients are configured. */
    public String addresses() {
        return nodes.stream().map(TestServer::address).collect(Collectors.joining(","));
    }

    /** Returns what lies between the nodes. */
    public HostNetwork network() {
        return network;
    }

    /** Lets a node and the other ones hear nothing of each other; clients reach all of them. */
    public void cut(int number) {
        for (int other = 0; other < nodes.size(); other++) {
            if (other != number) {
                network.deafen(number, other);
                network.deafen(other, number);
            }
        }
    }

    /** Heals the network, resumes frozen nodes, starts stopped ones, and waits until all are ready. */
    public void heal() {
        network.heal();
        for (TestServer node : nodes) {
            if (!node.isAlive()) {
                node.launch();
            } else if (!node.isRunning()) {
                node.resume();
            }
        }
        nodes.forEach(TestServer::awaitReady);
    }

    @Override
    public void close() {
        all.forEach(TestServer::close);
        network.close();
    }
}
