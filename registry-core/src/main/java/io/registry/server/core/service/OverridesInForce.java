package io.registry.server.core.service;

import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.EventBus;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.persistent.PersistentChange;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import org.pcollections.TreePMap;

/**
 * Derives the overrides that a service applies from the stored ones, and reports those that end.
 *
 * <p><b>Threading</b>: on the loop only.
 */
record OverridesInForce(EventBus events, DistroClock clock) {

    /** The leader's clock may be ahead by this much before that is reported as a problem. */
    private static final long SKEW_MILLIS = 5_000;

    /**
     * Returns the overrides in force, with those of the targets brought up to date. The others are not checked for
     * expiry: there may be many, and {@link OverrideWatch} does that.
     */
    TreePMap<OverrideTarget, InstanceOverride> updated(
            ServiceKey key,
            TreePMap<OverrideTarget, InstanceOverride> inForce,
            Collection<OverrideTarget> targets,
            Map<OverrideTarget, InstanceOverride> stored,
            PersistentChange.Cause cause) {
        long wallMillis = clock.wallMillis();
        TreePMap<OverrideTarget, InstanceOverride> updated = inForce;
        for (OverrideTarget target : targets) {
            InstanceOverride before = updated.get(target);
            InstanceOverride now = stored.get(target);
            if (now != null && !now.isExpired(wallMillis)) {
                InstanceOverride left = now.at(wallMillis);
                updated = left.equals(before) ? updated : updated.plus(target, left);
                if (before != null && before.hasExpiredPart(wallMillis) && left.equals(before.at(wallMillis))) {
                    report(key, target, left.enabled() == null ? "expired-enabled" : "expired-weight");
                }
            } else if (before != null) {
                updated = updated.minus(target);
                report(key, target, before.isExpired(wallMillis) ? "expired" : why(target, before, cause));
            }
        }
        return updated;
    }

    private void report(ServiceKey key, OverrideTarget target, String cause) {
        events.publish(new RegistryEvent.OverrideEnded(
                key,
                target.scope().name().toLowerCase(Locale.ROOT),
                target.ip(),
                target.port(),
                target.cluster(),
                cause));
    }

    private String why(OverrideTarget target, InstanceOverride ended, PersistentChange.Cause cause) {
        return switch (cause) {
            case OTHER -> "removed";
            case DELETION -> "service-deleted";
            case OVERRIDES_OVER ->
                target.lifeline() == null || ended.isExpired(clock.wallMillis() + SKEW_MILLIS)
                        ? "expired"
                        : "unregistered";
        };
    }
}
