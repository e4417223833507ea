package io.registry.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.LateLog;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.persistent.PersistentStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Concurrent changes of accounts. */
class AccountOperatorTest {

    private final PersistentStore store = new PersistentStore();
    private final LateLog log = new LateLog(store);
    private final AccountOperator accounts = new AccountOperator(log, store, new NumberedHashes(), Set.of("mapped"));

    @BeforeEach
    void thereIsBob() {
        accounts.create("bob", "first");
        log.become(LateLog.Manner.WAITING);
    }

    @Test
    void passwordChangeDoesNotRecreateADeletedUser() {
        CompletionStage<Void> changed = accounts.changePassword("bob", "second");
        CompletionStage<Void> deleted = accounts.delete("bob");

        log.commit(1);
        log.commit(0);

        assertThat(deleted).isCompleted();
        assertRefused(changed).hasMessage("user bob not exist!");
        assertThat(accounts.accounts().user("bob")).isNull();
    }

    @Test
    void concurrentPasswordChangeDoesNotUndoAReset() {
        CompletionStage<Void> changed = accounts.changePassword("bob", "of a thief");
        CompletionStage<Void> reset = accounts.resetPassword("bob", "second");

        log.commit(1);
        log.commit(0);

        assertThat(reset).isCompleted();
        assertRefused(changed)
                .hasMessage("password of user bob was changed at the same time")
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORBIDDEN));
        assertThat(accounts.accounts().passwordHash("bob")).startsWith("second ");
    }

    @Test
    void aResetComesAboutWhateverIsChangedBeforeIt() {
        CompletionStage<Void> changed = accounts.changePassword("bob", "of a thief");
        CompletionStage<Void> reset = accounts.resetPassword("bob", "second");

        log.commit(0);
        log.commit(0);
        assertThat(reset).isNotCompleted();
        log.commit(0);

        assertThat(changed).isCompleted();
        assertThat(reset).isCompleted();
        assertThat(accounts.accounts().passwordHash("bob")).startsWith("second ");
    }

    @Test
    void secondConcurrentCreationOfAUserFails() {
        CompletionStage<Void> first = accounts.create("alice", "of the first");
        CompletionStage<Void> second = accounts.create("alice", "of the second");

        log.commit(0);
        log.commit(0);

        assertThat(first).isCompleted();
        assertRefused(second).hasMessage("user 'alice' already exist!");
        assertThat(accounts.accounts().passwordHash("alice")).startsWith("of the first ");
    }

    @Test
    void aRoleThatIsMadeAgainHasNoneOfItsOldPermissions() {
        log.become(LateLog.Manner.AT_ONCE);
        accounts.create("alice", "of alice");
        accounts.bind("shared", "alice");
        accounts.bind("shared", "bob");
        accounts.bind("single", "alice");
        Permission kept = new Permission("shared", "prod:*:*", "rw");
        accounts.grant(kept);
        accounts.grant(new Permission("single", "prod:*:*", "rw"));

        accounts.delete("alice");
        accounts.bind("single", "bob");
        assertThat(accounts.accounts().permissions()).containsExactly(kept);
        accounts.deleteRole("shared");
        accounts.bind("shared", "bob");

        assertThat(accounts.accounts().permissions()).isEmpty();
    }

    @Test
    void aRoleThatIsTakenFromItsLastUsersAtOnceKeepsItsPermissions() {
        log.become(LateLog.Manner.AT_ONCE);
        accounts.create("alice", "of alice");
        accounts.bind("shared", "alice");
        accounts.bind("shared", "bob");
        Permission kept = new Permission("shared", "prod:*:*", "rw");
        accounts.grant(kept);
        log.become(LateLog.Manner.WAITING);

        CompletionStage<Boolean> first = accounts.unbind("shared", "alice");
        CompletionStage<Boolean> second = accounts.unbind("shared", "bob");
        for (int i = 0; i < 4; i++) {
            log.commit(0);
        }

        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        assertThat(accounts.accounts().permissions()).containsExactly(kept);
    }

    @Test
    void ofTwoConcurrentDemotionsOnlyOneReportsARemoval() {
        log.become(LateLog.Manner.AT_ONCE);
        accounts.create("alice", "of alice");
        accounts.bind("ROLE_ADMIN", "alice");
        accounts.bind("ROLE_ADMIN", "bob");
        log.become(LateLog.Manner.WAITING);

        CompletionStage<Boolean> first = accounts.unbind("ROLE_ADMIN", "bob");
        CompletionStage<Boolean> second = accounts.unbind("ROLE_ADMIN", "bob");
        log.commit(0);
        log.commit(0);

        assertThat(first).isCompletedWithValue(true);
        assertThat(second).isCompletedWithValue(false);
    }

    @Test
    void administratorsWhoRemoveEachOtherLeaveALocalOne() {
        log.become(LateLog.Manner.AT_ONCE);
        accounts.create("alice", "of alice");
        accounts.bind("ROLE_ADMIN", "alice");
        accounts.bind("ROLE_ADMIN", "bob");
        new ExternalUsers(log, store, new Secrets())
                .signIn(new Account.External("ldap", "1", List.of("ROLE_ADMIN")), "mei");
        log.become(LateLog.Manner.WAITING);
        CompletionStage<Void> first = accounts.delete("alice");
        CompletionStage<Void> deleted = accounts.delete("bob");
        CompletionStage<Boolean> demoted = accounts.unbind("ROLE_ADMIN", "bob");

        log.commit(0);
        log.commit(0);
        log.commit(0);

        assertThat(first).isCompleted();
        assertRefused(deleted).hasMessage("cannot delete admin: bob");
        assertRefused(demoted).hasMessageContaining("the last local one");
        assertThat(accounts.accounts().isLastLocalAdministrator("bob")).isTrue();
    }

    @Test
    void definedAndMappedRolesNeedNoUsers() {
        log.become(LateLog.Manner.AT_ONCE);
        accounts.defineRole("defined");
        for (String role : Set.of("defined", "mapped")) {
            accounts.grant(new Permission(role, "prod:*:*", "r"));
            accounts.bind(role, "bob");
        }

        accounts.delete("bob");
        assertThat(accounts.accounts().permissions()).hasSize(2);
        accounts.deleteRole("defined");

        assertThat(accounts.accounts().permissions())
                .extracting(Permission::role)
                .containsExactly("mapped");
    }

    @Test
    void aRoleWithoutUsersIsGrantedNothing() {
        log.become(LateLog.Manner.AT_ONCE);
        accounts.bind("single", "bob");
        log.become(LateLog.Manner.WAITING);
        CompletionStage<Void> granted = accounts.grant(new Permission("single", "prod:*:*", "rw"));
        CompletionStage<Boolean> taken = accounts.unbind("single", "bob");

        log.commit(1);
        log.commit(0);

        assertThat(taken).isCompleted();
        assertRefused(granted).hasMessage("role single not found!");
        assertThat(accounts.accounts().permissions()).isEmpty();
    }

    @Test
    void aPermissionIsKeptOnceHoweverItsActionIsWritten() {
        log.become(LateLog.Manner.AT_ONCE);
        accounts.bind("r1", "bob");

        accounts.grant(new Permission("r1", "prod:*:*", "r"));
        accounts.grant(new Permission("r1", "prod:*:*", "r,r"));

        assertThat(accounts.accounts().permissions()).containsExactly(new Permission("r1", "prod:*:*", "r"));
        assertThat(accounts.isGranted(new Permission("r1", "prod:*:*", "discover")))
                .isTrue();
        accounts.revoke(new Permission("r1", "prod:*:*", "discover"));
        assertThat(accounts.accounts().permissions()).isEmpty();
    }

    private static AbstractThrowableAssert<?, ? extends Throwable> assertRefused(CompletionStage<?> stage) {
        CompletableFuture<?> answer = stage.toCompletableFuture();
        assertThat(answer).isDone();
        return assertThatThrownBy(answer::join).cause();
    }

    /** Hashes that can be read, each another one, as with a salt. */
    private static final class NumberedHashes implements Passwords {

        private final AtomicInteger count = new AtomicInteger();

        @Override
        public String hash(String password) {
            return password + " " + count.incrementAndGet();
        }

        @Override
        public boolean matches(String password, String hash) {
            return hash.startsWith(password + " ");
        }
    }
}
