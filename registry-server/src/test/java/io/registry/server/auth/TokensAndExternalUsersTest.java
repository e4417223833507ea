package io.registry.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.LateLog;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** API tokens and external users, on a virtual clock. */
@Tag("access")
class TokensAndExternalUsersTest {

    private final AtomicLong now = new AtomicLong(1_800_000_000_000L);
    private final PersistentStore store = new PersistentStore();
    private final LateLog log = new LateLog(store);
    private final Secrets secrets = new Secrets();
    private final Tokens tokens = new Tokens(store, List.of(), Duration.ofHours(5), now::get);
    private final TokenOperator apiTokens = new TokenOperator(log, store, tokens, secrets, now::get);
    private final ExternalUsers external = new ExternalUsers(log, store, secrets);
    private final AccountOperator accounts = new AccountOperator(log, store, new BcryptPasswords(1, 4), Set.of());

    @BeforeEach
    void found() {
        store.apply(new AccountCommand.FoundAccess("nacos", "hash", secrets.signingKey(now.get())));
    }

    private static <T extends @Nullable Object> T done(CompletionStage<T> stage) {
        assertThat(stage).isDone();
        return stage.toCompletableFuture().join();
    }

    private CompletionStage<Account> signIn(String source, String id, String login, List<String> roles) {
        return external.signIn(new Account.External(source, id, roles), login);
    }

    @Test
    void aLoginWithATokenExpiresWithIt() {
        var created = done(apiTokens.create("nacos", "nacos", "ci", true, now.get() + 1_000));
        String login = tokens.issue("nacos", new Principal.Token(created.token().id(), "ci", true));
        now.addAndGet(999);
        assertThat(tokens.check(login)).isEqualTo(tokens.check(created.text()));
        assertThat(tokens.check(login).principal().isReadOnly()).isTrue();

        now.incrementAndGet();

        assertThat(tokens.check(login).problem()).isEqualTo("token expired!");
        assertThat(tokens.check(created.text()).problem()).isEqualTo("token expired!");
    }

    @Test
    void expiredTokensDoNotCountAndOnlyTheLatestStayListed() {
        String lasting =
                done(apiTokens.create("nacos", "nacos", "lasting", false, 0)).text();
        for (int run = 0; run < 250; run++) {
            done(apiTokens.create("nacos", "nacos", "run-" + run, false, now.get() + 1_000));
            now.addAndGet(1_000);
        }

        assertThat(tokens.check(lasting).problem()).isNull();
        assertThat(accounts.accounts().tokensOf("nacos"))
                .extracting(ApiToken::name)
                .hasSize(100)
                .contains("lasting", "run-151", "run-249");
    }

    @Test
    void validTokensStillFillTheLimit() {
        for (int run = 0; run < 100; run++) {
            done(apiTokens.create("nacos", "nacos", "run-" + run, false, now.get() + 1_000));
        }
        now.addAndGet(999);

        assertThatThrownBy(() -> done(apiTokens.create("nacos", "nacos", "next", false, 0)))
                .hasMessageContaining("API tokens of nacos: 100");
    }

    @Test
    @Tag("long")
    void theExpiredTokensOfOtherUsersMakeRoomToo() {
        for (int i = 0; i < 10_000; i++) {
            String user = "u" + i / 100;
            store.apply(new AccountCommand.PutUser(user, "hash", ""));
            long expiry = i == 77 ? now.get() : 0;
            store.apply(new AccountCommand.CreateToken(
                    new ApiToken("id" + i, user, "t" + i, "hash", false, 1, expiry, 0, "")));
        }

        done(apiTokens.create("nacos", "nacos", "next", false, 0));

        assertThat(accounts.accounts().tokens()).hasSize(10_000).doesNotContainKey("id77");
        assertThatThrownBy(() -> done(apiTokens.create("nacos", "nacos", "further", false, 0)))
                .hasMessageContaining("API tokens: 10000");
    }

    @Test
    void aRefusedTokenRemovesNoExpiredOne() {
        for (int run = 0; run < 100; run++) {
            done(apiTokens.create("nacos", "nacos", "run-" + run, false, now.get() + 1_000 + run));
        }
        now.addAndGet(2_000);

        assertThatThrownBy(() -> done(apiTokens.create("nacos", "nacos", "run-50", false, 0)))
                .hasMessageContaining("no other token of nacos");
        assertThat(accounts.accounts().tokensOf("nacos")).hasSize(100);
    }

    @Test
    void anHourOfCallsStoresTheLastUseSixTimes() {
        String token = done(apiTokens.create("nacos", "nacos", "ci", false, 0)).text();
        Set<Long> stored = new HashSet<>();
        for (int second = 0; second < 3_600; second++) {
            now.addAndGet(1_000);
            assertThat(tokens.check(token).problem()).isNull();
            done(apiTokens.recordUses());
            stored.add(accounts.accounts().tokensOf("nacos").get(0).lastUsedMillis());
        }
        assertThat(stored).hasSize(6).doesNotContain(0L);
        assertThat(apiTokens.lastUsedMillis(
                        accounts.accounts().tokensOf("nacos").get(0)))
                .isEqualTo(now.get());
    }

    @Test
    void anExternalUserIsKnownByIdAndInheritsNothingByName() {
        accounts.create("ldap/ann", "a local one");
        Account first = done(signIn("ldap", "1", "Nacos", List.of()));

        assertThat(first.name()).isEqualTo("ldap/nacos");
        assertThat(first.allRoles()).isEmpty();
        assertThat(done(signIn("ldap", "2", "nacos", List.of())).name()).startsWith("ldap/nacos~");
        assertThat(done(signIn("ldap", "3", "ann", List.of())).name()).startsWith("ldap/ann~");
        Account odd = done(signIn("oidc", "1", "a \"b\" ".repeat(50), List.of()));
        assertThat(tokens.check(tokens.issue(odd)).principal().name())
                .startsWith("oidc/a__b_")
                .hasSize(64);
        assertThatThrownBy(() -> done(accounts.resetPassword("ldap/nacos", "a password")))
                .hasMessageContaining("expected: a local user");
        log.become(LateLog.Manner.WAITING);
        assertThat(done(signIn("ldap", "1", "renamed", List.of()))).isEqualTo(first);
    }

    @Test
    void leavingAGroupKeepsRolesGivenByHandAndThePermissionsOfTheRole() {
        external.importUser("ldap", "Mei");
        accounts.bind("auditors", "ldap/mei");
        assertThat(done(signIn("ldap", "1", "MEI", List.of("apps"))).allRoles()).containsExactly("apps", "auditors");
        Permission permission = new Permission("apps", "dev:*:*", "r");
        accounts.grant(permission);

        assertThat(done(signIn("ldap", "1", "mei", List.of())).allRoles()).containsExactly("auditors");
        accounts.delete("ldap/mei");

        assertThat(accounts.accounts().permissions()).containsExactly(permission);
    }

    @Test
    void theCredentialsOfAnExternalUserAreBoundedAndEndWithIt() {
        String login = tokens.issue(done(signIn("ldap", "1", "mei", List.of())));
        var created = done(apiTokens.create("nacos", "ldap/mei", "laptop", false, 0));
        assertThat(created.token().expiresAtMillis())
                .isEqualTo(now.get() + Duration.ofDays(30).toMillis());
        List<String> both = List.of(login, created.text());
        assertThat(both).allMatch(each -> tokens.check(each).problem() == null);

        accounts.delete("ldap/mei");
        done(signIn("ldap", "1", "mei", List.of()));

        assertThat(both).noneMatch(each -> tokens.check(each).problem() == null);
    }
}
