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
    public static final Viewer WHOLE = new Viewer(WHOLE_ZONE, "", false);

    private record Found(Zones among, @Nullable String zone) {}

    private final String claimed;
    private final String address;
    private final boolean filtersClusters;
    private volatile @Nullable Found found;

    private Viewer(String claimed, String address, boolean filtersClusters) {
        this.claimed = claimed;
        this.address = address;
        this.filtersClusters = filtersClusters;
    }

    /**
     * Returns a consumer that tells the server which clusters it wants.
     *
     * @param claimed the zone that it names; if null or empty, its address decides
     * @param address any text; only an IP address can lie in a zone
     */
    public static Viewer of(@Nullable String claimed, String address) {
        return of(claimed, address, false);
    }

    /** Returns a gRPC client. Nacos's ask for all clusters, and choose among them afterwards. */
    public static Viewer overGrpc(@Nullable String claimed, String address) {
        return of(claimed, address, true);
    }

    /** As {@link #of(String, String)}, for a consumer that possibly {@link #filtersClusters}. */
    public static Viewer of(@Nullable String claimed, String address, boolean filtersClusters) {
        return WHOLE_ZONE.equals(claimed)
                ? WHOLE
                : new Viewer(claimed == null ? "" : claimed, address, filtersClusters);
    }

    /** Returns whether the client may ask for all clusters while its application calls only some of them. */
    boolean filtersClusters() {
        return filtersClusters;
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
        return other instanceof Viewer that
                && claimed.equals(that.claimed)
                && address.equals(that.address)
                && filtersClusters == that.filtersClusters;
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
