package io.registry.server.cli.transfer;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives each disabled instance of the source an override of its address, which outlasts a new registration as an
 * operator's change does in Nacos. Withdraws it when the source has enabled the instance again.
 *
 * <p><b>Threading</b>: {@link #read} on one thread, and then {@link #settle} on any.
 */
final class DisabledAddresses {

    private static final Map<String, String> DISABLED = Map.of("enabled", "false");

    /** @param edited whether it has values that no import sets */
    private record Setting(String scope, ServiceKey service, String address, String enabled, boolean edited) {}

    private final RemoteServer target;
    private final Pass pass;
    private final Map<ServiceKey, Map<String, Setting>> overrides = new HashMap<>();

    DisabledAddresses(RemoteServer target, Pass pass) {
        this.target = target;
        this.pass = pass;
    }

    /** Reads the target's overrides of addresses, and returns their services. */
    Set<ServiceKey> read(String namespace) throws RemoteException, InterruptedException {
        List<Setting> rows = target.list(
                Call.get("v3/admin/ns/override/list").with("namespaceId", namespace),
                row -> new Setting(
                        Json.text(row, "scope") + Json.text(row, "clusterName"),
                        new ServiceKey(namespace, Json.text(row, "groupName"), Json.text(row, "serviceName")),
                        Json.text(row, "ip") + ":" + Json.text(row, "port"),
                        Json.text(row, "enabled"),
                        row.hasNonNull("weight")
                                || row.hasNonNull("expiresAtMillis")
                                || !row.path("metadata").isEmpty()),
                row -> row);
        Set<ServiceKey> services = new HashSet<>();
        for (Setting row : rows) {
            if (row.scope().equals("address")) {
                services.add(row.service());
                overrides.computeIfAbsent(row.service(), any -> new HashMap<>()).put(row.address(), row);
            }
        }
        return services;
    }

    /** Returns the disabled addresses of the source that have their override. */
    Set<String> settle(ServiceKey key, List<Instance> theirs, Map<String, Instance> ours)
            throws IOException, InterruptedException {
        Map<String, Instance> originals = new HashMap<>();
        // Nacos applies an old drain to the mirror's copy of an instance that has moved.
        theirs.stream()
                .filter(instance -> !MirrorIds.isCopy(instance))
                .forEach(instance -> originals.merge(instance.address(), instance, (a, b) -> a.enabled() ? b : a));
        Map<String, Setting> others = new HashMap<>(overrides.getOrDefault(key, Map.of()));
        Set<String> disabled = new HashSet<>();
        for (Instance instance : originals.values()) {
            String address = instance.address();
            if (!instance.enabled() && disable(key, instance, others.remove(address), ours.get(address))) {
                disabled.add(address);
            }
        }
        for (Setting other : others.values()) {
            if (other.enabled().equals("false")) {
                withdrawOrName(other, originals.get(other.address()));
            }
        }
        return disabled;
    }

    private boolean disable(ServiceKey key, Instance theirs, @Nullable Setting override, @Nullable Instance ours)
            throws IOException, InterruptedException {
        Item item = Services.item(Item.Kind.DISABLED, key, theirs.address());
        boolean moved = ours != null && ours.ephemeral() && ours.enabled() && !MirrorIds.isCopy(ours);
        if (moved && !pass.overwrites() && !pass.isMarked(item)) {
            pass.leave(
                    item, "the instance is also registered at the target, and serves there; --overwrite disables it");
            return false;
        }
        return pass.settle(
                item,
                DISABLED,
                override == null ? null : Map.of("enabled", override.enabled()),
                () -> target.call(call("PUT", key, theirs).with(DISABLED)));
    }

    /** An instance that is gone at the source may be moving, and then is to stay disabled. */
    private void withdrawOrName(Setting override, @Nullable Instance enabled) throws IOException, InterruptedException {
        Item item = Services.item(Item.Kind.DISABLED, override.service(), override.address());
        if (enabled != null && pass.isMarked(item) && !override.edited()) {
            pass.withdraw(
                    item,
                    "enabled again at the source",
                    () -> target.call(call("DELETE", override.service(), enabled)));
        } else {
            pass.onlyAtTarget(
                    item,
                    (enabled == null ? "not registered" : "enabled")
                            + " at the source, and disabled here until you remove the override");
        }
    }

    private static Call call(String method, ServiceKey key, Instance instance) {
        return Services.call(method, "override", key, instance).with("scope", "address");
    }
}
