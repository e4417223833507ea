package io.registry.server.api.config.archives;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.ImportPlan;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an import or a clone would find: its entries by how they relate to those that are stored, and the files that it cannot use.
 * The limits of an archive bound it.
 *
 * @param invalid entries that cannot be stored
 * @param unrecognized files that are no entries, and described entries that have no file
 * @param token makes the import or clone do only what this shows
 * @param syntax null if all texts are well-formed, and for a clone
 * @param warnings the first of each well-formed text; null if there are none, and for a clone
 */
public record ImportPreview(
        List<Name> added,
        List<Changed> changed,
        List<Name> equal,
        List<Invalid> invalid,
        List<String> unrecognized,
        String token,
        SetsByPolicy changeSets,
        ArchiveSyntax.@Nullable Findings syntax,
        @Nullable List<ArchiveSyntax.Malformed> warnings) {

    /** For all changed entries together. Escaped, it stays below the limit of a page. */
    private static final int SHOWN_CHARS_MAX = 2 << 20;

    record Name(String groupName, String dataId) {}

    /**
     * An entry that the archive would change.
     *
     * @param imported the entry after the import; without its text if that is the same, or if there is no more room
     */
    record Changed(String groupName, String dataId, List<String> differences, Imported imported, String storedMd5) {}

    record Imported(@Nullable String content, String type, String desc, String configTags, String appName) {}

    /** How many change sets a write with the token takes. */
    record SetsByPolicy(int skip, int overwrite) {}

    record Invalid(String file, String reason, String fault) {}

    static ImportPreview of(ConfigArchive archive, ConfigOperator configuration, Origin origin) {
        List<Name> added = new ArrayList<>();
        List<Changed> changed = new ArrayList<>();
        List<Name> equal = new ArrayList<>();
        int room = SHOWN_CHARS_MAX;
        ImportPlan plan = ImportPlan.of(archive.entries(), configuration, origin);
        for (ImportPlan.Step step : plan.steps()) {
            ConfigKey key = step.key();
            ConfigEntry before = step.before();
            if (before == null) {
                added.add(new Name(key.group(), key.dataId()));
                continue;
            }
            List<String> differences = step.differences();
            if (differences.isEmpty()) {
                equal.add(new Name(key.group(), key.dataId()));
                continue;
            }
            ConfigEntry after = configuration.preview(origin, key, step.draft(), before);
            boolean shown = differences.contains("content") && after.content().length() <= room;
            room -= shown ? after.content().length() : 0;
            changed.add(new Changed(
                    key.group(),
                    key.dataId(),
                    differences,
                    imported(after, shown ? configuration.encryption().text(key, after) : null),
                    before.md5()));
        }
        return new ImportPreview(
                added,
                changed,
                equal,
                archive.invalid().entrySet().stream()
                        .map(each -> new Invalid(
                                UntrustedText.sanitize(each.getKey()),
                                each.getValue().text(),
                                each.getValue().fault()))
                        .toList(),
                archive.unrecognized().stream().map(UntrustedText::sanitize).toList(),
                plan.token(),
                new SetsByPolicy(plan.sets(false).size(), plan.sets(true).size()),
                null,
                null);
    }

    ImportPreview with(ArchiveSyntax.Result checked) {
        return new ImportPreview(
                added, changed, equal, invalid, unrecognized, token, changeSets, checked.syntax(), checked.warnings());
    }

    private static Imported imported(ConfigEntry entry, @Nullable String text) {
        return new Imported(
                text, entry.type(), entry.description(), String.join(",", entry.tags()), entry.application());
    }
}
