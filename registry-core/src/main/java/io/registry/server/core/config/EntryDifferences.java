package io.registry.server.core.config;

import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Tells in what two entries differ, apart from their times and ids. */
public final class EntryDifferences {

    private record Field(String name, Function<ConfigEntry, Object> value) {}

    private static final List<Field> FIELDS = List.of(
            new Field("content", ConfigEntry::content),
            new Field("type", ConfigEntry::type),
            new Field("desc", ConfigEntry::description),
            new Field("configTags", ConfigEntry::tags),
            new Field("appName", ConfigEntry::application),
            new Field("encryptedDataKey", ConfigEntry::encryptedDataKey));

    private EntryDifferences() {}

    /** Returns the names of the fields, as the API has them. Texts that can be decrypted compare without their keys. */
    public static List<String> between(Encryption encryption, ConfigKey key, ConfigEntry one, ConfigEntry other) {
        String plain = encryption.decrypt(key, one);
        String otherPlain = plain == null ? null : encryption.decrypt(key, other);
        Set<String> ignored = otherPlain == null
                ? Set.of()
                : otherPlain.equals(plain) ? Set.of("encryptedDataKey", "content") : Set.of("encryptedDataKey");
        return FIELDS.stream()
                .filter(field -> !field.value().apply(one).equals(field.value().apply(other)))
                .map(Field::name)
                .filter(name -> !ignored.contains(name))
                .toList();
    }
}
