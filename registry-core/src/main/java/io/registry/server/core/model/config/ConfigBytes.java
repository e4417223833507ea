package io.registry.server.core.model.config;

import static io.registry.server.core.model.HeapBytes.ENTRY;
import static io.registry.server.core.model.HeapBytes.OBJECT;
import static io.registry.server.core.model.HeapBytes.TEXT;
import static io.registry.server.core.model.HeapBytes.text;

import org.jspecify.annotations.Nullable;

/** Estimates the heap size of entries, gray releases and versions. */
public final class ConfigBytes {

    private ConfigBytes() {}

    public static long config(ConfigKey key, ConfigEntry entry) {
        return ENTRY
                + 2 * OBJECT
                + text(key.namespace())
                + text(key.group())
                + text(key.dataId())
                + entry.content().heapBytes()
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
    public static long version(ConfigVersion version) {
        return ENTRY
                + OBJECT
                + config(version.key(), version.entry())
                + text(version.user())
                + text(version.address())
                + (version.message().isEmpty() ? 0 : text(version.message()))
                + rule(version.gray())
                + (version.changeSet() == null
                        ? 0
                        : OBJECT + text(version.changeSet().id()));
    }
}
