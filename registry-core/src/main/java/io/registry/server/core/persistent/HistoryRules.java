package io.registry.server.core.persistent;

/**
 * The rules by which a command dates and drops versions. They travel in the command, so that members of different
 * releases, and a replay of the log, come to the same history.
 */
public enum HistoryRules {

    /** All namespaces draw on one pool, and a version is never dated before the one that it follows. */
    LEVEL_3(FeatureLevel.HISTORY),

    /**
     * Each namespace has its {@linkplain HistoryShares shares}. A version keeps the time of its stamp, so that a
     * {@link Rewind} can tell a clock that was ahead.
     */
    LEVEL_5(FeatureLevel.HISTORY_SHARES);

    private final int featureLevel;

    HistoryRules(int featureLevel) {
        this.featureLevel = featureLevel;
    }

    /** Returns the latest rules that all members of a log know. */
    public static HistoryRules of(PersistentLog log) {
        return log.featureLevel() >= LEVEL_5.featureLevel ? LEVEL_5 : LEVEL_3;
    }

    int featureLevel() {
        return featureLevel;
    }
}
