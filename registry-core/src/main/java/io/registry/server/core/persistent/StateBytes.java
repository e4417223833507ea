package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the heap size of persistent state from its strings and typical JVM overhead, for {@link BoundedLog}. */
public final class StateBytes {

    /** An object with a few fields. */
    private static final long OBJECT = 64;

    /** A node of a tree or map. */
    private static final long ENTRY = 64;

    /** A string without its characters. */
    private static final long TEXT = 48;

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
            bytes += config(entry.getKey(), entry.getValue());
        }
        return bytes
                + state.gray()
                        .all()
                        .mapToLong(each -> grayRelease(each.getKey(), each.getValue()))
                        .sum();
    }

    public static long service(ServiceKey key, PersistentState.Service service) {
        long bytes = key(key) + settings(service);
        for (Instance instance : service.instances().values()) {
            bytes += instance(instance);
        }
        return bytes;
    }

    public static long config(ConfigKey key, ConfigEntry entry) {
        return ENTRY
                + 2 * OBJECT
                + text(key.namespace())
                + text(key.group())
                + text(key.dataId())
                + text(entry.text())
                + text(entry.md5())
                + text(entry.type())
                + text(entry.encryptedDataKey())
                + text(entry.application())
                + labels(entry);
    }

    public static long grayRelease(ConfigKey key, GrayRelease release) {
        return config(key, release.entry()) + rule(release.rule());
    }

    /** A rule also holds its parsed form. */
    private static long rule(@Nullable GrayRule rule) {
        return rule == null
                ? 0
                : 4 * OBJECT
                        + text(rule.name())
                        + 2 * text(rule.expression())
                        + (ENTRY + TEXT)
                                * rule.expression()
                                        .chars()
                                        .filter(c -> c == ',' || c == '=')
                                        .count();
    }

    private static long labels(ConfigEntry entry) {
        long bytes = entry.description().isEmpty() ? 0 : text(entry.description());
        for (String tag : entry.tags()) {
            bytes += text(tag);
        }
        return bytes;
    }

    /** Decides which versions every member drops, so it must never change, nor what it calls. */
    static long version(ConfigVersion version) {
        return ENTRY
                + OBJECT
                + config(version.key(), version.entry())
                + text(version.user())
                + text(version.address())
                + (version.message().isEmpty() ? 0 : text(version.message()))
                + rule(version.gray());
    }

    private static long text(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return TEXT + 2L * text.length();
            }
        }
        return TEXT + text.length();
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
                + zone.networks().stream().mapToLong(StateBytes::text).sum();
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
