package io.registry.server.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerUrlTest {

    @Test
    void anEmptyVariableNamesNoServer() {
        Terminal terminal =
                new Terminal(System.in, System.out, System.err, Map.of(ServerOptions.SERVER, " "), Set.of());

        assertThatThrownBy(() -> new ServerOptions().connectToChange(terminal, new NamespaceOption()))
                .hasMessageStartingWith("REGISTRY_CLI_SERVER: set but empty");
    }

    @ParameterizedTest
    @CsvSource({
        "reg_1:8848, http://reg_1:8848/nacos/",
        "HTTP://Reg_1/tools//, http://Reg_1/tools/nacos/",
        "[::1]:8848/nacos/index.html, http://[::1]:8848/nacos/",
        "http://h/nacos/nacos/, http://h/nacos/nacos/"
    })
    void findsTheContextPath(String given, String url) throws UsageError {
        assertThat(ServerUrl.parse("--server", given, "--user", "PASSWORD")).hasToString(url);
    }

    @ParameterizedTest
    @CsvSource({
        "https://reg_1:8848, without underscores",
        "reg_1:0, HOST:PORT",
        "reg_1:65536, HOST:PORT",
        "reg_1:secret, reg_1:..."
    })
    void namesTheRule(String given, String message) {
        assertThatThrownBy(() -> ServerUrl.parse("--server", given, "--user", "PASSWORD"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining(message);
    }
}
