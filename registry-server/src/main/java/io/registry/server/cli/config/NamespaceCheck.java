package io.registry.server.cli.config;

import io.registry.api.model.ServiceKey;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.remote.Catalog;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.util.List;

/** The server takes entries for any id, so the name of a namespace in place of its id would start a second one. */
final class NamespaceCheck {

    private NamespaceCheck() {}

    /** Fails if a namespace was never created, has no entries, and is the name of another. */
    static void requireId(Terminal terminal, EntryStore store, String namespace)
            throws IOException, InterruptedException {
        try {
            List<String> ids = EntryStore.retrying(() -> idsMeant(store, namespace));
            if (!ids.isEmpty()) {
                throw new CommandFailure("--namespace: " + namespace + " is the name of a namespace (expected: its id, "
                        + String.join(" or ", ids) + ")");
            }
        } catch (RemoteException e) {
            // A caller may be allowed to write entries, but not to read namespaces.
            if (!e.isDenial() && e.status() != 404) {
                throw e;
            }
            terminal.note("cannot tell whether " + namespace + " is the id or the name of a namespace: "
                    + CommandFailure.ofCall(e));
        }
    }

    private static List<String> idsMeant(EntryStore store, String namespace)
            throws RemoteException, InterruptedException {
        Catalog catalog = new Catalog(store.server().withoutPrompt());
        if (namespace.equals(ServiceKey.DEFAULT_NAMESPACE) || catalog.isCreated(namespace)) {
            return List.of();
        }
        List<String> ids = catalog.namespaces().stream()
                .filter(each -> each.name().equals(namespace))
                .map(Catalog.Namespace::id)
                .filter(id -> !id.equals(namespace))
                .toList();
        return ids.isEmpty() || store.hasEntries(namespace) ? List.of() : ids;
    }
}
