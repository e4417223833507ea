package io.registry.server.mirror.sync;

import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the mirror of one member is doing. Times are in epoch milliseconds.
 *
 * @param links one for each namespace in use, in order
 * @param listing why the other side's list of services cannot be read; null if it can, or is not needed
 * @param refusals at most {@link #REFUSALS_MAX}
 */
public record MirrorStatus(List<Link> links, @Nullable Failure listing, List<Refusal> refusals, Counters counters) {

    static final int REFUSALS_MAX = 1_000;

    static final MirrorStatus NONE = new MirrorStatus(List.of(), null, List.of(), new Counters(0, 0, 0, 0));

    public enum State {
        /** There has been no connection yet. */
        CONNECTING,
        /** Connected, but the other side's lists may be incomplete. Changes are copied. */
        SETTLING,
        /** Connected, and the lists count as complete. */
        CURRENT,
        /** The connection is lost. */
        CUT
    }

    /**
     * The connection for one namespace.
     *
     * @param sinceMillis when the connection was made or lost, or the first attempt began
     * @param server the connected server, or empty
     * @param error why the last attempt to connect failed, or empty
     * @param importedInstances including the retained ones
     * @param retainedInstances imports that the other side does not confirm
     * @param retainedUntilMillis when the last of those is dropped, or 0
     */
    public record Link(
            String namespace,
            State state,
            long sinceMillis,
            String server,
            String error,
            int importedInstances,
            int retainedInstances,
            long retainedUntilMillis,
            int exportedInstances) {}

    /** A failure that lasts. {@code denied} tells a refused login or permission from an outage. */
    public record Failure(boolean denied, String message, long sinceMillis) {}

    public enum Reason {
        /** The receiving side rejects a value or a size. */
        INVALID,
        /** The service is persistent on the receiving side. */
        PERSISTENT,
        /** The user lacks a permission, or is not logged in. */
        DENIED,
        /** A limit of the receiving side is reached, or a message would be too large. */
        LIMIT,
        /** Any other error. */
        FAILED
    }

    /**
     * Something that is not copied.
     *
     * @param instance null if it concerns the service
     * @param export false for an import
     */
    public record Refusal(
            ServiceKey service, @Nullable InstanceKey instance, boolean export, Reason reason, String message) {}

    /**
     * Totals since the start.
     *
     * @param writes registrations and deregistrations sent
     * @param refusedWrites those of them that failed
     * @param lists lists of instances received, as push or response
     */
    public record Counters(long writes, long refusedWrites, long lists, long connections) {}
}
