package io.registry.benchmark;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** How long it takes from publishing a configuration entry until its last listener is notified. */
final class ListenersTrial implements Trial {

    private final Target target;
    private final int count;
    private final Clients clients;
    private final ConfigEntries entries;
    private final Latencies latencies = new Latencies();

    /** When each listener was first notified in this round. The event loops write it. */
    private final Map<Integer, Long> notifiedNanos = new ConcurrentHashMap<>();

    private List<Connection> listeners = List.of();
    private List<Connection> onEachMember = List.of();

    ListenersTrial(Target target, int count) {
        this.target = target;
        this.count = count;
        this.clients = new Clients(target, "config");
        this.entries = new ConfigEntries(target, "l", 1);
    }

    @Override
    public void prepare() throws InterruptedException {
        onEachMember = clients.connect(target.server().members().size());
        listeners = clients.collect(
                count,
                i -> clients.connect(
                        target.server().otherThanFirst(i), push -> notifiedNanos.putIfAbsent(i, System.nanoTime())));
        entries.nextVersion();
        clients.await(entries.publish(onEachMember.get(0), 0));
        entries.untilServed(clients, onEachMember, 0);
    }

    @Override
    public void round(boolean measured) throws InterruptedException {
        clients.run(count, Clients.IN_FLIGHT, i -> entries.listen(listeners.get(i), 0));
        Thread.sleep(PushTrial.PAUSE_MILLIS);
        entries.nextVersion();
        notifiedNanos.clear();
        long start = System.nanoTime();
        clients.await(entries.publish(onEachMember.get(0), 0));
        clients.until(() -> {
            int missing = count - notifiedNanos.size();
            return missing == 0 ? Optional.empty() : Optional.of(missing + " listeners have not been notified");
        });
        if (measured) {
            latencies.record(Collections.max(notifiedNanos.values()) - start);
        }
        entries.untilServed(clients, onEachMember, 0);
    }

    @Override
    public void finish() {
        latencies.report(target, "Configuration, publish to " + count + " listeners");
    }

    @Override
    public void cleanUp() throws InterruptedException {
        clients.close();
        entries.remove();
    }
}
