package io.registry.server.cli.transfer;

import io.registry.server.remote.Catalog.Namespace;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import io.registry.server.remote.RemoteServer.Product;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The namespaces, entries and accounts that a running server or a dump has. Any thread may read them. */
interface Inventory {

    /** Returns null for a dump. Services, gray releases, history and later changes come only from a server. */
    @Nullable
    RemoteServer server();

    /** Returns the name that its marks have. */
    String address();

    /** For a dump it is Nacos 3 if {@code public} names the default namespace there, and otherwise Nacos 2. */
    Product product();

    List<Namespace> namespaces() throws RemoteException, InterruptedException;

    /** Returns the namespaces in which Nacos has items of these parts, created or not. */
    Set<String> usedNamespaces(Set<Options.Part> parts) throws RemoteException, InterruptedException;

    /** A key comes twice if both the default namespace and the tenant {@code public} have it; the first one counts. */
    List<Listed> entries(String namespace) throws RemoteException, InterruptedException;

    /** Returns null if the entry is absent. */
    @Nullable
    EntryCopy entry(Listed listed) throws RemoteException, InterruptedException;

    /** Returns the hashes of the passwords by user. */
    Map<String, String> hashes() throws RemoteException, InterruptedException;

    /** Returns these fields of each {@code role} or {@code permission}, in maps that the caller may change. */
    List<Map<String, String>> grants(String what, List<String> fields) throws RemoteException, InterruptedException;

    /** Returns lines for the report. */
    default List<String> notes(Options options) {
        return List.of();
    }
}
