package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.server.codec.Deflated;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.model.naming.Sickness;
import org.jspecify.annotations.Nullable;

/**
 * The instances of one service, revision and filter. Their JSON is joined or compressed on first use and shared by all responses and
 * pushes.
 *
 * <p><b>Threading</b>: any thread. Concurrent first readers may each join the same bytes, so they must be few.
 */
public final class ServicePayload {

    private static final byte[] NOTHING = new byte[0];

    private final InstanceSnapshot snapshot;
    private final long length;
    private final boolean reachProtectionThreshold;
    private final boolean keepsSick;
    private final boolean emptyOnPurpose;
    private volatile byte @Nullable [] joined;
    private volatile @Nullable Deflated deflated;
    private volatile boolean incompressible;

    ServicePayload(
            InstanceSnapshot snapshot, boolean reachProtectionThreshold, boolean keepsSick, boolean emptyOnPurpose) {
        this.keepsSick = keepsSick;
        this.snapshot = snapshot;
        this.reachProtectionThreshold = reachProtectionThreshold;
        this.emptyOnPurpose = emptyOnPurpose;
        long total = Math.max(0, snapshot.instances().size() - 1);
        for (InstanceBytes instance : snapshot.instances()) {
            total += instance.json().length;
        }
        this.length = total;
    }

    public long revision() {
        return snapshot.revision();
    }

    public InstanceSnapshot snapshot() {
        return snapshot;
    }

    public int count() {
        return snapshot.instances().size();
    }

    /** Returns how many bytes {@link #hosts} has, without joining them. */
    public long length() {
        return length;
    }

    /**
     * Returns comma-separated JSON objects in UTF-8, without brackets. The array is shared and must not be modified.
     */
    public byte[] hosts() {
        byte[] made = joined;
        if (made == null) {
            made = join();
            joined = made;
        }
        return made;
    }

    /** Returns the compressed {@link #hosts}, or null where that does not pay. The joined bytes are not kept for it. */
    public @Nullable Deflated deflated() {
        Deflated made = deflated;
        if (made == null && length >= Deflated.PLAIN_BYTES_MIN && !incompressible) {
            byte[] plain = joined;
            made = Deflated.of(plain == null ? join() : plain).orElse(null);
            deflated = made;
            incompressible = made == null;
        }
        return made;
    }

    /** Returns whether the plain or the compressed bytes exist already. */
    public boolean isEncoded(boolean compressed) {
        return compressed && !incompressible ? deflated != null : joined != null;
    }

    /** Returns whether so few instances are healthy that all are reported as healthy. */
    public boolean reachProtectionThreshold() {
        return reachProtectionThreshold;
    }

    /** Returns whether its instances with a {@link Sickness} are listed as healthy, because no other one serves. */
    public boolean keepsSick() {
        return keepsSick;
    }

    /** Returns whether this list presents an instance of its view as healthy. */
    public boolean showsHealthy(Instance shown) {
        return shown.healthy() || reachProtectionThreshold || (keepsSick && Sickness.of(shown) != null);
    }

    /** Returns whether the list is empty because instances were deregistered or disabled, rather than lost. */
    public boolean emptyOnPurpose() {
        return emptyOnPurpose;
    }

    private byte[] join() {
        if (snapshot.instances().isEmpty()) {
            return NOTHING;
        }
        if (snapshot.instances().size() == 1) {
            return snapshot.instances().get(0).json();
        }
        byte[] hosts = new byte[Math.toIntExact(length)];
        int at = 0;
        for (InstanceBytes instance : snapshot.instances()) {
            if (at > 0) {
                hosts[at++] = ',';
            }
            byte[] json = instance.json();
            System.arraycopy(json, 0, hosts, at, json.length);
            at += json.length;
        }
        return hosts;
    }
}
