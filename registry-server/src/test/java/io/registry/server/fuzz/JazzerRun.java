package io.registry.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs Jazzer on each {@link FuzzTarget} in turn, with the profile {@code fuzz}. {@code -Dtests.fuzz.seconds} sets the time
 * for each, and {@code -Dtests.fuzz.targets=HTTP,EUREKA} chooses some. The log, the corpus and the input of a finding stay
 * in {@code target/fuzz}, and the next run continues from that corpus.
 */
@NullMarked
class JazzerRun {

    static Stream<FuzzTarget> targets() {
        String chosen = System.getProperty("tests.fuzz.targets");
        return chosen == null
                ? Stream.of(FuzzTarget.values())
                : Stream.of(chosen.split(",", -1)).map(FuzzTarget::valueOf);
    }

    @ParameterizedTest
    @MethodSource("targets")
    void findsNothing(FuzzTarget target) throws IOException, InterruptedException {
        Path directory = Path.of("target/fuzz", target.name());
        Path corpus = Files.createDirectories(directory.resolve("corpus"));
        Path log = directory.resolve("log");
        Process jazzer = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        // On a small heap, an allocation by a length that the input claims is a finding.
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:-OmitStackTraceInFastThrow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "com.code_intelligence.jazzer.Jazzer",
                        "--target_class=" + JazzerEntry.class.getName(),
                        "--target_args=" + target + " " + corpus,
                        "--instrumentation_includes=io.registry.**",
                        "--custom_hook_includes=io.registry.**",
                        "--reproducer_path=" + directory,
                        "-artifact_prefix=" + directory + "/",
                        "-max_total_time=" + Integer.getInteger("tests.fuzz.seconds", 120),
                        "-timeout=60",
                        "-print_final_stats=1",
                        corpus.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(jazzer.waitFor())
                    .as("the status of Jazzer, see %s", log.toAbsolutePath())
                    .isZero();
        } finally {
            jazzer.destroy();
        }
    }
}
