package io.registry.server.core.model.config;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The gray releases of all configuration entries, as an immutable value.
 *
 * @param byEntry also has entries whose releases have ended since their last change
 * @param size the number of releases
 */
public record GrayIndex(TreePMap<ConfigKey, GrayReleases> byEntry, int size) {

    public static final GrayIndex EMPTY = new GrayIndex(TreePMap.empty(), 0);

    public GrayReleases of(ConfigKey key) {
        return byEntry.getOrDefault(key, GrayReleases.NONE);
    }

    /** Returns the releases of a namespace, by entry and then by precedence. */
    public List<Map.Entry<ConfigKey, GrayRelease>> within(String namespace) {
        return flat(ConfigKey.within(namespace, byEntry)).toList();
    }

    public Stream<Map.Entry<ConfigKey, GrayRelease>> all() {
        return flat(byEntry);
    }

    private static Stream<Map.Entry<ConfigKey, GrayRelease>> flat(Map<ConfigKey, GrayReleases> map) {
        return map.entrySet().stream()
                .flatMap(each -> each.getValue().all().stream().map(release -> Map.entry(each.getKey(), release)));
    }

    public GrayIndex with(ConfigKey key, GrayReleases releases) {
        return new GrayIndex(
                releases.equals(GrayReleases.NONE) ? byEntry.minus(key) : byEntry.plus(key, releases),
                size + releases.all().size() - of(key).all().size());
    }

    public GrayIndex portable() {
        GrayIndex portable = EMPTY;
        for (Map.Entry<ConfigKey, GrayReleases> each : byEntry.entrySet()) {
            portable = portable.with(each.getKey(), each.getValue().portable());
        }
        return portable;
    }
}
