package io.registry.server.grpc;

import io.registry.proto.envelope.ClientMessageLimit;
import java.time.Duration;

/**
 * Settings of the gRPC port for clients. Their ranges are checked where the properties are read.
 *
 * @param address the IP address or host name to bind
 * @param port 0 for any free port
 */
public record GrpcConfig(
        String address, int port, Transport transport, Limits limits, Unfinished unfinished, Idle idle) {

    public static GrpcConfig defaults(String address, int port) {
        return new GrpcConfig(address, port, Transport.DEFAULTS, Limits.DEFAULTS, Unfinished.DEFAULTS, Idle.DEFAULTS);
    }

    /**
     * Transport settings.
     *
     * @param workers threads shared by all connections
     * @param messageBytesMax maximum size of an inbound message
     * @param clientMessageBytes maximum size of a message to a client that declares no limit
     * @param headerBytesMax maximum header size per call
     * @param callsMax maximum concurrent calls per connection
     * @param readyBytes pushes pause while a stream buffers more than this
     * @param compressLists whether clients that accept gzip get lists of instances and configuration texts compressed
     */
    public record Transport(
            int workers,
            int messageBytesMax,
            int clientMessageBytes,
            int headerBytesMax,
            int callsMax,
            int readyBytes,
            boolean compressLists) {

        /** Two workers suffice because no handler blocks. Clients use the same message limit. */
        public static final Transport DEFAULTS =
                new Transport(2, 10 * 1024 * 1024, ClientMessageLimit.DEFAULT, 8 * 1024, 256, 32 * 1024, true);

        ListCompression compression() {
            return compressLists ? ListCompression.GZIP : ListCompression.NONE;
        }
    }

    /**
     * Connection limits.
     *
     * @param total registered connections of this node
     * @param perAddress registered connections per remote address
     * @param perApplication registered connections per application name
     * @param pending transports that wait for setup
     * @param setupTimeout how long a transport may wait for setup
     */
    public record Limits(int total, int perAddress, int perApplication, int pending, Duration setupTimeout) {

        /** The settings' defaults, which a small heap lowers. All clients may share an address, as behind a NAT. */
        public static final Limits DEFAULTS = new Limits(10_000, 10_000, 10_000, 4_096, Duration.ofSeconds(15));
    }

    /**
     * Memory limits for messages in transit.
     *
     * @param connectionBytesMax incomplete inbound messages of one connection; must exceed the message limit
     * @param allBytesMax incomplete inbound messages of all connections; at least {@code connectionBytesMax}
     * @param outboundBytesMax large responses that wait for their turn; unread short responses may take as much again
     * @param inFlightBytesMax unread large messages to all connections
     * @param waitingBytesMax large requests of all connections that wait for their turn
     */
    public record Unfinished(
            int connectionBytesMax,
            int allBytesMax,
            long outboundBytesMax,
            long inFlightBytesMax,
            int waitingBytesMax) {

        /** Fits three messages of maximum size per connection, and is a small part of the smallest sensible heap. */
        public static final Unfinished DEFAULTS = new Unfinished(
                32 * 1024 * 1024, 64 * 1024 * 1024, 256L * 1024 * 1024, 256L * 1024 * 1024, 128 * 1024 * 1024);
    }

    /**
     * Timeouts for idle connections.
     *
     * @param scanEvery interval between scans of all connections
     * @param probeAfter idle time before a connection is probed
     * @param ackWithin probe timeout
     * @param blockedAfter how long a push stream may stay unread before its connection is probed
     */
    public record Idle(Duration scanEvery, Duration probeAfter, Duration ackWithin, Duration blockedAfter) {

        /** The timeouts that Nacos clients expect. */
        public static final Idle DEFAULTS =
                new Idle(Duration.ofSeconds(3), Duration.ofSeconds(20), Duration.ofSeconds(5), Duration.ofSeconds(300));
    }
}
