package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.BindException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupExceptionTest {

    @Test
    void aForbiddenPortNamesTheMissingRight() {
        assertThat(cannotOpen("Permission denied"))
                .hasMessageContainingAll("registry.dns.port: 53", "CAP_NET_BIND_SERVICE")
                .hasMessageNotContaining("free");
    }

    @Test
    void aPortInUseAsksForAFreeOne() {
        assertThat(cannotOpen("Address already in use")).hasMessageEndingWith("in use (expected: a free port)");
    }

    private static StartupException cannotOpen(String reason) {
        return StartupException.cannotOpen("registry.dns.port", 53, new IOException(new BindException(reason)));
    }

    @Test
    void aDeniedFileHasItsOwnerAndTheRemedy(@TempDir Path directory) throws IOException {
        Path log = Files.createFile(directory.resolve("log"));
        Path missing = directory.resolve("missing");
        String owner = Files.getOwner(log).getName();

        assertThat(StartupException.because(new AccessDeniedException(log.toString())))
                .hasMessageStartingWith(log + ": permission denied, and it belongs to " + owner + " (expected: ")
                .hasMessageEndingWith("chown -R)");
        assertThat(StartupException.because(new AccessDeniedException(missing.toString())))
                .hasMessageStartingWith(missing + ": permission denied, and " + directory + " belongs to " + owner);
    }

    @Test
    void anotherFailureOfAFileHasItsKind() {
        assertThat(StartupException.because(new NoSuchFileException("log"))).hasMessage("log: NoSuchFileException");
    }
}
