package io.registry.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.CoreFixture;
import io.registry.server.core.persistent.PersistentStore;
import org.junit.jupiter.api.Test;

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

        assertThat(decision.refusal()).isEqualTo(AccessPolicy.NOT_ALLOWED);
    }
}
