package io.registry.server.testkit.nacos;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What the clients of all nodes have registered. A client has one publication in a service, which is replaced as a whole. */
final class Publications {

    private static final int METADATA_MAX = 1024;

    private final Map<Service, Map<Client, List<ObjectNode>>> services = new LinkedHashMap<>();
    private final Map<Service, Double> thresholds = new HashMap<>();
    private final Map<Map.Entry<Service, String>, ObjectNode> updates = new HashMap<>();
    private final Consumer<Service> changed;
    private long writes;

    Publications(Consumer<Service> changed) {
        this.changed = changed;
    }

    /** Returns false, and keeps the former publication, if one of the instances has too much metadata. */
    boolean publish(Client client, Service service, List<JsonNode> instances) {
        writes++;
        if (instances.stream().anyMatch(instance -> metadataLength(instance) > METADATA_MAX)) {
            return false;
        }
        services.computeIfAbsent(service, key -> new LinkedHashMap<>())
                .put(
                        client,
                        instances.stream().map(sent -> listed(service, sent)).toList());
        changed.accept(service);
        return true;
    }

    /** Any deregistration removes the whole publication. */
    void withdraw(Client client, Service service) {
        writes++;
        remove(service, client);
    }

    void remove(Client client) {
        services.keySet().forEach(service -> remove(service, client));
    }

    void removeOrphans() {
        services.values().stream()
                .flatMap(publications -> publications.keySet().stream())
                .filter(Client::isOrphan)
                .distinct()
                .toList()
                .forEach(this::remove);
    }

    private void remove(Service service, Client client) {
        Map<Client, List<ObjectNode>> publications = services.get(service);
        if (publications != null && publications.remove(client) != null) {
            changed.accept(service);
        }
    }

    /** Returns the services that ever had a publication; Nacos lists an empty one for another minute or two. */
    Set<Service> services() {
        return services.keySet();
    }

    /** Copies are compared as text, so the order of their metadata counts. */
    List<ObjectNode> instances(Service service) {
        Map<String, ObjectNode> distinct = new LinkedHashMap<>();
        services.getOrDefault(service, Map.of())
                .values()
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
