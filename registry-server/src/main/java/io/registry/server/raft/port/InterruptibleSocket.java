package io.registry.server.raft.port;

import java.io.IOException;
import java.net.Socket;
import java.nio.channels.spi.AbstractInterruptibleChannel;

/**
 * Closes a socket when a thread is interrupted while it blocks on it, which a plain socket would ignore. A leader that
 * steps down interrupts its calls to the followers, and can neither vote nor follow until they have ended.
 *
 * <p><b>Threading</b>: one thread at a time.
 */
final class InterruptibleSocket extends AbstractInterruptibleChannel {

    interface Step<T> {

        T take() throws IOException;
    }

    private final Socket socket;

    InterruptibleSocket(Socket socket) {
        this.socket = socket;
    }

    /** Runs a step that blocks on the socket. Throws {@code ClosedByInterruptException} after an interrupt. */
    <T> T run(Step<T> step) throws IOException {
        begin();
        try {
            return step.take();
        } finally {
            end(true);
        }
    }

    @Override
    protected void implCloseChannel() throws IOException {
        socket.close();
    }
}
