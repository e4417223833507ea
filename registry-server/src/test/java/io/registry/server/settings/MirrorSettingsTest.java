package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.mirror.sync.MirrorConfig;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MirrorSettingsTest {

    private static final String PASSWORD = "open-sesame";

    @Test
    void withoutServersThereIsNoMirror() {
        assertThat(read("servers", "")).isNull();
    }

    @Test
    void thePasswordIsNotShown() {
        assertThat(String.valueOf(read("context-path", "/")))
                .isEqualTo("servers=[127.0.0.1:8848] user=mirror namespaces=all direction=BOTH");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            servers           | mirror:open-sesame@127.0.0.1    | the login goes into registry.mirror.username
            servers           | http://127.0.0.1:8848/nacos     | a path goes into registry.mirror.context-path
            servers           | 127.0.0.1 127.0.0.2             | with commas between
            servers           | 127.0.0.1:0                     | host:port
            servers           | https://127.0.0.1,127.0.0.2     | before all servers or before none
            username          | ''                              | set together with registry.mirror.password
            namespaces        | public,*                        | namespace ids
            direction         | in                              | both or import or export
            context-path      | nacos                           | a path such as /nacos
            grpc-port-offset  | -9000                           | a gRPC port in 1..65535
            trust-certificate | absent.pem                      | a readable PEM file
            """)
    void aBadValueStopsTheStart(String name, String value, String rule) {
        assertThatThrownBy(() -> read(name, value))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith("registry.mirror." + name + ": ")
                .hasMessageContaining(rule)
                .hasMessageNotContaining(PASSWORD);
    }

    private static @Nullable MirrorConfig read(String name, String value) {
        Map<String, String> given = new HashMap<>(Map.of(
                "registry.mirror.servers", "127.0.0.1",
                "registry.mirror.username", "mirror",
                "registry.mirror.password", PASSWORD));
        given.put("registry.mirror." + name, value);
        return MirrorSettings.read(Settings.of(given));
    }
}
