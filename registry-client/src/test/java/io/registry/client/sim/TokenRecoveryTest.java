package io.registry.client.sim;

import static io.registry.client.sim.SimFixture.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.client.Transport;
import io.registry.client.runtime.Network.HttpAnswer;
import io.registry.client.runtime.Network.HttpCall;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When and where the client logs in. */
class TokenRecoveryTest {

    private static final String V3 = "/nacos/v3/auth/user/login";
    private static final String V1 = "/nacos/v1/auth/users/login";

    private final SimFixture sim = new SimFixture();
    private final List<String> logins = new ArrayList<>();

    @Test
    void loginReturnsToV3AfterAProxyHasAnswered404() {
        onLogin(call -> logins.size() <= 2 ? SimFixture.answer(404, "no backend") : null);

        sim.client(Transport.GRPC);
        sim.time.pass(61_000);

        assertThat(logins).containsExactly(V3, V1, V3);
    }

    @ParameterizedTest
    @EnumSource
    void aFreshTokenThatIsRejectedIsReplacedWithinTheCall(Transport transport) {
        onLogin(call -> logins.size() <= 2 ? tokenOfARevokedKey(call) : null);

        sim.client(transport).registerInstance("s", "10.1.0.1", 80);

        assertThat(logins).hasSize(3);
        assertThat(sim.registered("s")).containsExactly("10.1.0.1");
    }

    @ParameterizedTest
    @EnumSource
    void loginsAreBoundedWhileEveryTokenIsRejected(Transport transport) {
        onLogin(this::tokenOfARevokedKey);
        NamingService naming = sim.client(transport);

        assertFails(ErrorCode.FORBIDDEN, () -> naming.registerInstance("s", "10.1.0.1", 80));
        assertThat(logins).as("the first login and a burst of three").hasSize(4);

        logins.clear();
        while (sim.time.nowMillis() < 60_000) {
            assertFails(ErrorCode.FORBIDDEN, () -> naming.registerInstance("s", "10.1.0.1", 80));
            sim.time.pass(500);
        }
        assertThat(logins).as("one or two every 10 s").hasSizeBetween(5, 12);
    }

    @Test
    void theFirstCallSucceedsWhenAnEndpointAnswersAfterTheFirstLogin() {
        // The first login gets no server list in time, and the connection is ready before the second.
        sim.proxy = call -> call.url().endsWith("/list")
                ? SimFixture.answer(200, sim.time.nowMillis() < 500 ? "" : sim.server.host())
                : null;
        NamingService naming =
                sim.process().build(sim.optionsWithoutServer(Transport.GRPC).endpoint("http://endpoint/list"));

        naming.registerInstance("s", "10.1.0.1", 80);

        assertThat(sim.registered("s")).containsExactly("10.1.0.1");
    }

    private HttpAnswer tokenOfARevokedKey(HttpCall login) {
        HttpAnswer answer = sim.server.answer(login);
        sim.access.changeKey();
        return answer;
    }

    private void onLogin(Function<HttpCall, @Nullable HttpAnswer> handler) {
        sim.proxy = call -> {
            String path = URI.create(call.url()).getPath();
            if (!path.endsWith("/login")) {
                return null;
            }
            logins.add(path);
            return handler.apply(call);
        };
    }
}
