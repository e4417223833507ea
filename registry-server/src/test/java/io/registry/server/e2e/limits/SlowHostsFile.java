package io.registry.server.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Imitates a name server that times out, for a JVM with {@code -Djdk.net.hosts.file}. The file becomes a pipe, and every
 * lookup reads it until it ends, empty, after some seconds.
 */
final class SlowHostsFile implements AutoCloseable {

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Path file;
    private final Path original;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> server;

    SlowHostsFile(Path file) throws IOException, InterruptedException {
        this.file = file;
        this.original = Files.copy(file, Path.of(file + ".original"));
        Path pipe = Path.of(file + ".pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Files.move(pipe, file, StandardCopyOption.ATOMIC_MOVE);
        // The pause lets the readers see the end.
        server = thread.scheduleWithFixedDelay(this::holdOpen, 0, 100, TimeUnit.MILLISECONDS);
    }

    private void holdOpen() {
        try {
            // Unlike a write-only open, this one does not wait for a reader.
            RandomAccessFile pipe = new RandomAccessFile(file.toFile(), "rw");
            LockSupport.parkNanos(TIMEOUT_NANOS);
            pipe.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void assertRunning() {
        assertThat(server).isNotDone();
    }

    @Override
    public void close() throws IOException {
        Files.move(original, file, StandardCopyOption.ATOMIC_MOVE);
        thread.shutdownNow();
    }
}
