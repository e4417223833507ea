package io.registry.server.kubernetes;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A process with clients that each register an instance of one service and subscribe to it. No instance ever leaves, and
 * new ones keep coming, so a member that serves an old state is found out. Another client keeps publishing new entries.
 */
final class Applications {

    /** Begins a line about a list that lacks an instance which all subscribers have had. */
    static final String MISSING = "missing: ";

    /** Begins a line that says that all subscribers have all instances. */
    static final String COMPLETE = "complete: ";

    /** Precedes the id of an entry whose publication was acknowledged. */
    static final String WRITTEN = "written: ";

    /** Begins a line about a registration or publication that has failed. */
    static final String FAILED = "failed: ";

    static final String GROUP = "shop";

    private static final int AT_FIRST = 4;

    /** A client library. */
    interface Library {

        /** Registers an instance with a new client, which reports the ports of the healthy ones in each list. */
        void join(String service, int port, Consumer<Set<Integer>> subscriber) throws Exception;

        /** Registers a further instance. Returns true if that takes a new client, which subscribes too. */
        default boolean add(String service, int port, Consumer<Set<Integer>> subscriber) throws Exception {
            join(service, port, subscriber);
            return true;
        }

        /** Returns whether the publication was acknowledged. */
        boolean publish(String dataId) throws Exception;
    }

    private final String name;
    private final Library library;
    private final Map<Integer, Set<Integer>> lists = new ConcurrentHashMap<>();
    private final Set<Integer> living = ConcurrentHashMap.newKeySet();
    private final Set<Integer> registered = ConcurrentHashMap.newKeySet();
    private int lastPort;
    private int lastEntry;

    /** The name is that of the service, and begins the ids of the entries. */
    Applications(String name, Library library) {
        this.name = name;
        this.library = library;
    }

    /** Never returns. */
    void run() throws Exception {
        while (lastPort < AT_FIRST) {
            int port = ++lastPort;
            library.join(name, port, list -> received(port, list));
            lists.putIfAbsent(port, Set.of());
            registered.add(port);
        }
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
        var unused = threads.scheduleWithFixedDelay(this::write, 0, 500, TimeUnit.MILLISECONDS);
        threads.scheduleWithFixedDelay(this::grow, 3, 5, TimeUnit.SECONDS).get();
    }

    private void write() {
        String dataId = name + "-" + ++lastEntry;
        try {
            System.out.println(library.publish(dataId) ? WRITTEN + dataId : FAILED + Instant.now() + " " + dataId);
        } catch (Exception e) {
            System.out.println(FAILED + Instant.now() + " " + dataId + ": " + e);
        }
    }

    private void grow() {
        if (lists.values().stream().allMatch(list -> list.containsAll(registered))) {
            living.addAll(registered);
            System.out.println(COMPLETE + Instant.now() + " " + living.size());
        }
        add();
    }

    private void add() {
        int port = ++lastPort;
        try {
            if (library.add(name, port, list -> received(port, list))) {
                lists.putIfAbsent(port, Set.of());
            }
            registered.add(port);
        } catch (Exception e) {
            System.out.println(FAILED + Instant.now() + " instance " + port + ": " + e);
        }
    }

    private void received(int subscriber, Set<Integer> list) {
        List<Integer> missing =
                living.stream().filter(port -> !list.contains(port)).toList();
        if (!missing.isEmpty()) {
            System.out.println(MISSING + Instant.now() + " client " + subscriber + " lacks " + missing);
        }
        lists.put(subscriber, list);
    }
}
