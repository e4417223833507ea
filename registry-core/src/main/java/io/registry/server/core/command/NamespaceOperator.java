package io.registry.server.core.command;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.service.ServiceManager;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Manages namespaces. Creating one only gives it a name; services and configuration entries can also use one that
 * was never created. The default namespace always exists and cannot be renamed.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class NamespaceOperator {

    /** The default namespace, as lists show it. */
    public static final Namespace DEFAULT =
            new Namespace(ServiceKey.DEFAULT_NAMESPACE, ServiceKey.DEFAULT_NAMESPACE, "Default Namespace");

    public static final int NAMESPACES_MAX = 10_000;

    /** In UTF-16 units; the same limit as for names. */
    private static final int DESCRIPTION_MAX = 256;

    private final PersistentLog log;
    private final PersistentStore store;
    private final ServiceManager services;

    public NamespaceOperator(PersistentLog log, PersistentStore store, ServiceManager services) {
        this.log = log;
        this.store = store;
        this.services = services;
    }

    /** Returns the created namespaces, ordered by id, without the default one. */
    public Collection<Namespace> all() {
        return store.state().namespaces().values();
    }

    /** Returns the namespaces that have instances or configuration entries but were never created, ordered by id. */
    public List<String> unnamed() {
        TreeSet<String> ids = new TreeSet<>(services.namespaces());
        ids.removeIf(id -> exists(id) || !hasInstances(id));
        NavigableMap<ConfigKey, ConfigEntry> entries = store.state().configuration();
        for (ConfigKey key = entries.isEmpty() ? null : entries.firstKey();
                key != null;
                key = entries.ceilingKey(after(key.namespace()))) {
            if (!exists(key.namespace())) {
                ids.add(key.namespace());
            }
        }
        return List.copyOf(ids);
    }

    /** Returns the configuration entries of a namespace. The tree knows the size of a range without visiting it. */
    public SortedSet<ConfigKey> entries(String namespace) {
        ConfigKey first = new ConfigKey(namespace, "", "");
        return store.state().configuration().navigableKeySet().subSet(first, after(first.namespace()));
    }

    /** Returns a key between those of a namespace and those of the next one. */
    private static ConfigKey after(String namespace) {
        return new ConfigKey(namespace + '\0', "", "");
    }

    public boolean hasInstances(String namespace) {
        return services.services(namespace).keySet().stream()
                .anyMatch(service -> services.viewOrAbsent(service).hasInstances());
    }

    public @Nullable Namespace find(String id) {
        return store.state().namespaces().get(id);
    }

    /** Returns whether the namespace was created or is the default one. */
    public boolean exists(String id) {
        return id.equals(ServiceKey.DEFAULT_NAMESPACE) || find(id) != null;
    }

    /**
     * Creates a namespace.
     *
     * @return false if it exists, in which case it is unchanged
     * @throws RegistryException {@code OVER_LIMIT} if there are too many
     */
    public CompletionStage<Boolean> create(Namespace namespace) {
        Names.checkNamespace(namespace.id());
        check(namespace);
        return log.whenCurrent(() -> {
            if (exists(namespace.id())) {
                return CompletableFuture.completedFuture(false);
            }
            checkRoom();
            return log.propose(new AdminCommand.CreateNamespace(namespace))
                    .thenApply(result -> result == CommandResult.DONE);
        });
    }

    private void checkRoom() {
        if (store.state().namespaces().size() >= NAMESPACES_MAX) {
            throw Fault.TOO_MANY.error("namespaces: " + NAMESPACES_MAX + " (expected: fewer)", NAMESPACES_MAX);
        }
    }

    /**
     * Sets the name and the description of a namespace. One that is only in use is created with them.
     *
     * @return false if it is neither created nor in use, so that a late update does not undo a deletion
     * @throws RegistryException {@code INVALID_PARAMETER} for a change of the default namespace
     */
    public CompletionStage<Boolean> update(Namespace namespace) {
        check(namespace);
        if (namespace.id().equals(DEFAULT.id())) {
            checkUnchanged(namespace);
            return CompletableFuture.completedFuture(true);
        }
        return log.whenCurrent(() -> {
            if (isInUse(namespace.id())) {
                if (!exists(namespace.id())) {
                    checkRoom();
                }
                return log.propose(new AdminCommand.PutNamespace(namespace)).thenApply(result -> true);
            }
            return exists(namespace.id())
                    ? log.propose(new AdminCommand.UpdateNamespace(namespace))
                            .thenApply(result -> result == CommandResult.DONE)
                    : CompletableFuture.completedFuture(false);
        });
    }

    /** A tool may write back every namespace that it has listed, with or without the description. */
    private static void checkUnchanged(Namespace written) {
        if (!written.equals(DEFAULT) && !written.equals(new Namespace(DEFAULT.id(), DEFAULT.name(), ""))) {
            throw Fault.FIXED_NAMESPACE.error(
                    "namespace " + DEFAULT.id() + " keeps its name and description (expected: another namespace)");
        }
    }

    private boolean isInUse(String id) {
        return !services.services(id).isEmpty()
                || !entries(id).isEmpty()
                || !store.state().gray().within(id).isEmpty()
                || !store.state().traffic().rulesOf(id).isEmpty();
    }

    /**
     * Deletes a namespace. A concurrent instance or entry in it is kept, and makes it {@link #unnamed}.
     *
     * @throws RegistryException {@code NAMESPACE_IN_USE} if it has instances, created services, entries or traffic
     *     rules, or is the default one. Other empty services go by themselves
     */
    public CompletionStage<@Nullable Void> delete(String id) {
        if (id.equals(ServiceKey.DEFAULT_NAMESPACE)) {
            throw Fault.FIXED_NAMESPACE.as(
                    ErrorCode.NAMESPACE_IN_USE, "namespace " + id + " is always there (expected: another one)");
        }
        return log.whenCurrent(() -> deleteIfUnused(id));
    }

    private CompletionStage<@Nullable Void> deleteIfUnused(String id) {
        checkNone(id, services.listedCount(id), "instance", "instances", "none");
        checkNone(id, id.isEmpty() ? 0 : entries(id).size(), "configuration entry", "configuration entries", "none");
        checkNone(
                id, id.isEmpty() ? 0 : store.state().gray().within(id).size(), "gray release", "gray releases", "none");
        int rules = id.isEmpty() ? 0 : store.state().traffic().rulesOf(id).size();
        checkNone(id, rules, "traffic rule", "traffic rules", "none; remove its rules first");
        int stored = (int) services.services(id).keySet().stream()
                .filter(service -> store.state().service(service).metadata() != null)
                .count();
        checkNone(id, stored, "service", "services", "none; delete its services first");
        return find(id) == null
                ? CompletableFuture.completedFuture(null)
                : log.propose(new AdminCommand.RemoveNamespace(id)).thenAccept(result -> {});
    }

    private static void checkNone(String id, int count, String one, String many, String expected) {
        if (count > 0) {
            throw Fault.NAMESPACE_NOT_EMPTY.error(
                    "namespace " + id + " has " + count + " " + (count == 1 ? one : many) + " (expected: " + expected
                            + ")",
                    id);
        }
    }

    private static void check(Namespace namespace) {
        NodeLimits.checkText("namespaceName", namespace.name(), DESCRIPTION_MAX);
        int length = namespace.description().length();
        if (length > DESCRIPTION_MAX) {
            throw Fault.TOO_LONG.error(
                    "Parameter 'namespaceDesc': " + length + " characters (expected: at most " + DESCRIPTION_MAX + ")",
                    "namespaceDesc",
                    DESCRIPTION_MAX);
        }
    }
}
