package io.registry.server.core.model.config;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The gray releases of one configuration entry, as an immutable value.
 *
 * @param all in the order of precedence
 * @param changedMillis when one of them last began, changed or ended. It outlasts them, because clients judge by it
 *     whether an answer is newer than their copy, and a stop takes them back to an older text
 */
public record GrayReleases(List<GrayRelease> all, long changedMillis) {

    /** For each entry. Commands enforce it, so it must never change. */
    public static final int MAX = 10;

    public static final GrayReleases NONE = new GrayReleases(List.of(), 0);

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public @Nullable GrayRelease named(String name) {
        return all.stream().filter(each -> each.name().equals(name)).findFirst().orElse(null);
    }

    public boolean hasText(String md5) {
        return all.stream().anyMatch(each -> each.entry().md5().equals(md5));
    }

    /** Returns whether a release of this name would be one too many. */
    public boolean isFullFor(String name) {
        return all.size() >= MAX && named(name) == null;
    }

    /** Returns the release that a client gets, or null. */
    @Nullable
    GrayRelease pick(ConfigKey key, GrayClient client) {
        for (GrayRelease each : all) {
            if (each.rule().matches(key, client)) {
                return each;
            }
        }
        return null;
    }

    /** Adds a release, or replaces the one of its name. */
    public GrayReleases with(GrayRelease release) {
        return new GrayReleases(
                Stream.concat(others(release.name()), Stream.of(release))
                        .sorted(Comparator.comparing(GrayRelease::rule))
                        .toList(),
                Math.max(changedMillis, release.entry().changedMillis()));
    }

    public GrayReleases without(String name) {
        return new GrayReleases(others(name).toList(), changedMillis);
    }

    public GrayReleases changedAt(long millis) {
        return new GrayReleases(all, millis);
    }

    /** Returns the releases without the time at which another one ended. */
    public GrayReleases portable() {
        return changedAt(
                all.stream().mapToLong(each -> each.entry().changedMillis()).reduce(0, Math::max));
    }

    private Stream<GrayRelease> others(String name) {
        return all.stream().filter(each -> !each.name().equals(name));
    }
}
