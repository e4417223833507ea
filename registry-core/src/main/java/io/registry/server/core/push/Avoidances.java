package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.api.select.Avoided;
import io.registry.distro.model.ClientId;
import io.registry.server.core.model.Fault;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What this member's consumers say they avoid. It is only shown to operators, and changes no list. A report is charged to
 * the memory of its client's subscriptions, and ends with its connection. Its addresses are a client's text, which a
 * reader must compare with the service's list: that may not have them yet, or no longer.
 *
 * <p><b>Threading</b>: on the loop.
 */
public final class Avoidances {

    /** Estimated size of an avoided address and its count, excluding the text. */
    private static final long AVOIDED_BYTES = 256;

    private final SubscriptionBytes bytes;
    private final Map<ClientId, Map<ServiceKey, List<Avoided>>> reports = new HashMap<>();
    private final Map<ServiceKey, Map<Avoided, Integer>> counts = new LinkedHashMap<>();

    Avoidances(SubscriptionBytes bytes) {
        this.bytes = bytes;
    }

    /** Replaces a client's report on a service. Throws and changes nothing if it is invalid or over a limit. */
    void put(Subscriber client, ServiceKey service, List<Avoided> avoided) {
        long addresses = avoided.stream().map(Avoided::address).distinct().count();
        if (addresses < avoided.size()) {
            throw Fault.BAD_PARAMETER.error(
                    "avoided: " + avoided.size() + " entries for " + addresses + " addresses (expected: one for each)",
                    "avoided");
        }
        List<Avoided> before = reports.getOrDefault(client.client, Map.of()).getOrDefault(service, List.of());
        long more = size(service, avoided) - size(service, before);
        bytes.check(client, more);
        bytes.add(client, more);
        count(service, avoided, 1);
        count(service, before, -1);
        Map<ServiceKey, List<Avoided>> own = reports.computeIfAbsent(client.client, any -> new HashMap<>());
        own.compute(service, (any, replaced) -> avoided.isEmpty() ? null : avoided);
        reports.remove(client.client, Map.of());
    }

    boolean hasReport(ClientId client, ServiceKey service) {
        return reports.getOrDefault(client, Map.of()).containsKey(service);
    }

    /** The client's memory is released as a whole. */
    void gone(ClientId client) {
        Map<ServiceKey, List<Avoided>> own = reports.remove(client);
        if (own != null) {
            own.forEach((service, avoided) -> count(service, avoided, -1));
        }
    }

    private static long size(ServiceKey service, List<Avoided> avoided) {
        return avoided.isEmpty()
                ? 0
                : SubscriptionBytes.of(service, "")
                        + avoided.stream()
                                .mapToLong(each ->
                                        AVOIDED_BYTES + 2L * each.address().length())
                                .sum();
    }

    private void count(ServiceKey service, List<Avoided> avoided, int change) {
        Map<Avoided, Integer> known = counts.computeIfAbsent(service, any -> new LinkedHashMap<>());
        avoided.forEach(each -> known.merge(each, change, (one, other) -> one + other == 0 ? null : one + other));
        counts.remove(service, Map.of());
    }

    /** Returns how many consumers report each finding, by service. The result changes with later turns. */
    public Map<ServiceKey, Map<Avoided, Integer>> counts() {
        return Collections.unmodifiableMap(counts);
    }
}
