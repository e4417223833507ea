package io.registry.server.console;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.outage.Outages;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import io.registry.server.diagnostics.ApplicationNames;
import io.registry.server.http.AddressSearch;
import io.registry.server.http.SearchTerms;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Groups services by application. A Dubbo interface belongs to the applications that its instances name, and any other
 * service is an application by itself. Only the instances of interfaces are scanned. Any thread.
 */
record ApplicationCatalog(ServiceManager services, Outages outages, PersistentStore store) {

    record Name(String namespaceId, String application) {}

    /**
     * An application in a list.
     *
     * @param state the worst of the services that it provides; null if it only consumes
     * @param interfaces those that it provides
     * @param providers the processes that provide something
     * @param serving the providers that take traffic for all that they provide
     * @param unhealthy the processes that provide an instance which is enabled and not healthy
     * @param service null unless it consists of one service that has its name
     * @param addresses the first that a search by address has found; null for another search
     */
    record Row(
            String namespaceId,
            String application,
            @Nullable String state,
            int processes,
            int interfaces,
            int providers,
            int serving,
            int unhealthy,
            @Nullable ServiceRow service,
            @Nullable List<String> addresses) {}

    /** The two kinds are counted apart, because Dubbo and Spring Cloud can choose different addresses of one machine. */
    private record Providers(List<Instance> ofInterfaces, List<Instance> ofApplication) {

        int count(Predicate<Instance> chosen) {
            return Math.max(
                    onAllHosts(ofInterfaces.stream().filter(chosen)),
                    onAllHosts(ofApplication.stream().filter(chosen)));
        }
    }

    private static final int ADDRESSES_MAX = 3;

    private static final Comparator<Name> ORDER =
            Comparator.comparing(Name::namespaceId).thenComparing(Name::application);

    /** An IP address, its beginning, or a network. Only such a search looks at instances. */
    private static final Pattern ADDRESS = Pattern.compile("\\d+\\.\\d[\\d.:*/]*|\\[?\\p{XDigit}*:\\p{XDigit}*:.*");

    /** Returns the applications that the instances of an interface name; none for another service. */
    static Set<String> ofInterface(ServiceView view) {
        return !Dubbo.isInterface(view.key())
                ? Set.of()
                : view.instances().stream()
                        .filter(each -> Dubbo.application(view.key(), each) != null)
                        .map(each -> ApplicationNames.of(view.key(), each))
                        .collect(Collectors.toSet());
    }

    /** Returns the applications of a service, at least one. */
    Set<String> of(ServiceKey service) {
        Set<String> named = Dubbo.isInterface(service) ? ofInterface(services.viewOrAbsent(service)) : Set.of();
        return named.isEmpty() ? Set.of(service.name()) : named;
    }

    /** Returns whether a search finds a service by its name, together with that of one of its applications. */
    boolean isNamed(SearchTerms search, ServiceKey service) {
        return of(service).stream()
                .anyMatch(name -> search.match(search.nameOf(service.group(), service.name()), name));
    }

    /** Returns the test for services that a search finds by a name, their place, or the address of an instance. */
    Predicate<ServiceKey> foundBy(SearchTerms search) {
        return search.terms().isEmpty()
                ? any -> true
                : runningAt(search).or(key -> of(key).stream().anyMatch(name -> matches(search, key, name)));
    }

    private boolean matches(SearchTerms search, ServiceKey key, String application) {
        Namespace created = store.state().namespaces().get(key.namespace());
        return search.match(
                search.nameOf(key.group(), key.name()),
                application,
                key.group(),
                key.namespace(),
                created == null ? "" : created.name());
    }

    private Predicate<ServiceKey> runningAt(SearchTerms search) {
        String term = addressIn(search);
        if (term == null) {
            return any -> false;
        }
        AddressSearch wanted = new AddressSearch(search);
        // The key of a host has no port, and does not show how an IPv6 address was spelled.
        String part = Character.isDigit(term.charAt(0)) && !term.contains("/") ? term.split("[:*]", -1)[0] : "";
        Set<ServiceKey> near = services.hosts()
                .mayList(services.hosts().keys().stream()
                        .filter(host -> host.contains(part) || host.contains(":"))
                        .toList());
        return key -> near.contains(key) && addresses(wanted, key).findAny().isPresent();
    }

    private static @Nullable String addressIn(SearchTerms search) {
        return search.terms().stream()
                .filter(ADDRESS.asMatchPredicate())
                .findFirst()
                .orElse(null);
    }

    private Stream<String> addresses(AddressSearch wanted, ServiceKey key) {
        return services.viewOrAbsent(key).instances().stream()
                .filter(each -> wanted.match(each.ip(), each.port(), each.address(), key.name(), key.group()))
                .map(Instance::address);
    }

    /** Returns the first addresses by which a search finds these services; null unless it asks for an address. */
    @Nullable
    List<String> addresses(SearchTerms search, List<ServiceKey> keys) {
        if (addressIn(search) == null) {
            return null;
        }
        AddressSearch wanted = new AddressSearch(search);
        return keys.stream()
                .flatMap(key -> addresses(wanted, key))
                .distinct()
                .limit(ADDRESSES_MAX)
                .toList();
    }

    /** Returns the services of each application that a search finds by its name or by one of its services. */
    SortedMap<Name, List<ServiceKey>> group(Stream<ServiceKey> listed, SearchTerms search) {
        SortedMap<Name, List<ServiceKey>> groups = new TreeMap<>(ORDER);
        listed.forEach(key -> of(key).forEach(
                        name -> groups.computeIfAbsent(new Name(key.namespace(), name), any -> new ArrayList<>())
                                .add(key)));
        Predicate<ServiceKey> there = runningAt(search);
        groups.entrySet()
                .removeIf(group -> group.getValue().stream()
                        .noneMatch(key -> there.test(key)
                                || matches(search, key, group.getKey().application())));
        return groups;
    }

    Row row(Name name, List<ServiceKey> keys, SearchTerms search) {
        List<ServiceRow> provided = keys.stream()
                .filter(key -> !Dubbo.isConsumerRecord(key))
                .map(key -> ServiceRow.of(services.viewOrAbsent(key), outages))
                .toList();
        boolean alone = keys.size() == 1 && keys.get(0).name().equals(name.application());
        Providers providers = new Providers(
                instances(
                        name.application(),
                        keys.stream().filter(key -> Dubbo.isInterface(key) && !Dubbo.isConsumerRecord(key))),
                instances(name.application(), keys.stream().filter(key -> !Dubbo.isInterface(key))));
        List<Instance> consumers = instances(name.application(), keys.stream().filter(Dubbo::isConsumerRecord));
        int providing = providers.count(each -> true);
        // Not by host, because a process can have one address as a provider and another as a consumer.
        int processes = processes(Stream.of(providers.ofInterfaces(), providers.ofApplication(), consumers)
                .flatMap(List::stream));
        return new Row(
                name.namespaceId(),
                name.application(),
                provided.stream()
                        .map(ServiceRow::state)
                        .min(Comparator.naturalOrder())
                        .map(ServiceRow.State::externalName)
                        .orElse(null),
                Math.max(processes, providing),
                (int) provided.stream()
                        .filter(row -> Dubbo.isInterface(row.service().key()))
                        .count(),
                providing,
                providing - providers.count(each -> !ServiceView.takesTraffic(each)),
                providers.count(each -> each.enabled() && !each.healthy()),
                alone ? ServiceRow.of(services.viewOrAbsent(keys.get(0)), outages) : null,
                addresses(search, keys));
    }

    private List<Instance> instances(String application, Stream<ServiceKey> keys) {
        return keys.flatMap(key -> services.viewOrAbsent(key).instances().stream()
                        .filter(each -> key.name().equals(application)
                                || ApplicationNames.of(key, each).equals(application)))
                .toList();
    }

    /** Counts each host by itself, since the processes of two hosts can be out of traffic under different protocols. */
    private static int onAllHosts(Stream<Instance> instances) {
        return instances.collect(Collectors.groupingBy(Instance::ip)).values().stream()
                .mapToInt(ofHost -> processes(ofHost.stream()))
                .sum();
    }

    /** A process has one address for each protocol that it serves, and one without a port as a consumer. */
    private static int processes(Stream<Instance> instances) {
        Map<String, Set<String>> byProtocol = new HashMap<>();
        instances.forEach(each -> {
            String protocol = each.port() == 0 ? "consumer" : each.metadata().getOrDefault("protocol", "");
            byProtocol.computeIfAbsent(protocol, any -> new HashSet<>()).add(each.address());
        });
        return byProtocol.values().stream().mapToInt(Set::size).max().orElse(0);
    }
}
