package io.registry.server.auth;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A tree of permissions by namespace, group and name, so that a check tries only those that may fit. A pattern is filed
 * under its text before the first wildcard.
 */
final class PermissionIndex {

    private final Map<String, PermissionIndex> byName = new HashMap<>();
    private final Map<String, PermissionIndex> byPrefix = new HashMap<>();
    private final BitSet prefixLengths = new BitSet();
    private final List<PermissionPattern> permissions = new ArrayList<>();

    private PermissionIndex() {}

    static PermissionIndex of(List<PermissionPattern> permissions) {
        PermissionIndex root = new PermissionIndex();
        for (PermissionPattern permission : permissions) {
            PermissionIndex node = root;
            for (String name : permission.names()) {
                node = node.child(name);
            }
            node.permissions.add(permission);
        }
        return root;
    }

    private PermissionIndex child(String pattern) {
        int star = pattern.indexOf(Resource.ALL);
        if (star < 0) {
            return byName.computeIfAbsent(pattern, any -> new PermissionIndex());
        }
        prefixLengths.set(star);
        return byPrefix.computeIfAbsent(pattern.substring(0, star), any -> new PermissionIndex());
    }

    boolean allows(Verb verb, Resource resource) {
        return any(names(resource), false, permission -> permission.allows(verb, resource));
    }

    /** Tests the permissions that may concern a part of a resource, whose names may be patterns too. */
    boolean anyWithin(Resource resource, Predicate<PermissionPattern> test) {
        return any(names(resource), true, test);
    }

    /**
     * Returns those of a namespace's keys that may be discovered, in order. It visits only the ranges that the permissions name.
     *
     * @param whole all services or all entries of the namespace
     * @param key makes a key of a group and a name
     */
    <K> SortedSet<K> discoverable(
            Resource whole, SortedSet<K> keys, BiFunction<String, String, K> key, Function<K, Resource> resource) {
        Set<Range> ranges = new HashSet<>();
        anyWithin(whole, permission -> {
            if (permission.allowsPart(Verb.DISCOVER, whole)) {
                ranges.add(
                        Range.of(permission.names().get(1), permission.names().get(2)));
            }
            return false;
        });
        SortedSet<K> found = new TreeSet<>();
        for (Range range : ranges) {
            for (K each : keys.tailSet(key.apply(prefix(range.group()), prefix(range.name())))) {
                Resource named = resource.apply(each);
                if (!Glob.fits(range.group(), named.group()) || !Glob.fits(range.name(), named.service())) {
                    break;
                }
                if (allows(Verb.DISCOVER, named)) {
                    found.add(each);
                }
            }
        }
        return found;
    }

    /** Patterns in which all is open after the first wildcard, so that the keys which fit are consecutive. */
    private record Range(String group, String name) {
        static Range of(String group, String name) {
            return group.contains(Resource.ALL)
                    ? new Range(prefix(group) + Resource.ALL, Resource.ALL)
                    : new Range(group, name.contains(Resource.ALL) ? prefix(name) + Resource.ALL : name);
        }
    }

    private static String prefix(String pattern) {
        int star = pattern.indexOf(Resource.ALL);
        return star < 0 ? pattern : pattern.substring(0, star);
    }

    private static List<String> names(Resource resource) {
        return List.of(resource.namespace(), resource.group(), resource.service());
    }

    private boolean any(List<String> names, boolean patterns, Predicate<PermissionPattern> test) {
        if (names.isEmpty()) {
            return permissions.stream().anyMatch(test);
        }
        String name = names.get(0);
        List<String> rest = names.subList(1, names.size());
        Predicate<@Nullable PermissionIndex> below = child -> child != null && child.any(rest, patterns, test);
        if (patterns && name.contains(Resource.ALL)) {
            return byPrefix.values().stream().anyMatch(below)
                    || byName.values().stream().anyMatch(below);
        }
        for (int length = prefixLengths.previousSetBit(name.length());
                length >= 0;
                length = prefixLengths.previousSetBit(length - 1)) {
            if (below.test(byPrefix.get(name.substring(0, length)))) {
                return true;
            }
        }
        return below.test(byName.get(name));
    }
}
