package io.registry.server.core.model.config;

import org.jspecify.annotations.Nullable;

/**
 * A text of a configuration entry that only some clients get.
 *
 * @param entry its type counts only without a plain entry; application, description and tags are empty unless they were
 *     given for the promotion
 */
public record GrayRelease(GrayRule rule, ConfigEntry entry) {

    public String name() {
        return rule.name();
    }

    /** Returns the content that a promotion stores in place of the plain entry. */
    public ConfigEntry promoted(@Nullable ConfigEntry plain) {
        return plain == null
                ? entry
                : new ConfigEntry(
                        entry.content(),
                        entry.md5(),
                        plain.type(),
                        entry.encryptedDataKey(),
                        (entry.application().isEmpty() ? plain : entry).application(),
                        entry.createdMillis(),
                        entry.changedMillis(),
                        entry.writeId(),
                        (entry.description().isEmpty() ? plain : entry).description(),
                        (entry.tags().isEmpty() ? plain : entry).tags(),
                        entry.id());
    }
}
