package io.registry.server.api.config.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.Utf8Json;
import io.registry.server.api.config.entries.GrayRow;
import io.registry.server.core.config.Rollbacks;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ChangeSetMark;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.TwoWrites;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.core.query.Page;
import io.registry.server.http.PageBody;
import io.registry.server.http.RecordJson;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A version in a response, with the field names of all API versions. All four times are that of the change.
 *
 * @param content null in a list
 * @param srcUser null if the caller was anonymous
 * @param extInfo type, description and tags, and name and rule of a gray release, as JSON text
 * @param message left out if the caller gave none
 * @param changeMessage the same under Nacos's name; left out in a list, as there
 * @param note the part of the message that the server has written, as a fault, and the rest as its text
 * @param changeSetId left out for a single write, like {@code changeSetEntries}
 * @param action the name of a {@link WriteAction}; left out if the version has none
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
record VersionRow(
        String id,
        long lastId,
        String dataId,
        String group,
        String groupName,
        String tenant,
        String namespaceId,
        String appName,
        String type,
        String md5,
        @Nullable String content,
        String encryptedDataKey,
        String srcIp,
        @Nullable String srcUser,
        String opType,
        String publishType,
        String grayName,
        String extInfo,
        String createdTime,
        String lastModifiedTime,
        long createTime,
        long modifyTime,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String message,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String changeMessage,
        @JsonInclude(JsonInclude.Include.NON_NULL) Fault.@Nullable Note note,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String changeSetId,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer changeSetEntries,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String action) {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSxxx", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static Fault.@Nullable Note note(String message) {
        if (TwoWrites.isMarked(message)) {
            String[] parts = message.split(": ", 2);
            return (message.startsWith(TwoWrites.FIRST) ? Fault.FIRST_WRITE : Fault.SECOND_WRITE)
                    .note(parts.length > 1 ? parts[1] : "");
        }
        return message.matches(Rollbacks.UNDO_OF + "[0-9a-f]{16}")
                ? Fault.UNDO_OF.note("", message.substring(Rollbacks.UNDO_OF.length()))
                : null;
    }

    static VersionRow of(ConfigVersion version, @Nullable String text) {
        ConfigKey key = version.key();
        ConfigEntry entry = version.entry();
        String time = TIME.format(Instant.ofEpochMilli(version.atMillis()));
        ChangeSetMark mark = version.changeSet();
        String message = version.message().isEmpty() ? null : version.message();
        return new VersionRow(
                Long.toString(version.id()),
                -1,
                key.dataId(),
                key.group(),
                key.group(),
                key.namespace().equals(ServiceKey.DEFAULT_NAMESPACE) ? "" : key.namespace(),
                key.namespace(),
                entry.application(),
                entry.type(),
                entry.md5(),
                text,
                entry.encryptedDataKey(),
                version.address(),
                version.user().isEmpty() ? null : version.user(),
                opType(version.change()),
                version.gray() == null ? "formal" : "gray",
                version.grayName(),
                extInfo(version),
                time,
                time,
                version.atMillis(),
                version.atMillis(),
                message,
                text == null ? null : message,
                note(version.message()),
                mark == null ? null : mark.id(),
                mark == null ? null : mark.entries(),
                version.action() == WriteAction.NONE ? null : version.action().externalName());
    }

    /** Writes a page of versions without their texts. */
    static Utf8Json page(Page<ConfigVersion> versions) {
        return PageBody.write(versions, (version, body) -> body.rawValue(RecordJson.bytes(of(version, null))));
    }

    /** Nacos's database pads the letter to ten characters. */
    private static String opType(ConfigVersion.Change change) {
        return switch (change) {
            case CREATED -> "I         ";
            case UPDATED -> "U         ";
            case DELETED -> "D         ";
        };
    }

    static String extInfo(ConfigVersion version) {
        return extInfo(version.entry(), version.gray(), version.user());
    }

    static String extInfo(ConfigEntry entry, @Nullable GrayRule gray, String user) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("type", entry.type());
        fields.put("config_tags", String.join(",", entry.tags()));
        fields.put("c_desc", entry.description());
        if (gray != null) {
            fields.put("gray_name", gray.name());
            fields.put("src_user", user);
            fields.put("gray_rule", GrayRow.ruleOfVersion(gray));
        }
        fields.values().removeIf(String::isEmpty);
        return RecordJson.MAPPER.writeValueAsString(fields);
    }
}
