package io.registry.server.testkit.nacos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Stands in for a Nacos cluster, for ephemeral instances over gRPC. As 3.3 it also has a {@link Configuration}.
 *
 * <ul>
 *   <li>Changes are gathered before they are pushed, and queries lag by the same time. An unchanged batch is pushed again.
 *   <li>What the clients of a killed node registered lingers on the others.
 *   <li>One instance with too much metadata refuses its whole batch, and a deregistration that names it.
 *   <li>An operator's values are kept by address, and apply to whoever registers there next, also to a copy.
 *   <li>A connection's registrations reach the other nodes together, or not at all if they exceed 10 MiB.
 *   <li>A restarted node can serve partial lists.
 *   <li>Copies of an address are listed once only if they are identical, down to the order of their metadata.
 *   <li>At the protection threshold all instances are called healthy.
 * </ul>
 *
 * <p><b>Threading</b>: any thread may call. One thread of its own holds all state and serves all nodes.
 */
public final class StandIn implements AutoCloseable {

    /** How long Nacos gathers changes. */
    public static final Duration GATHER = Duration.ofMillis(500);

    /** Decides which HTTP calls are served. */
    public enum Version {
        V2,
        V3,
        /** {@link RecordedAnswersTest} holds it to the real one. */
        V3_3
    }

    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private final List<Node> nodes = new ArrayList<>();
    private final Publications publications = new Publications(service -> nodes.forEach(node -> node.changed(service)));

    private StandIn() {}

    /** Starts nodes on free ports of 127.0.0.1. */
    public static StandIn start(Version version, int size, Duration gather) {
        StandIn nacos = new StandIn();
        nacos.run(() -> {
            Configuration configuration = new Configuration();
            for (int i = 0; i < size; i++) {
                Node node = new Node(version, nacos.publications, configuration, nacos.loop, gather);
                nacos.nodes.add(node);
                node.open(Integer.MAX_VALUE);
            }
        });
        return nacos;
    }

    /** Returns the HTTP port of each node; its gRPC port is this plus 1000. */
    public List<Integer> ports() {
        return nodes.stream().map(Node::port).toList();
    }

    /** Returns how many registrations and deregistrations have arrived, including refused ones. */
    public long writes() {
        return call(publications::writes);
    }

    /** Sets weight and state of an address in the default namespace and group, as an operator does. This outlasts new batches. */
    public void update(String service, String ip, double weight, boolean enabled) {
        run(() -> publications.update(new Service("", "", service), ip, weight, enabled));
    }

    /** Forgets the updates, as Nacos does some time after an instance has left. A list shows it only once it changes. */
    public void expireUpdates() {
        run(publications::expireUpdates);
    }

    /** Sets the size of the longest message between the nodes. */
    public void limitReplication(long bytes) {
        run(() -> publications.limitReplication(bytes));
    }

    /** Answers the HTTP calls whose path contains a text with this status from now on. */
    public void answer(String partOfPath, int status) {
        run(() -> nodes.forEach(node -> node.answer(partOfPath, status)));
    }

    /** Lets 3.3 deny the HTTP calls that carry no token. Any login succeeds. */
    public void requireLogin() {
        run(() -> nodes.forEach(node -> node.needsLogin = true));
    }

    /** Refuses over gRPC the tokens issued so far. Any login succeeds, and a request needs no token. */
    public void expireTokens() {
        run(() -> nodes.forEach(Node::expireToken));
    }

    /** Returns the distinct URLs that a node was asked for. */
    public List<String> accessLog(int node) {
        return call(() -> List.copyOf(nodes.get(node).accessLog.elementSet()));
    }

    /** Counts the HTTP calls at the first node whose URL has a part. */
    public long calls(String partOfUrl) {
        return call(() -> nodes.get(0).accessLog.stream()
                .filter(url -> url.contains(partOfUrl))
                .count());
    }

    /** Limits a node to as many connections as it has now. */
    public void refuseFurtherClients(int node) {
        run(() -> nodes.get(node).refuseFurtherClients());
    }

    /** Ends a node at once. The others list what its clients registered for some more time, which is 3 minutes in Nacos. */
    public void kill(int node, Duration linger) {
        run(() -> {
            List<Client> orphans = nodes.get(node).close();
            var unused = loop.schedule(
                    () -> orphans.forEach(publications::remove), linger.toMillis(), TimeUnit.MILLISECONDS);
        });
    }

    /** Ends the lingering of what the clients of killed nodes registered. */
    public void expire() {
        run(publications::removeOrphans);
    }

    /** Starts a killed node, which lists at most {@code known} instances of each service until it {@link #catchUp catches up}. */
    public void restart(int node, int known) {
        run(() -> nodes.get(node).open(known));
    }

    /** Lets a restarted node list everything. */
    public void catchUp(int node) {
        run(() -> nodes.get(node).catchUp());
    }

    @Override
    public void close() {
        run(() -> nodes.forEach(Node::close));
        loop.shutdownNow();
    }

    private void run(Runnable task) {
        CompletableFuture.runAsync(task, loop).join();
    }

    private <T> T call(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, loop).join();
    }
}
