package io.registry.server.kubernetes;

import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import io.registry.client.RegistryClient;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A process with clients that each register an instance of one service and subscribe to it. None ever leaves, and new
 * ones keep coming, so a member that serves an old state is found out.
 */
final class Applications {

    /** Begins a line about a list that lacks an instance which all subscribers have had. */
    static final String MISSING = "missing:";

    /** Begins a line that says that all subscribers have all instances. */
    static final String COMPLETE = "complete:";

    private static final int AT_FIRST = 12;

    private final RegistryClient builder;
    private final Map<Integer, Set<Integer>> lists = new ConcurrentHashMap<>();
    private final Set<Integer> living = ConcurrentHashMap.newKeySet();
    private final Set<Integer> registered = ConcurrentHashMap.newKeySet();
    private int lastPort;

    private Applications(RegistryClient builder) {
        this.builder = builder;
    }

    /** Takes the servers' addresses, the administrator's password, and the file of the authority. */
    public static void main(String[] args) throws Exception {
        Applications applications = new Applications(RegistryClient.builder()
                .serverAddr(args[0])
                .credentials("nacos", args[1])
                .tlsTrust(Path.of(args[2]))
                .pushEmptyProtection(false)
                .cacheDirectory(Path.of("client-cache")));
        for (int i = 0; i < AT_FIRST; i++) {
            applications.add();
        }
        Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(applications::grow, 3, 5, TimeUnit.SECONDS)
                .get();
    }

    private void grow() {
        if (registered.size() >= AT_FIRST
                && registered.stream()
                        .allMatch(port -> lists.getOrDefault(port, Set.of()).containsAll(registered))) {
            living.addAll(registered);
            System.out.println(COMPLETE + " " + Instant.now() + " " + living.size());
        }
        add();
    }

    private void add() {
        int port = ++lastPort;
        // Clients with equal options would share a connection.
        NamingService client = builder.appName("shop-" + port).build();
        try {
            client.registerInstance("orders", "127.0.0.1", port);
            client.subscribe(
                    "orders",
                    change -> received(
                            port,
                            change.instances().stream()
                                    .filter(each -> each.healthy())
                                    .map(each -> each.port())
                                    .collect(Collectors.toSet())));
            registered.add(port);
        } catch (RegistryException e) {
            System.out.println(Instant.now() + " client " + port + " did not start: " + e);
            client.close();
        }
    }

    private void received(int subscriber, Set<Integer> list) {
        List<Integer> missing =
                living.stream().filter(port -> !list.contains(port)).toList();
        if (!missing.isEmpty()) {
            System.out.println(MISSING + " " + Instant.now() + " client " + subscriber + " lacks " + missing);
        }
        lists.put(subscriber, list);
    }
}
