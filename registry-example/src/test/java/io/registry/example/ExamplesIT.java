package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each demonstration, by the command of the manual and with another port. */
@Tag("delivery")
class ExamplesIT extends WithServer {

    @Test
    void registerAndSubscribePrintsEachChange() {
        try (Child program = start("RegisterAndSubscribe")) {
            assertThat(program.awaitEnd()).as(program.output()).isZero();
            assertThat(program.output())
                    .containsSubsequence(
                            "came     127.0.0.1:9002 weight=2.0 metadata={version=1}",
                            "changed  127.0.0.1:9002 weight=2.0 metadata={version=2}",
                            "gone     127.0.0.1:9001",
                            "gone     127.0.0.1:9002",
                            "done");
        }
    }

    @Test
    void persistentServiceKeepsItsInstanceUntilItIsRemoved() {
        try (Child program = start("PersistentService")) {
            assertThat(program.awaitEnd()).as(program.output()).isZero();
            assertThat(program.output())
                    .containsSubsequence(
                            "the server has of example-sessions: []",
                            "the server has of example-databases: [127.0.0.1:5432]",
                            "removed",
                            "the server has of example-databases: []",
                            "done");
        }
    }

    @Test
    @Tag("long")
    void failoverDemoKeepsItsInstancesThroughARestart() {
        try (Child program = start("FailoverDemo")) {
            program.awaitOutput("NOW STOP THE SERVER");
            SERVER.stop();
            program.awaitOutput("NOW START THE SERVER AGAIN");
            SERVER.start();

            assertThat(program.awaitEnd()).as(program.output()).isZero();
            assertThat(program.output())
                    .containsSubsequence(
                            "the consumer knows [9101, 9102]",
                            "connection: SWITCHING",
                            "from memory, the consumer knows [9101, 9102]",
                            "from the file, a consumer that starts now knows [9101, 9102]",
                            "switched on, the consumer knows [9101, 9199]",
                            "switched off, the consumer knows [9101, 9102]",
                            "connected again",
                            "gone meanwhile: 0");
        }
    }

    @Test
    void callByNameFailsNoCallWhileInstancesChange() {
        try (Child provider = start("CallByNameProvider")) {
            provider.awaitOutput("serving");
            try (Child consumer = start("CallByNameConsumer")) {
                assertThat(consumer.awaitEnd()).as(consumer.output()).isZero();
                assertThat(consumer.output())
                        .containsSubsequence("  came ", "  gone ")
                        .contains("failed: 0", "answers by instance: {127.0.0.1:");
            }
            provider.stop();
            provider.awaitEnd();
            assertThat(provider.output()).endsWith("left");
            assertThat(list("example-greetings")).contains("\"hosts\":[]");
        }
    }

    @Test
    void aMissingServerIsReported() {
        try (Child program = start("RegisterAndSubscribe", "--server", "127.0.0.1:1")) {
            assertThat(program.awaitEnd()).as(program.output()).isEqualTo(1);
            assertThat(program.output()).contains("UNREACHABLE", "Is a server running there?");
        }
    }

    @Test
    void aWrongOptionIsReported() {
        try (Child program = start("RegisterAndSubscribe", "--sevrer", "127.0.0.1:1")) {
            assertThat(program.awaitEnd()).as(program.output()).isEqualTo(2);
            assertThat(program.output()).contains("--sevrer", "--server");
        }
    }
}
