package io.registry.server.boot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file that exists while the node is ready, for health checks that know no port and have no certificate. It is
 * renewed every second, so its age gives away a frozen or killed process.
 */
final class ReadyFile {

    private static final Logger LOG = LoggerFactory.getLogger(ReadyFile.class);

    private final Path file;
    private final BooleanSupplier ready;
    private final Lock lock = new ReentrantLock();
    private volatile boolean closed;
    private boolean failing;

    ReadyFile(Path file, BooleanSupplier ready) {
        this.file = file;
        this.ready = ready;
    }

    void start(ScheduledExecutorService scheduler) {
        var unused = scheduler.scheduleWithFixedDelay(this::update, 0, 1, TimeUnit.SECONDS);
    }

    void close() {
        closed = true;
        update();
    }

    void update() {
        lock.lock();
        try {
            if (Files.exists(file) && !(Files.isRegularFile(file) && Files.size(file) == 0)) {
                warn("something else has this name");
                return;
            }
            if (!closed && ready.getAsBoolean()) {
                Files.write(file, new byte[0]);
            } else {
                Files.deleteIfExists(file);
            }
            failing = false;
        } catch (IOException e) {
            warn(e.toString());
        } finally {
            lock.unlock();
        }
    }

    /** No reason to stop: the image names the file also where only HTTP probes are used. */
    private void warn(String reason) {
        if (!failing) {
            LOG.warn(
                    "registry.probes.ready-file: {} (expected: an empty or new file that this user may write; {})",
                    file,
                    reason);
        }
        failing = true;
    }
}
