package io.registry.server.core.persistent;

import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.WriteAction;

/**
 * Versions of what members can store. A member halts at a command that it does not know, so a command may be proposed
 * only when the cluster has committed its {@linkplain PersistentCommand#featureLevel level}. A new cluster begins at the
 * highest; an upgraded one stays at the baseline until the operator finalizes the upgrade.
 *
 * <p>The level is stored as a switch that no route sets.
 */
public final class FeatureLevel {

    /** The level of 2.0.0, from which logs are replayed by its rules. */
    public static final int VERSION_2_0 = 14;

    /** What a member of 2.0.0 cannot read. It becomes the baseline in 2.2.0, and proposers then ask for it no more. */
    public static final int VERSION_2_1 = 15;

    /** The level of the previous release. A cluster that has stored a lower one commits this before its first write. */
    public static final int BASELINE = VERSION_2_0;

    /** The highest level that this server supports. */
    public static final int SUPPORTED = VERSION_2_1;

    private FeatureLevel() {}

    public static boolean isStored(PersistentState state) {
        return state.switches().containsKey(ClusterSwitches.FEATURE_LEVEL);
    }

    /** Returns the committed level, or 0 if there is none yet. */
    public static int of(PersistentState state) {
        return Integer.parseInt(state.switches().getOrDefault(ClusterSwitches.FEATURE_LEVEL, "0"));
    }

    /**
     * Refuses a change before it is proposed, so that the caller knows that nothing was written.
     *
     * @param state a current one; a new cluster that has yet to store its level passes
     */
    public static void require(PersistentState state, int needed, String what) {
        if (!allows(state, needed)) {
            throw Fault.NOT_FINALIZED.error(lacking(what, needed, of(state)));
        }
    }

    /** Returns whether {@link #require} passes. */
    public static boolean allows(PersistentState state, int needed) {
        return !isStored(state) || needed <= Math.max(BASELINE, of(state));
    }

    /** Says that something needs a higher level than the cluster has, and what to do. */
    public static String lacking(String what, int needed, int committed) {
        return what + " needs feature level " + needed + ", and the cluster has level " + committed
                + " (expected: a finalized upgrade; upgrade all members, then run 'registry upgrade finalize')";
    }

    /** A member of 2.0.0 could not stop a release with a longer name, or other letters. This goes in 2.2.0. */
    static int ofGrayName(String name) {
        return name.matches("[\\w.:-]{1,64}") ? BASELINE : VERSION_2_1;
    }

    static int ofAction(WriteAction action) {
        return action == WriteAction.NONE ? BASELINE : VERSION_2_1;
    }

    /** Returns the command that commits a level. */
    public static PersistentCommand commit(int level) {
        return new AdminCommand.SetSwitch(ClusterSwitches.FEATURE_LEVEL, Integer.toString(level));
    }
}
