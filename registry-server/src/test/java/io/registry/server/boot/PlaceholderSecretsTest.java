package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A start without the variable that a secret refers to. */
@Tag("access")
@Tag("slow")
class PlaceholderSecretsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String PLACEHOLDER = "${UNSET_PASSWORD}";
    private static final String UNSET = "--registry.access.admin-password=" + PLACEHOLDER;
    private static final String RESET = "--registry.access.reset-admin=true";
    private static final String REFUSAL = "not started: registry.access.admin-password: has the text of a placeholder";

    @Test
    void aPlaceholderNeverBecomesThePasswordAndIsHarmlessLater() {
        try (TestServer server = TestServer.start()) {
            server.stop();
            try (TestServer later = server.with(UNSET)) {
                later.restart();
                assertThat(later.http().login("nacos", Administrator.PASSWORD)).isNotEmpty();
                assertThat(problems(later.http())).doesNotContain("placeholder");
                assertThat(later.log()).doesNotContain("placeholder");
                later.stop();

                assertThatThrownBy(server.with(UNSET, RESET)::restart).hasMessageContaining(REFUSAL);
            }
        }
    }

    @Test
    void aFirstStartFailsAndNamesTheSetting() {
        assertThatThrownBy(() -> TestServer.start("--registry.access.admin-password=`cat nacos.password`"))
                .hasMessageContaining(REFUSAL)
                .hasMessageNotContainingAny("\tat ", "cat nacos");
    }

    @Test
    @Tag("long")
    void aPasswordThatIsThePlaceholderAlreadyStopsTheStartUntilItIsReset() {
        try (TestServer server = TestServer.start()) {
            changePassword(server.http(), PLACEHOLDER);
            server.stop();
            assertThatThrownBy(server.with(UNSET)::restart)
                    .hasMessageContainingAll(REFUSAL, "can log in with it", "reset-admin=true");

            try (TestServer later = server.with(
                    "--registry.access.admin-password=another password",
                    RESET,
                    "--registry.mirror.password=${UNSET_TOO}")) {
                later.restart();
                Http after = later.http().as("nacos", "another password");
                Await.until("the problem", PATIENCE, () -> problems(after).contains("registry.mirror.password"));
                assertThat(problems(after)).doesNotContain("admin-password", "UNSET_");
            }
        }
    }

    private static void changePassword(Http http, String password) {
        http.form("username", "nacos", "newPassword", password)
                .put("/v3/auth/user")
                .ok();
    }

    private static String problems(Http http) {
        return http.get("/v3/admin/core/state/problems").ok();
    }
}
