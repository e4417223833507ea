package io.registry.server.api.config.entries;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * An entry in a response, with the field names of all API versions. An empty description or list of tags is left out.
 *
 * @param decrypted true if the content is not the stored text, to which MD5 and data key belong; otherwise left out
 * @param tag only with the text of a tag
 */
public record EntryRow(
        String id,
        String dataId,
        String group,
        String groupName,
        @Nullable String content,
        String md5,
        String encryptedDataKey,
        String tenant,
        String namespaceId,
        String appName,
        String type,
        String contentType,
        long createTime,
        long modifyTime,
        long lastModified,
        boolean beta,
        @Nullable String desc,
        @Nullable String configTags,
        @Nullable Boolean decrypted,
        @Nullable String tag) {

    public static EntryRow of(ConfigKey key, ConfigEntry entry, boolean withText) {
        return of(key, entry, withText ? entry.text() : null);
    }

    public static EntryRow of(ConfigKey key, ConfigEntry entry, @Nullable String text) {
        return of(key, new ConfigTexts.Served(entry, null, entry.type(), entry.changedMillis()), text);
    }

    public static EntryRow of(ConfigKey key, ConfigTexts.Served served, @Nullable String text) {
        ConfigEntry entry = served.entry();
        return new EntryRow(
                Long.toString(entry.id()),
                key.dataId(),
                key.group(),
                key.group(),
                text,
                entry.md5(),
                entry.encryptedDataKey(),
                key.namespace().equals(ServiceKey.DEFAULT_NAMESPACE) ? "" : key.namespace(),
                key.namespace(),
                entry.application(),
                served.type(),
                served.type(),
                entry.createdMillis(),
                entry.changedMillis(),
                served.changedMillis(),
                served.isBeta(),
                entry.description().isEmpty() ? null : entry.description(),
                entry.tags().isEmpty() ? null : String.join(",", entry.tags()),
                text == null || entry.content().contentEquals(text) ? null : true,
                encodedTag(served));
    }

    static @Nullable String encodedTag(ConfigTexts.Served served) {
        String tag = served.tag();
        return tag == null ? null : URLEncoder.encode(tag, StandardCharsets.UTF_8);
    }
}
