package io.registry.server.api.config.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.registry.server.core.config.Encryption;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRule;
import org.jspecify.annotations.Nullable;

/**
 * A version with the entry before and after its change. A side is empty if the entry was absent, and null if a change
 * that was not recorded has replaced it. The names are those of Nacos, including {@code updateExtInfo}.
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
record VersionDiff(
        @JsonUnwrapped VersionRow version,
        String originalMd5,
        String originalContent,
        String originalEncryptedDataKey,
        String originalExtInfo,
        @Nullable String updatedMd5,
        @Nullable String updatedContent,
        @Nullable String updatedEncryptedDataKey,
        @Nullable String updateExtInfo) {

    private record Side(String md5, String text, String dataKey, String extInfo) {
        static final Side ABSENT = new Side("", "", "", "");

        static Side of(ConfigVersion version, ConfigEntry entry, @Nullable GrayRule gray, Encryption encryption) {
            return new Side(
                    entry.md5(),
                    encryption.text(version.key(), entry),
                    entry.encryptedDataKey(),
                    VersionRow.extInfo(entry, gray, version.user()));
        }
    }

    /** {@code next} and its rule are those of the following version of the same text, or else the present ones. */
    static VersionDiff of(
            ConfigVersion version, @Nullable ConfigEntry next, @Nullable GrayRule nextRule, Encryption encryption) {
        Side held = Side.of(version, version.entry(), version.gray(), encryption);
        return switch (version.change()) {
            case CREATED -> of(version, Side.ABSENT, held);
            case DELETED -> of(version, held, Side.ABSENT);
            case UPDATED ->
                of(
                        version,
                        held,
                        // Only a plain text can change without a version.
                        next != null && (nextRule != null || next.changedMillis() == version.changedMillis())
                                ? Side.of(version, next, nextRule, encryption)
                                : null);
        };
    }

    private static VersionDiff of(ConfigVersion version, Side before, @Nullable Side after) {
        return new VersionDiff(
                VersionRow.of(version, null),
                before.md5(),
                before.text(),
                before.dataKey(),
                before.extInfo(),
                after == null ? null : after.md5(),
                after == null ? null : after.text(),
                after == null ? null : after.dataKey(),
                after == null ? null : after.extInfo());
    }
}
