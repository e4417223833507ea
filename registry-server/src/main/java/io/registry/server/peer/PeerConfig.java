package io.registry.server.peer;

import io.registry.distro.model.NodeId;
import io.registry.server.net.PeerSecret;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * Settings of the streams between members.
 *
 * @param listen the address of the cluster port, if the transport has one; port 0 picks a free port
 */
public record PeerConfig(
        NodeId self, long incarnation, PeerSecret secret, InetSocketAddress listen, Versions versions, Limits limits) {

    /** The supported versions of {@code distro.proto}, inclusive. Two members use the newest common one. */
    public record Versions(int min, int max) {

        public static final Versions CURRENT = new Versions(1, 1);

        public Versions {
            if (min < 1 || max < min) {
                throw new IllegalArgumentException(
                        "versions: " + min + ".." + max + " (expected: the older first, from 1)");
            }
        }
    }

    /**
     * Resource limits and timeouts.
     *
     * @param sockets connections to the cluster port; over HTTP, unauthenticated streams
     * @param handshake the authentication timeout; a caller waits twice as long
     * @param messagesMax queued messages per peer; further ones are dropped
     * @param callsMax calls in flight per peer and direction
     * @param retryMin the initial reconnect backoff
     * @param retryMax the maximum reconnect backoff
     */
    public record Limits(
            int sockets,
            Duration handshake,
            int messagesMax,
            int frameBytesMax,
            int callsMax,
            Duration retryMin,
            Duration retryMax) {

        /**
         * A cluster has at most nine members, and one that starts again may leave an old connection behind for a while.
         * The longest frame holds a batch of a thousand instances with the longest metadata.
         */
        public static final Limits DEFAULTS =
                new Limits(64, Duration.ofSeconds(5), 64, 32 << 20, 256, Duration.ofMillis(100), Duration.ofSeconds(5));
    }
}
