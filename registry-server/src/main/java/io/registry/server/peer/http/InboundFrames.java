package io.registry.server.peer.http;

import io.registry.server.peer.PeerLink;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Buffers received frames until the listener requests them. The first needs no request. Not thread-safe. */
final class InboundFrames {

    private final Queue<byte[]> frames = new ArrayDeque<>();
    private int wanted = 1;
    private boolean delivering;

    void addAll(List<byte[]> more) {
        frames.addAll(more);
    }

    /** Requests one more frame. */
    void request() {
        wanted++;
    }

    /**
     * Delivers the requested frames, including those requested during delivery.
     *
     * @return false for a re-entrant call, which leaves the work to the outer one
     */
    boolean deliver(PeerLink.Listener to) {
        if (delivering) {
            return false;
        }
        delivering = true;
        try {
            byte[] frame = next();
            while (frame != null) {
                wanted--;
                to.frame(frame);
                frame = next();
            }
        } finally {
            delivering = false;
        }
        return true;
    }

    private byte @Nullable [] next() {
        return wanted > 0 ? frames.poll() : null;
    }

    /** Returns whether the listener has received all frames and requested another. */
    boolean isDrained() {
        return frames.isEmpty() && wanted > 0;
    }

    void clear() {
        frames.clear();
    }
}
