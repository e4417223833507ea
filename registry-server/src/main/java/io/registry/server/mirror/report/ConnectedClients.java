package io.registry.server.mirror.report;

import io.registry.server.core.client.MirrorIds;
import io.registry.server.remote.Catalog;
import io.registry.server.remote.RemoteException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC clients of the other side. No other list shows a client that neither registers nor subscribes, such as one
 * that only reads configuration.
 *
 * <p><b>Threading</b>: any thread, once {@link #read} has returned it.
 */
final class ConnectedClients {

    static final ConnectedClients UNKNOWN = new ConnectedClients();

    private final Remarks ofAll = new Remarks();
    private final Map<String, Remarks> byNamespace = new HashMap<>();
    private final Remarks failures = new Remarks();
    private boolean complete;
    private boolean denied;

    private ConnectedClients() {}

    /** Asks each node, since it lists only its own connections. */
    static ConnectedClients read(Collection<Catalog> nodes) throws InterruptedException {
        ConnectedClients clients = new ConnectedClients();
        Set<Catalog.Client> all = new HashSet<>();
        clients.complete = true;
        for (Catalog node : nodes) {
            try {
                all.addAll(node.clients());
            } catch (RemoteException e) {
                clients.complete = false;
                clients.denied |= e.isDenial();
                // A refusal that lasts must not keep the verdict unsafe for good.
                clients.failures.add(
                        e.isTransient() ? Remark.CLIENTS_UNREAD : Remark.CLIENTS_UNLISTED,
                        String.valueOf(e.getMessage()));
            }
        }
        all.stream()
                .filter(each -> !each.application().equals(MirrorIds.APPLICATION))
                .sorted(Comparator.comparing(ConnectedClients::name))
                .forEach(clients::add);
        return clients;
    }

    private void add(Catalog.Client client) {
        ofAll.add(Remark.CLIENTS_THERE, name(client));
        if (client.namespace() != null) {
            byNamespace
                    .computeIfAbsent(client.namespace(), any -> new Remarks())
                    .add(Remark.CLIENTS_THERE, name(client));
        }
    }

    private static String name(Catalog.Client client) {
        String namespace = client.namespace() == null ? "" : ": " + client.namespace();
        return client.application() + " " + client.ip() + " (" + client.module() + namespace + ")";
    }

    /** Returns whether the mirror's user may not list them. */
    boolean isDenied() {
        return denied;
    }

    /** {@code namespace} is null for all. Only some connections state theirs, so the list of a namespace is never complete. */
    Remarks remarks(@Nullable String namespace) {
        Remarks remarks = new Remarks().add(complete && namespace == null ? Remark.HTTP_READERS : Remark.READERS);
        remarks.addAll(failures);
        remarks.addAll(namespace == null ? ofAll : byNamespace.getOrDefault(namespace, new Remarks()));
        return remarks;
    }
}
