package io.registry.server.core.service;

import org.jspecify.annotations.Nullable;

/**
 * Where a consumer is, as far as traffic rules care. Its zone is looked up only for a service that has such a rule, and
 * again when the zones have changed.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class Viewer {

    /** The zone that asks for all instances with their registered weights. */
    public static final String WHOLE_ZONE = "*";

    /** Is shown all instances with their registered weights, whatever the rule. */
    public static final Viewer WHOLE = new Viewer(WHOLE_ZONE, "");

    private record Found(Zones among, @Nullable String zone) {}

    private final String claimed;
    private final String address;
    private volatile @Nullable Found found;

    private Viewer(String claimed, String address) {
        this.claimed = claimed;
        this.address = address;
    }

    /**
     * Returns a consumer.
     *
     * @param claimed the zone that it names; if null or empty, its address decides
     * @param address any text; only an IP address can lie in a zone
     */
    public static Viewer of(@Nullable String claimed, String address) {
        return WHOLE_ZONE.equals(claimed) ? WHOLE : new Viewer(claimed == null ? "" : claimed, address);
    }

    public boolean seesWhole() {
        return claimed.equals(WHOLE_ZONE);
    }

    /** Returns the consumer's zone, or null if it has none or {@link #seesWhole}. */
    @SuppressWarnings("ReferenceEquality") // each change of the zones makes a new index
    public @Nullable String zone(Zones zones) {
        if (!claimed.isEmpty()) {
            return seesWhole() ? null : claimed;
        }
        Found known = found;
        if (known == null || known.among() != zones) {
            known = new Found(zones, zones.at(address));
            found = known;
        }
        return known.zone();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Viewer that && claimed.equals(that.claimed) && address.equals(that.address);
    }

    @Override
    public int hashCode() {
        return claimed.hashCode() * 31 + address.hashCode();
    }

    @Override
    public String toString() {
        return claimed.isEmpty() ? address : claimed;
    }
}
