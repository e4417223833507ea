package io.registry.server.api.config.entries;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigVersion;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the catalog of v1. As in Nacos, what is not set is null.
 *
 * @param createUser that of the latest change, as is the address; null once its version is gone
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
record CatalogRow(
        long createTime,
        long modifyTime,
        @Nullable String createUser,
        @Nullable String createIp,
        @Nullable String desc,
        String type,
        @Nullable String configTags) {

    static CatalogRow of(ConfigEntry entry, @Nullable ConfigVersion newest) {
        return new CatalogRow(
                entry.createdMillis(),
                entry.changedMillis(),
                newest == null ? null : unlessEmpty(newest.user()),
                newest == null ? null : unlessEmpty(newest.address()),
                unlessEmpty(entry.description()),
                entry.type(),
                unlessEmpty(String.join(",", entry.tags())));
    }

    private static @Nullable String unlessEmpty(String text) {
        return text.isEmpty() ? null : text;
    }
}
