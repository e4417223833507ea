package io.registry.server.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.registry.server.auth.Logins;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.member.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeniedCallsTest {

    private final CoreFixture core = new CoreFixture();
    private final DeniedCalls denied = new DeniedCalls(core.time, "nacos"::equals);

    @Test
    void failedLoginsWithOneNameAreOneNoticeThatNamesTheUserToAdministrators() {
        for (int host = 1; host <= 1_000; host++) {
            failLogin("127.1." + host / 250 + "." + host % 250, "nacos");
        }

        assertThat(texts(true))
                .singleElement()
                .asString()
                .contains("from 1000 addresses: 127.1.0.1, ", "and others", "The user is nacos.");
        assertThat(texts(false)).singleElement().asString().doesNotContain("nacos");
    }

    @Test
    void aNameThatNoUserHasIsNotShown() {
        failLogin("127.1.0.1", "my-password");
        failLogin("127.1.0.2", "nacos");

        assertThat(texts(true)).hasSize(2).noneMatch(text -> text.contains("my-password"));
    }

    @Test
    void anExpiredLoginIsNotTakenForWrongCredentials() {
        deny("127.1.0.1", "token expired!");
        deny("127.1.0.2", "token invalid!");

        List<Problem> found = new ArrayList<>();
        denied.collect(found::add);

        assertThat(found)
                .extracting(
                        Problem::subject,
                        Problem::reason,
                        problem -> problem.advice().contains("clientWorkerThreadCount=4"),
                        problem -> problem.advice().contains("correct the application's credentials"))
                .containsExactlyInAnyOrder(
                        tuple("127.1.0.1", "login-expired", true, false), tuple("127.1.0.2", "denied", false, true));
    }

    @Test
    void aFailedLoginExplainsTheCallsWithoutATokenForAMinute() {
        failLogin("127.1.0.1", "nacos");
        deny("127.1.0.1", Logins.NO_LOGIN);

        assertThat(texts(true))
                .containsExactly(
                        "Denied calls: 2 from 127.1.0.1. The last: POST /v1/auth/users/login (login failed). The user is nacos.");

        core.time.advance(Duration.ofSeconds(61));
        deny("127.1.0.1", Logins.NO_LOGIN);

        assertThat(texts(true)).singleElement().asString().contains("ConfigBatchListenRequest (This needs a login");
    }

    private void deny(String address, String reason) {
        denied.accept(new RegistryEvent.Refused(
                Origin.of(Origin.Protocol.GRPC, address), "ConfigBatchListenRequest", null, reason));
    }

    private void failLogin(String address, String user) {
        Origin origin = Origin.of(Origin.Protocol.HTTP, address).as(user);
        denied.accept(new RegistryEvent.Refused(origin, "POST /v1/auth/users/login", null, "login failed", ""));
    }

    private List<String> texts(boolean administrator) {
        List<Problem> found = new ArrayList<>();
        denied.collect(found::add);
        return found.stream()
                .map(problem ->
                        RestrictedValue.shown(problem, true, administrator).text())
                .toList();
    }
}
