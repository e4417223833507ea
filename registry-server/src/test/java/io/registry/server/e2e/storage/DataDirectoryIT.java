package io.registry.server.e2e.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SmallDisk;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.WireAssert;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a server does when its data directory is damaged, copied, in use or full. */
@Tag("storage")
class DataDirectoryIT {

    private static final String SERVICE = "kept";

    private final TestServer server = TestServer.prepare(Ports.free(), 512, "");
    private final Http http = server.http();

    @AfterEach
    void end() {
        server.close();
    }

    @Test
    @Tag("long")
    void aTornEndIsCutOffAndNothingIsLost() throws IOException {
        server.restart();
        register(3);
        server.kill();
        Path open = openFile();
        byte[] whole = Files.readAllBytes(open);
        int used = used(whole);
        byte[] torn = Arrays.copyOf(whole, Math.max(whole.length, used + 4096));
        // The beginning of an entry of 100 bytes.
        System.arraycopy(new byte[] {100, 8, 1, 16, 99}, 0, torn, used, 5);
        Files.write(open, torn);

        server.restart();

        assertThat(shown()).isEqualTo(3);
        assertThat(server.log())
                .contains("truncated the incomplete last entry of the Raft log; it was never acknowledged:" + " file="
                        + open + " offset=" + used + " bytes=5")
                .doesNotContain("\tat ");
    }

    @Test
    void aFlippedBitStopsTheStartWithOneLine() throws IOException {
        server.restart();
        register(3);
        server.kill();
        Path open = openFile();
        byte[] damaged = Files.readAllBytes(open);
        damaged[used(damaged) / 2] ^= 4;
        Files.write(open, damaged);

        server.launch();

        assertThat(server.awaitExit()).isEqualTo(1);
        assertThat(server.log())
                .contains("not started: the log is damaged: " + open + " at offset ")
                .doesNotContain("\tat ");
    }

    @Test
    @Tag("long")
    void aCopyIsRefusedAndADirectoryThatWasMovedIsNot() throws IOException {
        server.restart();
        register(2);
        server.stop();
        Path original = server.dataDirectory();
        Path aside = Files.move(original, original.resolveSibling("aside"));
        copy(aside, original);

        server.launch();

        assertThat(server.awaitExit()).isEqualTo(1);
        assertThat(server.log())
                .contains("not started: registry.data-dir: " + original + " is a copy (expected: ")
                .doesNotContain("\tat ");
        server.deleteData();
        Files.move(aside, original);
        server.restart();
        assertThat(shown()).isEqualTo(2);
    }

    @Test
    void aDirectoryInUseIsRefused() throws IOException {
        server.restart();
        Process second = server.again();

        assertThat(second.onExit().join().exitValue()).isEqualTo(1);
        assertThat(server.log())
                .contains("not started: registry.data-dir: " + server.dataDirectory() + " is in use by another process")
                .as("one line with the reason")
                .doesNotContain("springframework");
    }

    @Test
    void aFullDiskRefusesWritesWhileAllElseGoesOn() throws IOException {
        try (SmallDisk disk = SmallDisk.of(server.dataDirectory(), 96 << 20)) {
            server.restart();
            register(2);
            Path ballast = disk.fill();

            var refused = http.post("/v1/ns/instance", instance(9));
            assertThat(refused.statusCode()).isEqualTo(500);
            assertThat(refused.body())
                    .startsWith("errCode: 500, errMsg: the disk of ")
                    .contains("bytes left (expected: at least 67108864; writes resume when space is free)");
            assertThat(shown()).isEqualTo(2);
            WireAssert.ephemeralTrafficGoesOn(server);

            Files.delete(ballast);
            register(3);
            server.kill();
            server.restart();
            assertThat(shown()).isEqualTo(3);
            server.kill();
        }
    }

    private void register(int count) {
        for (int i = 0; i < count; i++) {
            http.post("/v1/ns/instance", instance(i)).ok();
        }
    }

    private static Object[] instance(int number) {
        return new Object[] {"serviceName", SERVICE, "ip", "10.0.0." + number, "port", 80, "ephemeral", false};
    }

    private int shown() {
        String list = http.get("/v1/ns/instance/list", "serviceName", SERVICE).ok();
        return list.split("\"instanceId\"", -1).length - 1;
    }

    private Path openFile() throws IOException {
        try (Stream<Path> files = Files.walk(server.dataDirectory())) {
            List<Path> open = files.filter(file -> file.getFileName().toString().startsWith("log_inprogress_"))
                    .toList();
            assertThat(open).hasSize(1);
            return open.get(0);
        }
    }

    private static int used(byte[] bytes) {
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        return used;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }
}
