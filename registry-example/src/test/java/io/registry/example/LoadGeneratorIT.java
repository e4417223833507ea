package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The load generator, by the command of the manual and with another port. */
@Tag("delivery")
@Tag("long")
class LoadGeneratorIT extends WithServer {

    @Test
    void theLoadGeneratorReportsFiguresAndDeregisters() {
        try (Child program = start("LoadGenerator")) {
            assertThat(program.awaitEnd()).as(program.output()).isZero();
            assertThat(program.output())
                    .contains("10 clients have registered 10 instances each", "   5 s ", "failed: 0")
                    .containsPattern("register +[1-9]\\d* +\\d+\\.\\d\\d +\\d+\\.\\d\\d")
                    .containsPattern("query +[1-9]\\d* ")
                    .containsPattern("change to listener +[1-9]\\d* ");
            assertThat(list("example-load-0")).contains("\"hosts\":[]");
        }
    }

    @Test
    void theLoadGeneratorSumsUpAtCtrlC() {
        try (Child program = start("LoadGenerator", "--server", SERVER.serverAddr(), "--seconds", "3600")) {
            program.awaitOutput("   1 s ");
            program.stop();
            program.awaitEnd();
            assertThat(program.output()).containsSubsequence("left before the end", "failed: 0", "register");
        }
    }

    @Test
    void noLoadIsPutOnOtherMachines() {
        try (Child program = start("LoadGenerator", "--server", "0.0.0.0:1")) {
            assertThat(program.awaitEnd()).as(program.output()).isEqualTo(2);
            assertThat(program.output()).contains("--server: 0.0.0.0:1", "--allow-remote");
        }
    }

    @Test
    void aNumberOutOfItsBoundsIsReported() {
        try (Child program = start("LoadGenerator", "--clients", "0")) {
            assertThat(program.awaitEnd()).as(program.output()).isEqualTo(2);
            assertThat(program.output()).contains("--clients: 0 (expected: 1..1000)");
        }
    }
}
