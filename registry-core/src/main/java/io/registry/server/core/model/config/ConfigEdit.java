package io.registry.server.core.model.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a publication sets. A null component keeps what is stored.
 *
 * @param defaultApplication that of a new entry if {@code application} is null
 */
public record ConfigEdit(
        String text,
        String md5,
        @Nullable String type,
        String encryptedDataKey,
        @Nullable String application,
        String defaultApplication,
        @Nullable String description,
        @Nullable List<String> tags) {

    /** The type of a new entry that names none. */
    public static final String PLAIN_TEXT = "text";

    /** Returns the edit that sets all that an entry has. */
    public static ConfigEdit of(ConfigEntry entry) {
        return new ConfigEdit(
                entry.text(),
                entry.md5(),
                entry.type(),
                entry.encryptedDataKey(),
                entry.application(),
                "",
                entry.description(),
                entry.tags());
    }

    /** Returns the type that the entry has after this edit. */
    public String typeAfter(@Nullable ConfigEntry before) {
        return type != null ? type : before == null ? PLAIN_TEXT : before.type();
    }

    /** Returns the edited content, with the times and ids of a new entry. */
    public ConfigEntry applyTo(@Nullable ConfigEntry before, WriteContext context) {
        return new ConfigEntry(
                before == null ? new ChunkedText(text) : before.content().edited(text),
                md5,
                typeAfter(before),
                encryptedDataKey,
                application != null ? application : before == null ? defaultApplication : before.application(),
                context.atMillis(),
                context.atMillis(),
                context.writeId(),
                description != null ? description : before == null ? "" : before.description(),
                tags != null ? tags : before == null ? List.of() : before.tags(),
                ConfigEntry.idOf(context.writeId()));
    }

    /** The text may hold secrets. */
    @Override
    public String toString() {
        return "ConfigEdit[" + md5 + ", ***]";
    }
}
