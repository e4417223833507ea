package io.registry.server.core.push;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Indexes watched patterns and caches their matching services, once per distinct pattern. An added or removed service
 * is compared only with patterns that share its prefix. A new pattern scans only the key range that it can match.
 *
 * <p><b>Threading</b>: on the loop only.
 *
 * @param <W> a watch
 */
final class WatchedPatterns<W> {

    private final ServiceManager services;
    private final int matchesMax;
    private final Map<String, Watched<W>> byText = new LinkedHashMap<>();

    /** Patterns by their literal prefix. */
    private final TreeMap<String, Set<Watched<W>>> byStart = new TreeMap<>();

    private static final class Watched<W> {
        final FuzzyPattern pattern;
        final Set<W> watches = new LinkedHashSet<>();

        /** At most {@code matchesMax + 1} services; null if they must be recomputed. */
        @Nullable
        Set<ServiceKey> matching;

        Watched(FuzzyPattern pattern) {
            this.pattern = pattern;
        }
    }

    WatchedPatterns(ServiceManager services, int matchesMax) {
        this.services = services;
        this.matchesMax = matchesMax;
    }

    void add(FuzzyPattern pattern, W watch) {
        byText.computeIfAbsent(pattern.text(), text -> {
                    Watched<W> watched = new Watched<>(pattern);
                    byStart.computeIfAbsent(pattern.start(), start -> new LinkedHashSet<>())
                            .add(watched);
                    return watched;
                })
                .watches
                .add(watch);
    }

    void remove(FuzzyPattern pattern, W watch) {
        Watched<W> watched = byText.get(pattern.text());
        if (watched == null || !watched.watches.remove(watch) || !watched.watches.isEmpty()) {
            return;
        }
        byText.remove(pattern.text());
        Set<Watched<W>> alike = byStart.get(pattern.start());
        if (alike != null && alike.remove(watched) && alike.isEmpty()) {
            byStart.remove(pattern.start());
        }
    }

    /** Records an added or removed service and returns the watches that match it. */
    List<W> changed(ServiceKey service, boolean present) {
        List<W> watches = new ArrayList<>();
        for (Watched<W> watched : alike(service)) {
            if (watched.pattern.matches(service)) {
                watches.addAll(watched.watches);
                update(watched, service, present);
            }
        }
        return watches;
    }

    private void update(Watched<W> watched, ServiceKey service, boolean present) {
        Set<ServiceKey> matching = watched.matching;
        if (matching == null) {
            return;
        }
        boolean all = matching.size() <= matchesMax;
        if (present && all) {
            matching.add(service);
        } else if (!present && matching.remove(service) && !all) {
            // The set was truncated, so another service may now belong in it.
            watched.matching = null;
        }
    }

    /** Returns the patterns whose literal prefix matches the service. */
    List<Watched<W>> alike(ServiceKey service) {
        String text = FuzzyPattern.text(service);
        List<Watched<W>> found = new ArrayList<>();
        Map.Entry<String, Set<Watched<W>>> next = byStart.floorEntry(text);
        while (next != null) {
            String start = next.getKey();
            int same = 0;
            while (same < start.length() && same < text.length() && start.charAt(same) == text.charAt(same)) {
                same++;
            }
            if (same == start.length()) {
                found.addAll(next.getValue());
                next = byStart.lowerEntry(start);
            } else {
                next = byStart.floorEntry(text.substring(0, same));
            }
        }
        return found;
    }

    /** Returns at most {@code matchesMax + 1} matching services, sorted. */
    Set<ServiceKey> matching(FuzzyPattern pattern) {
        Watched<W> watched = byText.get(pattern.text());
        Set<ServiceKey> known = watched == null ? null : watched.matching;
        if (known != null) {
            return known;
        }
        Set<ServiceKey> found = find(pattern);
        if (watched != null) {
            watched.matching = found;
        }
        return found;
    }

    private Set<ServiceKey> find(FuzzyPattern pattern) {
        NavigableMap<ServiceKey, ?> range = services.services(pattern.namespace());
        String start = "";
        if (!pattern.group().contains(FuzzyPattern.ANYTHING)) {
            start = FuzzyPattern.start(pattern.name());
            range = services.services(pattern.namespace(), pattern.group())
                    .tailMap(new ServiceKey(pattern.namespace(), pattern.group(), start), true);
        }
        Set<ServiceKey> found = new TreeSet<>();
        for (ServiceKey service : range.keySet()) {
            if (!service.name().startsWith(start) || found.size() > matchesMax) {
                break;
            }
            ServiceView view = pattern.matches(service) ? services.view(service) : null;
            if (view != null && view.hasInstances()) {
                found.add(service);
            }
        }
        return found;
    }
}
