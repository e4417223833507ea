package io.registry.benchmark;

import static java.util.stream.Collectors.joining;

import io.registry.proto.envelope.OutboundEnvelope;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Starts applications, and keeps what they use in a server: a configuration entry, and a provider. */
final class Applications {

    /** The size of the provider. */
    static final int INSTANCES = 10;

    private static final String TEXTS = IntStream.range(0, 50)
            .mapToObj(i -> "\\nshop.texts.key" + i + "=a value of an ordinary length")
            .collect(joining());

    /** An application, and what its whole process has taken until it has done all that it does at its start. */
    record Started(Application application, Target.Cost cost) {}

    private final Target target;
    private final Path directory;
    private final String prefix;
    private final ConfigRequests.Entry entry;
    private final Clients clients;
    private final List<Application> all = new ArrayList<>();
    private List<Connection> onEachMember = List.of();
    private int version;

    Applications(Target target, Path directory, Scenario scenario) {
        this.target = target;
        this.directory = directory;
        this.prefix = target.prefix() + scenario;
        this.entry = new ConfigRequests.Entry(prefix + ".properties", Requests.GROUP);
        this.clients = new Clients(target, "naming");
    }

    void prepare() throws InterruptedException {
        onEachMember = clients.connect(target.server().members().size());
        addProvider(INSTANCES);
        Needle published = new Needle("shop.version=" + publish());
        for (Connection connection : onEachMember) {
            clients.until(() -> published.isIn(clients.await(connection.exchange(ConfigRequests.query(entry))))
                    ? Optional.empty()
                    : Optional.of("a query does not return " + entry.dataId()));
        }
    }

    String provider(int instances) {
        return prefix + "-p" + instances;
    }

    void addProvider(int instances) throws InterruptedException {
        // It has a connection of its own, since a single registration would replace the batch.
        clients.await(clients.connect(1).get(0).call(Requests.registerBatch(provider(instances), instances)));
        clients.untilListed(onEachMember, provider(instances), Fingerprint.ofRange(0, instances));
    }

    /** Changes one value of the entry, and returns that. */
    int publish() throws InterruptedException {
        call(ConfigRequests.publish(entry, "shop.version=" + ++version + TEXTS, ""));
        return version;
    }

    void call(OutboundEnvelope request) throws InterruptedException {
        clients.await(onEachMember.get(0).call(request));
    }

    /** Starts a program, and checks what it has read and looked up, and that it is registered. */
    Started start(Program program) throws InterruptedException {
        Server server = target.server();
        String servers = server.members().stream().map(Server.Member::authority).collect(joining(","));
        String[] login = (server.clients().applicationLogin().isEmpty()
                        ? ":"
                        : server.clients().applicationLogin())
                .split(":", 2);
        String name = prefix + "-a" + all.size();
        long start = System.nanoTime();
        Application application = new Application(program, directory, target);
        all.add(application);
        String found = application.ask(
                "start",
                servers,
                login[0],
                login[1],
                entry.dataId(),
                name,
                InstanceList.address(0),
                provider(INSTANCES));
        Target.Cost cost = new Target.Cost((System.nanoTime() - start) / 1e9, application.cpuSeconds());
        if (program != Program.SPRING_BOOT) {
            String expected = "shop.version=" + version + " " + INSTANCES;
            if (!found.equals(expected)) {
                throw application.failure("entry and instances: " + found + " (expected: " + expected + ")");
            }
            clients.untilListed(onEachMember, name, Fingerprint.ofRange(0, 1));
        }
        return new Started(application, cost);
    }

    /** Adds the rows of our program, of theirs, and of the ratio. */
    void compare(String row, Program ours, double ourValue, Program theirs, double theirValue) {
        target.report(row + ": " + ours, ourValue);
        target.report(row + ": " + theirs, theirValue);
        target.report(row + ": ratio", ourValue / theirValue);
    }

    /** Ends the applications and removes the entry, on a new connection, since the scenario's may have failed. */
    void cleanUp() throws InterruptedException {
        all.forEach(Application::close);
        clients.close();
        if (version > 0) {
            try (Clients others = new Clients(target, "config")) {
                others.await(others.connect(1).get(0).call(ConfigRequests.remove(entry)));
            }
        }
    }
}
