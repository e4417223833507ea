package io.registry.server.core.model.naming;

/**
 * Shapes the lists that consumers are shown.
 *
 * @param nearby whether a consumer is shown only its own zone while that is large enough
 * @param minInstances how many instances that can be called a zone needs
 * @param minPercent the share that it needs of the mean weight of the zones that have any
 * @param warmUpSeconds the time in which a new instance reaches its weight; 0 for at once
 */
public record TrafficRule(boolean nearby, int minInstances, int minPercent, int warmUpSeconds) {

    /** The defaults, which change no list. */
    public static final TrafficRule NONE = new TrafficRule(false, 2, 70, 0);

    public boolean changesLists() {
        return nearby || warmUpSeconds > 0;
    }
}
