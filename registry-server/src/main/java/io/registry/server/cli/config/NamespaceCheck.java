package io.registry.server.cli.config;

import io.registry.api.model.ServiceKey;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.remote.Catalog;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.util.List;

/** The server takes entries for any id, so a typo, or the name of a namespace in place of its id, would start another. */
final class NamespaceCheck {

    private NamespaceCheck() {}

    /** Fails if a namespace was never created and has no entries. */
    static void requireExisting(EntryStore store, String namespace) throws IOException, InterruptedException {
        if (EntryStore.retrying(() -> isUnknown(store, namespace))) {
            refuseName(store, namespace);
            throw new CommandFailure("--namespace: nobody has created " + namespace
                    + " (expected: an id that 'registry namespace list' shows; 'registry namespace create' makes one)");
        }
    }

    /** Fails only if such a namespace is the name of another. */
    static void requireId(Terminal terminal, EntryStore store, String namespace)
            throws IOException, InterruptedException {
        try {
            if (EntryStore.retrying(() -> isUnknown(store, namespace))) {
                refuseName(store, namespace);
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

    private static boolean isUnknown(EntryStore store, String namespace) throws RemoteException, InterruptedException {
        return !namespace.equals(ServiceKey.DEFAULT_NAMESPACE)
                && !catalog(store).isCreated(namespace)
                && !store.hasEntries(namespace);
    }

    private static void refuseName(EntryStore store, String namespace) throws IOException, InterruptedException {
        List<String> ids = EntryStore.retrying(catalog(store)::namespaces).stream()
                .filter(each -> each.name().equals(namespace))
                .map(Catalog.Namespace::id)
                .filter(id -> !id.equals(namespace))
                .toList();
        if (!ids.isEmpty()) {
            throw new CommandFailure("--namespace: " + namespace + " is the name of a namespace (expected: its id, "
                    + String.join(" or ", ids) + ")");
        }
    }

    private static Catalog catalog(EntryStore store) {
        return new Catalog(store.server().withoutPrompt());
    }
}
