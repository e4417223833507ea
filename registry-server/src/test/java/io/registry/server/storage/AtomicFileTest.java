package io.registry.server.storage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {

    @Test
    void aStartOnAFullDiskNamesTheDirectory(@TempDir Path directory) throws IOException {
        try (SmallDisk disk = SmallDisk.of(directory.resolve("disk"), 1 << 20)) {
            Path data = disk.path().resolve("data");
            NodeIdentity.take(data, false, 0).close();
            disk.fill();

            assertThatThrownBy(() -> NodeIdentity.take(data, false, 0).close())
                    .hasMessageContaining(
                            "registry.data-dir: " + data + " cannot be used: " + data.resolve("node.properties"));
        }
    }
}
