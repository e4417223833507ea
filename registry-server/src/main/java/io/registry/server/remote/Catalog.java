package io.registry.server.remote;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.remote.RemoteServer.Product;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads namespaces, services and instances as an operator sees them: with disabled instances and true health. The
 * default namespace is called {@code public} here, whatever the server calls it.
 */
public record Catalog(RemoteServer server) {

    /** @param description empty in Nacos 1, whose list lacks it */
    public record Namespace(String id, String name, String description) {}

    public record Summary(ServiceKey key, int instances) {}

    /** @param application {@code unknown} or empty if the client states none */
    public record Subscriber(String application, String ip) {}

    /**
     * A gRPC client.
     *
     * @param module what it uses, such as {@code naming}, {@code config} or {@code ai}
     * @param namespace null unless its connection states one, as those for configuration do in Nacos
     */
    public record Client(
            String application,
            String ip,
            String module,
            @Nullable String namespace) {}

    /**
     * The settings of a service.
     *
     * @param ephemeral null unless the server speaks v3
     * @param selector its type and any expression
     * @param clusters by name; Nacos 2 and 3 show only those with instances
     */
    public record Service(
            ServiceKey key,
            @Nullable Boolean ephemeral,
            float protectThreshold,
            Map<String, String> metadata,
            Map<String, String> selector,
            Map<String, Cluster> clusters) {}

    /** @param checker its type and the settings of an HTTP check; never the password of a MYSQL check */
    public record Cluster(
            Map<String, String> checker, int checkPort, boolean useInstancePort, Map<String, String> metadata) {}

    /** Nacos leaves out those that are used but were never created. In Nacos 3 this needs the administrator. */
    public List<Namespace> namespaces() throws RemoteException, InterruptedException {
        JsonNode rows =
                server.call(Call.get(server.speaksV3() ? "v3/admin/core/namespace/list" : "v1/console/namespaces"));
        List<Namespace> namespaces = new ArrayList<>();
        for (JsonNode row : array(rows)) {
            String id = Json.text(row, "namespace");
            namespaces.add(new Namespace(
                    id.isEmpty() ? ServiceKey.DEFAULT_NAMESPACE : id,
                    Json.text(row, "namespaceShowName"),
                    Json.text(row, "namespaceDesc")));
        }
        return namespaces;
    }

    /** Tells a created namespace from one that is only used, which this project lists too. */
    public boolean isCreated(String namespace) throws RemoteException, InterruptedException {
        Call call = Call.get("v3/admin/core/namespace/check").with("namespaceId", namespace);
        return server.product() != Product.REGISTRY || server.call(call).asInt(0) == 1;
    }

    /** Returns the namespaces that have instances, created or not. Nacos 3 has no such call, and gives none. */
    public Set<String> namespacesWithServices() throws RemoteException, InterruptedException {
        if (!server.dialect().namesAllServices()) {
            return Set.of();
        }
        JsonNode names = server.call(Call.get("v1/ns/service/names"));
        return new TreeSet<>(names.path(names.has("services") ? "services" : "META-INF/services")
                .propertyNames());
    }

    /** Returns the size of the server's cluster. This needs the administrator. */
    public int nodeCount() throws RemoteException, InterruptedException {
        String path = server.speaksV3() ? "v3/admin/core/cluster/node/list" : "v1/core/cluster/nodes";
        return array(server.call(Call.get(path))).size();
    }

    /** Returns the clients that are connected to this node. In Nacos this needs the administrator. */
    public List<Client> clients() throws RemoteException, InterruptedException {
        JsonNode connections =
                server.call(Call.get(server.speaksV3() ? "v3/admin/core/loader/current" : "v2/core/loader/current"));
        if (!connections.isObject()) {
            throw RemoteException.unusable(server.address() + " answered with something other than its connections");
        }
        return connections
                .valueStream()
                .map(connection -> connection.path("metaInfo"))
                .filter(meta -> !Json.text(meta.path("labels"), "source").equals("cluster"))
                .map(this::client)
                .toList();
    }

    private Client client(JsonNode meta) {
        String module = Json.text(meta.path("labels"), "module");
        String stated = Json.text(meta, server.speaksV3() ? "namespaceId" : "tenant");
        // Clients before version 3 leave the default namespace empty. This project does not show any.
        boolean inDefault = module.equals("config") && server.product() != Product.REGISTRY;
        String namespace = !stated.isEmpty() ? stated : inDefault ? ServiceKey.DEFAULT_NAMESPACE : null;
        String ip = Json.text(meta, Json.text(meta, "clientIp").isEmpty() ? "remoteIp" : "clientIp");
        return new Client(Json.text(meta, "appName"), ip, module, namespace);
    }

    /** Returns the services of all groups. */
    public List<Summary> services(String namespace) throws RemoteException, InterruptedException {
        return server.list(
                Call.get(server.speaksV3() ? "v3/admin/ns/service/list" : "v1/ns/catalog/services")
                        .with("namespaceId", namespace),
                row -> new Summary(
                        new ServiceKey(namespace, Json.required(row, "groupName"), Json.required(row, "name")),
                        row.path("ipCount").asInt(0)),
                Summary::key);
    }

    public Service service(ServiceKey key) throws RemoteException, InterruptedException {
        Map<String, Cluster> clusters = new TreeMap<>();
        if (server.speaksV3()) {
            Call call = named("v3/admin/ns/service", key);
            JsonNode detail =
                    server.call(server.product() == Product.REGISTRY ? call.with("withEmptyClusters", true) : call);
            for (Map.Entry<String, JsonNode> each : detail.path("clusterMap").properties()) {
                clusters.put(each.getKey(), cluster(each.getValue(), "healthyCheckPort", "useInstancePortForCheck"));
            }
            return service(key, detail, clusters);
        }
        JsonNode detail = server.call(named("v1/ns/catalog/service", key));
        for (JsonNode each : detail.path("clusters")) {
            // In Nacos 1, defaultCheckPort is always 80.
            String port = each.has("defCkport") ? "defCkport" : "defaultCheckPort";
            clusters.put(Json.required(each, "name"), cluster(each, port, "useIPPort4Check"));
        }
        return service(key, detail.path("service"), clusters);
    }

    private static Service service(ServiceKey key, JsonNode settings, Map<String, Cluster> clusters)
            throws RemoteException {
        Json.required(settings, "groupName");
        JsonNode selector = settings.path("selector");
        String type = Json.text(selector, "type");
        return new Service(
                key,
                kind(settings),
                (float) settings.path("protectThreshold").asDouble(0),
                Json.texts(settings.path("metadata")),
                type.isEmpty() || type.equals("none")
                        ? Map.of("type", "none")
                        : Map.of("type", type, "expression", Json.text(selector, "expression")),
                clusters);
    }

    private static @Nullable Boolean kind(JsonNode service) {
        return service.path("ephemeral").isBoolean() ? service.path("ephemeral").booleanValue() : null;
    }

    private static Cluster cluster(JsonNode cluster, String portField, String switchField) {
        JsonNode checker = cluster.path("healthChecker");
        Map<String, String> settings = new TreeMap<>();
        String type = Json.text(checker, "type");
        settings.put("type", type.isEmpty() ? "TCP" : type);
        if (type.equals("HTTP")) {
            List.of("path", "headers", "expectedResponseCode")
                    .forEach(field -> settings.put(field, Json.text(checker, field)));
        }
        return new Cluster(
                settings,
                cluster.path(portField).asInt(80),
                cluster.path(switchField).asBoolean(true),
                Json.texts(cluster.path("metadata")));
    }

    /** Returns whether a service is for ephemeral instances; null if the server cannot tell, as before Nacos 2.2. */
    public @Nullable Boolean isEphemeral(Service service) throws RemoteException, InterruptedException {
        if (server.product() != Product.NACOS_2) {
            return service.ephemeral();
        }
        ServiceKey key = service.key();
        try {
            return kind(server.call(Call.get("v2/ns/service")
                    .with("namespaceId", key.namespace())
                    .with("groupName", key.group())
                    .with("serviceName", key.name())));
        } catch (RemoteException e) {
            if (e.status() != 404) {
                throw e;
            }
            return null;
        }
    }

    /** Returns the instances of all clusters, with an operator's changes applied. Nacos needs a call for each cluster. */
    public List<Instance> instances(Service service) throws RemoteException, InterruptedException {
        if (server.product() == Product.REGISTRY) {
            return unpaged(named("v3/admin/ns/instance/list", service.key()));
        }
        List<Instance> instances = new ArrayList<>();
        for (String cluster : service.clusters().keySet()) {
            instances.addAll(
                    server.speaksV3()
                            ? unpaged(named("v3/admin/ns/instance/list", service.key())
                                    .with("clusterName", cluster))
                            : server.list(
                                    named("v1/ns/catalog/instances", service.key())
                                            .with("clusterName", cluster),
                                    Catalog::instance,
                                    instance -> instance));
        }
        return instances;
    }

    /** Returns the subscribers of a service on all nodes. */
    public List<Subscriber> subscribers(ServiceKey key) throws RemoteException, InterruptedException {
        record Row(String service, Subscriber subscriber) {}
        boolean v3 = server.speaksV3();
        List<Row> rows = server.list(
                named(v3 ? "v3/admin/ns/service/subscribers" : "v1/ns/service/subscribers", key)
                        .with("aggregation", true),
                row -> new Row(
                        (v3 ? Json.required(row, "groupName") + ServiceKey.SEPARATOR : "")
                                + Json.required(row, "serviceName"),
                        new Subscriber(Json.text(row, v3 ? "appName" : "app"), Json.text(row, "ip"))),
                // Rows repeat for the ports and agents of one application.
                row -> new Object());
        // The server also lists those of every service whose name contains this one's.
        return rows.stream()
                .filter(row -> row.service().equals(key.groupedName()))
                .map(Row::subscriber)
                .distinct()
                .toList();
    }

    private List<Instance> unpaged(Call call) throws RemoteException, InterruptedException {
        List<Instance> instances = new ArrayList<>();
        for (JsonNode row : array(server.call(call))) {
            instances.add(instance(row));
        }
        return instances;
    }

    private static Instance instance(JsonNode row) throws RemoteException {
        return new Instance(
                Json.text(row, "instanceId"),
                Json.required(row, "ip"),
                row.path("port").asInt(0),
                row.path("weight").asDouble(1),
                row.path("healthy").asBoolean(true),
                row.path("enabled").asBoolean(true),
                row.path("ephemeral").asBoolean(true),
                Json.required(row, "clusterName"),
                Json.texts(row.path("metadata")));
    }

    private JsonNode array(JsonNode rows) throws RemoteException {
        if (!rows.isArray()) {
            throw RemoteException.unusable(server.address() + " answered with something other than a list");
        }
        return rows;
    }

    private Call named(String path, ServiceKey key) {
        Call call = Call.get(path).with("namespaceId", key.namespace());
        return server.speaksV3()
                ? call.with("groupName", key.group()).with("serviceName", key.name())
                : call.with("serviceName", key.groupedName());
    }
}
