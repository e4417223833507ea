package io.registry.server.core.persistent;

import io.registry.server.codec.Codec;
import java.util.Map;

/** The configuration, and the commands that change it. */
final class ConfigCodecs {

    private static final Codec<ConfigKey> KEY = new Codec<>(
            "ConfigKey",
            (out, key) -> {
                out.string(1, key.namespace());
                out.string(2, key.group());
                out.string(3, key.dataId());
            },
            in -> new ConfigKey(in.string(1), in.string(2), in.string(3)));

    private static final Codec<ConfigEntry> ENTRY = new Codec<>(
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

    /** An entry in a snapshot. */
    static final Codec<Map.Entry<ConfigKey, ConfigEntry>> KEPT = new Codec<>(
            "Config",
            (out, each) -> {
                out.message(1, KEY, each.getKey());
                out.message(2, ENTRY, each.getValue());
            },
            in -> Map.entry(in.message(1, KEY), in.message(2, ENTRY)));

    static final Codec<PersistentCommand.PutConfig> PUT_CONFIG = new Codec<>(
            "PutConfig",
            (out, command) -> {
                out.message(1, KEY, command.key());
                out.message(2, ENTRY, command.entry());
                out.optionalString(3, command.replaces());
            },
            in -> new PersistentCommand.PutConfig(in.message(1, KEY), in.message(2, ENTRY), in.optionalString(3)));

    static final Codec<PersistentCommand.RemoveConfig> REMOVE_CONFIG = new Codec<>(
            "RemoveConfig",
            (out, command) -> out.message(1, KEY, command.key()),
            in -> new PersistentCommand.RemoveConfig(in.message(1, KEY)));

    private ConfigCodecs() {}
}
