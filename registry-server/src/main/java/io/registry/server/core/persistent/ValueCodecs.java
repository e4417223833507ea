package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.Codec;
import io.registry.server.codec.DecodeException;
import java.util.List;
import java.util.Map;

/**
 * Codecs of commands and their values. {@link RecordCodec} derives most of them. The explicit ones here are either on a
 * hot path (service keys and instances) or have a layout that it cannot derive.
 */
public final class ValueCodecs {

    public static final Codec<ServiceKey> SERVICE_KEY = new Codec<>(
            "ServiceKey",
            (out, key) -> {
                out.string(1, key.namespace());
                out.string(2, key.group());
                out.string(3, key.name());
            },
            in -> new ServiceKey(in.string(1), in.string(2), in.string(3)));

    public static final Codec<Instance> INSTANCE = new Codec<>(
            "Instance",
            (out, instance) -> {
                out.string(1, instance.id());
                out.string(2, instance.ip());
                out.int64(3, instance.port());
                out.float64(4, instance.weight());
                out.bool(5, instance.healthy());
                out.bool(6, instance.enabled());
                out.bool(7, instance.ephemeral());
                out.string(8, instance.cluster());
                out.pairs(9, instance.metadata());
                out.string(10, instance.service());
            },
            in -> new Instance(
                    in.string(1),
                    in.string(2),
                    in.int32(3),
                    in.float64(4),
                    in.bool(5),
                    in.bool(6),
                    in.bool(7),
                    in.string(8),
                    in.pairs(9),
                    in.string(10)));

    /** The index is the stored number: only append. */
    private static final List<HealthCheck.Type> CHECK_TYPES =
            List.of(HealthCheck.Type.TCP, HealthCheck.Type.HTTP, HealthCheck.Type.MYSQL, HealthCheck.Type.NONE);

    private static final Codec<HealthCheck> HEALTH_CHECK = new Codec<>(
            "HealthCheck",
            (out, check) -> {
                out.int64(1, CHECK_TYPES.indexOf(check.type()));
                out.string(2, check.path());
                out.string(3, check.headers());
                out.int64(4, check.expectedCode());
            },
            in -> new HealthCheck(
                    known("kind of check", CHECK_TYPES, in.int32(1)), in.string(2), in.string(3), in.int32(4)));

    /** The index is the stored number: only append. */
    private static final List<OverrideTarget.Scope> SCOPES =
            List.of(OverrideTarget.Scope.INCARNATION, OverrideTarget.Scope.ADDRESS, OverrideTarget.Scope.SERVICE);

    private static final Codec<OverrideTarget> TARGET = new Codec<>(
            "OverrideTarget",
            (out, target) -> {
                out.string(1, target.ip());
                out.int64(2, target.port());
                out.string(3, target.cluster());
                out.int64(4, SCOPES.indexOf(target.scope()));
            },
            in -> {
                String ip = in.string(1);
                int port = in.int32(2);
                String cluster = in.string(3);
                return new OverrideTarget(known("scope of an override", SCOPES, in.int32(4)), ip, port, cluster);
            });

    /** A wrapper message distinguishes unchanged metadata from empty metadata. */
    private static final Codec<Map<String, String>> METADATA =
            new Codec<>("Metadata", (out, metadata) -> out.pairs(1, metadata), in -> in.pairs(1));

    private static final Codec<InstancePatch> PATCH = new Codec<>(
            "InstancePatch",
            (out, patch) -> {
                out.optionalFloat64(1, patch.weight());
                out.optionalBool(2, patch.enabled());
                out.optionalMessage(3, METADATA, patch.metadata());
            },
            in -> new InstancePatch(in.optionalFloat64(1), in.optionalBool(2), in.optionalMessage(3, METADATA)));

    private static final Codec<String> ROLE =
            new Codec<>("Role", (out, role) -> out.string(1, role), in -> in.string(1));

    private static final Codec<Account> ACCOUNT = new Codec<>(
            "Account",
            (out, account) -> {
                out.string(1, account.name());
                out.string(2, account.passwordHash());
                out.messages(3, ROLE, account.roles());
            },
            in -> new Account(in.string(1), in.string(2), in.messages(3, ROLE)));

    private static final Codec<PersistentCommand.PutUser> PUT_USER = new Codec<>(
            "PutUser",
            (out, command) -> {
                out.string(1, command.name());
                out.string(2, command.passwordHash());
                out.optionalString(3, command.replaces());
            },
            in -> new PersistentCommand.PutUser(in.string(1), in.string(2), in.optionalString(3)));

    private static final Codec<ConfigKey> CONFIG_KEY = RecordCodec.of(ConfigKey.class, Map.of());

    private static final Codec<ConfigEntry> CONFIG_ENTRY = new Codec<>(
            "ConfigEntry",
            (out, entry) -> {
                out.string(1, entry.text());
                out.string(2, entry.md5());
                out.string(3, entry.type());
                out.string(4, entry.encryptedDataKey());
                out.string(5, entry.application());
                out.int64(6, entry.createdMillis());
                out.int64(7, entry.changedMillis());
                out.fixed64(8, entry.writeId());
            },
            in -> new ConfigEntry(
                    in.string(1),
                    in.string(2),
                    in.string(3),
                    in.string(4),
                    in.string(5),
                    in.int64(6),
                    in.int64(7),
                    in.fixed64(8)));

    private static final Codec<PersistentCommand.PutConfig> PUT_CONFIG = new Codec<>(
            "PutConfig",
            (out, command) -> {
                out.message(1, CONFIG_KEY, command.key());
                out.message(2, CONFIG_ENTRY, command.entry());
                out.optionalString(3, command.replaces());
            },
            in -> new PersistentCommand.PutConfig(
                    in.message(1, CONFIG_KEY), in.message(2, CONFIG_ENTRY), in.optionalString(3)));

    private static final Map<Class<?>, Codec<?>> EXPLICIT = Map.ofEntries(
            Map.entry(ServiceKey.class, SERVICE_KEY),
            Map.entry(Instance.class, INSTANCE),
            Map.entry(HealthCheck.class, HEALTH_CHECK),
            Map.entry(OverrideTarget.class, TARGET),
            Map.entry(InstancePatch.class, PATCH),
            Map.entry(Account.class, ACCOUNT),
            Map.entry(ConfigEntry.class, CONFIG_ENTRY),
            Map.entry(PersistentCommand.PutUser.class, PUT_USER),
            Map.entry(PersistentCommand.PutConfig.class, PUT_CONFIG));

    private ValueCodecs() {}

    /** Deriving a codec uses reflection, so callers keep the result in a constant. */
    static <T> Codec<T> of(Class<T> type) {
        return RecordCodec.of(type, EXPLICIT);
    }

    private static <E> E known(String what, List<E> all, int number) {
        if (number < 0 || number >= all.size()) {
            throw new DecodeException(
                    what + ": " + number + " (expected: one that this server knows, 0.." + (all.size() - 1) + ")");
        }
        return all.get(number);
    }
}
