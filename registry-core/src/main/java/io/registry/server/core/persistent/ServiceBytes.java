package io.registry.server.core.persistent;

import static io.registry.server.core.model.HeapBytes.ENTRY;
import static io.registry.server.core.model.HeapBytes.OBJECT;
import static io.registry.server.core.model.HeapBytes.pair;
import static io.registry.server.core.model.HeapBytes.text;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the heap size of a stored service and of its parts, which commands edit one by one. */
final class ServiceBytes {

    private ServiceBytes() {}

    static long service(ServiceKey key, PersistentState.Service service) {
        long bytes = key(key) + settings(service);
        for (Instance instance : service.instances().values()) {
            bytes += instance(instance);
        }
        return bytes;
    }

    private static long pairs(Map<String, String> map) {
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
                + pairs(instance.metadata());
    }

    static long metadata(@Nullable ServiceMetadata metadata) {
        return metadata == null
                ? 0
                : 2 * OBJECT
                        + pairs(metadata.metadata())
                        + text(metadata.selector().expression());
    }

    static long cluster(String name, ClusterConfig config) {
        return ENTRY
                + 2 * OBJECT
                + text(name)
                + text(config.check().path())
                + text(config.check().headers())
                + pairs(config.metadata());
    }

    static long override(OverrideTarget target, InstanceOverride override) {
        return ENTRY + 2 * OBJECT + text(target.ip()) + text(target.cluster()) + pairs(override.metadata());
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
}
