package io.registry.server.core.command;

import io.registry.api.check.Names;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.TrafficCommand;
import io.registry.server.core.service.Drains;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import io.registry.server.net.ip.Spellings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Previews, starts and removes {@link Drain}s.
 *
 * <p><b>Threading</b>: any thread but the loop, because the preview of a zone scans all services.
 */
public final class DrainOperator {

    /** Well within the size limit of a Raft entry. */
    private static final int CLIENT_ADDRESSES_MAX = 1_000;

    /** Of all drains together. Each change indexes them again, on the loop. */
    public static final int ADDRESSES_MAX = 10_000;

    private static final int EMPTIED_MAX = 1_000;

    private static final String HOST = "host:";
    private static final String ADDRESS = "address:";

    /** What an operator names to be drained. */
    public sealed interface Target {
        /** Returns the id of this target's drain. */
        String id();

        Drain resolve(ClientCatalog clients, long expiresAtMillis);
    }

    /** A host or one of its ports. */
    public record OfAddress(Drain.Address address) implements Target {
        public OfAddress {
            Names.checkAddress(address.ip());
            Names.checkPort(address.port() == Drain.Address.ALL_PORTS ? 0 : address.port());
        }

        /** The prefix distinguishes the host {@code ::1:80} from port 80 of {@code ::1}. */
        @Override
        public String id() {
            return (address.port() == Drain.Address.ALL_PORTS ? HOST : ADDRESS) + address;
        }

        @Override
        public Drain resolve(ClientCatalog clients, long expiresAtMillis) {
            return new Drain(id(), List.of(address), expiresAtMillis);
        }
    }

    /** All addresses of a network, such as {@code 10.1.0.0/16}. */
    public record OfNetwork(String network) implements Target {
        public OfNetwork {
            TrafficOperator.checkNetwork("network", network);
        }

        @Override
        public String id() {
            return "network:" + network;
        }

        @Override
        public Drain resolve(ClientCatalog clients, long expiresAtMillis) {
            return new Drain(id(), List.of(), expiresAtMillis, network, "");
        }
    }

    /** The instances of a zone, by their metadata or address. The zone need not have networks. */
    public record OfZone(String zone) implements Target {
        public OfZone {
            TrafficOperator.checkZoneName("zone", zone);
        }

        @Override
        public String id() {
            return "zone:" + zone;
        }

        @Override
        public Drain resolve(ClientCatalog clients, long expiresAtMillis) {
            return new Drain(id(), List.of(), expiresAtMillis, "", zone);
        }
    }

    /** The addresses that a client, named by its public id, publishes at the time of the call. */
    public record OfClient(String client) implements Target {
        @Override
        public String id() {
            return "client:" + client;
        }

        @Override
        public Drain resolve(ClientCatalog clients, long expiresAtMillis) {
            List<Drain.Address> addresses = clients.publishedBy(client).stream()
                    .map(ClientCatalog.Published::instance)
                    .map(instance -> new Drain.Address(instance.ip(), instance.port()))
                    .distinct()
                    .sorted(Comparator.comparing(Drain.Address::ip).thenComparingInt(Drain.Address::port))
                    .toList();
            if (addresses.size() > CLIENT_ADDRESSES_MAX) {
                throw Fault.TOO_MANY_ADDRESSES.error(
                        "addresses of client " + client + ": " + addresses.size() + " (expected: at most "
                                + CLIENT_ADDRESSES_MAX + "; drain by ip instead)",
                        CLIENT_ADDRESSES_MAX);
            }
            return new Drain(id(), addresses, expiresAtMillis);
        }
    }

    /**
     * The effect that a drain would have now.
     *
     * @param instances all at the target, including those that are already disabled
     * @param emptiedCount the services that it {@linkplain ServiceView#isEmptiedBy empties}
     * @param emptied the first of those, in order
     */
    public record Preview(int instances, int services, int emptiedCount, List<ServiceKey> emptied) {}

    private final ServiceManager services;
    private final ClientCatalog clients;
    private final PersistentLog log;
    private final DistroClock clock;

    public DrainOperator(ServiceManager services, ClientCatalog clients, PersistentLog log, DistroClock clock) {
        this.services = services;
        this.clients = clients;
        this.log = log;
        this.clock = clock;
    }

    /** Returns the clock that expiry is measured against, in epoch milliseconds. */
    public long nowMillis() {
        return clock.wallMillis();
    }

    public Preview preview(Target target) {
        Drains drain = new Drains(List.of(target.resolve(clients, InstanceOverride.NEVER)), services.zones());
        int instances = 0;
        int affected = 0;
        int emptiedCount = 0;
        List<ServiceKey> emptied = new ArrayList<>();
        for (ServiceKey key : new TreeSet<>(services.hosts().mayBeCovered(drain.all()))) {
            ServiceView view = services.viewOrAbsent(key);
            int covered = (int)
                    view.instancesWithReplicas().stream().filter(drain::covers).count();
            instances += covered;
            affected += Math.min(covered, 1);
            if (view.isEmptiedBy(drain::covers)) {
                emptiedCount++;
                if (emptied.size() < EMPTIED_MAX) {
                    emptied.add(key);
                }
            }
        }
        return new Preview(instances, affected, emptiedCount, emptied);
    }

    /** Returns the namespaces in which a drain covers an instance now, in order. */
    public List<String> namespacesOf(Drain drain) {
        return new Drains(List.of(drain), services.zones())
                .coveredIn(services)
                .map(ServiceKey::namespace)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Starts or replaces a target's drain. Completes when this member's views show it.
     *
     * @param expiresAtMillis epoch milliseconds, or {@link InstanceOverride#NEVER}
     * @throws RegistryException {@code NOT_FOUND} if a client publishes nothing; {@code OVER_LIMIT}
     */
    public CompletionStage<Drain> start(Target target, long expiresAtMillis) {
        Drain resolved = target.resolve(clients, expiresAtMillis);
        return log.whenCurrent(() -> {
            String id = idInForce(target);
            TrafficOperator.check(
                    id.equals(target.id()), "network", resolved.network(), "spelled as in the drain in force, " + id);
            return start(resolved);
        });
    }

    private CompletionStage<Drain> start(Drain resolved) {
        List<Drain> earlier = find(resolved.id());
        // Extending a client's drain must not release the addresses that it has stopped publishing.
        Set<Drain.Address> addresses = new LinkedHashSet<>(resolved.addresses());
        earlier.forEach(each -> addresses.addAll(each.addresses()));
        String id = earlier.isEmpty() ? resolved.id() : earlier.get(0).id();
        Drain drain =
                new Drain(id, List.copyOf(addresses), resolved.expiresAtMillis(), resolved.network(), resolved.zone());
        int added = size(drain);
        if (added == 0) {
            throw Fault.NO_CLIENT.error(
                    drain.id() + " publishes nothing (expected: the clientId of a publisher, or an ip)");
        }
        if (added > CLIENT_ADDRESSES_MAX) {
            throw Fault.TOO_MANY_ADDRESSES.error(
                    "addresses of " + drain.id() + " with those drained before: " + added + " (expected: at most "
                            + CLIENT_ADDRESSES_MAX + ")",
                    CLIENT_ADDRESSES_MAX);
        }
        int others = list().stream()
                .filter(each -> !earlier.contains(each))
                .mapToInt(DrainOperator::size)
                .sum();
        if (others + added > ADDRESSES_MAX) {
            throw Fault.TOO_MANY.error(
                    "drained addresses: " + others + " and " + added + " more (expected: at most " + ADDRESSES_MAX
                            + ")",
                    ADDRESSES_MAX);
        }
        return log.propose(new TrafficCommand.PutDrain(drain))
                .thenCompose(done -> removeAll(earlier.stream().skip(1).toList()))
                .thenApply(done -> drain);
    }

    /** Counts what {@link #ADDRESSES_MAX} limits. */
    public int addressCount() {
        return list().stream().mapToInt(DrainOperator::size).sum();
    }

    private static int size(Drain drain) {
        return drain.isOfArea() ? 1 : drain.addresses().size();
    }

    /** Removes a drain and returns it, if it was in force. */
    public CompletionStage<Optional<Drain>> remove(String id) {
        return log.whenCurrent(() -> removeAll(find(id)));
    }

    /** Removes a target's drain and returns it, if it was in force. An address or network may have any spelling. */
    public CompletionStage<Optional<Drain>> remove(Target target) {
        return log.whenCurrent(() -> removeAll(find(idInForce(target))));
    }

    /** Returns the target's id, unless it is a network that is drained only under another spelling. */
    private String idInForce(Target target) {
        return target instanceof OfNetwork of && find(of.id()).isEmpty()
                ? Objects.requireNonNullElse(services.drains().idOfNetwork(of.network()), of.id())
                : target.id();
    }

    /** Returns the first of those that were still stored. */
    private CompletionStage<Optional<Drain>> removeAll(List<Drain> drains) {
        CompletionStage<Optional<Drain>> removed = CompletableFuture.completedFuture(Optional.empty());
        for (Drain drain : drains) {
            removed = removed.thenCombine(
                    log.propose(new TrafficCommand.RemoveDrain(drain.id())),
                    (first, result) -> first.isEmpty() && result == CommandResult.DONE ? Optional.of(drain) : first);
        }
        return removed;
    }

    /** Returns the drains in force, ordered by id. */
    public List<Drain> list() {
        return services.drains().all();
    }

    /** Returns the drains that name a host, or a network or zone that its address or one of its instances is in. */
    public List<Drain> list(String ip) {
        Drains drains = services.drains();
        return drains.concerning(ip, drains.all().isEmpty() ? List.of() : services.instancesAt(ip));
    }

    /** An address has several drains only if they were stored before 2.0.0, or started at the same moment. */
    private List<Drain> find(String id) {
        String key = key(id);
        return list().stream().filter(drain -> key(drain.id()).equals(key)).toList();
    }

    /** Returns a text that is equal for the ids of all spellings of an address. */
    private static String key(String id) {
        if (id.startsWith(HOST)) {
            return HOST + Spellings.key(id.substring(HOST.length()));
        }
        int port = id.lastIndexOf(':');
        return id.startsWith(ADDRESS) && port >= ADDRESS.length()
                ? ADDRESS + Spellings.key(id.substring(ADDRESS.length(), port)) + id.substring(port)
                : id;
    }
}
