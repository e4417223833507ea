package io.registry.client.redo;

import io.registry.client.grpc.GrpcConnection;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.NamingFuzzyWatchRequest;
import io.registry.proto.payload.RequestPayload;
import java.util.Set;
import java.util.TreeSet;

/**
 * The watch of one pattern and its known matches.
 *
 * <p><b>Threading</b>: for the client loop.
 */
public final class WatchEntry extends RedoEntry {

    private final String namespace;
    private final String pattern;
    private final Set<String> known = new TreeSet<>();
    private volatile boolean watching;
    private boolean initialized;

    /**
     * Creates an entry that is inactive until {@link #begin}.
     *
     * @param pattern {@code namespace>>group pattern>>service pattern}
     */
    public WatchEntry(String namespace, String pattern) {
        this.namespace = namespace;
        this.pattern = pattern;
    }

    /** Returns the known matches as {@code namespace@@group@@name}. The caller updates this set. */
    public Set<String> known() {
        return known;
    }

    /** Returns whether the first list is complete. */
    public boolean initialized() {
        return initialized;
    }

    public void markInitialized() {
        initialized = true;
    }

    public void end() {
        watching = false;
    }

    /** Activates the watch with no known matches. */
    public void begin() {
        watching = true;
        initialized = false;
        known.clear();
    }

    @Override
    public String subject() {
        return "watch " + pattern;
    }

    @Override
    int order() {
        return 2;
    }

    @Override
    public boolean isWantedBy(Object owner) {
        return watching;
    }

    @Override
    boolean unwanted() {
        return !watching;
    }

    @Override
    RequestPayload request() {
        return new NamingFuzzyWatchRequest(
                namespace,
                pattern,
                Set.copyOf(known),
                watching ? NamingFuzzyWatchRequest.WATCH : NamingFuzzyWatchRequest.CANCEL_WATCH,
                !initialized);
    }

    @Override
    void accepted(GrpcConnection connection, Envelope answer) {
        // The matches arrive on the stream.
    }

    /** Never reverts, because other callers may share the watch. */
    @Override
    boolean revert() {
        return false;
    }
}
