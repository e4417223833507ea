package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.auth.AccessConfig;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Authenticator;
import io.registry.server.auth.DenialReport;
import io.registry.server.auth.Principal;
import io.registry.server.auth.SourceRules;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.service.Selection;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RightsWatchTest {

    private static final Duration EVERY = Duration.ofSeconds(1);

    private final GrpcFixture node = new GrpcFixture(GrpcConfig.Limits.DEFAULTS);

    private boolean sourceDown;
    private boolean unconfirmed;

    private Connection connect(Principal user) {
        GrpcFixture.Client client = node.connect();
        client.connection().usedBy(user);
        node.core
                .operators
                .connections()
                .subscribe(client.connection().client(), CoreFixture.service("orders"), Selection.ALL)
                .toCompletableFuture()
                .join();
        return client.connection();
    }

    private void user(String name) {
        node.core.store.apply(new AccountCommand.PutUser(name, "hash", null));
        node.core.store.apply(new AccountCommand.BindRole(Account.ADMIN_ROLE, name));
    }

    @BeforeEach
    void start() {
        AccessPolicy policy = new AccessPolicy(
                node.core.store,
                credentials -> Authenticator.Identity.unknown("not asked here"),
                new SourceRules() {
                    @Override
                    public boolean isInGrace(Principal caller) {
                        return sourceDown;
                    }

                    @Override
                    public boolean needsConfirmation(Account account) {
                        return unconfirmed;
                    }
                },
                new AccessConfig(AccessConfig.Login.REQUIRED, AccessConfig.Login.REQUIRED, AccessConfig.Login.OPEN),
                new DenialReport(node.core.time::wallMillis),
                node.core.time::wallMillis,
                denial -> {});
        user("bob");
        user("alice");
        new RightsWatch(
                        EVERY,
                        node.manager,
                        node.core.operators.connections(),
                        new Authorizer(policy, refused -> {}),
                        node.core.loop)
                .start();
    }

    @Test
    void aConnectionClosesWhenItsApiTokenExpires() {
        ApiToken token = new ApiToken("id", "bob", "ci", "hash", true, 0, node.core.time.wallMillis() + 10_000, 0, "");
        node.core.store.apply(new AccountCommand.CreateToken(token));
        connect(Principal.of(token));
        connect(Principal.user("bob"));
        node.core.time.advance(EVERY.multipliedBy(9));
        assertThat(node.manager.count()).isEqualTo(2);

        node.core.time.advance(EVERY.multipliedBy(3));

        assertThat(node.manager.count()).isOne();
    }

    @Test
    void aSubscriptionOutlastsItsRevokedTokenOnlyIfTheLastCallerMayHaveIt() {
        ApiToken token = new ApiToken("id", "bob", "ci", "hash", true, 0, 0, 0, "");
        node.core.store.apply(new AccountCommand.CreateToken(token));
        node.core.store.apply(new AccountCommand.PutUser("guest", "hash", null));
        node.core.time.advance(EVERY.multipliedBy(5));
        connect(Principal.of(token)).usedBy(Principal.user("guest"));
        Connection permitted = connect(Principal.of(token));
        permitted.usedBy(Principal.user("alice"));

        node.core.store.apply(new AccountCommand.RevokeToken(token.id()));
        node.core.time.advance(EVERY.multipliedBy(3));

        assertThat(node.manager.all()).filteredOn(Connection::registered).containsExactly(permitted);
    }

    private Principal jwt(int seconds, String... roles) {
        return Principal.proven(
                "oidc/app",
                new Principal.Proof(
                        "oidc", List.of("app"), Set.of(roles), 0, node.core.time.wallMillis() + seconds * 1_000L));
    }

    @Test
    void aSubscriptionOutlastsItsJwtOnlyWhileALaterOneAllowsIt() {
        Connection idle = connect(jwt(10, Account.ADMIN_ROLE));
        Connection renewed = connect(jwt(10, Account.ADMIN_ROLE));
        Connection demoted = connect(jwt(10, Account.ADMIN_ROLE));
        node.core.time.advance(EVERY.multipliedBy(5));
        renewed.usedBy(jwt(60, Account.ADMIN_ROLE));
        demoted.usedBy(jwt(60));

        node.core.time.advance(EVERY.multipliedBy(10));
        assertThat(node.manager.all()).filteredOn(Connection::registered).containsOnly(idle, renewed);

        node.core.time.advance(EVERY.multipliedBy(10));
        assertThat(node.manager.all()).filteredOn(Connection::registered).containsOnly(renewed);

        node.core.time.advance(EVERY.multipliedBy(60));
        assertThat(node.manager.count()).isZero();
    }

    @Test
    void aConnectionOutlastsItsJwtUntilTheGraceOfAnOutageEnds() {
        connect(jwt(1, Account.ADMIN_ROLE));
        Connection local = connect(Principal.user("bob"));
        sourceDown = true;
        node.core.time.advance(EVERY.multipliedBy(13));
        assertThat(node.manager.count()).isEqualTo(2);

        sourceDown = false;
        node.core.time.advance(EVERY.multipliedBy(12));

        assertThat(node.manager.all()).filteredOn(Connection::registered).containsOnly(local);
    }

    @Test
    void aConnectionClosesWhenItsApiTokenLosesTheRoleOfAGroup() {
        node.core.store.apply(new AccountCommand.PutExternalUser(
                "ldap/mei", "!", new Account.External("ldap", "1", List.of(Account.ADMIN_ROLE))));
        ApiToken token = new ApiToken("id", "ldap/mei", "ci", "hash", false, 0, 0, 0, "");
        node.core.store.apply(new AccountCommand.CreateToken(token));
        connect(Principal.of(token));
        node.core.time.advance(EVERY.multipliedBy(5));
        assertThat(node.manager.count()).isOne();

        unconfirmed = true;
        node.core.time.advance(EVERY.multipliedBy(3));

        assertThat(node.manager.count()).isZero();
    }

    /** More connections than commands may wait: the loop refuses some of the looks, and there is no other occasion. */
    @Test
    void connectionsOfADeletedUserCloseEvenWhenTheLoopIsFull() {
        for (int i = 0; i < 2_500; i++) {
            connect(Principal.user("bob"));
        }
        connect(Principal.user("alice"));
        node.core.time.advance(EVERY.multipliedBy(5));
        assertThat(node.manager.count()).isEqualTo(2_501);

        node.core.store.apply(new AccountCommand.RemoveUser("bob"));
        node.core.time.advance(EVERY.multipliedBy(10));

        assertThat(node.manager.count()).isOne();
    }
}
