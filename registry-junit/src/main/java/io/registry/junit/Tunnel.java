package io.registry.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Joins a client connection to a server connection. Half-closes and resets are propagated.
 *
 * <p>Threading: one thread per direction; any thread may close it.
 */
final class Tunnel {

    private static final int BUFFER_BYTES = 16 * 1024;

    private final Socket client;
    private final Socket server = new Socket();
    private final Runnable awaitPassing;
    private final AtomicInteger directions = new AtomicInteger(2);

    /**
     * Creates an unconnected tunnel.
     *
     * @param awaitPassing blocks while traffic is suspended
     */
    Tunnel(Socket client, Runnable awaitPassing) {
        this.client = client;
        this.awaitPassing = awaitPassing;
    }

    void connect(int serverPort) throws IOException {
        server.connect(new InetSocketAddress(PortPair.loopback(), serverPort));
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
    }

    /** Copies from client to server until the input or the tunnel ends. */
    void passForth() {
        pass(client, server);
    }

    /** Copies from server to client until the input or the tunnel ends. */
    void passBack() {
        pass(server, client);
    }

    /** Whether both directions have ended. */
    boolean ended() {
        return directions.get() == 0;
    }

    void close() {
        close(client);
        close(server);
    }

    /** Closes both connections with a TCP reset. */
    void reset() {
        for (Socket socket : new Socket[] {client, server}) {
            try {
                socket.setSoLinger(true, 0);
            } catch (IOException e) {
                // It is closed already.
            }
        }
        close();
    }

    private void pass(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                awaitPassing.run();
                out.write(buffer, 0, n);
            }
            awaitPassing.run();
            to.shutdownOutput();
        } catch (IOException e) {
            awaitPassing.run();
            reset();
        }
        if (directions.decrementAndGet() == 0) {
            close();
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is unusable either way.
        }
    }
}
