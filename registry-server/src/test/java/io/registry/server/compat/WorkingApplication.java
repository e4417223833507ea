package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import io.registry.server.compat.driver.Host;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * An application with login and TLS that is registered, follows its own service, and keeps querying it and publishing an
 * entry. It remembers each failed call, and each list that lacks it.
 */
final class WorkingApplication implements AutoCloseable {

    private static final String GROUP = "shop";
    private static final Host HOST = Host.of("127.0.0.9", 8080);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** What the two client libraries have in common. */
    private interface Client {

        int listed();

        /** Returns false if nacos-client says that the write has failed. The other client throws instead. */
        boolean publish(String text);

        /** Returns the sizes of the lists that were pushed. */
        List<Integer> pushed();

        void close();
    }

    private final String name;
    private final Client client;
    private final ScheduledExecutorService worker = Executors.newSingleThreadScheduledExecutor();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicBoolean mayRepeat = new AtomicBoolean();

    private WorkingApplication(String name, Client client) {
        this.name = name;
        this.client = client;
        Await.until(name + " is listed", PATIENCE, () -> client.pushed().contains(1));
        var unused = worker.scheduleWithFixedDelay(this::work, 0, 200, TimeUnit.MILLISECONDS);
    }

    static WorkingApplication withNacosClient(
            String name, TestCluster cluster, Path trust, String user, String password) {
        String tls = "nacos.remote.client.rpc.tls.";
        String[] properties = {
            "username=" + user, "password=" + password, tls + "enable=true", tls + "trustCollectionChainPath=" + trust
        };
        // The login is over HTTP, which has settings of its own.
        Map<String, String> https = Map.of(
                "JAVA_TOOL_OPTIONS",
                "-Dtls.enable=true -Dtls.client.authServer=true '-Dtls.client.trustCertPath=" + trust + "'");
        NacosClient naming = NacosClient.start(ClientVersion.V2_5, https, addresses(cluster), properties);
        DrivenProcess config = NacosClient.startConfig(ClientVersion.V2_5, https, addresses(cluster), properties);
        naming.register(GROUP, name, HOST);
        naming.subscribe(GROUP, name, "", name);
        return new WorkingApplication(name, new Client() {
            @Override
            public int listed() {
                return naming.query(GROUP, name, "").size();
            }

            @Override
            public boolean publish(String text) {
                return config.call("publish", name, GROUP, text).equals(List.of("true"));
            }

            @Override
            public List<Integer> pushed() {
                return naming.lists(name).stream().map(List::size).toList();
            }

            @Override
            public void close() {
                naming.close();
                config.close();
            }
        });
    }

    static WorkingApplication withOwnClient(
            String name, TestCluster cluster, Path trust, String user, String password) {
        RegistryClient builder = RegistryClient.builder()
                .serverAddr(addresses(cluster))
                .tlsTrust(trust)
                .credentials(user, password)
                .cacheDirectory(trust.resolveSibling(name));
        NamingService naming = builder.build();
        ConfigService config = builder.buildConfig();
        List<Integer> pushed = new CopyOnWriteArrayList<>();
        naming.registerInstance(
                name, GROUP, Instance.builder(HOST.ip(), HOST.port()).build());
        naming.subscribe(name, GROUP, change -> pushed.add(change.instances().size()));
        return new WorkingApplication(name, new Client() {
            @Override
            public int listed() {
                return naming.getAllInstances(name, GROUP, List.of(), false).size();
            }

            @Override
            public boolean publish(String text) {
                config.publishConfig(name, GROUP, text, "text");
                return true;
            }

            @Override
            public List<Integer> pushed() {
                return List.copyOf(pushed);
            }

            @Override
            public void close() {
                naming.close();
                config.close();
            }
        });
    }

    private static String addresses(TestCluster cluster) {
        return cluster.nodes().stream()
                .map(TestServer::address)
                .map(address -> "https://" + address)
                .collect(Collectors.joining(","));
    }

    private void work() {
        attempt(() -> assertThat(client.listed()).as("listed instances").isEqualTo(1));
        attempt(this::publish);
    }

    private void publish() {
        String text = "calls=" + calls;
        boolean published = client.publish(text);
        if (!published && mayRepeat.getAndSet(false)) {
            System.out.println(name + " repeats a write at " + Instant.now());
            published = client.publish(text);
        }
        assertThat(published).as("the write of %s has succeeded", text).isTrue();
    }

    private void attempt(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | AssertionError e) {
            failures.add(Instant.now() + " " + e);
        }
        calls.incrementAndGet();
    }

    /**
     * Lets nacos-client repeat one write before the end of the next {@link #assertUndisturbed}. That client can fail a
     * write at the moment of its move to another member, and the manual says to repeat it.
     */
    void expectMove() {
        mayRepeat.set(true);
    }

    /** Waits for some more calls, and fails if any call so far has failed or the instance has left a list. */
    void assertUndisturbed(String when) {
        int enough = calls.get() + 6;
        Await.until("calls of " + name, PATIENCE, () -> calls.get() >= enough);
        mayRepeat.set(false);
        List<Integer> pushed = client.pushed();
        assertThat(failures).as("failed calls of %s %s", name, when).isEmpty();
        assertThat(pushed.subList(pushed.indexOf(1), pushed.size()))
                .as("sizes of the lists pushed to %s %s", name, when)
                .containsOnly(1);
    }

    @Override
    public void close() {
        worker.shutdown();
        Await.until("the last call of " + name, PATIENCE, worker::isTerminated);
        client.close();
        System.out.println(name + ": " + failures.size() + " of " + calls + " calls have failed");
    }
}
