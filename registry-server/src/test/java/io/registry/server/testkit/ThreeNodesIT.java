package io.registry.server.testkit;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bin/three-nodes}, whose class path has none of the libraries that the tests have. */
@Tag("replication")
@Tag("long")
class ThreeNodesIT {

    @Test
    void theScriptStartsAClusterAndKillsAMember(@TempDir Path directory) throws Exception {
        Path input = Files.writeString(directory.resolve("input"), "kill 2\nstate\nquit\n");
        Path output = directory.resolve("output");
        Process script = Program.assume("sh")
                .with("bin/three-nodes")
                .redirectInput(input.toFile())
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(script.waitFor(5, MINUTES)).as("the script has ended").isTrue();
        } finally {
            script.descendants().forEach(ProcessHandle::destroyForcibly);
            script.destroyForcibly();
        }

        assertThat(output).content().containsSubsequence("ready: ", "done: kill 2", "away");
        assertThat(script.exitValue()).isZero();
    }
}
