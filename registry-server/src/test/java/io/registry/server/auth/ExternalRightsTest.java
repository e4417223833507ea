package io.registry.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.LateLog;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.PersistentStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How long a directory's user keeps which rights, on a virtual clock. A login lasts an hour, and the grace a day. */
class ExternalRightsTest {

    private static final Duration LIFE = Duration.ofHours(1);
    private static final String ADDRESS = "127.0.0.1";
    private static final Credentials PASSWORD = new Credentials(null, "mei", "right", ADDRESS);

    private final AtomicLong now = new AtomicLong(1_800_000_000_000L);
    private final PersistentStore store = new PersistentStore();
    private final LateLog log = new LateLog(store);
    private final Secrets secrets = new Secrets();
    private final Tokens tokens = new Tokens(store, List.of(), LIFE, now::get);
    private final List<String> audited = new ArrayList<>();
    private final PasswordMemory memory = new PasswordMemory(mark -> {}, mark -> {}, () -> now.get() * 1_000_000);
    private Set<String> groups = Set.of("ops", "cn=ops,dc=org");
    private boolean down;
    private Path files;
    private Logins logins;
    private AccessPolicy policy;
    private SourceWatch watch;

    private final LoginSource source = new LoginSource() {
        @Override
        public String name() {
            return "ldap";
        }

        @Override
        public LoginSource.Status status() {
            return new LoginSource.Status(name(), "", null);
        }

        @Override
        public String probe() {
            if (down) {
                throw new RegistryException(ErrorCode.NOT_READY, "down");
            }
            return "";
        }

        @Override
        public PasswordMemory passwords() {
            return memory;
        }

        @Override
        public LoginSource.User checkPassword(String login, String password) {
            probe();
            memory.accepted(new PasswordMemory.Entry("1", "", false, Set.of()), password, false);
            return new LoginSource.User("1", login, groups);
        }
    };

    @BeforeEach
    void found(@TempDir Path directory) {
        files = directory;
        store.apply(new AccountCommand.FoundAccess("nacos", "hash", secrets.signingKey(now.get())));
        start("ops");
    }

    private void start(String administrators) {
        ExternalUsers users = new ExternalUsers(log, store, secrets);
        watch = new SourceWatch(source, LIFE, Duration.ofDays(1), files, now::get);
        ExternalLogins external = new ExternalLogins(
                store,
                users,
                () -> CompletableFuture.completedFuture(true),
                () -> false,
                new GroupRoles(List.of(new GroupRoles.Mapping(administrators, Account.ADMIN_ROLE))),
                LIFE,
                any -> watch,
                now::get,
                event -> audited.add(((RegistryEvent.Operated) event).detail()));
        external.add(source);
        logins = new Logins(store, new BcryptPasswords(1, 4), tokens, external, secrets, () -> now.get() * 1_000_000);
        AccessConfig.Login required = AccessConfig.Login.REQUIRED;
        policy = new AccessPolicy(
                store,
                logins,
                external,
                new AccessConfig(required, required, required),
                new DenialReport(now::get),
                now::get,
                denial -> {});
        watch.probe();
    }

    private void pass(int minutes) {
        now.addAndGet(minutes * 60_000L);
        watch.probe();
    }

    private Credentials logIn() {
        return Credentials.of(tokens.issue(Objects.requireNonNull(logins.account("mei", "right", ADDRESS))), ADDRESS);
    }

    private Credentials apiToken() {
        logIn();
        return Credentials.of(
                new TokenOperator(log, store, tokens, secrets, now::get)
                        .create("ldap/mei", "ldap/mei", "laptop", false, 0)
                        .toCompletableFuture()
                        .join()
                        .text(),
                ADDRESS);
    }

    private AccessPolicy.Decision decide(Credentials caller, Rule rule) {
        return policy.decide(new Attempt(caller, caller.origin(), "test", null), rule, Resource.EVERYTHING);
    }

    private boolean may(Credentials caller, Rule rule) {
        return decide(caller, rule).allowed();
    }

    @Test
    void aLoginThatExpiresInAnOutageKeepsOnlyClientRightsForADay() {
        Credentials earlier = logIn();
        pass(61);
        Credentials login = logIn();
        assertThat(decide(login, Rule.REGISTER).principal().provenUntilMillis()).isEqualTo(now.get() + 3_615_000);
        down = true;
        pass(300);
        start("ops");

        assertThat(List.of(Rule.REGISTER, Rule.DISCOVER)).allMatch(rule -> may(login, rule) && !may(earlier, rule));
        assertThat(List.of(Rule.ADMINISTER, Rule.OPERATE, Rule.INSPECT, Rule.SET_CREDENTIALS))
                .noneMatch(rule -> may(login, rule));
        pass(20 * 60);
        assertThat(may(login, Rule.REGISTER)).isTrue();
        pass(1);
        assertThat(may(login, Rule.REGISTER)).isFalse();
    }

    @Test
    void theGraceEndsAMinuteAfterTheOutageAndDoesNotReturnWithTheNext() {
        Credentials login = logIn();
        down = true;
        pass(300);
        down = false;
        pass(1);
        assertThat(may(login, Rule.REGISTER)).isTrue();
        pass(1);
        assertThat(may(login, Rule.REGISTER)).isFalse();
        down = true;
        pass(1);
        assertThat(may(login, Rule.REGISTER)).isFalse();
    }

    @Test
    void aLoginThatHasExpiredJustBeforeAnOutageGetsNoGraceFromARestart() {
        Credentials login = logIn();
        pass(60);
        now.addAndGet(20_000);
        watch.probe();
        down = true;
        pass(1);
        start("ops");

        assertThat(may(login, Rule.REGISTER)).isFalse();
    }

    @Test
    void aLoginThatHasEndedAfterAnOutageDoesNotReturnIfTheNextProbeFails() {
        Credentials login = logIn();
        down = true;
        pass(300);
        down = false;
        pass(1);
        now.addAndGet(61_000);
        boolean beforeTheProbe = may(login, Rule.REGISTER);
        down = true;
        watch.probe();

        assertThat(may(login, Rule.REGISTER)).isEqualTo(beforeTheProbe);
    }

    @Test
    void aRememberedPasswordServesAClientInAnOutageButNoDeletedUser() {
        Credentials login = logIn();
        pass(2);
        down = true;
        assertThat(may(PASSWORD, Rule.REGISTER)).as("before a probe has failed").isTrue();
        pass(300);
        assertThat(may(PASSWORD, Rule.REGISTER)).isTrue();
        assertThatThrownBy(() -> may(PASSWORD, Rule.ADMINISTER)).hasMessage("down");
        assertThatThrownBy(this::logIn).hasMessage("down");

        store.apply(new AccountCommand.RemoveUser("ldap/mei"));

        assertThat(may(login, Rule.REGISTER)).isFalse();
        assertThatThrownBy(() -> may(PASSWORD, Rule.REGISTER)).hasMessage("down");
    }

    @Test
    void aDamagedFileOfTheLastContactIsReplaced() throws IOException {
        Path file = files.resolve("ldap-last-contact");
        for (String content : List.of("", "1", "text\r\n", "\u00ff\0", "9".repeat(30))) {
            Files.writeString(file, content, StandardCharsets.ISO_8859_1);
            start("ops");
            assertThat(file).hasContent(now + "\n");
        }
    }

    @Test
    void anApiTokenAdministersOnlyWhileTheLastLoginLasts() {
        Credentials token = apiToken();
        pass(59);
        assertThat(may(token, Rule.ADMINISTER)).isTrue();
        pass(1);
        assertThat(decide(token, Rule.ADMINISTER).refusal()).contains("expected: a new login");
        assertThat(may(token, Rule.OWN_ACCOUNT)).isTrue();
        logIn();
        assertThat(may(token, Rule.ADMINISTER)).isTrue();

        pass(60);
        log.become(LateLog.Manner.WAITING);
        assertThat(may(logIn(), Rule.ADMINISTER)).as("a login without a leader").isTrue();
    }

    @Test
    void aRoleEndsWithItsMappingButNotWithAChangeToTheDn() {
        List<Credentials> both = List.of(apiToken(), logIn());
        start("CN=Ops,DC=org");
        assertThat(both).allMatch(each -> may(each, Rule.ADMINISTER));
        start("platform");
        assertThat(both).noneMatch(each -> may(each, Rule.DISCOVER));
    }

    @Test
    void eachChangeOfRolesIsAuditedOnce() {
        logIn();
        pass(30);
        logIn();
        groups = Set.of("sales");
        logIn();

        assertThat(audited)
                .containsExactly(
                        "roles=[ROLE_ADMIN] groups=[cn=ops,dc=org; ops]",
                        "roles=[] before=[ROLE_ADMIN] groups=[sales]");
    }
}
