package io.registry.junit;

import java.util.List;
import java.util.Properties;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A registry server in its own process, with fault injection.
 *
 * <p>Clients connect to two ports on 127.0.0.1: HTTP, and gRPC at the HTTP port plus 1000. The ports stay the same from
 * the first start until {@link #close}. A proxy behind them implements {@link #cut} and {@link #silence}. The server's
 * data is in a temporary directory that survives restarts; {@link #close} deletes it.
 *
 * <p>The server exits with the process that started it, even if that process is killed.
 *
 * <p>Threading: thread-safe. Calls that start or stop the server run one at a time.
 */
public sealed class Registry implements AutoCloseable permits RegistryExtension {

    /** The resources held from the first start until close. */
    private record Running(ServerProcess server, FaultProxy proxy, WorkDirectory directory, Thread atExit) {}

    private final ReentrantLock lock = new ReentrantLock();
    private final List<String> settings;
    private volatile @Nullable Running running;

    Registry(List<String> settings) {
        this.settings = ServerProcess.check(settings);
    }

    /**
     * Starts a registry without JUnit and waits until it is ready. The caller must close it.
     *
     * @param settings server arguments such as {@code --registry.push.gather=100ms}, except ports, address and data
     *     directory
     * @throws IllegalArgumentException if a setting is malformed or reserved
     * @throws IllegalStateException if the server does not start; the message includes its output
     */
    public static Registry started(String... settings) {
        Registry registry = new Registry(List.of(settings));
        registry.start();
        return registry;
    }

    /**
     * Starts the server and waits until it is ready. After {@link #stop} or {@link #kill} it keeps its ports and data.
     *
     * @throws IllegalStateException if it is already running, or does not start; the message then includes its output
     */
    public void start() {
        lock.lock();
        try {
            Running started = running == null ? open() : running();
            try {
                started.server().start();
            } catch (RuntimeException e) {
                if (running == null) {
                    discard(started);
                }
                throw e;
            }
            started.proxy().serverIsAt(started.server().port());
            running = started;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Shuts the server down gracefully: it notifies its clients and saves its state. Returns after the process exits;
     * connections are then refused.
     *
     * @throws IllegalStateException if it is not running, or does not stop within 30 s
     */
    public void stop() {
        end(ServerProcess::stop);
    }

    /**
     * Kills the server to simulate a crash. Returns after the process exits; connections are then refused.
     *
     * @throws IllegalStateException if it is not running
     */
    public void kill() {
        end(ServerProcess::crash);
    }

    /**
     * Stops the server if it is running, starts it, and waits until it is ready.
     *
     * @throws IllegalStateException if it was never started, or does not stop or start
     */
    public void restart() {
        lock.lock();
        try {
            if (running().server().isAlive()) {
                stop();
            }
            start();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Resets all connections and refuses new ones until {@link #mend}. The server keeps running.
     *
     * @throws IllegalStateException if it was never started
     */
    public void cut() {
        running().proxy().cut();
    }

    /**
     * Suspends all traffic until {@link #mend} or {@link #cut}. Connections stay open and new ones are accepted, but
     * nothing passes in either direction, not even a close.
     *
     * @throws IllegalStateException if it was never started
     */
    public void silence() {
        running().proxy().silence();
    }

    /**
     * Undoes {@link #cut} and {@link #silence}. Suspended traffic is delivered late; cut clients must reconnect. Has no
     * effect on a healthy network.
     *
     * @throws IllegalStateException if it was never started, or another process has taken a port
     */
    public void mend() {
        running().proxy().mend();
    }

    /** Returns whether the server's process runs. */
    public boolean isRunning() {
        Running now = running;
        return now != null && now.server().isAlive();
    }

    /**
     * Returns {@code 127.0.0.1:port}, as clients are configured: with the HTTP port, to which they add 1000 for gRPC.
     *
     * @throws IllegalStateException if it was never started
     */
    public String serverAddr() {
        return "127.0.0.1:" + port();
    }

    /**
     * Returns the HTTP port; the gRPC port is this plus 1000.
     *
     * @throws IllegalStateException if it was never started
     */
    public int port() {
        return running().proxy().port();
    }

    /**
     * Returns properties for {@code NamingFactory.createNamingService}: the address, and a temporary cache directory
     * that keeps {@code registry-client} out of the user's home.
     *
     * @throws IllegalStateException if it was never started
     */
    public Properties clientProperties() {
        Properties properties = new Properties();
        properties.setProperty("serverAddr", serverAddr());
        properties.setProperty(
                "registry.cache-directory", running().directory().clientCache().toString());
        return properties;
    }

    /**
     * Returns the id of the current or last server process.
     *
     * @throws IllegalStateException if it was never started
     */
    public long pid() {
        return running().server().pid();
    }

    /**
     * Returns the last 1,000 lines of output since the server's last start.
     *
     * @throws IllegalStateException if it was never started
     */
    public String log() {
        return running().server().log();
    }

    /**
     * Kills the server and releases its ports, threads and directory. Has no effect if it was never started. A later
     * start creates a new registry on other ports.
     */
    @Override
    public void close() {
        lock.lock();
        try {
            Running last = running;
            running = null;
            if (last != null) {
                discard(last);
            }
        } finally {
            lock.unlock();
        }
    }

    private void end(Consumer<ServerProcess> how) {
        lock.lock();
        try {
            Running now = running();
            try {
                how.accept(now.server());
            } finally {
                now.proxy().serverIsGone();
            }
        } finally {
            lock.unlock();
        }
    }

    private Running open() {
        WorkDirectory directory = WorkDirectory.create();
        try {
            ServerProcess server = new ServerProcess(directory, settings);
            Thread atExit = new Thread(
                    () -> {
                        server.kill();
                        directory.delete();
                    },
                    "registry-junit-exit");
            FaultProxy proxy = FaultProxy.onFreePorts();
            Runtime.getRuntime().addShutdownHook(atExit);
            return new Running(server, proxy, directory, atExit);
        } catch (RuntimeException e) {
            directory.delete();
            throw e;
        }
    }

    private static void discard(Running last) {
        try {
            Runtime.getRuntime().removeShutdownHook(last.atExit());
        } catch (IllegalStateException e) {
            // The process is ending, and the hook does the rest.
            return;
        }
        try {
            last.server().kill();
        } finally {
            last.proxy().close();
            last.directory().delete();
        }
    }

    private Running running() {
        Running now = running;
        if (now == null) {
            throw new IllegalStateException("registry: not started (expected: a call of start() before)");
        }
        return now;
    }
}
