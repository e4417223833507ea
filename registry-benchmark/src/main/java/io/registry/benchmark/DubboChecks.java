package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.benchmark.ConfigRequests.Entry;
import io.registry.proto.envelope.Envelope;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What the subscribers and every member must hold while one generation of Dubbo's processes runs. */
final class DubboChecks {

    /** An entry, and what is wrong with a response to its query, if anything. */
    private record Stored(Entry entry, Function<Envelope, Optional<String>> problem) {}

    private final List<DubboProcess> processes;
    private final Map<String, Fingerprint> lists = new LinkedHashMap<>();
    private final List<Stored> entries = new ArrayList<>();

    DubboChecks(DubboShape shape, List<DubboProcess> processes) {
        this.processes = processes;
        Map<String, List<String>> exporters = new LinkedHashMap<>();
        for (int app = 0; app < shape.apps(); app++) {
            String application = shape.application(app);
            List<DubboTexts> replicas = new ArrayList<>();
            for (int process = app; process < shape.processes(); process += shape.apps()) {
                replicas.add(processes.get(process).texts());
            }
            expectListed(application, replicas);
            for (String name : shape.exports(app)) {
                expectListed(DubboShape.providers(name), replicas);
                exporters.computeIfAbsent(name, unused -> new ArrayList<>()).add(application);
                entries.add(definition(name, application, replicas));
            }
        }
        exporters.forEach((name, applications) -> entries.add(mapping(name, applications)));
    }

    private void expectListed(String service, List<DubboTexts> replicas) {
        for (DubboTexts replica : replicas) {
            lists.put(service, lists.getOrDefault(service, Fingerprint.EMPTY).with(replica.instance()));
        }
    }

    /** The replicas overwrite each other's definitions, so any of them may have been the last. */
    private static Stored definition(String name, String application, List<DubboTexts> replicas) {
        Entry entry = DubboRequests.definition(name, application);
        return new Stored(
                entry,
                response -> replicas.stream()
                                .map(replica -> new Needle("\"content\":\"" + replica.definition(name) + "\""))
                                .anyMatch(content -> content.isIn(response))
                        ? Optional.empty()
                        : Optional.of(
                                "a query of " + entry.dataId() + " does not return what a running process wrote"));
    }

    private static Stored mapping(String name, List<String> applications) {
        List<String> expected = applications.stream().sorted().toList();
        return new Stored(DubboRequests.mapping(name), response -> {
            List<String> mapped =
                    DubboMapping.of(response).applications().stream().sorted().toList();
            return mapped.equals(expected)
                    ? Optional.empty()
                    : Optional.of("the mapping of " + name + " lists " + mapped + " (expected: " + expected + ")");
        });
    }

    /** Returns the entries that the processes write. */
    List<Entry> entries() {
        return entries.stream().map(Stored::entry).toList();
    }

    /** Returns the first mapping or list that a process holds and that is wrong. */
    Optional<String> problemOfProcesses() {
        return processes.stream()
                .flatMap(process -> process.problem(lists).stream())
                .findFirst();
    }

    /** Waits until every member returns all service names, lists, definitions and mappings rightly. */
    void untilServed(Target target) throws InterruptedException {
        int members = target.server().members().size();
        try (Clients clients = new Clients(target, "config")) {
            for (Connection member : clients.connect(members)) {
                List<Optional<String>> problems = clients.collect(entries.size(), i -> problem(member, entries.get(i)));
                for (int i = 0; i < entries.size(); i++) {
                    Stored stored = entries.get(i);
                    if (problems.get(i).isPresent()) {
                        clients.until(() -> clients.await(problem(member, stored)));
                    }
                }
            }
        }
        try (Clients clients = new Clients(target, "naming")) {
            List<String> services = List.copyOf(lists.keySet());
            List<Fingerprint> expected = List.copyOf(lists.values());
            List<Connection> asking = clients.connect(members);
            clients.untilListed(asking, services.size(), services::get, expected::get);
            for (Connection member : asking) {
                clients.until(() -> missingName(clients.await(member.call(DubboRequests.LIST_SERVICES))));
            }
        }
    }

    private Optional<String> missingName(Envelope page) {
        String json = new String(page.array(), page.offset(), page.length(), UTF_8);
        Set<String> strings = new HashSet<>(List.of(json.split("\"", -1)));
        return lists.keySet().stream()
                .filter(service -> !strings.contains(service))
                .findFirst()
                .map(service -> "the names of all services lack " + service);
    }

    private static CompletableFuture<Optional<String>> problem(Connection member, Stored stored) {
        return member.exchange(ConfigRequests.query(stored.entry())).thenApply(stored.problem());
    }
}
