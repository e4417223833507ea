package io.registry.server.core.model.config;

import java.util.Collections;
import org.pcollections.TreePMap;

/**
 * What a {@link ConfigHistory} knows beyond its versions. A missing update shows in the time of the entry that it wrote,
 * but a missing deletion leaves no trace, so these marks say from when on none is missing.
 *
 * @param lastId the highest id that a version has had
 * @param sinceMillis since when every change has been recorded
 * @param forgotten by namespace, the time of the latest deletion whose version has been dropped
 */
public record HistoryMarks(long lastId, long sinceMillis, TreePMap<String, Long> forgotten) {

    /** The value of {@code sinceMillis} until a change is recorded. */
    static final long NOT_YET = Long.MAX_VALUE;

    public static final HistoryMarks NONE = new HistoryMarks(0, NOT_YET, TreePMap.empty());

    /** Beyond so many, the namespaces share one time. */
    private static final int NAMESPACES_MAX = 1_000;

    /** Returns the time from which on no deletion in a namespace is missing. */
    public long completeSince(String namespace) {
        return Math.max(sinceMillis, forgotten.getOrDefault(namespace, Long.MIN_VALUE));
    }

    HistoryMarks using(long id) {
        return new HistoryMarks(Math.max(lastId, id), sinceMillis, forgotten);
    }

    HistoryMarks recording(long atMillis) {
        return sinceMillis == NOT_YET ? new HistoryMarks(lastId, atMillis, forgotten) : this;
    }

    /** Notes a change that is not recorded: that of a restore, or of a stored log from before the history. */
    public HistoryMarks interrupted() {
        return NONE.using(lastId);
    }

    HistoryMarks forgetting(ConfigVersion version) {
        String namespace = version.key().namespace();
        if (version.change() != ConfigVersion.Change.DELETED
                || version.gray() != null
                || version.atMillis() <= forgotten.getOrDefault(namespace, Long.MIN_VALUE)) {
            return this;
        }
        TreePMap<String, Long> more = forgotten.plus(namespace, version.atMillis());
        return more.size() <= NAMESPACES_MAX
                ? new HistoryMarks(lastId, sinceMillis, more)
                : new HistoryMarks(lastId, Math.max(sinceMillis, Collections.max(more.values())), TreePMap.empty());
    }
}
