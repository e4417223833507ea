package io.registry.server.core.member;

import java.util.ArrayList;
import java.util.List;

/**
 * How many subscribers, on one member or several, have acknowledged a state of a service.
 *
 * @param subscribers the number of subscribers when the wait began
 * @param missingCount how many have not acknowledged; a member without a result counts as one
 * @param missing display names of at most {@link #NAMED_MAX} of them
 */
public record SubscriberAcks(int subscribers, int missingCount, List<String> missing) {

    public static final int NAMED_MAX = 100;

    public SubscriberAcks {
        missing = List.copyOf(missing);
    }

    /** Stands for a member without a result. */
    public static SubscriberAcks unknown(String why) {
        return new SubscriberAcks(0, 1, List.of(why));
    }

    public SubscriberAcks plus(SubscriberAcks other) {
        List<String> both = new ArrayList<>(missing);
        both.addAll(other.missing);
        return new SubscriberAcks(
                subscribers + other.subscribers,
                missingCount + other.missingCount,
                both.subList(0, Math.min(both.size(), NAMED_MAX)));
    }
}
