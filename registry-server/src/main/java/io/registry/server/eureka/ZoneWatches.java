package io.registry.server.eureka;

import io.registry.server.core.service.Viewer;
import io.registry.server.core.service.Zones;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one scope: one for each zone whose consumers ask, while the namespace has a rule with {@code nearby}, and
 * one for all others. A change of rules or zones may move a client to another watch, whose changes do not lead from the
 * client's list, so the watches then restate theirs.
 *
 * <p><b>Threading</b>: any thread.
 */
final class ZoneWatches {

    /** Each watch keeps the scope's instances. The consumers of further zones are shown all. */
    private static final int ZONES_MAX = 16;

    private final Function<Viewer, ScopeWatch> factory;
    private final ScopeWatch whole;
    private final Map<String, ScopeWatch> byZone = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Zones> inForce = new AtomicReference<>();

    ZoneWatches(Function<Viewer, ScopeWatch> factory) {
        this.factory = factory;
        this.whole = factory.apply(Viewer.WHOLE);
    }

    /** Returns the watch for a consumer; {@code zones} is null if no rule asks for them. */
    @SuppressWarnings("ReferenceEquality") // each change of the zones makes a new index
    ScopeWatch of(Viewer viewer, @Nullable Zones zones) {
        if (inForce.get() != zones && inForce.getAndSet(zones) != zones) {
            if (zones == null) {
                byZone.clear();
            }
            all().forEach(ScopeWatch::restate);
        }
        String zone = zones == null ? null : viewer.zone(zones);
        if (zone == null) {
            return whole;
        }
        ScopeWatch known = byZone.get(zone);
        if (known != null) {
            return known;
        }
        return byZone.size() >= ZONES_MAX ? whole : byZone.computeIfAbsent(zone, this::watch);
    }

    private ScopeWatch watch(String zone) {
        ScopeWatch watch = factory.apply(Viewer.of(zone, ""));
        watch.restate();
        return watch;
    }

    Stream<ScopeWatch> all() {
        return Stream.concat(Stream.of(whole), byZone.values().stream());
    }

    /** Drops the idle watches of zones, and returns whether all are idle. */
    boolean sweep() {
        byZone.values().removeIf(ScopeWatch::isIdle);
        return byZone.isEmpty() && whole.isIdle();
    }
}
