package io.registry.server.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a package manager that fetches what other people wrote. */
final class Installer {

    /** Enough to build a whole release while other tests share the machine. */
    private static final int MINUTES_MAX = 15;

    private Installer() {}

    /** Excludes the other test JVMs from the directory until the result is closed. */
    static Closeable lock(Path directory) throws IOException {
        FileChannel file = FileChannel.open(
                Files.createDirectories(directory).resolve("lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        var unused = file.lock();
        return file;
    }

    /**
     * Runs the command to its end.
     *
     * @param directory where it runs; what it prints is kept there in {@code install.log}
     * @throws IllegalStateException if it fails or takes too long, with what it printed
     */
    static void run(Path directory, List<String> command) throws IOException {
        Path log = directory.resolve("install.log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
                process.destroyForcibly();
                throw new IllegalStateException("not installed within " + MINUTES_MAX + " min: " + directory + "\n"
                        + Files.readString(log, UTF_8));
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        if (process.exitValue() != 0) {
            throw new IllegalStateException("not installed: " + directory + "\n" + Files.readString(log, UTF_8));
        }
    }
}
