package io.registry.server.api.config.history;

import io.registry.server.core.config.HistoryOperator;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.persistent.Rewind;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.PageBody;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What taking a namespace back would do, or has done.
 *
 * @param complete whether the result is certainly the namespace of that time
 * @param deletionsKnown false if an entry of that time may have been deleted without a trace
 * @param unknownCount the entries whose state at that time is no longer known; they stay as they are
 * @param grayCount the gray releases that stay in force; left out if there are none
 * @param changeSetId only after a rewind that has changed something: the id with which it is undone
 * @param warning only after a rewind: why an application may keep its values
 * @param entries only in a preview; the unknown ones come first
 */
record RewindReport(
        String namespaceId,
        long atMillis,
        String token,
        boolean complete,
        boolean deletionsKnown,
        long restoreCount,
        long changeCount,
        long deleteCount,
        long unknownCount,
        @Nullable Long grayCount,
        @Nullable String changeSetId,
        @Nullable String warning,
        @Nullable String fault,
        @Nullable Page<RewindEntry> entries) {

    /**
     * One entry.
     *
     * @param action restore, change, delete or unknown
     * @param nid the version that will be stored
     * @param md5 of that version's text
     * @param currentMd5 of the text that will be replaced or deleted
     */
    record RewindEntry(
            String groupName,
            String dataId,
            String action,
            @Nullable String nid,
            @Nullable String md5,
            @Nullable String currentMd5) {

        static RewindEntry of(Rewind.Step step) {
            ConfigVersion version = step.version();
            ConfigEntry current = step.current();
            return new RewindEntry(
                    step.key().group(),
                    step.key().dataId(),
                    step.action().name().toLowerCase(Locale.ROOT),
                    version == null ? null : Long.toString(version.id()),
                    version == null ? null : version.entry().md5(),
                    current == null ? null : current.md5());
        }

        static RewindEntry unknown(ConfigKey key) {
            return new RewindEntry(key.group(), key.dataId(), "unknown", null, null, null);
        }
    }

    static RewindReport preview(Rewind plan, long grayCount, Paging paging) {
        List<RewindEntry> rows = Stream.concat(
                        plan.incomplete().stream().map(RewindEntry::unknown),
                        plan.steps().stream().map(RewindEntry::of))
                .toList();
        return of(plan, grayCount, null, null, PageBody.rows(paging.of(rows), row -> row));
    }

    static RewindReport done(HistoryOperator.Rewound done, long grayCount, Fault.@Nullable Note warning) {
        return of(done.plan(), grayCount, done.changeSetId(), warning, null);
    }

    private static RewindReport of(
            Rewind plan,
            long grayCount,
            @Nullable String changeSetId,
            Fault.@Nullable Note warning,
            @Nullable Page<RewindEntry> entries) {
        return new RewindReport(
                plan.namespace(),
                plan.atMillis(),
                plan.token(),
                plan.isComplete(),
                plan.deletionsKnown(),
                count(plan, Rewind.Action.RESTORE),
                count(plan, Rewind.Action.CHANGE),
                count(plan, Rewind.Action.DELETE),
                plan.incomplete().size(),
                grayCount == 0 ? null : grayCount,
                changeSetId,
                warning == null ? null : warning.text(),
                warning == null ? null : warning.fault(),
                entries);
    }

    private static long count(Rewind plan, Rewind.Action action) {
        return plan.steps().stream().filter(step -> step.action() == action).count();
    }
}
