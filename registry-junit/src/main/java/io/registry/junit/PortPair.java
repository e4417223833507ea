package io.registry.junit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * An HTTP port and the gRPC port that belongs to it, on 127.0.0.1, reserved until {@link #close}.
 *
 * <p>A port that must refuse connections cannot portably stay bound. The reservation is therefore a listener on a third
 * port, which every process that uses this class must bind first. The three ports of a pair are 1000 apart, and no port
 * belongs to two pairs.
 */
final class PortPair implements AutoCloseable {

    static final int GRPC_OFFSET = 1000;

    private static final int GUARD_OFFSET = 2 * GRPC_OFFSET;
    private static final int BLOCK = 3 * GRPC_OFFSET;

    /** All ports stay below the ephemeral range, which starts at 32768 on Linux and 49152 elsewhere. */
    private static final int PORT_MIN = 12_000;

    private static final int BLOCKS = 6;
    private static final int ATTEMPTS_MAX = 500;
    private static final int BACKLOG = 200;

    private final ServerSocket guard;
    private final int port;

    private PortPair(ServerSocket guard, int port) {
        this.guard = guard;
        this.port = port;
    }

    /** Reserves a pair whose ports are free. */
    static PortPair reserve() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            try {
                return reserveAt(PORT_MIN + random.nextInt(BLOCKS) * BLOCK + random.nextInt(GRPC_OFFSET));
            } catch (IOException e) {
                // A port is in use; try another pair.
            }
        }
        throw new IllegalStateException("no two free ports n and n + " + GRPC_OFFSET + " in " + ATTEMPTS_MAX
                + " attempts (expected: most of " + PORT_MIN + ".." + (PORT_MIN + BLOCKS * BLOCK) + " free)");
    }

    /**
     * Reserves the pair of an HTTP port.
     *
     * @throws IOException if it is reserved or in use
     */
    static PortPair reserveAt(int port) throws IOException {
        PortPair pair = new PortPair(bind(List.of(port + GUARD_OFFSET)).get(0), port);
        try {
            close(pair.listen());
            return pair;
        } catch (IOException e) {
            pair.close();
            throw e;
        }
    }

    /** Returns the HTTP port. */
    int port() {
        return port;
    }

    /**
     * Listens at both ports, the HTTP port first.
     *
     * @throws IOException if either is in use; neither stays bound
     */
    List<ServerSocket> listen() throws IOException {
        return bind(List.of(port, port + GRPC_OFFSET));
    }

    /** Ends the reservation, but leaves the listeners open. */
    @Override
    public void close() {
        close(List.of(guard));
    }

    private static List<ServerSocket> bind(List<Integer> ports) throws IOException {
        List<ServerSocket> listeners = new ArrayList<>();
        try {
            for (int each : ports) {
                ServerSocket listener = new ServerSocket();
                listeners.add(listener);
                listener.setReuseAddress(true);
                listener.bind(new InetSocketAddress(loopback(), each), BACKLOG);
            }
            return listeners;
        } catch (IOException e) {
            close(listeners);
            throw e;
        }
    }

    static void close(List<ServerSocket> listeners) {
        for (ServerSocket listener : listeners) {
            try {
                listener.close();
            } catch (IOException e) {
                throw new IllegalStateException("cannot close " + listener, e);
            }
        }
    }

    static InetAddress loopback() {
        try {
            return InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        } catch (UnknownHostException e) {
            throw new IllegalStateException("no address", e);
        }
    }
}
