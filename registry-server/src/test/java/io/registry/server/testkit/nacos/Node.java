package io.registry.server.testkit.nacos;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.registry.server.testkit.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** One node of the stand-in: its ports, its clients, and the lists that it last pushed. */
final class Node {

    static final JsonMapper JSON = new JsonMapper();

    /** The URL of each HTTP call. */
    final Multiset<String> accessLog = HashMultiset.create();

    /** Whether the HTTP calls of 3.3 need a token. */
    boolean needsLogin;

    private final int port = Ports.free();
    private final StandIn.Version version;
    private final Publications publications;
    private final Configuration configuration;
    private final ScheduledExecutorService loop;
    private final Duration gather;
    private final Map<SocketAddress, Client> clients = new HashMap<>();
    private final Map<Service, List<ObjectNode>> pushed = new HashMap<>();
    private final Set<Service> gathering = new HashSet<>();
    private final Map<String, Integer> statuses = new HashMap<>();
    private @Nullable Runnable closePorts;
    private int known;
    private int clientsMax = Integer.MAX_VALUE;
    private int expiries;
    private long lastRefTime;

    Node(
            StandIn.Version version,
            Publications publications,
            Configuration configuration,
            ScheduledExecutorService loop,
            Duration gather) {
        this.version = version;
        this.publications = publications;
        this.configuration = configuration;
        this.loop = loop;
        this.gather = gather;
    }

    int port() {
        return port;
    }

    void open(int knownOfEachService) {
        known = knownOfEachService;
        pushed.clear();
        try {
            HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
            http.createContext("/", new HttpCalls(version, this, publications, configuration));
            http.setExecutor(loop);
            http.start();
            Server grpc = NettyServerBuilder.forAddress(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), port + 1000))
                    .executor(loop)
                    .maxInboundMessageSize(10 << 20)
                    // Nacos drops a client that hangs after 25 s.
                    .keepAliveTime(20, TimeUnit.SECONDS)
                    .keepAliveTimeout(5, TimeUnit.SECONDS)
                    .fallbackHandlerRegistry(new GrpcCalls(this, publications))
                    .build()
                    .start();
            closePorts = () -> {
                grpc.shutdownNow();
                http.stop(0);
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the clients that it had. */
    List<Client> close() {
        List<Client> orphans = List.copyOf(clients.values());
        orphans.forEach(Client::orphan);
        clients.clear();
        if (closePorts != null) {
            closePorts.run();
            closePorts = null;
        }
        return orphans;
    }

    int status(String path) {
        return statuses.entrySet().stream()
                .filter(each -> path.contains(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(200);
    }

    void answer(String partOfPath, int status) {
        statuses.put(partOfPath, status);
    }

    Map<SocketAddress, Client> clients() {
        return clients;
    }

    String token() {
        return "token-" + expiries;
    }

    void expireToken() {
        expiries++;
    }

    void refuseFurtherClients() {
        clientsMax = clients.size();
    }

    boolean isFull() {
        return clients.size() >= clientsMax;
    }

    void catchUp() {
        known = Integer.MAX_VALUE;
        publications.services().forEach(this::changed);
    }

    void connected(SocketAddress address, Client client) {
        clients.put(address, client);
    }

    void disconnected(SocketAddress address) {
        Client client = clients.remove(address);
        if (client != null) {
            publications.remove(client);
        }
    }

    @Nullable
    Client client(SocketAddress address) {
        return clients.get(address);
    }

    List<Client> subscribers(Service service) {
        return clients.values().stream()
                .filter(client -> client.subscriptions.containsKey(service))
                .toList();
    }

    List<Service> services() {
        return known == 0 ? List.of() : List.copyOf(publications.services());
    }

    /** Returns the instances as of the last push, including disabled ones. */
    List<ObjectNode> instances(Service service) {
        return pushed.computeIfAbsent(
                service,
                key -> publications.instances(key, clients::containsValue).stream()
                        .limit(known)
                        .toList());
    }

    void changed(Service service) {
        if (gathering.add(service)) {
            later(() -> {
                gathering.remove(service);
                pushed.remove(service);
                // Queries see this list until the next push.
                var unused = instances(service);
                clients.values().forEach(client -> push(client, service));
            });
        }
    }

    /** The response to a subscription is repeated as a push. */
    void subscribe(Client client, Service service, String clusters) {
        client.subscriptions.put(service, clusters);
        later(() -> push(client, service));
    }

    private void push(Client client, Service service) {
        String clusters = client.subscriptions.get(service);
        if (clusters != null && clients.containsValue(client)) {
            ObjectNode body = JSON.createObjectNode().put("module", "naming");
            client.push("NotifySubscriberRequest", body.set("serviceInfo", serviceInfo(service, clusters, false)));
        }
    }

    /** Returns the list that clients get. */
    ObjectNode serviceInfo(Service service, String clusters, boolean healthyOnly) {
        List<String> wanted = List.of(clusters.split(",", -1));
        List<ObjectNode> hosts = instances(service).stream()
                .filter(host -> clusters.isEmpty()
                        || wanted.contains(host.get("clusterName").asString()))
                .filter(host -> host.get("enabled").asBoolean())
                .filter(host -> !healthyOnly || isHealthy(host))
                .toList();
        boolean protecting = !healthyOnly
                && publications.reachesThreshold(
                        service, hosts.stream().filter(Node::isHealthy).count(), hosts.size());
        lastRefTime = Math.max(lastRefTime + 1, System.currentTimeMillis());
        ObjectNode info = JSON.createObjectNode()
                .put("name", service.name())
                .put("groupName", service.group())
                .put("clusters", clusters)
                .put("cacheMillis", 10_000)
                .put("lastRefTime", lastRefTime)
                .put("checksum", "")
                .put(version == StandIn.Version.V2 ? "allIPs" : "allIps", false)
                .put("reachProtectionThreshold", protecting)
                .put("valid", true);
        info.putArray("hosts")
                .addAll(hosts.stream()
                        .map(host -> protecting ? host.deepCopy().put("healthy", true) : host)
                        .toList());
        return info;
    }

    static boolean isHealthy(ObjectNode host) {
        return host.get("healthy").asBoolean();
    }

    private void later(Runnable task) {
        var unused = loop.schedule(task, gather.toMillis(), TimeUnit.MILLISECONDS);
    }
}
