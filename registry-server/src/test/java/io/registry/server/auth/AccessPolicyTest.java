package io.registry.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.persistent.PersistentStore;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessPolicyTest {

    @Test
    void withoutAccountsEverythingIsDenied() {
        AccessPolicy policy = new AccessPolicy(
                new PersistentStore(),
                credentials -> Authenticator.Identity.of(Principal.user("bob")),
                new AccessConfig(AccessConfig.Login.REQUIRED, AccessConfig.Login.REQUIRED, AccessConfig.Login.OPEN),
                new DenialReport(() -> 0),
                () -> 0,
                denial -> {});

        Attempt attempt = new Attempt(Credentials.of("a token", "127.0.0.1"), CoreFixture.CALLER, "test", null);

        AccessPolicy.Decision decision = policy.decide(attempt, Rule.DISCOVER, Resource.EVERYTHING);

        assertThat(decision.refusal())
                .isEqualTo("authorization failed! (missing permission: discover on *:*:naming/*)");
    }

    @ParameterizedTest
    @CsvSource({"NOT_READY, 0", "OVERLOADED, 0", "OVER_LIMIT, 1"})
    void theReportListsOnlyWhatALoginWouldMend(ErrorCode failure, int lines) {
        Authenticator failing = credentials -> {
            throw new RegistryException(failure, "not checked");
        };

        assertThat(reportedCauses(failing)).isEqualTo(Collections.nCopies(lines, "not checked"));
    }

    @Test
    void theReportListsARefusedLoginWhateverItsText() {
        String cause = "the credentials cannot be checked now";

        assertThat(reportedCauses(credentials -> Authenticator.Identity.unknown(cause)))
                .containsExactly(cause);
    }

    private static List<String> reportedCauses(Authenticator authenticator) {
        DenialReport report = new DenialReport(() -> 0);
        AccessPolicy policy = new AccessPolicy(
                new PersistentStore(),
                authenticator,
                new AccessConfig(AccessConfig.Login.REPORT, AccessConfig.Login.REPORT, AccessConfig.Login.OPEN),
                report,
                () -> 0,
                denial -> {});
        Attempt attempt = new Attempt(Credentials.of("a token", "127.0.0.1"), CoreFixture.CALLER, "test", null);

        assertThat(policy.decide(attempt, Rule.DISCOVER, Resource.EVERYTHING).allowed())
                .isTrue();

        return report.lines().stream().map(DenialReport.Line::why).toList();
    }
}
