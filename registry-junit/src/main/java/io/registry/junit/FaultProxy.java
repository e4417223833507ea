package io.registry.junit;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A fault-injecting TCP proxy on two fixed ports, between clients and the server.
 *
 * <p>The ports close while the server is unreachable, so clients get a real "connection refused". They stay reserved
 * against other registries.
 *
 * <p>Threading: thread-safe; one lock guards all state. There is one thread per port and two per connection, which
 * block while traffic is suspended.
 */
final class FaultProxy implements AutoCloseable {

    /** Another process may briefly bind a closed port while it searches for a free one. */
    private static final Duration REOPEN_MAX = Duration.ofSeconds(5);

    private static final Duration REOPEN_PAUSE = Duration.ofMillis(20);

    private enum Network {
        WHOLE,
        CUT,
        SILENT
    }

    private final PortPair ports;
    private final int port;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Set<Tunnel> tunnels = new LinkedHashSet<>();

    /** Empty while the ports are closed. */
    private List<ServerSocket> listeners = List.of();

    /** One per listener. */
    private List<Thread> acceptors = List.of();

    private Network network = Network.WHOLE;
    private @Nullable Integer serverPort;
    private boolean closed;

    private FaultProxy(PortPair ports) {
        this.ports = ports;
        this.port = ports.port();
    }

    /** Binds two free ports, with no server behind them yet. */
    static FaultProxy onFreePorts() {
        FaultProxy proxy = new FaultProxy(PortPair.reserve());
        try {
            proxy.listeners = proxy.reopen();
        } catch (IllegalStateException e) {
            proxy.close();
            throw e;
        }
        proxy.acceptAtAll();
        return proxy;
    }

    /** Returns the HTTP port; the gRPC port is this plus {@link PortPair#GRPC_OFFSET}. */
    int port() {
        return port;
    }

    /** Forwards connections to the server with the given HTTP port. */
    void serverIsAt(int httpPort) {
        become(() -> serverPort = httpPort);
    }

    /** Closes the remaining connections and refuses new ones. */
    void serverIsGone() {
        become(() -> serverPort = null);
    }

    void cut() {
        become(() -> network = Network.CUT);
    }

    void silence() {
        become(() -> network = Network.SILENT);
    }

    /** Resumes forwarding. Fails if another process has taken a port. */
    void mend() {
        become(() -> network = Network.WHOLE);
    }

    @Override
    public void close() {
        become(() -> {
            closed = true;
            network = Network.CUT;
        });
        ports.close();
    }

    /** Applies a state change, and returns once ports and connections match it. */
    private void become(Runnable change) {
        List<Thread> ending = List.of();
        lock.lock();
        try {
            change.run();
            changed.signalAll();
            boolean reached = network == Network.SILENT || network == Network.WHOLE && serverPort != null;
            if (!reached) {
                PortPair.close(listeners);
                listeners = List.of();
                ending = acceptors;
                tunnels.forEach(network == Network.CUT ? Tunnel::reset : Tunnel::close);
            } else if (listeners.isEmpty() && !closed) {
                listeners = reopen();
                acceptAtAll();
            }
        } finally {
            lock.unlock();
        }
        ending.forEach(FaultProxy::awaitEnd);
    }

    /** A port is released only when accept() returns, which may be after close(). */
    private static void awaitEnd(Thread acceptor) {
        try {
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private List<ServerSocket> reopen() {
        long deadline = System.nanoTime() + REOPEN_MAX.toNanos();
        while (true) {
            try {
                return ports.listen();
            } catch (IOException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException(
                            "registry: another process has taken port " + port + " or " + (port + PortPair.GRPC_OFFSET),
                            e);
                }
                LockSupport.parkNanos(REOPEN_PAUSE.toNanos());
            }
        }
    }

    private void acceptAtAll() {
        acceptors = listeners.stream()
                .map(each -> spawn("accept-" + each.getLocalPort(), () -> accept(each)))
                .toList();
    }

    private void accept(ServerSocket listener) {
        while (!listener.isClosed()) {
            try {
                Tunnel tunnel = new Tunnel(listener.accept(), this::awaitPassing);
                if (admit(tunnel)) {
                    spawn("to-" + listener.getLocalPort(), () -> carry(tunnel, listener.getLocalPort() - port));
                } else {
                    tunnel.reset();
                }
            } catch (IOException e) {
                // The listener was closed, or the client disconnected before it was accepted.
            }
        }
    }

    private boolean admit(Tunnel tunnel) {
        lock.lock();
        try {
            return network != Network.CUT && tunnels.add(tunnel);
        } finally {
            lock.unlock();
        }
    }

    private void forget(Tunnel tunnel) {
        lock.lock();
        try {
            tunnels.remove(tunnel);
        } finally {
            lock.unlock();
        }
    }

    private void carry(Tunnel tunnel, int offset) {
        try {
            Integer target = awaitPassing();
            if (target == null) {
                throw new IOException("no server");
            }
            tunnel.connect(target + offset);
        } catch (IOException e) {
            tunnel.reset();
            forget(tunnel);
            return;
        }
        spawn("from-" + (port + offset), () -> {
            tunnel.passBack();
            forgetWhenEnded(tunnel);
        });
        tunnel.passForth();
        forgetWhenEnded(tunnel);
    }

    private void forgetWhenEnded(Tunnel tunnel) {
        if (tunnel.ended()) {
            forget(tunnel);
        }
    }

    /** Blocks while traffic is suspended; returns the server's port, or null if there is no server. */
    private @Nullable Integer awaitPassing() {
        lock.lock();
        try {
            while (network == Network.SILENT) {
                changed.awaitUninterruptibly();
            }
            return serverPort;
        } finally {
            lock.unlock();
        }
    }

    private static Thread spawn(String name, Runnable task) {
        Thread thread = new Thread(task, "registry-junit-" + name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
