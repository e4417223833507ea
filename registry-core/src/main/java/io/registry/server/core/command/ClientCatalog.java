package io.registry.server.core.command;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.service.PublisherIndex;
import io.registry.server.core.service.ServiceManager;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists clients and their publications for operators. A connection has its own id. Other clients appear as {@code
 * ip:port#true} (heartbeat) or {@code ip:port#false} (persistent), across all their services.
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

    /** How many of the {@link #ids} are of each kind. */
    public record Counts(int connections, int ephemeral, int persistent) {}

    public ClientCatalog(ClientManager clients, ServiceManager services, PersistentStore store) {
        this.clients = clients;
        this.services = services;
        this.store = store;
    }

    /** Returns the public ids of all clients, in order. The imports of a mirror are no client. */
    public Collection<String> ids() {
        List<String> ids = new ArrayList<>(services.publishers().heartbeatNames());
        services.publishers().persistentAddresses().forEach(address -> ids.add(address + PERSISTENT));
        connections().forEach(client -> ids.add(client.value()));
        Collections.sort(ids);
        return ids;
    }

    public Counts counts() {
        return new Counts(
                (int) connections().count(),
                services.publishers().heartbeatNames().size(),
                services.publishers().persistentAddresses().size());
    }

    /** Returns this member's connections, and those of others that publish. */
    private Stream<ClientId> connections() {
        Set<ClientId> here = clients.connections().keySet();
        return Stream.concat(
                here.stream(),
                services.publishers().connections().keySet().stream()
                        .filter(client -> !here.contains(client) && !MirrorIds.isImports(client)));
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
        PublisherIndex index = services.publishers();
        if (isConnection(id)) {
            index.connections()
                    .getOrDefault(new ClientId(id), ClientData.EMPTY)
                    .publications()
                    .forEach((service, publication) -> publication
                            .instances()
                            .forEach(each -> found.add(new Published(id, service, each.instance()))));
            return found;
        }
        Collection<ServiceKey> keys = id.endsWith(EPHEMERAL)
                ? index.servicesOfHeartbeats(id)
                : index.servicesOfPersistent(id.substring(0, id.length() - PERSISTENT.length()));
        return keys.stream()
                .sorted()
                .flatMap(service -> publishedIn(service).stream())
                .filter(each -> each.client().equals(id))
                .toList();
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
