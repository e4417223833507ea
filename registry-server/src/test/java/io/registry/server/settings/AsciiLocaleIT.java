package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server without a locale, as in many containers and services. There, the default charset of Java 17 is ASCII. */
@Tag("delivery")
class AsciiLocaleIT {

    @Test
    void theFileOfASettingIsReadAsUtf8(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("registry.access.mode"), "\ufeff${mode:required}\r\n");
        Files.writeString(directory.resolve("registry.access.hosts"), "one\uff0ctwo");
        List<String> starter = new ArrayList<>(List.of("env", "LC_ALL=C"));
        starter.addAll(TestServer.script());

        try (TestServer server = TestServer.forkBy(starter, "--spring.config.import=configtree:" + directory + "/")) {
            Http anonymous = server.http().anonymous();

            assertThat(anonymous.get("/v1/ns/instance/list?serviceName=orders").statusCode())
                    .isEqualTo(403);
            assertThat(server.log()).doesNotContain("registry.access.hosts");
        }
    }
}
