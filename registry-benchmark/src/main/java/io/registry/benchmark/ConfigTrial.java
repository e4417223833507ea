package io.registry.benchmark;

import java.util.List;

/** What it costs to publish and to query configuration. */
final class ConfigTrial implements Trial {

    private static final int CONNECTIONS = 20;

    private final Target target;
    private final int calls;
    private final int count;
    private final Clients clients;
    private final ConfigEntries entries;
    private final WarmUp warmUp = new WarmUp();
    private List<Connection> connections = List.of();
    private List<Connection> onEachMember = List.of();

    ConfigTrial(Target target, int calls) {
        this.target = target;
        this.calls = calls;
        this.count = calls / 20;
        this.clients = new Clients(target, "config");
        this.entries = new ConfigEntries(target, "c", count);
    }

    @Override
    public void prepare() throws InterruptedException {
        connections = clients.connect(CONNECTIONS);
        onEachMember = clients.connect(target.server().members().size());
    }

    @Override
    public void round(boolean measured) throws InterruptedException {
        Throughput throughput = new Throughput(target, clients, warmUp, measured);
        entries.nextVersion();
        throughput.measure(
                "Configuration, publish 4 KB",
                count,
                i -> entries.publish(connections.get(i % CONNECTIONS), i),
                () -> entries.untilServed(clients, onEachMember, count - 1));
        for (int entry = 0; entry < count; entry++) {
            entries.untilServed(clients, onEachMember, entry);
        }
        throughput.measure(
                "Configuration, query 4 KB", calls, i -> entries.query(connections.get(i % CONNECTIONS), i % count));
    }

    @Override
    public List<String> unsettled() {
        return warmUp.unsettled();
    }

    @Override
    public void cleanUp() throws InterruptedException {
        clients.close();
        entries.remove();
    }
}
