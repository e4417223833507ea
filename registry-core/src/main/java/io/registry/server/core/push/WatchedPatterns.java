package io.registry.server.core.push;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Indexes watched patterns and caches their matching keys, once per distinct pattern. An added or removed key
 * is compared only with patterns that share its prefix. A new pattern scans only the key range that it can match.
 *
 * <p><b>Threading</b>: on the loop only.
 *
 * @param <K> the key of a service or configuration entry
 * @param <W> a watch
 */
final class WatchedPatterns<K extends Comparable<K>, W> {

    private final FuzzyCatalog<K> catalog;
    private final int matchesMax;
    private final Map<String, Watched<K, W>> byText = new LinkedHashMap<>();

    /** Patterns by their literal prefix. */
    private final TreeMap<String, Set<Watched<K, W>>> byStart = new TreeMap<>();

    private static final class Watched<K, W> {
        final FuzzyPattern pattern;
        final Set<W> watches = new LinkedHashSet<>();

        /** At most {@code matchesMax + 1} keys; null if they must be recomputed. */
        @Nullable
        Set<K> matching;

        Watched(FuzzyPattern pattern) {
            this.pattern = pattern;
        }
    }

    WatchedPatterns(FuzzyCatalog<K> catalog, int matchesMax) {
        this.catalog = catalog;
        this.matchesMax = matchesMax;
    }

    void add(FuzzyPattern pattern, W watch) {
        byText.computeIfAbsent(pattern.text(), text -> {
                    Watched<K, W> watched = new Watched<>(pattern);
                    byStart.computeIfAbsent(pattern.start(), start -> new LinkedHashSet<>())
                            .add(watched);
                    return watched;
                })
                .watches
                .add(watch);
    }

    void remove(FuzzyPattern pattern, W watch) {
        Watched<K, W> watched = byText.get(pattern.text());
        if (watched == null || !watched.watches.remove(watch) || !watched.watches.isEmpty()) {
            return;
        }
        byText.remove(pattern.text());
        Set<Watched<K, W>> alike = byStart.get(pattern.start());
        if (alike != null && alike.remove(watched) && alike.isEmpty()) {
            byStart.remove(pattern.start());
        }
    }

    /** Records an added or removed key and returns the watches that match it. */
    List<W> changed(K key, boolean present) {
        List<W> watches = new ArrayList<>();
        for (Watched<K, W> watched : alike(key)) {
            if (watched.pattern.matches(catalog.name(key))) {
                watches.addAll(watched.watches);
                update(watched, key, present);
            }
        }
        return watches;
    }

    private void update(Watched<K, W> watched, K key, boolean present) {
        Set<K> matching = watched.matching;
        if (matching == null) {
            return;
        }
        boolean all = matching.size() <= matchesMax;
        if (present && all) {
            matching.add(key);
        } else if (!present && matching.remove(key) && !all) {
            // The set was truncated, so another key may now belong in it.
            watched.matching = null;
        }
    }

    /** Returns the patterns whose literal prefix matches the key. */
    List<Watched<K, W>> alike(K key) {
        String text = FuzzyPattern.text(catalog.name(key));
        List<Watched<K, W>> found = new ArrayList<>();
        Map.Entry<String, Set<Watched<K, W>>> next = byStart.floorEntry(text);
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

    /** Returns at most {@code matchesMax + 1} matching keys, sorted. */
    Set<K> matching(FuzzyPattern pattern) {
        Watched<K, W> watched = byText.get(pattern.text());
        Set<K> known = watched == null ? null : watched.matching;
        if (known != null) {
            return known;
        }
        Set<K> found = find(pattern);
        if (watched != null) {
            watched.matching = found;
        }
        return found;
    }

    private Set<K> find(FuzzyPattern pattern) {
        return catalog.candidates(pattern)
                .filter(key -> pattern.matches(catalog.name(key)) && catalog.exists(key))
                .limit(matchesMax + 1L)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
