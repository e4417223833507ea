package io.registry.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How long tokens are accepted, with a manually advanced clock. */
class TokensTest {

    private static final Duration LIFE = Duration.ofHours(1);

    private final PersistentStore store = new PersistentStore();
    private final Secrets secrets = new Secrets();
    private final AtomicLong wallMillis = new AtomicLong(1_000_000);
    private Account nacos;

    @BeforeEach
    void found() {
        store.apply(new AccountCommand.FoundAccess("nacos", "a hash", secrets.signingKey(1)));
        nacos = Objects.requireNonNull(store.state().accounts().user("nacos"));
    }

    private Tokens tokens(List<SigningKey> given) {
        return new Tokens(store, given, LIFE, wallMillis::get);
    }

    @Test
    void tokenIsValidForItsLifetimePlusAGracePeriod() {
        Tokens tokens = tokens(List.of());
        String token = tokens.issue(nacos);

        pass(LIFE);
        assertThat(tokens.check(token).problem()).isNull();
        pass(Duration.ofSeconds(16));
        assertThat(tokens.check(token).problem()).isEqualTo("token expired!");
    }

    @Test
    void aTokenWithCharactersBeyondBase64IsRefused() {
        Tokens tokens = tokens(List.of());
        String token = tokens.issue(nacos);
        int last = token.lastIndexOf('.') + 1;

        assertThat(List.of(token + "\"", token + "!!", token.substring(0, last) + "*" + token.substring(last)))
                .allSatisfy(each -> assertThat(tokens.check(each).problem()).isEqualTo("token invalid!"));
    }

    @Test
    void tokenOfTheGeneratedKeyStaysValidBesideConfiguredKeys() {
        String before = tokens(List.of()).issue(nacos);
        pass(Duration.ofMinutes(30));
        Tokens given = tokens(List.of(secrets.signingKey(1)));

        assertThat(given.check(before).problem()).isNull();
        assertThat(given.check(given.issue(nacos)).problem()).isNull();
    }

    /** Who has found the kept key in an old directory or a backup signs with it in vain. */
    @Test
    void theKeptKeySignsNothingAnyMoreWhereOthersWereGivenForTheLifeOfAToken() {
        Tokens given = tokens(List.of(secrets.signingKey(1)));
        pass(LIFE.plusSeconds(16));
        String forged = tokens(List.of()).issue(nacos);

        assertThat(given.check(forged).problem()).isEqualTo("Invalid signature");
        assertThat(given.check(given.issue(nacos)).problem()).isNull();
    }

    /** Also one that was taken before. */
    @Test
    void aTokenThatIsRememberedEndsWithItsKey() {
        Tokens tokens = tokens(List.of());
        String token = tokens.issue(nacos);
        assertThat(tokens.check(token).problem()).isNull();

        store.apply(new AccountCommand.RotateKeys(secrets.signingKey(2), wallMillis.get()));

        assertThat(tokens.check(token).problem()).isEqualTo("Invalid signature");
        assertThat(tokens.check(tokens.issue(nacos)).problem()).isNull();
    }

    private void pass(Duration time) {
        wallMillis.addAndGet(time.toMillis());
    }
}
