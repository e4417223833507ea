package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How much memory persistent state takes: its texts, and about what the JVM adds to each. Near enough for a bound.
 *
 * <p>As a handler of commands it measures only what a command may change. The difference between after and before is
 * what the whole state has grown by, without a look at the rest of it.
 */
final class StateBytes implements PersistentCommand.Handler<Long> {

    /** An object with some members. */
    private static final long OBJECT = 64;

    /** A place in a tree or a map. */
    private static final long ENTRY = 64;

    /** What a text takes beside its characters. */
    private static final long TEXT = 48;

    private final PersistentState state;

    private StateBytes(PersistentState state) {
        this.state = state;
    }

    /** Returns the bytes of everything. */
    static long of(PersistentState state) {
        long bytes = new StateBytes(state).accounts();
        for (ServiceKey key : state.services().keySet()) {
            PersistentState.Service service = state.service(key);
            bytes += key(key) + described(service);
            for (Instance instance : service.instances().values()) {
                bytes += instance(instance);
            }
        }
        for (Namespace namespace : state.namespaces().values()) {
            bytes += namespace(namespace);
        }
        for (Map.Entry<String, String> entry : state.switches().entrySet()) {
            bytes += ENTRY + text(entry.getKey()) + text(entry.getValue());
        }
        for (Map.Entry<ConfigKey, ConfigEntry> entry : state.configuration().entrySet()) {
            bytes += config(entry.getKey(), entry.getValue());
        }
        return bytes;
    }

    private static long config(ConfigKey key, @Nullable ConfigEntry entry) {
        return entry == null
                ? 0
                : ENTRY
                        + 2 * OBJECT
                        + text(key.namespace())
                        + text(key.group())
                        + text(key.dataId())
                        + text(entry.text())
                        + text(entry.md5())
                        + text(entry.type())
                        + text(entry.encryptedDataKey())
                        + text(entry.application());
    }

    /** Returns the bytes of what a command may change. */
    static long touched(PersistentState state, PersistentCommand command) {
        return command.handle(new StateBytes(state));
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
            bytes += ENTRY + text(entry.getKey()) + text(entry.getValue());
        }
        return bytes;
    }

    private static long key(ServiceKey key) {
        return ENTRY + 2 * OBJECT + text(key.namespace()) + text(key.group()) + text(key.name());
    }

    private static long instance(@Nullable Instance instance) {
        return instance == null
                ? 0
                : ENTRY
                        + OBJECT
                        + text(instance.id())
                        + 2 * text(instance.ip())
                        + text(instance.cluster())
                        + texts(instance.metadata());
    }

    private static long metadata(@Nullable ServiceMetadata metadata) {
        return metadata == null
                ? 0
                : 2 * OBJECT
                        + texts(metadata.metadata())
                        + text(metadata.selector().expression());
    }

    private static long cluster(String name, @Nullable ClusterConfig config) {
        return config == null
                ? 0
                : ENTRY
                        + 2 * OBJECT
                        + text(name)
                        + text(config.check().path())
                        + text(config.check().headers())
                        + texts(config.metadata());
    }

    private static long override(OverrideTarget target, @Nullable InstanceOverride override) {
        return override == null
                ? 0
                : ENTRY + 2 * OBJECT + text(target.ip()) + text(target.cluster()) + texts(override.metadata());
    }

    private static long namespace(@Nullable Namespace namespace) {
        return namespace == null
                ? 0
                : ENTRY + OBJECT + text(namespace.id()) + text(namespace.name()) + text(namespace.description());
    }

    private static long user(@Nullable Account user) {
        if (user == null) {
            return 0;
        }
        long bytes = ENTRY + OBJECT + text(user.name()) + text(user.passwordHash());
        for (String role : user.roles()) {
            bytes += text(role);
        }
        return bytes;
    }

    private static long permission(Permission permission) {
        return ENTRY + OBJECT + text(permission.role()) + text(permission.resource()) + text(permission.action());
    }

    private static long described(PersistentState.Service service) {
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

    private long presence(ServiceKey key) {
        return state.services().containsKey(key) ? key(key) : 0;
    }

    private long instance(ServiceKey service, String ip, int port) {
        return presence(service) + instance(state.service(service).instances().get(ip + ":" + port));
    }

    private long overrides(ServiceKey service, Iterable<OverrideTarget> targets) {
        long bytes = presence(service);
        for (OverrideTarget target : targets) {
            bytes += override(target, state.service(service).overrides().get(target));
        }
        return bytes;
    }

    private long permissions() {
        long bytes = 0;
        for (Permission permission : state.accounts().permissions()) {
            bytes += permission(permission);
        }
        return bytes;
    }

    private long keys() {
        long bytes = 0;
        for (SigningKey key : state.accounts().keys().values()) {
            bytes += ENTRY + OBJECT + text(key.id()) + text(key.secret());
        }
        return bytes;
    }

    private long accounts() {
        long bytes = permissions() + keys();
        for (Account user : state.accounts().users().values()) {
            bytes += user(user);
        }
        return bytes;
    }

    @Override
    public Long putInstance(PersistentCommand.PutInstance command) {
        return instance(
                command.service(), command.instance().ip(), command.instance().port());
    }

    @Override
    public Long removeInstance(PersistentCommand.RemoveInstance command) {
        return instance(command.service(), command.ip(), command.port());
    }

    @Override
    public Long setHealth(PersistentCommand.SetHealth command) {
        return 0L;
    }

    @Override
    public Long putService(PersistentCommand.PutService command) {
        return presence(command.service())
                + metadata(state.service(command.service()).metadata());
    }

    @Override
    public Long removeService(PersistentCommand.RemoveService command) {
        return presence(command.service()) + described(state.service(command.service()));
    }

    @Override
    public Long putCluster(PersistentCommand.PutCluster command) {
        PersistentState.Service service = state.service(command.service());
        return presence(command.service())
                + metadata(service.metadata())
                + cluster(command.cluster(), service.clusters().get(command.cluster()));
    }

    @Override
    public Long putOverride(PersistentCommand.PutOverride command) {
        return overrides(command.service(), List.of(command.target()));
    }

    @Override
    public Long patchOverride(PersistentCommand.PatchOverride command) {
        return overrides(command.service(), List.of(command.target()));
    }

    @Override
    public Long mergeMetadata(PersistentCommand.MergeMetadata command) {
        return overrides(
                command.service(), distinct(command.instances().stream().map(OverrideTarget::incarnation)));
    }

    @Override
    public Long dropOverrides(PersistentCommand.DropOverrides command) {
        return overrides(command.service(), distinct(command.targets().stream()));
    }

    @Override
    public Long endOverrides(PersistentCommand.EndOverrides command) {
        return overrides(command.service(), distinct(command.ended().stream().map(PersistentCommand.Ended::target)));
    }

    /** What is named twice is there once. */
    private static Iterable<OverrideTarget> distinct(Stream<OverrideTarget> targets) {
        return targets.distinct().toList();
    }

    @Override
    public Long putNamespace(PersistentCommand.PutNamespace command) {
        return namespace(state.namespaces().get(command.namespace().id()));
    }

    @Override
    public Long removeNamespace(PersistentCommand.RemoveNamespace command) {
        return namespace(state.namespaces().get(command.id()));
    }

    @Override
    public Long setSwitch(PersistentCommand.SetSwitch command) {
        String value = state.switches().get(command.entry());
        return value == null ? 0 : ENTRY + text(command.entry()) + text(value);
    }

    @Override
    public Long foundAccess(PersistentCommand.FoundAccess command) {
        return user(state.accounts().user(command.administrator())) + keys();
    }

    @Override
    public Long putUser(PersistentCommand.PutUser command) {
        return user(state.accounts().user(command.name()));
    }

    @Override
    public Long removeUser(PersistentCommand.RemoveUser command) {
        return user(state.accounts().user(command.name())) + permissions();
    }

    @Override
    public Long bindRole(PersistentCommand.BindRole command) {
        return user(state.accounts().user(command.user()));
    }

    @Override
    public Long unbindRole(PersistentCommand.UnbindRole command) {
        return user(state.accounts().user(command.user())) + permissions();
    }

    @Override
    public Long grant(PersistentCommand.Grant command) {
        return permission(state.accounts(), command.permission());
    }

    @Override
    public Long revoke(PersistentCommand.Revoke command) {
        return permission(state.accounts(), command.permission());
    }

    private static long permission(Accounts accounts, Permission permission) {
        return accounts.permissions().contains(permission) ? permission(permission) : 0;
    }

    @Override
    public Long rotateKeys(PersistentCommand.RotateKeys command) {
        return keys();
    }

    @Override
    public Long putConfig(PersistentCommand.PutConfig command) {
        return config(command.key(), state.configuration().get(command.key()));
    }

    @Override
    public Long removeConfig(PersistentCommand.RemoveConfig command) {
        return config(command.key(), state.configuration().get(command.key()));
    }
}
