package io.registry.server.cli.transfer;

import io.registry.server.remote.Call;
import io.registry.server.remote.Catalog;
import io.registry.server.remote.Catalog.Namespace;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import io.registry.server.remote.RemoteServer.Product;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Asks a running server, anew with each call. */
record ServerInventory(RemoteServer server) implements Inventory {

    @Override
    public String address() {
        return server.address();
    }

    @Override
    public Product product() {
        return server.product();
    }

    @Override
    public List<Namespace> namespaces() throws RemoteException, InterruptedException {
        return new Catalog(server).namespaces();
    }

    @Override
    public Set<String> usedNamespaces(Set<Options.Part> parts) throws RemoteException, InterruptedException {
        Set<String> ids = new TreeSet<>();
        if (parts.contains(Options.Part.SERVICES)) {
            ids.addAll(new Catalog(server).namespacesWithServices());
        }
        if (parts.contains(Options.Part.ENTRIES)) {
            ids.addAll(new ConfigClient(server).namespaces());
        }
        return ids;
    }

    @Override
    public List<Listed> entries(String namespace) throws RemoteException, InterruptedException {
        return new ConfigClient(server).list(namespace);
    }

    @Override
    public @Nullable EntryCopy entry(Listed listed) throws RemoteException, InterruptedException {
        return EntryCopy.read(new ConfigClient(server), listed);
    }

    @Override
    public Map<String, String> hashes() throws RemoteException, InterruptedException {
        boolean own = product() == Product.REGISTRY;
        Map<String, String> hashes = new TreeMap<>();
        server.list(
                        own ? Call.get("v3/auth/user/hash/list") : list("user"),
                        row -> Map.entry(
                                Json.required(row, "username"), Json.text(row, own ? "passwordHash" : "password")),
                        Map.Entry::getKey)
                .forEach(user -> hashes.put(user.getKey(), user.getValue()));
        return hashes;
    }

    @Override
    public List<Map<String, String>> grants(String what, List<String> fields)
            throws RemoteException, InterruptedException {
        return server.list(
                list(what),
                row -> {
                    Map<String, String> values = new TreeMap<>();
                    fields.forEach(field -> values.put(field, Json.text(row, field)));
                    return values;
                },
                row -> row);
    }

    private Call list(String what) {
        return server.speaksV3()
                ? Call.get("v3/auth/" + what + "/list")
                : Call.get("v1/auth/" + what + "s").with("search", "accurate");
    }
}
