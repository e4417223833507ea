package io.registry.server.cli.transfer;

import io.registry.api.check.Names;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.cli.shell.Workers;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.remote.Call;
import io.registry.server.remote.Catalog;
import io.registry.server.remote.Catalog.Cluster;
import io.registry.server.remote.Catalog.Service;
import io.registry.server.remote.Catalog.Summary;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Copies the settings of services and clusters, disabled addresses and persistent instances, in that order: no instance
 * is served or checked under other rules than it had. Default settings at the target count as none, unless a mark shows
 * that they were reset.
 */
final class Services {

    private static final String API = "v3/admin/ns/";
    private static final Map<String, String> PLAIN_SERVICE = fields(0, Map.of(), Map.of("type", "none"));
    private static final Map<String, String> PLAIN_CLUSTER =
            fields(new Cluster(Map.of("type", "TCP"), 80, true, Map.of()));

    private final Catalog source;
    private final Catalog target;
    private final Pass pass;

    private final DisabledAddresses disabledAddresses;

    /** Both are complete before the workers read them. */
    private final Set<ServiceKey> atSource = new HashSet<>();

    private final Set<ServiceKey> atTarget = new HashSet<>();

    /** The names of services whose parts were not compared. */
    private final Set<String> skipped = ConcurrentHashMap.newKeySet();

    /** They run after all services, so that the instances of one large service keep all workers busy. */
    private final Queue<Pass.Step> instanceSteps = new ConcurrentLinkedQueue<>();

    Services(Catalog source, Catalog target, Pass pass) {
        this.source = source;
        this.target = target;
        this.pass = pass;
        this.disabledAddresses = new DisabledAddresses(target.server(), pass);
    }

    void settle(Set<String> namespaces) throws IOException, InterruptedException {
        Set<ServiceKey> services = new TreeSet<>();
        for (String namespace : namespaces) {
            pass.attempt(new Item(Item.Kind.LIST, "services in " + namespace), () -> {
                List<Summary> theirs = source.services(namespace);
                List<Summary> ours = target.services(namespace);
                services.addAll(disabledAddresses.read(namespace));
                theirs.forEach(service -> atSource.add(service.key()));
                ours.forEach(service -> atTarget.add(service.key()));
            });
        }
        services.addAll(atSource);
        services.addAll(atTarget);
        pass.each(Item.Kind.SERVICE, services, Workers.THREADS, key -> {
            Item item = item(Item.Kind.SERVICE, key, "");
            if (!pass.attempt(item, () -> settle(item, key))) {
                skipped.add(item.name());
            }
        });
        pass.each(Item.Kind.INSTANCE, instanceSteps, Workers.THREADS, Pass.Step::run);
        atSource.stream().map(ServiceKey::namespace).distinct().forEach(this::forgetAbsent);
    }

    private void forgetAbsent(String namespace) {
        for (Item.Kind kind : List.of(Item.Kind.SERVICE, Item.Kind.CLUSTER, Item.Kind.INSTANCE, Item.Kind.DISABLED)) {
            pass.forgetAbsent(
                    kind,
                    namespace + "/",
                    name -> skipped.stream().noneMatch(service -> name.startsWith(service + " ")));
        }
    }

    private void settle(Item item, ServiceKey key) throws IOException, InterruptedException {
        Service theirs = atSource.contains(key) ? source.service(key) : null;
        List<Instance> instances = theirs == null ? List.of() : source.instances(theirs);
        Service ours = atTarget.contains(key) ? target.service(key) : null;
        Map<String, Instance> present = new HashMap<>();
        if (ours != null) {
            target.instances(ours).forEach(instance -> present.put(instance.address(), instance));
        }
        Set<String> disabled = disabledAddresses.settle(key, instances, present);
        List<Instance> persistent =
                instances.stream().filter(instance -> !instance.ephemeral()).toList();
        nameOtherInstances(key, persistent, present);
        boolean ephemeral = theirs != null && instances.isEmpty() ? isEphemeral(theirs, ours) : persistent.isEmpty();
        if (!persistent.isEmpty() && persistent.size() < instances.size()) {
            pass.leave(item, "it has ephemeral and persistent instances, and here a service has one kind");
            skipped.add(item.name());
        } else if (theirs != null && ours != null && !Objects.equals(ours.ephemeral(), ephemeral)) {
            pass.leave(item, "it is " + kind(ephemeral) + " at the source, and " + kind(!ephemeral) + " at the target");
            skipped.add(item.name());
        } else if (theirs == null || ephemeral && !hasSettings(theirs)) {
            if (ours != null && (hasSettings(ours) || Boolean.FALSE.equals(ours.ephemeral()))) {
                pass.onlyAtTarget(item);
                nameOtherClusters(ours, Set.of());
            }
        } else if (settleService(item, theirs, ours, ephemeral) || ours != null || !pass.isMarked(item)) {
            settleClusters(theirs, ours);
            queueInstances(theirs, persistent, present, disabled);
        } else {
            // Any of its parts would bring the deleted service back.
            skipped.add(item.name());
        }
    }

    private void nameOtherInstances(ServiceKey key, List<Instance> theirs, Map<String, Instance> present) {
        Set<String> addresses = theirs.stream().map(Instance::address).collect(Collectors.toSet());
        present.forEach((address, instance) -> {
            if (!instance.ephemeral() && !addresses.contains(address)) {
                pass.onlyAtTarget(item(Item.Kind.INSTANCE, key, address));
            }
        });
    }

    private void nameOtherClusters(Service ours, Set<String> theirs) {
        ours.clusters().forEach((name, cluster) -> {
            if (!theirs.contains(name) && !fields(cluster).equals(PLAIN_CLUSTER)) {
                pass.onlyAtTarget(item(Item.Kind.CLUSTER, ours.key(), name));
            }
        });
    }

    /** Where nobody knows, it is taken as ephemeral: a persistent service would refuse most applications. */
    private boolean isEphemeral(Service empty, @Nullable Service ours) throws RemoteException, InterruptedException {
        Boolean known = source.isEphemeral(empty);
        return known != null ? known : ours == null || !Boolean.FALSE.equals(ours.ephemeral());
    }

    private static String kind(boolean ephemeral) {
        return ephemeral ? "ephemeral" : "persistent";
    }

    private static boolean hasSettings(Service service) {
        return !fields(service).equals(PLAIN_SERVICE)
                || service.clusters().values().stream()
                        .anyMatch(cluster -> !fields(cluster).equals(PLAIN_CLUSTER));
    }

    private boolean settleService(Item item, Service theirs, @Nullable Service ours, boolean ephemeral)
            throws IOException, InterruptedException {
        Map<String, String> wanted = fields(theirs);
        Call write = call(ours == null ? "POST" : "PUT", "service", theirs.key())
                .with(wanted)
                .with("ephemeral", ephemeral);
        boolean unset = ours == null
                || fields(ours).equals(PLAIN_SERVICE) && !wanted.equals(PLAIN_SERVICE) && !pass.isMarked(item);
        return pass.settle(
                item,
                wanted,
                ours == null || unset ? null : fields(ours),
                () -> Names.checkService(theirs.key()),
                () -> send(write));
    }

    private void settleClusters(Service theirs, @Nullable Service ours) throws IOException, InterruptedException {
        if (ours != null) {
            nameOtherClusters(ours, theirs.clusters().keySet());
        }
        for (Map.Entry<String, Cluster> each : theirs.clusters().entrySet()) {
            Map<String, String> wanted = fields(each.getValue());
            Cluster cluster = ours == null ? null : ours.clusters().get(each.getKey());
            Map<String, String> present = cluster == null ? PLAIN_CLUSTER : fields(cluster);
            if (wanted.equals(PLAIN_CLUSTER) && present.equals(PLAIN_CLUSTER)) {
                continue;
            }
            Item item = item(Item.Kind.CLUSTER, theirs.key(), each.getKey());
            Call write = call("PUT", "cluster", theirs.key())
                    .with("clusterName", each.getKey())
                    .with(wanted);
            boolean unset = ours == null || present.equals(PLAIN_CLUSTER) && !pass.isMarked(item);
            Pass.Step check = () -> {
                Names.checkService(theirs.key());
                Names.checkCluster(each.getKey());
            };
            pass.settle(item, wanted, unset ? null : present, check, () -> {
                String warning = Json.text(target.server().envelope(write), "warning");
                if (!warning.isEmpty()) {
                    pass.note(item + ": " + warning);
                }
            });
            if (checks(each.getValue(), "MYSQL")) {
                pass.note(item + " has a MYSQL check, which never runs here; give it a TCP check");
            }
        }
    }

    private void queueInstances(
            Service service, List<Instance> persistent, Map<String, Instance> present, Set<String> disabled) {
        Set<String> addresses = new HashSet<>();
        for (Instance instance : persistent) {
            String address = instance.address();
            if (addresses.add(address)) {
                instanceSteps.add(
                        () -> settleInstance(service, instance, present.get(address), disabled.contains(address)));
            } else {
                pass.leave(
                        item(Item.Kind.INSTANCE, service.key(), address + " in cluster " + instance.cluster()),
                        "another cluster has this address too, and here a service has it once");
            }
        }
    }

    private void settleInstance(Service service, Instance theirs, @Nullable Instance ours, boolean overridden)
            throws IOException, InterruptedException {
        ServiceKey key = service.key();
        // Where a check runs, each side finds the health by itself.
        boolean withHealth = checks(service.clusters().get(theirs.cluster()), "NONE");
        Map<String, String> wanted = fields(theirs, withHealth);
        pass.settle(
                item(Item.Kind.INSTANCE, key, theirs.address()),
                wanted,
                ours == null ? null : fields(ours, withHealth),
                () -> {
                    Names.checkService(key);
                    Names.checkAddress(theirs.ip());
                    Names.checkInstance(theirs.weight(), theirs.cluster(), theirs.metadata());
                },
                () -> {
                    // Removing the override is then enough to enable it.
                    send(call("POST", "instance", key, theirs)
                            .with(wanted)
                            .with("ephemeral", false)
                            .with("healthy", theirs.healthy())
                            .with("enabled", theirs.enabled() || overridden));
                    if (ours != null) {
                        send(call("DELETE", "override", key, theirs)
                                .with("scope", "incarnation")
                                .with("clusterName", theirs.cluster()));
                    }
                });
    }

    private static boolean checks(@Nullable Cluster cluster, String type) {
        return cluster != null && type.equals(cluster.checker().get("type"));
    }

    private static Map<String, String> fields(Service service) {
        return fields(service.protectThreshold(), service.metadata(), service.selector());
    }

    private static Map<String, String> fields(
            float threshold, Map<String, String> metadata, Map<String, String> selector) {
        return Map.of(
                "protectThreshold", Float.toString(threshold), "metadata", json(metadata), "selector", json(selector));
    }

    private static Map<String, String> fields(Cluster cluster) {
        return Map.of(
                "healthChecker", json(cluster.checker()),
                "checkPort", Integer.toString(cluster.checkPort()),
                "useInstancePort4Check", Boolean.toString(cluster.useInstancePort()),
                "metadata", json(cluster.metadata()));
    }

    private static Map<String, String> fields(Instance instance, boolean withHealth) {
        return Map.of(
                "clusterName", instance.cluster(),
                "weight", Double.toString(instance.weight()),
                "enabled", Boolean.toString(instance.enabled()),
                "healthy", withHealth ? Boolean.toString(instance.healthy()) : "",
                "metadata", json(instance.metadata()));
    }

    private static String json(Map<String, String> texts) {
        return JsonMapper.shared().writeValueAsString(new TreeMap<>(texts));
    }

    static Item item(Item.Kind kind, ServiceKey key, String part) {
        return new Item(kind, ImportMark.name(key, part));
    }

    private static Call call(String method, String path, ServiceKey key) {
        return Call.of(method, API + path)
                .with("namespaceId", key.namespace())
                .with("groupName", key.group())
                .with("serviceName", key.name());
    }

    static Call call(String method, String path, ServiceKey key, Instance instance) {
        return call(method, path, key).with("ip", instance.ip()).with("port", instance.port());
    }

    private void send(Call write) throws RemoteException, InterruptedException {
        target.server().call(write);
    }
}
