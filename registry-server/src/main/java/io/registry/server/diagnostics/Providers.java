package io.registry.server.diagnostics;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.Core;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.command.ClientCatalog.Published;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.service.ServiceManager;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the instances behind a client, among some services, for one query on one thread. Most clients call themselves {@code unknown}, so what they
 * register says more than their name.
 *
 * <p>A gRPC client usually registers and subscribes over one connection, which is certain. An HTTP client has no
 * connection, and Dubbo opens several; these are matched by IP address, which is a guess.
 */
public final class Providers {

    /**
     * The process behind a subscriber.
     *
     * @param main the instance that names it
     * @param services all of which it has an instance
     */
    public record Provider(Published main, Set<ServiceKey> services) {

        private static Provider of(List<Published> instances) {
            return new Provider(
                    ApplicationNames.main(instances),
                    instances.stream().map(Published::service).collect(Collectors.toSet()));
        }

        /** Returns the name of the application, where the service is only one of its interfaces. */
        public @Nullable String application() {
            return Dubbo.application(main.service(), main.instance());
        }
    }

    private final ServiceManager services;
    private final ClientCatalog clients;
    private final Predicate<ServiceKey> among;

    /** What has been looked up so far. A query visits each service at most once. */
    private final Map<ServiceKey, Map<String, List<Published>>> byServiceAndHost = new HashMap<>();

    private final Map<String, Map<String, List<Published>>> byIpAndProcess = new HashMap<>();
    private final Map<String, List<Published>> byConnection = new HashMap<>();

    public Providers(Core core, Predicate<ServiceKey> among) {
        this.services = core.local().services();
        this.clients = core.clientCatalog();
        this.among = among;
    }

    /** Returns the instances that have this text as one of their hosts. */
    private Stream<Published> at(String host) {
        return services.hosts().registeredAt(host).stream()
                .filter(among)
                .sorted()
                .flatMap(key ->
                        byServiceAndHost.computeIfAbsent(key, this::byHost).getOrDefault(host, List.of()).stream());
    }

    private Map<String, List<Published>> byHost(ServiceKey service) {
        Map<String, List<Published>> found = new HashMap<>();
        for (Published each : clients.publishedIn(service)) {
            EurekaMark.hostsOf(each.instance())
                    .forEach(host -> found.computeIfAbsent(host, any -> new ArrayList<>(1))
                            .add(each));
        }
        return found;
    }

    private Map<String, List<Published>> processesAt(String ip) {
        return byIpAndProcess.computeIfAbsent(
                ip,
                any -> at(ip).filter(each -> each.instance().ip().equals(ip))
                        .collect(Collectors.groupingBy(Providers::process, LinkedHashMap::new, Collectors.toList())));
    }

    private List<Published> ofConnection(String connection) {
        return byConnection.computeIfAbsent(
                connection,
                any -> clients.publishedBy(connection).stream()
                        .filter(each -> among.test(each.service()))
                        .toList());
    }

    /** Returns whether the process of an instance may subscribe elsewhere than it registers. */
    public static boolean isGuessable(Published published) {
        return !ClientCatalog.isConnection(published.client()) || Dubbo.hasRegistered(published.instance());
    }

    /**
     * Dubbo registers its interfaces, its consumers' records and its application over several connections and at several
     * ports, but under one name. A mirror is one client for many processes.
     */
    private static String process(Published published) {
        Instance instance = published.instance();
        if (!Dubbo.hasRegistered(instance)) {
            return MirrorIds.isCopy(instance) ? instance.address() : published.client();
        }
        boolean unnamed =
                Dubbo.isInterface(published.service()) && Dubbo.application(published.service(), instance) == null;
        return unnamed ? instance.address() : instance.ip() + " " + ApplicationNames.inferred(published);
    }

    /** Returns what a connection has registered, under the service that has the application's name if there is one. */
    public @Nullable Provider registeredBy(String connection, @Nullable String application) {
        List<Published> own = ClientCatalog.isConnection(connection) ? ofConnection(connection) : List.of();
        if (own.isEmpty()) {
            return null;
        }
        Provider all =
                Provider.of(processesOf(own.stream()).flatMap(List::stream).toList());
        return own.stream()
                .filter(each -> each.service().name().equals(application))
                .findFirst()
                .map(named -> new Provider(named, all.services()))
                .orElse(all);
    }

    /** Returns the process at an address that has the application's name or, without a name, the only one there. */
    public @Nullable Provider guess(String ip, @Nullable String application) {
        List<List<Published>> fitting = processesAt(ip).values().stream()
                .filter(process -> process.stream()
                        .anyMatch(each -> isGuessable(each)
                                && (application == null || application.equals(ApplicationNames.inferred(each)))))
                .toList();
        return fitting.isEmpty() || (application == null && fitting.size() > 1)
                ? null
                : Provider.of(fitting.get(fitting.size() - 1));
    }

    /** Returns the main instance of each process that has registered an address, or connects from it. */
    public Stream<Published> mainsAt(String address) {
        Stream<Published> connected = services.publishers().connectionsFrom(address).stream()
                .flatMap(connection -> ofConnection(connection.value()).stream());
        Stream<Published> registered =
                at(address).filter(each -> EurekaMark.ipOf(each.instance()).equals(address));
        return processesOf(Stream.concat(connected, registered)).map(ApplicationNames::main);
    }

    /** Returns all instances of each process that has one of these. A process is one connection, or has one IP address. */
    public Stream<List<Published>> processesOf(Stream<Published> instances) {
        Set<String> seen = new HashSet<>();
        return instances.filter(each -> seen.add(process(each))).map(this::instancesWith);
    }

    private List<Published> instancesWith(Published one) {
        String process = process(one);
        List<Published> all = process.equals(one.client()) && ClientCatalog.isConnection(process)
                ? ofConnection(process).stream()
                        .filter(each -> process(each).equals(process))
                        .toList()
                : processesAt(one.instance().ip()).getOrDefault(process, List.of());
        // It may have left since it was found.
        return all.isEmpty() ? List.of(one) : all;
    }
}
