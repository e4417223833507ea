package io.registry.server.core.persistent;

import java.util.List;

/**
 * The stored switches that describe one cluster and not its data. No route sets or lists them, backups omit them, and a
 * restore neither counts nor changes them.
 */
public final class ClusterSwitches {

    /** Holds the {@link FeatureLevel}. */
    static final String FEATURE_LEVEL = "featureLevel";

    /** Holds the cluster's id. */
    public static final String CLUSTER_ID = "clusterId";

    /** Names the latest {@link ConfigCommand.PurgeHistory}. When it changes, each member erases its earlier log. */
    public static final String LAST_PURGE = "lastPurge";

    /** Holds how far in the history each target of notifications has got. */
    public static final String NOTIFY_CURSORS = "notifyCursors";

    /** Holds the problems whose start each target of notifications has been sent. */
    public static final String NOTIFY_PROBLEMS = "notifyProblems";

    /** Names the file of the latest restore, and says whether that restore has finished. */
    public static final String LAST_RESTORE = "lastRestore";

    static final List<String> ALL =
            List.of(FEATURE_LEVEL, CLUSTER_ID, LAST_PURGE, NOTIFY_CURSORS, NOTIFY_PROBLEMS, LAST_RESTORE);

    private ClusterSwitches() {}

    public static boolean contains(String entry) {
        return ALL.contains(entry);
    }
}
