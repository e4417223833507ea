package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.Codec;
import io.registry.server.codec.DecodeException;
import java.util.List;
import java.util.Map;

/** Codecs of the values in commands and snapshots. */
public final class ValueCodecs {

    public static final Codec<ServiceKey> SERVICE_KEY = new Codec<>(
            "ServiceKey",
            (out, key) -> {
                out.string(1, key.namespace());
                out.string(2, key.group());
                out.string(3, key.name());
            },
            in -> new ServiceKey(in.string(1), in.string(2), in.string(3)));

    public static final Codec<InstanceKey> INSTANCE_KEY = new Codec<>(
            "InstanceKey",
            (out, key) -> {
                out.string(1, key.ip());
                out.int64(2, key.port());
                out.string(3, key.cluster());
            },
            in -> new InstanceKey(in.string(1), in.int32(2), in.string(3)));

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

    static final Codec<Selector> SELECTOR = new Codec<>(
            "Selector",
            (out, selector) -> {
                out.string(1, selector.type());
                out.string(2, selector.expression());
            },
            in -> new Selector(in.string(1), in.string(2)));

    static final Codec<ServiceMetadata> SERVICE_METADATA = new Codec<>(
            "ServiceMetadata",
            (out, service) -> {
                out.bool(1, service.ephemeral());
                out.float64(2, service.protectThreshold());
                out.pairs(3, service.metadata());
                out.message(4, SELECTOR, service.selector());
            },
            in -> new ServiceMetadata(in.bool(1), (float) in.float64(2), in.pairs(3), in.message(4, SELECTOR)));

    /** The index is the stored number: only append. */
    private static final List<HealthCheck.Type> CHECK_TYPES =
            List.of(HealthCheck.Type.TCP, HealthCheck.Type.HTTP, HealthCheck.Type.MYSQL, HealthCheck.Type.NONE);

    static final Codec<HealthCheck> HEALTH_CHECK = new Codec<>(
            "HealthCheck",
            (out, check) -> {
                out.int64(1, CHECK_TYPES.indexOf(check.type()));
                out.string(2, check.path());
                out.string(3, check.headers());
                out.int64(4, check.expectedCode());
            },
            in -> new HealthCheck(
                    known("kind of check", CHECK_TYPES, in.int32(1)), in.string(2), in.string(3), in.int32(4)));

    static final Codec<ClusterConfig> CLUSTER_CONFIG = new Codec<>(
            "ClusterConfig",
            (out, config) -> {
                out.int64(1, config.checkPort());
                out.bool(2, config.useInstancePort());
                out.message(3, HEALTH_CHECK, config.check());
                out.pairs(4, config.metadata());
            },
            in -> new ClusterConfig(in.int32(1), in.bool(2), in.message(3, HEALTH_CHECK), in.pairs(4)));

    /** The index is the stored number: only append. */
    private static final List<OverrideTarget.Scope> SCOPES =
            List.of(OverrideTarget.Scope.INCARNATION, OverrideTarget.Scope.ADDRESS, OverrideTarget.Scope.SERVICE);

    static final Codec<OverrideTarget> TARGET = new Codec<>(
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

    static final Codec<InstanceOverride> OVERRIDE = new Codec<>(
            "InstanceOverride",
            (out, override) -> {
                out.optionalFloat64(1, override.weight());
                out.optionalBool(2, override.enabled());
                out.pairs(3, override.metadata());
                out.int64(4, override.setAtMillis());
                out.int64(5, override.expiresAtMillis());
            },
            in -> new InstanceOverride(
                    in.optionalFloat64(1), in.optionalBool(2), in.pairs(3), in.int64(4), in.int64(5)));

    /** A wrapper message distinguishes unchanged metadata from empty metadata. */
    private static final Codec<Map<String, String>> METADATA =
            new Codec<>("Metadata", (out, metadata) -> out.pairs(1, metadata), in -> in.pairs(1));

    static final Codec<InstancePatch> PATCH = new Codec<>(
            "InstancePatch",
            (out, patch) -> {
                out.optionalFloat64(1, patch.weight());
                out.optionalBool(2, patch.enabled());
                out.optionalMessage(3, METADATA, patch.metadata());
            },
            in -> new InstancePatch(in.optionalFloat64(1), in.optionalBool(2), in.optionalMessage(3, METADATA)));

    static final Codec<Namespace> NAMESPACE = new Codec<>(
            "Namespace",
            (out, namespace) -> {
                out.string(1, namespace.id());
                out.string(2, namespace.name());
                out.string(3, namespace.description());
            },
            in -> new Namespace(in.string(1), in.string(2), in.string(3)));

    private ValueCodecs() {}

    private static <E> E known(String what, List<E> all, int number) {
        if (number < 0 || number >= all.size()) {
            throw new DecodeException(
                    what + ": " + number + " (expected: one that this server knows, 0.." + (all.size() - 1) + ")");
        }
        return all.get(number);
    }
}
