package io.registry.server.console;

import com.google.common.collect.Comparators;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import io.registry.server.http.AddressSearch;
import io.registry.server.http.SearchTerms;
import io.registry.server.net.ip.Spellings;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A page of the addresses that have instances. It has no total, since only their services tell which ones a user may see.
 *
 * @param next what to pass as {@code after} for the next page; null on the last
 */
record Hosts(List<Row> hosts, @Nullable String next) {

    /** Puts 10.0.0.9 before 10.0.0.10, and an exact match of a search first. */
    private static final Comparator<String> SHORTEST_FIRST =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    /** {@code service} is the first of those that have instances there. */
    record Row(String ip, int instances, int serving, ServiceName service) {
        private Row plus(Row other) {
            return new Row(ip, instances + other.instances, serving + other.serving, service);
        }
    }

    /** Visits the services of the first hosts that may fit, and of more if those do not fill the page. */
    static Hosts find(
            ServiceManager services, Predicate<ServiceKey> visible, SearchTerms search, String after, int size) {
        AddressSearch wanted = new AddressSearch(search);
        for (int tried = size + 1; ; tried *= 8) {
            // The key of an IPv6 address does not show how it was spelled.
            List<String> first = services.hosts().keys().stream()
                    .filter(host -> SHORTEST_FIRST.compare(host, after) > 0
                            && (host.contains(":") || wanted.match(host, 0, host)))
                    .collect(Comparators.least(tried, SHORTEST_FIRST));
            String last = first.size() < tried ? null : first.get(tried - 1);
            Predicate<String> inRange = host -> SHORTEST_FIRST.compare(host, after) > 0
                    && (last == null || SHORTEST_FIRST.compare(host, last) <= 0);
            Hosts page = among(services, services.hosts().mayList(first), visible, wanted, inRange, size);
            if (page.next() != null || last == null) {
                return page;
            }
        }
    }

    private static Hosts among(
            ServiceManager services,
            Set<ServiceKey> keys,
            Predicate<ServiceKey> visible,
            AddressSearch wanted,
            Predicate<String> inRange,
            int size) {
        NavigableMap<String, Row> found = new TreeMap<>(SHORTEST_FIRST);
        boolean more = false;
        for (ServiceKey key : new TreeSet<>(keys)) {
            if (!visible.test(key)) {
                continue;
            }
            ServiceName service = ServiceName.of(key);
            for (Instance instance : services.viewOrAbsent(key).instances()) {
                String ip = instance.ip();
                String host = Spellings.key(ip);
                if (inRange.test(host) && wanted.match(ip, 0, ip)) {
                    found.merge(host, new Row(ip, 1, ServiceView.takesTraffic(instance) ? 1 : 0, service), Row::plus);
                    if (found.size() > size) {
                        found.pollLastEntry();
                        more = true;
                    }
                }
            }
        }
        return new Hosts(List.copyOf(found.values()), more ? found.lastKey() : null);
    }
}
