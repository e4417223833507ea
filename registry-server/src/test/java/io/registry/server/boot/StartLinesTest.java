package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.cli.AboutCommand;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the operator reads at a start, and at one that fails. */
@ExtendWith(SharedServer.class)
@Tag("delivery")
@Tag("slow")
class StartLinesTest {

    @Test
    void startLogNamesVersionConsoleAndAccessMode(TestServer server) {
        assertThat(server.log())
                .contains("starting: registry-server " + AboutCommand.version())
                .contains("console: " + server.url("/"))
                .contains("access: open; anybody may change services and configuration")
                .contains("--server.address=0.0.0.0 --registry.access.clients=required");
    }

    @Test
    void startLogOmitsAdviceOnSettingsAlreadyMade() {
        try (TestServer server =
                TestServer.start("--registry.access.mode=required", "--server.servlet.context-path=/nacos/ ")) {
            assertThat(server.log())
                    .contains("access: required; clients and operators log in", "--server.address=0.0.0.0")
                    .doesNotContain("--registry.access.", "context-path");
        }
    }

    /** 192.0.2.1 is reserved for documentation, so no machine has it. Binding sends nothing. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --server.address=192.0.2.1 --registry.access.mode=open | server.address: 192.0.2.1 (expected: an address of this machine
            --registry.cluster.secret hush | argument: --registry.cluster.secret and a space (expected: --registry.cluster.secret=VALUE)
            --registry.cluster.secret= hush | argument: the one after --registry.cluster.secret (expected: --name=value
            --spring.application.json={"a":hush} | SPRING_APPLICATION_JSON: *** (expected: a JSON object)
            stauts                         | argument: the one after --registry.access.bcrypt-cost (expected: --name=value, or first of all a command that --help lists
            """)
    void aFailureIsOneLineThatNamesTheSetting(String arguments, String line) {
        assertThatThrownBy(() -> TestServer.start(arguments.split(" ", -1)))
                .hasMessageContaining("not started: " + line)
                .hasMessageNotContainingAny("\tat ", "hush");
    }
}
