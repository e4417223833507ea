package io.registry.server.core.model.config;

/**
 * The rules by which a command dates and drops versions. They travel in the command, so that members of different
 * releases, and a replay of the log, come to the same history.
 */
public enum HistoryRules {

    /** All namespaces draw on one pool, and a version is never dated before the one that it follows. */
    LEVEL_3,

    /**
     * Each namespace has its {@linkplain HistoryShares shares}. A version keeps the time of its write, so that a
     * {@code Rewind} can tell a clock that was ahead.
     */
    LEVEL_5,

    /**
     * Dubbo's generated entries and deleted entries have shares of their own, and are evicted first beyond a part of the
     * history. The names that {@code Dubbo} takes for generated belong to these rules.
     */
    LEVEL_12,

    /** The oldest deletions are evicted before the latest, unless one namespace has deleted very much or very little. */
    LEVEL_13;

    /** The rules of new commands. The others remain for those in stored logs. */
    public static final HistoryRules CURRENT = LEVEL_13;

    public boolean isAtLeast(HistoryRules other) {
        return compareTo(other) >= 0;
    }
}
