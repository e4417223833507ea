package io.registry.server.mirror.report;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.client.server.ServerAddress;
import io.registry.client.tls.TlsContexts;
import io.registry.client.tls.TlsFiles;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.mirror.sync.MirrorConfig;
import io.registry.server.remote.Catalog;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.Endpoint;
import io.registry.server.remote.NacosOwn;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Reads the other side's catalog, which shows what the mirror's subscriptions do not: disabled instances, consumers,
 * connections and entries. It asks each configured node, since Nacos's nodes can disagree for good. It asks no other, which
 * would send the password to an address that the operator has not named.
 *
 * <p><b>Threading</b>: one thread at a time; calls block.
 */
final class OtherSide {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** A service whose list fills a gRPC message fits. */
    private static final int BODY_BYTES_MAX = 16 << 20;

    /** Nacos loads all texts of a page into its heap, and must answer within the timeout. */
    private static final int ENTRIES_PER_PAGE = 100;

    /** Each denial costs the other side a login, and a line in its log. */
    private static final int ROUNDS_AFTER_DENIAL = 12;

    /**
     * The services of the namespaces that were read.
     *
     * @param nodes those that answered
     * @param sizes summed over the nodes
     * @param gaps what could not be read
     */
    record Services(Set<String> namespaces, Set<ServerAddress> nodes, Map<ServiceKey, Integer> sizes, Remarks gaps) {}

    /** The instances that each node lists. The consumers are those of all nodes, without mirrors. */
    record Service(Map<String, List<Instance>> byNode, List<Catalog.Subscriber> consumers) {

        /** Returns the instances that are no copies, whichever node lists them. */
        Map<InstanceKey, Instance> originals() {
            Map<InstanceKey, Instance> all = new TreeMap<>();
            byNode.values().stream()
                    .flatMap(List::stream)
                    .filter(each -> !MirrorIds.isCopy(each))
                    .forEach(each -> all.putIfAbsent(each.key(), each));
            return all;
        }
    }

    private record Node(Catalog catalog, Set<ServiceKey> services) {}

    private final MirrorConfig config;
    private final Executor executor;
    private @Nullable HttpClient http;

    /** Those that answered the last {@link #services}. */
    private final Map<ServerAddress, Node> nodes = new LinkedHashMap<>();

    private boolean knowsAllNodes;
    private ConnectedClients clients = ConnectedClients.UNKNOWN;
    private int roundsWithoutAsking;

    /** {@code executor} runs the HTTP client's own tasks. */
    OtherSide(MirrorConfig config, Executor executor) {
        this.config = config;
        this.executor = executor;
    }

    /** Begins a round. Fails only if no node can be read. */
    Services services(Collection<String> namespacesHere) throws IOException, InterruptedException {
        Set<String> namespaces = new TreeSet<>();
        Map<ServiceKey, Integer> sizes = new HashMap<>();
        Remarks gaps = new Remarks();
        RemoteException failure = null;
        for (ServerAddress address : config.servers()) {
            Node before = nodes.remove(address);
            try {
                Catalog catalog = before == null ? open(address) : before.catalog();
                if (namespaces.isEmpty()) {
                    namespaces.addAll(namespaces(catalog, namespacesHere));
                }
                Map<ServiceKey, Integer> listed = new HashMap<>();
                for (String namespace : namespaces) {
                    catalog.services(namespace).forEach(each -> listed.put(each.key(), each.instances()));
                }
                listed.forEach((key, size) -> sizes.merge(key, size, Integer::sum));
                nodes.put(address, new Node(catalog, listed.keySet()));
            } catch (RemoteException caught) {
                RemoteException e = caught.withTlsAdvice(MirrorConfig.HTTPS);
                failure = failure == null || failure.isOutage() ? e : failure;
                gaps.add(Remark.UNREADABLE_NODES, String.valueOf(e.getMessage()));
            }
        }
        if (nodes.isEmpty()) {
            throw Objects.requireNonNull(failure);
        }
        if (!knowsAllNodes) {
            gaps.add(Remark.UNLISTED_NODES);
        }
        if (config.namespaces().isEmpty() && !first().dialect().namesAllServices()) {
            gaps.add(Remark.UNCREATED_NAMESPACES);
        }
        return new Services(namespaces, Set.copyOf(nodes.keySet()), sizes, gaps);
    }

    private RemoteServer first() {
        return nodes.values().iterator().next().catalog().server();
    }

    private Collection<String> namespaces(Catalog catalog, Collection<String> here)
            throws IOException, InterruptedException {
        if (!config.namespaces().isEmpty()) {
            return config.namespaces();
        }
        Set<String> all = new TreeSet<>(here);
        catalog.namespaces().forEach(each -> all.add(each.id()));
        all.addAll(catalog.namespacesWithServices());
        return all;
    }

    Service service(ServiceKey key) throws RemoteException, InterruptedException {
        Map<String, List<Instance>> byNode = new LinkedHashMap<>();
        Catalog knowing = null;
        for (Node node : nodes.values()) {
            Catalog catalog = node.catalog();
            boolean listed = node.services().contains(key);
            byNode.put(catalog.server().address(), listed ? catalog.instances(catalog.service(key)) : List.of());
            knowing = knowing == null && listed ? catalog : knowing;
        }
        List<Catalog.Subscriber> subscribers = knowing == null ? List.of() : knowing.subscribers(key);
        return new Service(
                byNode,
                subscribers.stream()
                        .filter(each -> !each.application().equals(MirrorIds.APPLICATION))
                        .toList());
    }

    ConnectedClients clients() throws InterruptedException {
        if (!clients.isDenied() || ++roundsWithoutAsking > ROUNDS_AFTER_DENIAL) {
            roundsWithoutAsking = 0;
            clients = ConnectedClients.read(
                    nodes.values().stream().map(Node::catalog).toList());
        }
        return clients;
    }

    /** Returns whether some of its entries and services are {@link NacosOwn}. A round must have begun. */
    boolean hasOwnData() {
        return first().product() == RemoteServer.Product.NACOS_3;
    }

    /** One node is enough, since they share a database. */
    Map<ConfigKey, ConfigClient.Listed> entries(String namespace) throws RemoteException, InterruptedException {
        return new ConfigClient(first(), ENTRIES_PER_PAGE).index(namespace);
    }

    private Catalog open(ServerAddress address) throws IOException, InterruptedException {
        URI base = URI.create(address.url() + config.contextPath() + "/");
        RemoteServer anonymous = RemoteServer.at(new Endpoint(http(), List.of(base), TIMEOUT, BODY_BYTES_MAX));
        RemoteServer server =
                config.username().isEmpty() ? anonymous : anonymous.loggedIn(config.username(), config.password());
        Catalog catalog = new Catalog(server);
        try {
            knowsAllNodes = catalog.nodeCount() <= config.servers().size();
        } catch (RemoteException e) {
            if (e.isTransient()) {
                throw e;
            }
            // Only an administrator may ask. The verdicts then say that there may be further nodes.
            knowsAllNodes = false;
        }
        return catalog;
    }

    private HttpClient http() throws IOException {
        if (http == null) {
            HttpClient.Builder builder = Endpoint.http(config.usesTls()).executor(executor);
            if (config.usesTls()) {
                builder.sslContext(new TlsContexts(new TlsFiles(config.trustCertificate(), null, null)).jdk());
            }
            http = builder.build();
        }
        return http;
    }
}
