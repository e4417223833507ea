package io.registry.server.cli.transfer;

import io.registry.api.model.ServiceKey;
import io.registry.server.remote.Call;
import io.registry.server.remote.Catalog;
import io.registry.server.remote.Catalog.Namespace;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import io.registry.server.remote.RemoteServer.Product;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Copies the namespaces that were created, and finds those that are only used. */
final class Namespaces {

    private static final String V1 = "v1/console/namespaces";
    private static final String V3 = "v3/admin/core/namespace";

    private final Inventory source;
    private final ServerInventory target;
    private final Options options;
    private final Marks marks;

    /** Those that either side is known to have. */
    private final Set<String> ids = new TreeSet<>();

    private final Set<String> listedAtSource = new TreeSet<>();
    private final Map<String, Namespace> pending = new TreeMap<>();

    Namespaces(Inventory source, ServerInventory target, Options options, Marks marks) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.marks = marks;
        ids.addAll(options.namespaces().isEmpty() ? Set.of(ServiceKey.DEFAULT_NAMESPACE) : options.namespaces());
    }

    /** Returns the ids of all namespaces whose content is to be copied. */
    Set<String> settle(Pass pass) throws IOException, InterruptedException {
        pass.attempt(new Item(Item.Kind.LIST, "namespaces"), () -> {
            Map<String, Namespace> theirs = listed(source);
            Map<String, Namespace> ours = listed(target);
            ids.addAll(theirs.keySet());
            ids.addAll(ours.keySet());
            listedAtSource.addAll(theirs.keySet());
            for (Namespace namespace : theirs.values()) {
                Item item = new Item(Item.Kind.NAMESPACE, namespace.id());
                pass.attempt(item, () -> settle(pass, item, namespace, ours));
            }
            for (String id : ours.keySet()) {
                if (!(theirs.containsKey(id) && isCreated(source, id)) && isCreated(target, id)) {
                    pass.onlyAtTarget(new Item(Item.Kind.NAMESPACE, id));
                }
            }
            pass.forgetAbsent(
                    Item.Kind.NAMESPACE, "", id -> options.namespaces().isEmpty() || ids.contains(id));
            options.namespaces().stream()
                    .filter(id -> !theirs.containsKey(id) && !id.equals(ServiceKey.DEFAULT_NAMESPACE))
                    .forEach(id -> pass.note("the source does not list the namespace " + id + "; check its spelling"));
        });
        pass.attempt(new Item(Item.Kind.LIST, "namespaces that were never created"), this::findUnlisted);
        return ids;
    }

    private void settle(Pass pass, Item item, Namespace namespace, Map<String, Namespace> ours)
            throws IOException, InterruptedException {
        if (isCreated(source, namespace.id())) {
            Map<String, String> wanted = fields(source, namespace);
            Namespace present = ours.get(namespace.id());
            boolean exists = present != null && isCreated(target, namespace.id());
            pass.settle(
                    item,
                    wanted,
                    present != null && exists ? fields(target, present) : null,
                    () -> write(namespace.id(), wanted, exists));
        }
    }

    /** Adds those that Nacos uses although they were never created. */
    void findUnlisted() throws RemoteException, InterruptedException {
        if (options.namespaces().isEmpty() && source.product() != Product.REGISTRY) {
            ids.addAll(source.usedNamespaces(options.parts()));
        }
    }

    Set<String> ids() {
        return ids;
    }

    /** Notes the namespaces that the source has got since the last call. */
    void findNew() throws RemoteException, InterruptedException {
        if (options.namespaces().isEmpty()) {
            for (Namespace namespace : listed(source).values()) {
                if (listedAtSource.add(namespace.id())) {
                    ids.add(namespace.id());
                    pending.put(namespace.id(), namespace);
                }
            }
        }
    }

    /** Returns the new namespaces for which {@link #create} has not yet succeeded. */
    List<String> pending() {
        return List.copyOf(pending.keySet());
    }

    void create(String id) throws RemoteException, InterruptedException {
        if (isCreated(source, id) && !(listed(target).containsKey(id) && isCreated(target, id))) {
            Item item = new Item(Item.Kind.NAMESPACE, id);
            Values wanted = Values.of(fields(source, Objects.requireNonNull(pending.get(id))));
            if (marks.change(item, wanted, Values.ABSENT).isCopied(item, options, false)) {
                write(id, wanted.fields(), false);
                marks.set(item, wanted);
            }
        }
        pending.remove(id);
    }

    /** Returns the chosen namespaces by id, without the default one. */
    private Map<String, Namespace> listed(Inventory side) throws RemoteException, InterruptedException {
        Map<String, Namespace> listed = new TreeMap<>();
        side.namespaces().forEach(namespace -> listed.put(namespace.id(), namespace));
        listed.remove(ServiceKey.DEFAULT_NAMESPACE);
        if (!options.namespaces().isEmpty()) {
            listed.keySet().retainAll(options.namespaces());
        }
        return listed;
    }

    private static boolean isCreated(Inventory side, String id) throws RemoteException, InterruptedException {
        RemoteServer server = side.server();
        return server == null || new Catalog(server).isCreated(id);
    }

    private static Map<String, String> fields(Inventory side, Namespace namespace)
            throws RemoteException, InterruptedException {
        Call details = Call.get(V1).with("show", "all").with("namespaceId", namespace.id());
        String description = side.product() == Product.NACOS_1
                ? Json.text(Objects.requireNonNull(side.server()).call(details), "namespaceDesc")
                : namespace.description();
        return Map.of("namespaceName", namespace.name().strip(), "namespaceDesc", description.strip());
    }

    private void write(String id, Map<String, String> fields, boolean exists)
            throws RemoteException, InterruptedException {
        RemoteServer server = target.server();
        Call call =
                Call.of(exists ? "PUT" : "POST", server.speaksV3() ? V3 : V1).with(fields);
        if (server.speaksV3()) {
            server.call(call.with("namespaceId", id));
        } else if (exists) {
            server.call(call.with("namespace", id).with("namespaceShowName", fields.getOrDefault("namespaceName", id)));
        } else {
            server.call(call.with("customNamespaceId", id));
        }
    }
}
