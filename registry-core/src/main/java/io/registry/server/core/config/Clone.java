package io.registry.server.core.config;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An entry to clone, by its id. Without a name, the copy has that of the original. */
public record Clone(
        long id, @Nullable String group, @Nullable String dataId) {

    /**
     * Returns the copies by their keys, all from one state, so that they have no half of a change set.
     *
     * @param sources the keys of those ids that an entry has
     * @param charsMax for all contents together
     */
    public static Map<ConfigKey, Draft> drafts(
            ConfigOperator configuration,
            List<Clone> clones,
            Map<Long, ConfigKey> sources,
            String namespace,
            int charsMax) {
        Map<ConfigKey, Draft> drafts = new LinkedHashMap<>();
        Map<ConfigKey, ConfigEntry> all = configuration.all();
        long chars = 0;
        for (Clone clone : clones) {
            ConfigKey source = sources.get(clone.id());
            ConfigEntry entry = source == null ? null : all.get(source);
            if (source == null || entry == null) {
                throw Fault.NO_ENTRY.error("id: " + clone.id() + " (expected: that of an entry, from a current list)");
            }
            chars += entry.content().length();
            if (chars > charsMax) {
                // Each draft holds a copy of its content, so the rest are only counted for the refusal.
                continue;
            }
            ConfigKey target = ConfigNames.key(
                    namespace, orElse(clone.group(), source.group()), orElse(clone.dataId(), source.dataId()));
            if (drafts.put(target, configuration.encryption().copy(source, entry, target)) != null) {
                throw refusal(target + " twice", "a name of its own for each copy");
            }
        }
        if (chars > charsMax) {
            throw Fault.TOO_MUCH_AT_ONCE.on(
                    refusal("texts of " + chars + " characters", "at most " + charsMax + "; clone fewer"));
        }
        return drafts;
    }

    private static RegistryException refusal(String value, String rule) {
        return Fault.BAD_VALUE.error(
                "Parameter 'body': " + UntrustedText.truncate(value) + " (expected: " + rule + ")", "body", value);
    }

    private static String orElse(@Nullable String name, String original) {
        return name == null || name.isBlank() ? original : name.strip();
    }
}
