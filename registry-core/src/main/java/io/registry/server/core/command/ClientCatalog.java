package io.registry.server.core.command;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.service.ServiceManager;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists clients and their publications for operators. A connection has its own id. Other clients appear as {@code
 * ip:port#true} (heartbeat) or {@code ip:port#false} (persistent), across all their services.
 *
 * <p>Queries scan the whole index, so keep them off the request path of clients.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class ClientCatalog {

    private static final String EPHEMERAL = "#true";
    private static final String PERSISTENT = "#false";

    private final ClientManager clients;
    private final ServiceManager services;
    private final PersistentStore store;

    /** An instance as registered, with its client's public id. */
    public record Published(String client, ServiceKey service, Instance instance) {}

    /** A client with its public id. {@code connection} is null for heartbeat and persistent clients. */
    public record Summary(
            String id, boolean ephemeral, @Nullable ConnectionDetails connection) {

        public String ip() {
            return connection != null ? connection.address().apparent() : id.substring(0, id.lastIndexOf(':'));
        }

        public int port() {
            return connection != null
                    ? connection.remotePort()
                    : Integer.parseInt(id.substring(id.lastIndexOf(':') + 1, id.lastIndexOf('#')));
        }
    }

    public ClientCatalog(ClientManager clients, ServiceManager services, PersistentStore store) {
        this.clients = clients;
        this.services = services;
        this.store = store;
    }

    /** Returns the public ids of all clients, in order. The imports of a mirror are no client. */
    public Collection<String> ids() {
        Set<String> ids = new TreeSet<>();
        clients.connections().keySet().forEach(client -> ids.add(client.value()));
        services.services().forEach(service -> publications(service, (id, instance) -> ids.add(id)));
        ids.removeIf(id -> isConnection(id) && MirrorIds.isImports(new ClientId(id)));
        return ids;
    }

    public @Nullable Summary find(String id) {
        ConnectionDetails connection = clients.details(new ClientId(id));
        if (connection != null) {
            return new Summary(id, true, connection);
        }
        return !isConnection(id) && !publishedBy(id).isEmpty() ? new Summary(id, id.endsWith(EPHEMERAL), null) : null;
    }

    public List<Published> publishedBy(String id) {
        List<Published> found = new ArrayList<>();
        for (ServiceKey service : services.services()) {
            publications(service, (client, instance) -> {
                if (client.equals(id)) {
                    found.add(new Published(id, service, instance));
                }
            });
        }
        return found;
    }

    public List<Published> publishedIn(ServiceKey service) {
        List<Published> found = new ArrayList<>();
        publications(service, (client, instance) -> found.add(new Published(client, service, instance)));
        return found;
    }

    /** Returns the id by which operators know a client. */
    public static String publicId(ClientId client) {
        return HeartbeatIds.isBeat(client) ? HeartbeatIds.publicName(client) : client.value();
    }

    /** Returns whether a public id is that of a connection. */
    public static boolean isConnection(String id) {
        return !id.endsWith(EPHEMERAL) && !id.endsWith(PERSISTENT);
    }

    private void publications(ServiceKey service, BiConsumer<String, Instance> each) {
        services.publishers(service).forEach((client, publication) -> {
            String id = publicId(client);
            for (InstanceBytes instance : publication.instances()) {
                each.accept(id, instance.instance());
            }
        });
        PersistentState.Service kept = store.state().service(service);
        kept.instances().forEach((address, instance) -> each.accept(address + PERSISTENT, instance));
    }
}
