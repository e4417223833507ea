package io.registry.server.testkit.nacos;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What the clients of all nodes have registered. A client has one publication in a service, which is replaced as a whole. */
final class Publications {

    private static final int METADATA_MAX = 1024;

    private final Map<Service, Map<Client, List<ObjectNode>>> services = new LinkedHashMap<>();

    /** What the nodes other than a client's own know. */
    private final Map<Service, Map<Client, List<ObjectNode>>> replicas = new HashMap<>();

    private final Map<Service, Double> thresholds = new HashMap<>();
    private final Map<Map.Entry<Service, String>, ObjectNode> updates = new HashMap<>();
    private final Consumer<Service> changed;
    private long messageBytesMax = 10 << 20;
    private long writes;

    Publications(Consumer<Service> changed) {
        this.changed = changed;
    }

    /**
     * Returns false, and keeps the former publication, if one of the instances has too much metadata. That holds for a
     * deregistration too, which removes the whole publication whatever it names.
     */
    boolean write(Client client, Service service, List<JsonNode> instances, boolean withdraws) {
        writes++;
        if (instances.stream().anyMatch(instance -> metadataLength(instance) > METADATA_MAX)) {
            return false;
        }
        if (withdraws) {
            put(services, service, client, null);
            client.bytes.remove(service);
        } else {
            List<ObjectNode> listed =
                    instances.stream().map(sent -> listed(service, sent)).toList();
            put(services, service, client, listed);
            client.bytes.put(
                    service,
                    listed.stream().mapToLong(Publications::replicatedBytes).sum());
        }
        client.unreplicated.add(service);
        replicate(client);
        return true;
    }

    /** All publications of a client travel as Base64 in one message, which is dropped if it is too long. */
    private void replicate(Client client) {
        if (client.bytes.values().stream().mapToLong(Long::longValue).sum() * 4 / 3 <= messageBytesMax) {
            client.unreplicated.forEach(service -> put(
                    replicas,
                    service,
                    client,
                    services.getOrDefault(service, Map.of()).get(client)));
            client.unreplicated.clear();
        }
    }

    /** Nacos has other field names, of about the same length. */
    private static long replicatedBytes(ObjectNode instance) {
        return Node.JSON.writeValueAsBytes(instance).length;
    }

    void limitReplication(long bytes) {
        messageBytesMax = bytes;
    }

    void remove(Client client) {
        for (Service service : services.keySet()) {
            put(services, service, client, null);
            put(replicas, service, client, null);
        }
    }

    void removeOrphans() {
        services.values().stream()
                .flatMap(publications -> publications.keySet().stream())
                .filter(Client::isOrphan)
                .distinct()
                .toList()
                .forEach(this::remove);
    }

    private void put(
            Map<Service, Map<Client, List<ObjectNode>>> all,
            Service service,
            Client client,
            @Nullable List<ObjectNode> instances) {
        if (instances != null) {
            all.computeIfAbsent(service, key -> new LinkedHashMap<>()).put(client, instances);
            changed.accept(service);
        } else if (all.containsKey(service) && all.get(service).remove(client) != null) {
            changed.accept(service);
        }
    }

    /** Returns the services that ever had a publication; Nacos lists an empty one for another minute or two. */
    Set<Service> services() {
        return services.keySet();
    }

    /** Returns what the node with these clients lists. Copies are compared as text, so the order of their metadata counts. */
    List<ObjectNode> instances(Service service, Predicate<Client> own) {
        Map<String, ObjectNode> distinct = new LinkedHashMap<>();
        Stream.concat(
                        replicas.getOrDefault(service, Map.of()).entrySet().stream()
                                .filter(each -> !own.test(each.getKey())),
                        services.getOrDefault(service, Map.of()).entrySet().stream()
                                .filter(each -> own.test(each.getKey())))
                .map(Map.Entry::getValue)
                .forEach(instances -> instances.forEach(instance -> distinct.put(instance.toString(), instance)));
        return distinct.values().stream()
                .map(instance -> updated(service, instance))
                .toList();
    }

    void update(Service service, String ip, double weight, boolean enabled) {
        updates.put(
                Map.entry(service, ip),
                Node.JSON.createObjectNode().put("weight", weight).put("enabled", enabled));
        changed.accept(service);
    }

    void expireUpdates() {
        updates.clear();
    }

    private ObjectNode updated(Service service, ObjectNode instance) {
        ObjectNode update = updates.get(Map.entry(service, instance.get("ip").asString()));
        return update == null ? instance : instance.deepCopy().setAll(update);
    }

    /** A new threshold alone is not pushed. */
    void threshold(Service service, double threshold) {
        thresholds.put(service, threshold);
    }

    boolean reachesThreshold(Service service, long healthy, int all) {
        return all > 0 && (double) healthy / all <= thresholds.getOrDefault(service, -1.0);
    }

    long writes() {
        return writes;
    }

    private static int metadataLength(JsonNode instance) {
        return instance.path("metadata").properties().stream()
                .mapToInt(entry ->
                        entry.getKey().length() + entry.getValue().asString().length())
                .sum();
    }

    /** A given id is kept. */
    private static ObjectNode listed(Service service, JsonNode sent) {
        String ip = sent.required("ip").asString();
        int port = sent.required("port").asInt();
        String cluster =
                sent.hasNonNull("clusterName") ? sent.get("clusterName").asString() : "DEFAULT";
        ObjectNode instance = Node.JSON
                .createObjectNode()
                .put(
                        "instanceId",
                        sent.hasNonNull("instanceId")
                                ? sent.get("instanceId").asString()
                                : ip + "#" + port + "#" + cluster + "#" + service.grouped())
                .put("ip", ip)
                .put("port", port)
                .put("weight", sent.path("weight").asDouble(1))
                .put("healthy", sent.path("healthy").asBoolean(true))
                .put("enabled", sent.path("enabled").asBoolean(true))
                .put("ephemeral", true)
                .put("clusterName", cluster)
                .put("serviceName", service.grouped());
        ObjectNode metadata = instance.putObject("metadata");
        sent.path("metadata").forEachEntry(metadata::set);
        return instance;
    }
}
