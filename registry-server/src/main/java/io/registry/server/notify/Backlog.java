package io.registry.server.notify;

import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.config.ChangeSetMark;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stretch of the history after a cursor, as one target sees it.
 *
 * @param first the first of the changes that the target wants; no more than a chat message lists
 * @param count all the changes that it wants; for a chat, a change set is one
 * @param restored the versions that were left out because a restore or an import added them
 * @param lastId where the stretch ends
 * @param afterGap whether versions are missing in or before the stretch
 */
record Backlog(List<Notice.Change> first, int count, int restored, long lastId, boolean afterGap) {

    /** How much older than its commit a change can be dated, by a slow write or a slow clock. */
    private static final long DATED_EARLY_MAX = 60_000;

    /** Reads up to the last of {@code countMax} wanted changes; with 0, up to just before the first. */
    static Backlog read(ConfigHistory history, Cursor cursor, Target target, int countMax) {
        List<Notice.Change> first = new ArrayList<>();
        int count = 0;
        int restored = 0;
        long lastId = cursor.lastId();
        boolean gap = cursor.afterGap();
        ChangeSetMark open = null;
        for (ConfigVersion version : history.after(lastId)) {
            boolean isRestored = isRestored(version, history, cursor);
            String ending = promoted(version, history.version(version.id() + 1));
            // A chat is told of a promotion once, with its second half.
            boolean wanted = !isRestored
                    && wants(target, version.key())
                    && (ending.isEmpty() || !target.format().isChat());
            if (wanted && countMax == 0) {
                return new Backlog(first, count, restored, lastId, gap);
            }
            // A backup has gaps of its own.
            gap |= !isRestored && version.id() != lastId + 1;
            lastId = version.id();
            restored += isRestored ? 1 : 0;
            if (wanted && open != null && open.equals(version.changeSet())) {
                if (count == first.size()) {
                    first.set(count - 1, first.get(count - 1).plus(version));
                }
            } else if (wanted) {
                open = target.format().isChat() ? version.changeSet() : null;
                if (first.size() < ChatText.NOTICES_MAX) {
                    String promoted = promoted(history.version(version.id() - 1), version);
                    first.add(new Notice.Change(version, ending.isEmpty() ? promoted : ending));
                }
                if (++count == countMax) {
                    return new Backlog(first, count, restored, lastId, gap);
                }
            }
        }
        return new Backlog(first, count, restored, history.lastId(), gap || lastId < history.lastId());
    }

    /**
     * A restored version is older than its place in the history allows. So is a change through a member whose clock is
     * slow, but only a restore or an import also makes the history's complete record begin after it.
     */
    private static boolean isRestored(ConfigVersion version, ConfigHistory history, Cursor cursor) {
        return version.atMillis() < cursor.sinceMillis() - DATED_EARLY_MAX
                && version.atMillis() < history.marks().sinceMillis();
    }

    /**
     * Returns the gray release that two versions promote; empty if they are no promotion. No other write both ends a
     * release and gives its entry a plain text.
     */
    private static String promoted(@Nullable ConfigVersion end, @Nullable ConfigVersion next) {
        return end != null
                        && next != null
                        && end.gray() != null
                        && end.change() == ConfigVersion.Change.DELETED
                        && next.gray() == null
                        && next.change() != ConfigVersion.Change.DELETED
                        && next.key().equals(end.key())
                        && next.atMillis() == end.atMillis()
                ? end.grayName()
                : "";
    }

    private static boolean wants(Target target, ConfigKey key) {
        return target.wants(Target.Events.CONFIG, key.namespace(), key.group(), key.dataId())
                && !Dubbo.isGenerated(key.group(), key.dataId());
    }
}
