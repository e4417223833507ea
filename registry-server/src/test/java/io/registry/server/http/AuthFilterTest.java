package io.registry.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.error.ErrorCode;
import io.registry.server.auth.AccessConfig;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Authenticator;
import io.registry.server.auth.DenialReport;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.persistent.PersistentStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AuthFilterTest {

    private final List<RegistryEvent> noted = new ArrayList<>();
    private final AccessPolicy policy = new AccessPolicy(
            new PersistentStore(),
            credentials -> Authenticator.Identity.unknown("user not found!"),
            new AccessConfig(AccessConfig.Login.OPEN, AccessConfig.Login.REQUIRED, AccessConfig.Login.REQUIRED),
            new DenialReport(() -> 0),
            () -> 0,
            noted::add);
    private final AuthFilter auth =
            new AuthFilter(new AccessGuard(policy), new Silent(), new CrossSiteCheck(List.of()));

    private static final class Silent implements CallListener {

        @Override
        public void answered(Access access, HttpCall call, Response response) {}

        @Override
        public void failed(Access access, HttpCall call, ErrorCode code) {}
    }

    private boolean admits(String method, Access access, Map<String, String> headers) {
        HttpCall call = new HttpCall(method, "/", Params.parse(null, new byte[0]), headers::get, "127.0.0.1");
        return auth.decide(access, call).allowed();
    }

    @Test
    void everyRefusalIsCountedAndNotedOnceWhateverItIsFor() {
        Access register = Access.register(Subject.ALL).forClients();
        assertThat(admits("POST", register, Map.of("Host", "localhost"))).isTrue();
        assertThat(policy.refused()).isZero();

        assertThat(admits("GET", Access.ADMINISTER, Map.of("Host", "localhost")))
                .isFalse();
        assertThat(admits("POST", register, Map.of("Host", "localhost", "Sec-Fetch-Site", "cross-site")))
                .isFalse();
        assertThat(admits("POST", register, Map.of("Host", "localhost", "Origin", "http://evil.example")))
                .isFalse();
        assertThat(admits("POST", register, Map.of("Host", "evil.example", "Sec-Fetch-Site", "same-origin")))
                .isFalse();

        assertThat(noted).hasSize(4);
        assertThat(policy.refused()).isEqualTo(4);
    }
}
