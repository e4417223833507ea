package io.registry.server.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Holds or fails the syncs of a server's process, as a network volume can. Skips the test without {@code gcc}. */
@NullMarked
public final class StallingDisk {

    private StallingDisk() {}

    /** Returns a process that has not been launched yet, with a disk that can stall. */
    public static TestServer under(TestServer server) {
        Path source = beside(server, "hold-syncs.c");
        Path library = beside(server, "hold-syncs.so");
        try (InputStream text = StallingDisk.class.getResourceAsStream("/disk/hold-syncs.c")) {
            Files.copy(Objects.requireNonNull(text), source);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String output =
                Program.assume("gcc").output("-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl");
        assertThat(library).as(output).exists();
        return server.withEnvironment(
                "LD_PRELOAD=" + library,
                "SYNCS_HELD=" + held(server),
                "SYNC_WAITS=" + waits(server),
                "SYNCS_FAIL=" + failing(server));
    }

    /** Lets no further sync of the server begin. */
    public static void stall(TestServer server) {
        try {
            Files.deleteIfExists(waits(server));
            Files.createFile(held(server));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets each further sync of the server fail with an I/O error. */
    public static void fail(TestServer server) {
        try {
            Files.createFile(failing(server));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether a sync has been held since the disk stalled. */
    public static boolean holdsASync(TestServer server) {
        return Files.exists(waits(server));
    }

    /** Lets the syncs go on; the disk need not have stalled or failed. */
    public static void resume(TestServer server) {
        try {
            Files.deleteIfExists(failing(server));
            Files.deleteIfExists(held(server));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path held(TestServer server) {
        return beside(server, "syncs-held");
    }

    private static Path failing(TestServer server) {
        return beside(server, "syncs-fail");
    }

    private static Path waits(TestServer server) {
        return beside(server, "sync-waits");
    }

    private static Path beside(TestServer server, String name) {
        return server.logFile().resolveSibling(name);
    }
}
