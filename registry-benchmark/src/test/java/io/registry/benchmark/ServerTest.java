package io.registry.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parsing opens no socket, and these addresses are literals, so nothing leaves the test. */
class ServerTest {

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1:8848", "[2001:db8::1]:8848", "0.0.0.0:8848"})
    void aMemberThatIsNotOnLoopbackNeedsPermission(String remote) {
        String argument = "a=127.0.0.1:8848," + remote;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Server.parse(argument, false))
                .withMessage(
                        "server a: " + remote + " (expected: a loopback address; --allow-remote permits any other)");
        assertThat(Server.parse(argument, true).members()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1:8848",
                "=127.0.0.1:8848",
                "a=127.0.0.1",
                "a=:8848",
                "a=127.0.0.1:0",
                "a=127.0.0.1:65000",
                "a=127.0.0.1:8848,",
                "a=127.0.0.1:8848,127.0.0.1:8848"
            })
    void aMalformedServerIsRejected(String argument) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Server.parse(argument, true))
                .withMessageContaining("(expected: ");
    }

    @Test
    void subscribersOfAClusterAvoidThePublishersMember() {
        Server cluster = Server.parse("delay=0=127.0.0.1:8848,127.0.0.2:8848,[::1]:8848", false);

        assertThat(cluster.name()).isEqualTo("delay=0");
        assertThat(IntStream.range(0, 4).map(cluster::otherThanFirst)).containsExactly(1, 2, 1, 2);
    }
}
