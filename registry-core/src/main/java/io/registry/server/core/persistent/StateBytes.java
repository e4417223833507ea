package io.registry.server.core.persistent;

import static io.registry.server.core.model.HeapBytes.ENTRY;
import static io.registry.server.core.model.HeapBytes.OBJECT;
import static io.registry.server.core.model.HeapBytes.text;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.HeapBytes;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.config.ConfigBytes;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.Zone;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the heap size of persistent state from its strings and typical JVM overhead, for {@link BoundedLog}. */
public final class StateBytes {

    private StateBytes() {}

    static long of(PersistentState state) {
        long bytes = accounts(state.accounts()) + texts(state.switches());
        for (ServiceKey key : state.services().keySet()) {
            bytes += service(key, state.service(key));
        }
        for (Namespace namespace : state.namespaces().values()) {
            bytes += namespace(namespace);
        }
        for (Drain drain : state.drains().values()) {
            bytes += drain(drain);
        }
        for (Zone zone : state.traffic().zones().values()) {
            bytes += zone(zone);
        }
        for (ServiceKey scope : state.traffic().rules().keySet()) {
            bytes += trafficRule(scope);
        }
        for (ImportMark mark : state.importMarks().values()) {
            bytes += importMark(mark);
        }
        for (Map.Entry<ConfigKey, ConfigEntry> entry : state.configuration().entrySet()) {
            bytes += ConfigBytes.config(entry.getKey(), entry.getValue());
        }
        return bytes
                + state.gray()
                        .all()
                        .mapToLong(each -> ConfigBytes.grayRelease(each.getKey(), each.getValue()))
                        .sum();
    }

    public static long service(ServiceKey key, PersistentState.Service service) {
        long bytes = key(key) + settings(service);
        for (Instance instance : service.instances().values()) {
            bytes += instance(instance);
        }
        return bytes;
    }

    private static long texts(Map<String, String> map) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : map.entrySet()) {
            bytes += pair(entry.getKey(), entry.getValue());
        }
        return bytes;
    }

    static long key(ServiceKey key) {
        return ENTRY + 2 * OBJECT + text(key.namespace()) + text(key.group()) + text(key.name());
    }

    static long instance(Instance instance) {
        return ENTRY
                + OBJECT
                + text(instance.id())
                + 2 * text(instance.ip())
                + text(instance.cluster())
                + texts(instance.metadata());
    }

    static long metadata(@Nullable ServiceMetadata metadata) {
        return metadata == null
                ? 0
                : 2 * OBJECT
                        + texts(metadata.metadata())
                        + text(metadata.selector().expression());
    }

    static long cluster(String name, ClusterConfig config) {
        return ENTRY
                + 2 * OBJECT
                + text(name)
                + text(config.check().path())
                + text(config.check().headers())
                + texts(config.metadata());
    }

    static long override(OverrideTarget target, InstanceOverride override) {
        return ENTRY + 2 * OBJECT + text(target.ip()) + text(target.cluster()) + texts(override.metadata());
    }

    public static long drain(Drain drain) {
        long bytes = ENTRY + OBJECT + text(drain.id()) + (drain.isOfArea() ? text(drain.network() + drain.zone()) : 0);
        for (Drain.Address address : drain.addresses()) {
            bytes += OBJECT + text(address.ip());
        }
        return bytes;
    }

    public static long zone(Zone zone) {
        return ENTRY
                + OBJECT
                + text(zone.name())
                + zone.networks().stream().mapToLong(HeapBytes::text).sum();
    }

    public static long trafficRule(ServiceKey scope) {
        return key(scope);
    }

    public static long importMark(ImportMark mark) {
        return ENTRY + OBJECT + text(mark.item()) + text(mark.remote()) + text(mark.fingerprint());
    }

    public static long namespace(Namespace namespace) {
        return ENTRY + OBJECT + text(namespace.id()) + text(namespace.name()) + text(namespace.description());
    }

    public static long user(@Nullable Account user) {
        if (user == null) {
            return 0;
        }
        long bytes = ENTRY + OBJECT + text(user.name()) + text(user.passwordHash());
        for (String role : user.roles()) {
            bytes += text(role);
        }
        for (String role : user.groupRoles()) {
            bytes += text(role);
        }
        Account.External external = user.external();
        return external == null ? bytes : bytes + OBJECT + text(external.source()) + text(external.id());
    }

    public static long role(String role) {
        return ENTRY + text(role);
    }

    public static long token(ApiToken token) {
        return ENTRY + OBJECT + text(token.id()) + text(token.user()) + text(token.name()) + text(token.hash());
    }

    public static long permission(Permission permission) {
        return ENTRY + OBJECT + text(permission.role()) + text(permission.resource()) + text(permission.action());
    }

    private static long settings(PersistentState.Service service) {
        long bytes = metadata(service.metadata());
        for (Map.Entry<String, ClusterConfig> entry : service.clusters().entrySet()) {
            bytes += cluster(entry.getKey(), entry.getValue());
        }
        for (Map.Entry<OverrideTarget, InstanceOverride> entry :
                service.overrides().entrySet()) {
            bytes += override(entry.getKey(), entry.getValue());
        }
        return bytes;
    }

    static long accounts(Accounts accounts) {
        long bytes = 0;
        for (Account user : accounts.users().values()) {
            bytes += user(user);
        }
        for (Permission permission : accounts.permissions()) {
            bytes += permission(permission);
        }
        for (String role : accounts.definedRoles()) {
            bytes += role(role);
        }
        for (ApiToken token : accounts.tokens().values()) {
            bytes += token(token);
        }
        for (SigningKey key : accounts.keys().values()) {
            bytes += ENTRY + OBJECT + text(key.id()) + text(key.secret());
        }
        return bytes;
    }

    public static long pair(String key, String value) {
        return ENTRY + text(key) + text(value);
    }
}
