package io.registry.server.core.model.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Merges the two versions with which 2.0.0 and earlier releases made a rollback. Their messages begin with marks, which no newer
 * version can have, since callers may not send them. Rewinds in stored logs follow these rules, so <b>they must never change</b>.
 */
public final class TwoWrites {

    public static final String FIRST = "rollback, write 1 of 2";
    public static final String SECOND = "rollback, write 2 of 2";

    /** What is expected of a caller's message that has a mark. */
    public static final String UNMARKED = "another beginning, since this one marks a rollback's writes";

    /** The only property of the text that stands for an absent one. */
    private static final String PLACEHOLDER = "registry-rollback";

    private static final int PLACEHOLDER_MAX = 64;

    private TwoWrites() {}

    public static boolean isMarked(String message) {
        return message.startsWith(FIRST) || message.startsWith(SECOND);
    }

    private static boolean isPlaceholder(ConfigEntry entry) {
        return entry.content().length() <= PLACEHOLDER_MAX && entry.text().contains(PLACEHOLDER);
    }

    /** See {@link ConfigHistory#changes}. */
    static List<ConfigVersion> joined(Collection<ConfigVersion> oldestFirst, @Nullable ConfigEntry present) {
        List<ConfigVersion> changes = new ArrayList<>();
        // The writes of the latest change of each text.
        Map<String, List<ConfigVersion>> latest = new HashMap<>();
        for (ConfigVersion version : oldestFirst) {
            List<ConfigVersion> writes = latest.computeIfAbsent(version.grayName(), name -> new ArrayList<>());
            if (!writes.isEmpty() && !continues(writes.get(writes.size() - 1), version)) {
                changes.add(join(writes, version.entry()));
                writes.clear();
            }
            writes.add(version);
        }
        latest.values().forEach(writes -> changes.add(join(writes, present)));
        changes.sort(Comparator.comparingLong(ConfigVersion::id).reversed());
        // If the version of its first write is gone, what a change has replaced is unknown.
        oldestFirst.stream()
                .filter(version -> version.gray() == null)
                .findFirst()
                .filter(oldest -> oldest.message().startsWith(SECOND))
                .ifPresent(oldest -> changes.removeIf(change -> change.id() == oldest.id()));
        return changes;
    }

    /**
     * An interrupted rollback can be finished by another, and no change counts as one that replaced a placeholder. A change
     * set has no mark as a first write if it writes some of its entries only once.
     */
    private static boolean continues(ConfigVersion previous, ConfigVersion version) {
        if (previous.message().startsWith(FIRST)) {
            return isMarked(version.message()) || isPlaceholder(version.entry());
        }
        return previous.changeSet() != null
                && version.gray() == null
                && version.change() != ConfigVersion.Change.CREATED
                && (version.message().startsWith(SECOND) || isPlaceholder(version.entry()));
    }

    /** {@code after} is the entry that the writes have left, if nothing has changed it without a version. */
    private static ConfigVersion join(List<ConfigVersion> writes, @Nullable ConfigEntry after) {
        ConfigVersion first = writes.get(0);
        ConfigVersion last = writes.get(writes.size() - 1);
        boolean deleted = last.change() == ConfigVersion.Change.DELETED;
        boolean created = !deleted && writes.size() > 1 && first.change() == ConfigVersion.Change.CREATED;
        return new ConfigVersion(
                first.id(),
                first.key(),
                deleted ? last.change() : first.change(),
                created && after != null && after.changedMillis() == last.changedMillis() ? after : first.entry(),
                last.user(),
                last.address(),
                last.atMillis(),
                last.message().startsWith(SECOND)
                        ? last.message().substring(Math.min(last.message().length(), SECOND.length() + 2))
                        : last.message(),
                first.gray(),
                first.changeSet(),
                last.action());
    }
}
