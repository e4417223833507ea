package io.registry.server.compat;

import io.registry.server.compat.driver.Host;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.nacos.Nacos;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Applications on both sides of a mirror, each a nacos-client in a process of its own. A provider has one address and
 * registers it in most services; a fifth of the services has providers on one side only. A consumer follows all services.
 *
 * <p>Threading: for one test thread; one more for each consumer may {@link #call}.
 */
final class MirroredEstate implements AutoCloseable {

    static final String GROUP = "DEFAULT_GROUP";

    enum Side {
        HERE,
        THERE;

        Side other() {
            return this == HERE ? THERE : HERE;
        }
    }

    record Replica(NacosClient client, Side side, String ip, List<String> services) {
        @Override
        public String toString() {
            return ip + " " + side;
        }
    }

    final List<String> services;

    private final String here;
    private final String there;
    private final List<NacosClient> started = new ArrayList<>();
    private final List<Replica> providers = new ArrayList<>();
    private final Map<Side, NacosClient> consumers = new EnumMap<>(Side.class);
    private final Set<String> serving = ConcurrentHashMap.newKeySet();
    private int ips;

    MirroredEstate(int size, String here, String there) {
        // A real Nacos remembers the services of earlier runs.
        String prefix = UUID.randomUUID().toString().substring(0, 8);
        services = IntStream.range(0, size).mapToObj(i -> prefix + "-" + i).toList();
        this.here = here;
        this.there = there;
    }

    /** Starts two providers and a consumer on each side. */
    void start() {
        for (Side side : Side.values()) {
            List<String> own = IntStream.range(0, services.size())
                    .filter(i -> i % 10 != (side == Side.HERE ? 0 : 1))
                    .mapToObj(services::get)
                    .toList();
            provide(side, newIp(), own);
            provide(side, newIp(), own);
            consumers.put(side, consume(side));
        }
    }

    String newIp() {
        ips++;
        return "127.4." + ips / 250 + "." + (1 + ips % 250);
    }

    void provide(Side side, String ip, List<String> own) {
        NacosClient client = connect(side);
        serving.add(ip);
        providers.add(new Replica(client, side, ip, own));
        own.forEach(service -> client.register(GROUP, service, Host.of(ip, 80)));
    }

    private NacosClient consume(Side side) {
        NacosClient client = connect(side);
        services.forEach(service -> client.subscribe(GROUP, service, "", service));
        return client;
    }

    NacosClient connect(Side side) {
        String[] login = side == Side.HERE || Nacos.PASSWORD.isEmpty()
                ? new String[0]
                : new String[] {"username=nacos", "password=" + Nacos.PASSWORD};
        NacosClient client = NacosClient.start(ClientVersion.V2_5, side == Side.HERE ? here : there, login);
        started.add(client);
        Await.until("connected", Duration.ofMinutes(1), () -> client.status().equals("UP"));
        return client;
    }

    List<Replica> providers() {
        return List.copyOf(providers);
    }

    NacosClient consumer(Side side) {
        return Objects.requireNonNull(consumers.get(side));
    }

    /** Asks a consumer for instances as a load balancer does; describes the failure if it gets none, or one that does not serve. */
    Optional<String> call(NacosClient consumer, String service) {
        Set<String> served = new HashSet<>(serving);
        List<String> ips = consumer.selectAndFollow(GROUP, service, "", true).stream()
                .map(Host::ip)
                .toList();
        served.addAll(serving);
        return ips.isEmpty() || !served.containsAll(ips) ? Optional.of(ips + " of " + service) : Optional.empty();
    }

    void kill(Replica provider) {
        providers.remove(provider);
        serving.remove(provider.ip());
        provider.client().kill();
    }

    /** Begins a graceful shutdown: the provider deregisters, and serves until it is killed. */
    void deregister(Replica provider) {
        provider.services()
                .forEach(service -> provider.client().deregister(GROUP, service, Host.of(provider.ip(), 80)));
        providers.remove(provider);
    }

    /** Waits until both consumers list every provider. */
    void awaitUnion(Duration max) {
        awaitNone("lacks", max, (listed, living) -> without(living, listed));
    }

    /** Waits until neither consumer lists a provider that has gone. */
    void awaitNothingGone(Duration max) {
        awaitNone("still lists", max, MirroredEstate::without);
    }

    private void awaitNone(String what, Duration max, BiFunction<Set<String>, Set<String>, Set<String>> wrong) {
        List<String> found = new ArrayList<>();
        Map<String, Set<String>> living =
                services.stream().collect(Collectors.toMap(service -> service, service -> ips(providers, service)));
        try {
            Await.until("the consumers agree with the providers", max, () -> {
                found.clear();
                consumers.forEach((side, consumer) -> living.forEach((service, ips) -> {
                    Set<String> differing = wrong.apply(listed(consumer, service), ips);
                    if (!differing.isEmpty()) {
                        found.add(side + " " + what + " " + differing + " in " + service);
                    }
                }));
                return found.isEmpty();
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ": " + sample(found) + " of " + providers, e);
        }
    }

    /** Returns how many lists a consumer has had of each service. */
    Map<String, Integer> mark(Side side) {
        return services.stream()
                .collect(Collectors.toMap(
                        service -> service,
                        service -> consumer(side).events(service).size()));
    }

    /** Describes the lists since a mark that lacked one of these providers. */
    List<String> holes(Side side, Map<String, Integer> mark, List<Replica> steady) {
        List<String> holes = new ArrayList<>();
        mark.forEach((service, seen) -> consumer(side).events(service).stream()
                .skip(seen)
                .map(list -> without(ips(steady, service), ips(list)))
                .filter(missing -> !missing.isEmpty())
                .forEach(missing -> holes.add(side + " lacked " + missing + " in " + service)));
        return holes;
    }

    static String sample(List<String> findings) {
        return findings.size() + " such as " + findings.stream().limit(5).toList();
    }

    private static Set<String> listed(NacosClient consumer, String service) {
        List<List<String>> lists = consumer.events(service);
        return lists.isEmpty() ? Set.of() : ips(lists.get(lists.size() - 1));
    }

    private static Set<String> ips(List<String> hosts) {
        return hosts.stream()
                .map(Host::parse)
                .filter(Host::healthy)
                .map(Host::ip)
                .collect(Collectors.toSet());
    }

    private static Set<String> ips(List<Replica> some, String service) {
        return some.stream()
                .filter(provider -> provider.services().contains(service))
                .map(Replica::ip)
                .collect(Collectors.toSet());
    }

    private static Set<String> without(Set<String> all, Set<String> some) {
        Set<String> rest = new HashSet<>(all);
        rest.removeAll(some);
        return rest;
    }

    @Override
    public void close() {
        started.forEach(NacosClient::close);
    }
}
