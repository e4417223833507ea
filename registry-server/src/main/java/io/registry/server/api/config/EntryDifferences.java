package io.registry.server.api.config;

import io.registry.server.core.persistent.ConfigEntry;
import java.util.List;
import java.util.function.Function;

/** Tells in what two entries differ, apart from their times and ids. */
final class EntryDifferences {

    private record Field(String name, Function<ConfigEntry, Object> value) {}

    private static final List<Field> FIELDS = List.of(
            new Field("content", ConfigEntry::text),
            new Field("type", ConfigEntry::type),
            new Field("desc", ConfigEntry::description),
            new Field("configTags", ConfigEntry::tags),
            new Field("appName", ConfigEntry::application),
            new Field("encryptedDataKey", ConfigEntry::encryptedDataKey));

    private EntryDifferences() {}

    /** Returns the names of the fields, as {@link EntryRow} has them. */
    static List<String> between(ConfigEntry one, ConfigEntry other) {
        return FIELDS.stream()
                .filter(field -> !field.value().apply(one).equals(field.value().apply(other)))
                .map(Field::name)
                .toList();
    }
}
