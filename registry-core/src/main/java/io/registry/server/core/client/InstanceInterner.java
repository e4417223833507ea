package io.registry.server.core.client;

import io.registry.api.model.Instance;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Deduplicates the addresses, cluster names and metadata that instances have in common. The cache has a fixed size and
 * overwrites on collision; a miss only costs memory.
 *
 * <p><b>Threading</b>: any thread. It needs no lock, because values are immutable and a stale read is just a miss.
 */
public final class InstanceInterner {

    /** Bounds the cache, including its values, to a few megabytes. */
    private static final int SLOTS = 1 << 14;

    /** Longer texts and larger metadata are rarely shared, and would make the bound on memory a loose one. */
    private static final int TEXT_MAX = 64;

    private static final int PAIRS_MAX = 8;

    private final Object[] parts = new Object[SLOTS];

    public String text(String text) {
        if (text.length() > TEXT_MAX) {
            return text;
        }
        int slot = slot(text.hashCode());
        if (parts[slot] instanceof String seen && seen.equals(text)) {
            return seen;
        }
        parts[slot] = text;
        return text;
    }

    /** The map must be immutable, as that of an {@link Instance} is. */
    public Map<String, String> metadata(Map<String, String> metadata) {
        if (metadata.isEmpty() || isLarge(metadata)) {
            return metadata;
        }
        int slot = slot(metadata.hashCode());
        // Map.equals ignores the order of entries, but clients see it.
        if (parts[slot] instanceof Shape seen && seen.sameAs(metadata)) {
            return seen.metadata;
        }
        parts[slot] = new Shape(metadata);
        return metadata;
    }

    private static boolean isLarge(Map<String, String> metadata) {
        if (metadata.size() > PAIRS_MAX) {
            return true;
        }
        for (Map.Entry<String, String> pair : metadata.entrySet()) {
            if (pair.getKey().length() > TEXT_MAX || pair.getValue().length() > TEXT_MAX) {
                return true;
            }
        }
        return false;
    }

    /** Large metadata, such as Dubbo's, differ as a whole, but their keys and most of their values do not. */
    private Map<String, String> texts(Map<String, String> metadata) {
        Map<String, String> shared = new LinkedHashMap<>();
        metadata.forEach((key, value) -> shared.put(text(key), text(value)));
        return shared;
    }

    public Instance instance(Instance read) {
        return new Instance(
                read.id(),
                text(read.ip()),
                read.port(),
                read.weight(),
                read.healthy(),
                read.enabled(),
                read.ephemeral(),
                text(read.cluster()),
                isLarge(read.metadata()) ? texts(read.metadata()) : metadata(read.metadata()),
                read.service());
    }

    private static int slot(int hash) {
        return (hash ^ hash >>> 16 ^ hash >>> 7) & SLOTS - 1;
    }

    /** Metadata with an order-sensitive comparison. */
    private record Shape(Map<String, String> metadata) {

        boolean sameAs(Map<String, String> other) {
            if (metadata.size() != other.size()) {
                return false;
            }
            var mine = metadata.entrySet().iterator();
            var theirs = other.entrySet().iterator();
            while (mine.hasNext()) {
                if (!mine.next().equals(theirs.next())) {
                    return false;
                }
            }
            return true;
        }
    }
}
