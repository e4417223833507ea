package io.registry.server.core.persistent;

import io.registry.server.codec.Form;
import java.util.Map;

/** The configuration, and the commands that change it. */
final class ConfigForms {

    private static final Form<ConfigKey> KEY = new Form<>(
            "ConfigKey",
            (out, key) -> {
                out.text(1, key.namespace());
                out.text(2, key.group());
                out.text(3, key.dataId());
            },
            in -> new ConfigKey(in.text(1), in.text(2), in.text(3)));

    private static final Form<ConfigEntry> ENTRY = new Form<>(
            "ConfigEntry",
            (out, entry) -> {
                out.text(1, entry.text());
                out.text(2, entry.md5());
                out.text(3, entry.type());
                out.text(4, entry.encryptedDataKey());
                out.text(5, entry.application());
                out.number(6, entry.createdMillis());
                out.number(7, entry.changedMillis());
                out.fixed(8, entry.writeId());
            },
            in -> new ConfigEntry(
                    in.text(1),
                    in.text(2),
                    in.text(3),
                    in.text(4),
                    in.text(5),
                    in.number(6),
                    in.number(7),
                    in.fixed(8)));

    /** An entry in a snapshot. */
    static final Form<Map.Entry<ConfigKey, ConfigEntry>> KEPT = new Form<>(
            "Config",
            (out, each) -> {
                out.message(1, KEY, each.getKey());
                out.message(2, ENTRY, each.getValue());
            },
            in -> Map.entry(in.message(1, KEY), in.message(2, ENTRY)));

    static final Form<PersistentCommand.PutConfig> PUT_CONFIG = new Form<>(
            "PutConfig",
            (out, command) -> {
                out.message(1, KEY, command.key());
                out.message(2, ENTRY, command.entry());
                out.optionalText(3, command.replaces());
            },
            in -> new PersistentCommand.PutConfig(in.message(1, KEY), in.message(2, ENTRY), in.optionalText(3)));

    static final Form<PersistentCommand.RemoveConfig> REMOVE_CONFIG = new Form<>(
            "RemoveConfig",
            (out, command) -> out.message(1, KEY, command.key()),
            in -> new PersistentCommand.RemoveConfig(in.message(1, KEY)));

    private ConfigForms() {}
}
