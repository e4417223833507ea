package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("limits")
@Tag("long")
class FatalErrorsIT {

    @Test
    void aServerWhoseJarIsOverwrittenEndsAndNamesTheCause(@TempDir Path directory) throws IOException {
        Path built = Path.of(System.getProperty("tests.jar", "target/registry-server.jar"));
        Path jar = Files.copy(built, directory.resolve("registry-server.jar"));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        try (TestServer server = TestServer.forkBy(List.of(java, "-XX:TieredStopAtLevel=1", "-jar", jar.toString()))) {
            Files.write(jar, new byte[(int) Files.size(jar)]);

            // The first registration needs further classes, and gets no answer.
            var unused = server.http().start("POST", "/v1/ns/instance?serviceName=orders&ip=127.0.1.1&port=80");

            assertThat(server.awaitExit()).isEqualTo(3);
            assertThat(server.log()).containsPattern("stopping: java.lang.\\w+Error.*a jar that is not overwritten");
        }
    }
}
