package io.registry.server.console;

import io.registry.server.core.push.ListenerOutcome.Refresh;
import io.registry.server.core.push.ListenerState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the listeners of one text have made of it. It travels between members, so the names of its components are fixed.
 *
 * @param grayName empty for the plain text
 * @param states how many listeners have each state; those that none has are left out
 * @param retryingClients the listeners whose Nacos client probably retries this entry or another one
 * @param undecidedClients the other listeners of Nacos clients, which may be retrying unseen
 */
record ListenerOutcomes(String grayName, Map<String, Integer> states, int retryingClients, int undecidedClients) {

    static ListenerOutcomes of(String grayName, ListenerState state, Refresh refresh) {
        return new ListenerOutcomes(
                grayName,
                Map.of(state.externalName(), 1),
                refresh == Refresh.RETRYING ? 1 : 0,
                refresh == Refresh.UNDECIDED ? 1 : 0);
    }

    /** Returns one for each text. */
    static List<ListenerOutcomes> summed(Stream<ListenerOutcomes> parts) {
        return List.copyOf(parts.collect(Collectors.toMap(
                        ListenerOutcomes::grayName, part -> part, ListenerOutcomes::plus, TreeMap::new))
                .values());
    }

    private ListenerOutcomes plus(ListenerOutcomes other) {
        Map<String, Integer> both = new TreeMap<>(states);
        other.states.forEach((state, count) -> both.merge(state, count, Integer::sum));
        return new ListenerOutcomes(
                grayName, both, retryingClients + other.retryingClients, undecidedClients + other.undecidedClients);
    }
}
