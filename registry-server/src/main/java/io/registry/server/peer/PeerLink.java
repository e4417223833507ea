package io.registry.server.peer;

/**
 * A two-way transport for frames. Each frame arrives once and in order, or the link closes.
 *
 * <p><b>Threading</b>: on the peer thread.
 */
public interface PeerLink {

    /** Sends or buffers a frame. Drops it if the link is closed. */
    void send(byte[] frame);

    /** Returns whether the send buffer has room. If not, {@link Listener#ready} is called when it does. */
    boolean isReady();

    /** Requests one more frame; the first needs no request. Without demand the sender gets backpressure. */
    void next();

    /** Receives a link's events on the peer thread, never re-entrantly. */
    interface Listener {

        /** Receives a frame. The listener owns the array. */
        void frame(byte[] frame);

        /** The send buffer has room again. */
        void ready();

        /**
         * The link was closed other than by its owner. This is the last event.
         *
         * @param cause untrusted, since it may come from the peer
         */
        void ended(String cause);
    }
}
