package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.BindException;
import org.junit.jupiter.api.Test;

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
}
