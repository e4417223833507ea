package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Clients that live all along and follow each other, while one more comes and goes, so that there is always something to
 * push. Whatever list any of them is given, at any moment, has to have all of them.
 *
 * <p><b>Threading</b>: one thread.
 */
public final class WatchedLists implements AutoCloseable {

    public static final String SERVICE = "watched";

    private static final int CONNECTED = 24;
    private static final int BEATING = 6;
    private static final Duration THERE_MAX = Duration.ofMinutes(1);
    private static final int MAX_SHORT_LISTS_REPORTED = 20;

    private final TestCluster cluster;
    private final String token;
    private final List<LightClient> clients = new ArrayList<>();
    private final List<BeatingClient> beating = new ArrayList<>();
    private final Set<String> alive = new TreeSet<>();
    private final Queue<String> tooShort = new ConcurrentLinkedQueue<>();
    private final CountDownLatch end = new CountDownLatch(1);
    private final Thread guest = new Thread(this::comeAndGo, "guest");
    private volatile boolean allAreThere;
    private volatile String now = "at the beginning";

    /** Has clients register, and waits until each of them knows all. */
    WatchedLists(TestCluster cluster) {
        this(cluster, "");
    }

    /** The same with the token of a login for the gRPC clients. Those that beat call as the administrator. */
    public WatchedLists(TestCluster cluster, String token) {
        this.cluster = cluster;
        this.token = token;
        for (int i = 0; i < CONNECTED; i++) {
            String address = "10.5.0." + i + ":8080";
            LightClient client = new LightClient(nodesFrom(i), i, token, this::onList);
            clients.add(client);
            alive.add(address);
            client.publish(SERVICE, Set.of(address));
        }
        for (int i = 0; i < BEATING; i++) {
            BeatingClient client = new BeatingClient(nodesFrom(i), new NodeCalls());
            beating.add(client);
            alive.add("10.5.1." + i + ":8080");
            client.register(SERVICE, "10.5.1." + i, 8080);
        }
        clients.forEach(client -> client.follow(SERVICE));
        awaitAll();
        allAreThere = true;
        guest.start();
    }

    /** Has a node stand still for a time, and waits until all clients are settled again. */
    void standStill(int node, Duration time) {
        during("node " + node + " stood still for " + time, () -> {
            cluster.node(node).pause();
            sleep(time);
            cluster.node(node).resume();
        });
    }

    /** Lets something happen to the cluster, and waits until all clients are settled again. */
    public void during(String what, Runnable event) {
        now = what;
        event.run();
        awaitAll();
    }

    /** Fails where a list was too short. */
    public void assertComplete() {
        assertThat(tooShort).as("lists that lack who is there").isEmpty();
    }

    @Override
    public void close() {
        allAreThere = false;
        end.countDown();
        clients.forEach(LightClient::end);
        clients.forEach(LightClient::close);
        beating.forEach(BeatingClient::close);
    }

    private void awaitAll() {
        Await.until(
                "all clients are settled, and know each other",
                THERE_MAX,
                () -> clients.stream()
                        .allMatch(client ->
                                client.isSettled() && client.known(SERVICE).containsAll(alive)));
    }

    private List<String> nodesFrom(int first) {
        List<String> all = cluster.nodes().stream().map(TestServer::address).toList();
        List<String> turned = new ArrayList<>(all.subList(first % all.size(), all.size()));
        turned.addAll(all.subList(0, first % all.size()));
        return turned;
    }

    private void onList(String service, Set<String> addresses) {
        if (allAreThere && !addresses.containsAll(alive) && tooShort.size() < MAX_SHORT_LISTS_REPORTED) {
            Set<String> missing = new TreeSet<>(alive);
            missing.removeAll(addresses);
            tooShort.add(now + ": one of " + addresses.size() + " lacks " + missing);
        }
    }

    private void comeAndGo() {
        LightClient client = new LightClient(nodesFrom(1), CONNECTED, token, (service, addresses) -> {});
        boolean there = false;
        while (!isEnding()) {
            there = !there;
            client.publish(SERVICE, there ? Set.of("10.5.2.1:8080") : Set.of());
        }
        client.close();
    }

    private boolean isEnding() {
        try {
            return end.await(50, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** A fault lasts for a time: there is nothing to wait for. */
    static void sleep(Duration time) {
        try {
            TimeUnit.MILLISECONDS.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
