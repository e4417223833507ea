package io.registry.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.LateLog;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.LogCapture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which passwords are compared, and which callers must wait; the test controls the clock and the hash. */
class LoginsTest {

    private static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final String RIGHT = "right";

    private final PersistentStore store = new PersistentStore();
    private final AtomicLong nanos = new AtomicLong();
    private final SlowPasswords passwords = new SlowPasswords();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Secrets secrets = new Secrets();
    private final ExternalLogins external = new ExternalLogins(
            store,
            new ExternalUsers(new LateLog(store), store, secrets),
            () -> CompletableFuture.completedFuture(true),
            () -> false,
            new GroupRoles(List.of()),
            Duration.ofHours(1),
            source -> new SourceWatch(source, Duration.ofHours(1), Duration.ZERO, Path.of("unused"), () -> 1),
            () -> 1,
            event -> {});
    private Logins logins;

    /** Reports that a password matches the hash made of it, once the test allows it. */
    private static final class SlowPasswords implements Passwords {

        private final AtomicInteger compared = new AtomicInteger();
        private volatile CountDownLatch gate = new CountDownLatch(0);
        private volatile boolean overloaded;
        private volatile boolean broken;

        @Override
        public String hash(String password) {
            return "hash of " + password;
        }

        @Override
        public boolean matches(String password, String hash) {
            if (overloaded) {
                throw new RegistryException(ErrorCode.OVERLOADED, "too many");
            }
            compared.incrementAndGet();
            try {
                gate.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            if (broken) {
                throw new InternalError("a comparison that fails");
            }
            return hash.equals(hash(password));
        }
    }

    @BeforeEach
    void makeUsers() {
        store.apply(new AccountCommand.FoundAccess("nacos", passwords.hash(RIGHT), secrets.signingKey(1)));
        Tokens tokens = new Tokens(store, List.of(), Duration.ofHours(1), () -> 1);
        logins = new Logins(store, passwords, tokens, external, secrets, nanos::get);
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void concurrentEqualLoginsShareOneComparison() {
        passwords.gate = new CountDownLatch(1);
        AtomicInteger begun = new AtomicInteger();
        List<CompletableFuture<Account>> all = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            all.add(CompletableFuture.supplyAsync(
                    () -> {
                        begun.incrementAndGet();
                        return logins.account("nacos", RIGHT, "10.0.0.1");
                    },
                    threads));
        }
        Await.until("all have asked", MAX_WAIT, () -> begun.get() == 40 && passwords.compared.get() == 1);
        passwords.gate.countDown();

        assertThat(all).allSatisfy(each -> assertThat(each.join()).isNotNull());
        assertThat(passwords.compared).hasValue(1);
    }

    @Test
    void anErrorDuringAComparisonLeavesNoCallerWaiting() {
        passwords.gate = new CountDownLatch(1);
        passwords.broken = true;
        CompletableFuture<Account> login =
                CompletableFuture.supplyAsync(() -> logins.account("nacos", RIGHT, "10.0.0.1"), threads);
        Await.until("it is compared", MAX_WAIT, () -> passwords.compared.get() == 1);
        Future<Account> waiting = joinComparison("nacos");
        passwords.gate.countDown();

        for (Future<Account> each : List.of(login, waiting)) {
            assertThat(each)
                    .failsWithin(MAX_WAIT)
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("a comparison that fails");
        }
    }

    /** As on a starting node, which loads its users meanwhile. */
    @Test
    void userCreatedDuringASharedComparisonLogsIn() {
        passwords.gate = new CountDownLatch(1);
        CompletableFuture<Account> early =
                CompletableFuture.supplyAsync(() -> logins.account("late", RIGHT, "10.0.0.1"), threads);
        Await.until("it is compared", MAX_WAIT, () -> passwords.compared.get() == 1);
        store.apply(new AccountCommand.PutUser("late", passwords.hash(RIGHT), null));
        Future<Account> sharing = joinComparison("late");
        passwords.gate.countDown();

        for (Future<Account> each : List.of(early, sharing)) {
            assertThat(each).succeedsWithin(MAX_WAIT).isNotNull();
        }
        assertThat(passwords.compared).hasValue(2);
    }

    /** Begins another login, and returns when it waits for the running comparison. */
    private Future<Account> joinComparison(String user) {
        FutureTask<Account> login = new FutureTask<>(() -> logins.account(user, RIGHT, "10.0.0.1"));
        Thread other = new Thread(login);
        other.setDaemon(true);
        other.start();
        Await.until("the other one waits", MAX_WAIT, () -> other.getState() == Thread.State.WAITING);
        return login;
    }

    @Test
    void aPasswordThatIsChangedWhileItIsComparedIsWrong() {
        passwords.gate = new CountDownLatch(1);
        CompletableFuture<Account> login =
                CompletableFuture.supplyAsync(() -> logins.account("nacos", RIGHT, "10.0.0.1"), threads);
        Await.until("it is compared", MAX_WAIT, () -> passwords.compared.get() == 1);

        store.apply(new AccountCommand.PutUser("nacos", passwords.hash("another"), null));
        passwords.gate.countDown();

        assertThat(login.join()).isNull();
        assertThat(logins.account("nacos", "another", "10.0.0.1")).isNotNull();
    }

    @Test
    void tenFailuresRateLimitAllButVerifiedPasswords() {
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
        for (int i = 0; i < 10; i++) {
            assertThat(logins.account("nacos", "wrong" + i, "10.0.0.1")).isNull();
        }

        assertRefused("nacos", "another", "10.0.0.1");
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
        nanos.addAndGet(Duration.ofSeconds(6).toNanos());
        assertThat(logins.account("nacos", "one more", "10.0.0.1")).isNull();
        assertRefused("nacos", "and another", "10.0.0.1");
    }

    /** What is given up for want of processors tells nothing of a password, right or wrong. */
    @Test
    void aNodeThatIsOverloadedCountsNoneAsFailed() {
        passwords.overloaded = true;
        for (int i = 0; i < 200; i++) {
            assertThatThrownBy(() -> logins.account("nacos", RIGHT, "10.0.0.1"))
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED));
        }
        passwords.overloaded = false;

        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
    }

    @Test
    void refusedComparisonsOfManyUsersCostTheirAddressNothingAndGiveNoFreeGuess() {
        passwords.overloaded = true;
        for (int i = 0; i < 150; i++) {
            String user = "app" + i;
            String guess = "guess" + i;
            store.apply(new AccountCommand.PutUser(user, passwords.hash(user), null));
            assertThatThrownBy(() -> logins.account(user, user, "10.0.0.1")).hasMessage("too many");
            assertThatThrownBy(() -> logins.account("nacos", guess, "10.0.0.1")).hasMessage("too many");
        }
        passwords.overloaded = false;

        for (int i = 0; i < 150; i++) {
            assertThat(logins.account("app" + i, "app" + i, "10.0.0.1")).isNotNull();
        }
        for (int i = 0; i < 10; i++) {
            assertThat(logins.account("nacos", "guess" + i, "10.0.0.1")).isNull();
        }
        assertRefused("nacos", "guess10", "10.0.0.1");
    }

    /** An address that has no attempt left takes none of those that a name has. */
    @Test
    void anAddressThatHasToWaitDelaysNoOther() {
        for (int i = 0; i < 50; i++) {
            assertThat(logins.account("nobody" + i, "guess", "10.0.0.1")).isNull();
        }
        for (int i = 0; i < 200; i++) {
            assertRefused("nacos", "guess" + i, "10.0.0.1");
        }

        assertThat(logins.account("nacos", "mistyped", "10.0.0.2")).isNull();
        assertThat(logins.account("nacos", RIGHT, "10.0.0.2")).isNotNull();
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(logins.account("nacos", "guess", "10.0.0.1")).isNull();
    }

    /** A process that was given a wrong one keeps sending it. */
    @Test
    void theSameWrongPasswordIsComparedOnceAndDelaysNoCaller() {
        for (int i = 0; i < 200; i++) {
            assertThat(logins.account("nacos", "nacos", "10.0.0.1")).isNull();
            assertThat(logins.account("nobody", "nacos", "10.0.0.1")).isNull();
        }

        assertThat(passwords.compared).hasValue(2);
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
        store.apply(new AccountCommand.PutUser("nacos", passwords.hash("nacos"), null));
        assertThat(logins.account("nacos", "nacos", "10.0.0.1")).isNotNull();
    }

    @Test
    void aFailedLoginIsLoggedOncePerUserAndAddress() {
        try (LogCapture log = LogCapture.of(Logins.class)) {
            for (int i = 0; i < 20; i++) {
                logins.account("nacos", "nacos", "10.0.0.1");
                logins.account("nacos", "nacos", "10.0.0.2");
                logins.account("former", "secret", "10.0.0.1");
            }

            String refused = "login refused, wrong user name or password: ";
            assertThat(log.warnings())
                    .containsExactly(
                            refused + "user=nacos address=10.0.0.1",
                            refused + "user=nacos address=10.0.0.2",
                            refused + "user=former address=10.0.0.1");
        }
    }

    @Test
    void loginFromAKnownAddressSucceedsDespiteGuessesElsewhere() {
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
        for (int i = 0; i < 50; i++) {
            assertThat(logins.account("nobody" + i, "guess", "10.0.0.1")).isNull();
        }
        for (int i = 0; i < 100; i++) {
            assertThat(logins.account("nacos", "guess" + i, "10.0.1." + i)).isNull();
        }
        assertRefused("nacos", "guess", "10.0.0.2");

        store.apply(new AccountCommand.PutUser("nacos", passwords.hash("another"), null));

        assertThat(logins.account("nacos", "another", "10.0.0.1")).isNotNull();
    }

    @Test
    void allAddressesOfANetworkOfIpv6AreOnePlace() {
        for (int i = 0; i < 10; i++) {
            assertThat(logins.account("nacos", "guess" + i, "2001:db8:0:1::" + i))
                    .isNull();
        }

        assertRefused("nacos", "guess", "2001:db8:0:1:ffff::1");
        assertThat(logins.account("nacos", RIGHT, "2001:db8:0:2::1")).isNotNull();
    }

    @Test
    void aBlockedNetworkCannotTellAVerifiedPasswordFromAWrongOne() {
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
        for (int i = 0; i < 10; i++) {
            assertThat(logins.account("nacos", "guess" + i, "10.0.0.7")).isNull();
        }

        assertThat(assertRefused("nacos", RIGHT, "10.0.0.7")).isEqualTo(assertRefused("nacos", "guess", "10.0.0.7"));
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
        assertThat(logins.account("nacos", RIGHT, "10.0.0.2")).isNotNull();

        nanos.addAndGet(Duration.ofSeconds(6).toNanos());
        assertThat(logins.account("nacos", RIGHT, "10.0.0.7")).isNotNull();
    }

    @Test
    void guessesFromManyNetworksBlockOnlyNetworksThatAreNewToTheUser() {
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
        // Needs no comparison, and still makes the network known.
        assertThat(logins.account("nacos", RIGHT, "10.0.0.2")).isNotNull();
        for (int i = 0; i < 100; i++) {
            assertThat(logins.account("nacos", "guess" + i, "10.0.1." + i)).isNull();
        }

        assertRefused("nacos", RIGHT, "10.0.0.3");
        assertThat(logins.account("nacos", RIGHT, "10.0.0.2")).isNotNull();
    }

    @Test
    void aKnownNetworkLosesItsExemptionAfterAThousandDistinctWrongPasswords() {
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
        for (int i = 0; i < 10; i++) {
            assertThat(logins.account("nacos", "guess" + i, "10.0.0.1")).isNull();
        }
        for (int i = 10; i < 999; i++) {
            assertRefused("nacos", "guess" + i, "10.0.0.1");
            assertRefused("nacos", "guess10", "10.0.0.1");
        }
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();

        assertRefused("nacos", "guess999", "10.0.0.1");

        assertThat(assertRefused("nacos", RIGHT, "10.0.0.1")).isEqualTo(assertRefused("nacos", "more", "10.0.0.1"));
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
        // A guess that was refused without using an attempt uses one when it is repeated.
        assertRefused("nacos", "more", "10.0.0.1");
        assertRefused("nacos", RIGHT, "10.0.0.1");
    }

    /** The verified password needs no comparison, so "overloaded" tells a guesser that a password is wrong. */
    @Test
    void guessesCountWhileTheNodeIsOverloaded() {
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
        passwords.overloaded = true;
        for (int i = 0; i < 10; i++) {
            String guess = "guess" + i;
            assertThatThrownBy(() -> logins.account("nacos", guess, "10.0.0.7")).hasMessage("too many");
        }

        assertRefused("nacos", RIGHT, "10.0.0.7");
    }

    private String assertRefused(String user, String password, String address) {
        int before = passwords.compared.get();
        RegistryException refusal =
                assertThrows(RegistryException.class, () -> logins.account(user, password, address));
        assertThat(refusal.code()).isEqualTo(ErrorCode.OVER_LIMIT);
        assertThat(passwords.compared).hasValue(before);
        return refusal.getMessage();
    }

    /** Knows every name, with one password. */
    private final class CountingSource implements LoginSource {
        private final PasswordMemory memory = new PasswordMemory(mark -> {}, mark -> {}, nanos::get);
        private String password = "directory";
        private boolean down;
        private int asked;

        CountingSource() {
            external.add(this);
        }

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
            return "";
        }

        @Override
        public PasswordMemory passwords() {
            return memory;
        }

        @Override
        public LoginSource.User checkPassword(String login, String given) throws RefusedException {
            asked++;
            if (down) {
                throw new RegistryException(ErrorCode.NOT_READY, "down");
            }
            PasswordMemory.Entry entry = new PasswordMemory.Entry(login, "", false, Set.of());
            if (!given.equals(password)) {
                memory.refused(entry, given, true);
                throw new RefusedException("wrong");
            }
            memory.accepted(entry, given, false);
            return new LoginSource.User(login, login, Set.of());
        }
    }

    @Test
    void basicAuthenticationAsksASourceOnceAMinute() {
        CountingSource source = new CountingSource();
        Credentials basic = new Credentials(null, "alice", "directory", "10.0.0.1");
        for (int i = 0; i < 100; i++) {
            assertThat(logins.identify(basic).principal().name()).isEqualTo("ldap/alice");
        }
        assertThat(source.asked).isOne();

        source.password = "changed";
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        for (int i = 0; i < 100; i++) {
            assertThat(logins.identify(basic).problem()).isEqualTo(Logins.WRONG_LOGIN);
        }
        assertThat(source.asked).isEqualTo(2);

        source.password = "directory";
        nanos.addAndGet(Duration.ofSeconds(10).toNanos());
        assertThat(logins.identify(basic).problem()).isNull();
    }

    @Test
    void allSpellingsOfANameShareTheLimitsBeforeASourceIsAsked() {
        CountingSource source = new CountingSource();
        for (int i = 0; i < 10; i++) {
            assertThat(logins.account("Alice" + " ".repeat(i), "guess", "10.0.0.1"))
                    .isNull();
        }

        assertThatThrownBy(() -> logins.account("ldap/alice", "directory", "10.0.0.1"))
                .hasMessageStartingWith("too many failed");
        assertThat(logins.account("nacos", RIGHT, "10.0.0.1")).isNotNull();
        assertThat(source.asked).isEqualTo(10);
        assertThat(passwords.compared)
                .as("each costs what a local user's costs")
                .hasValue(11);
    }

    @Test
    void anOutageCostsAttemptsOnlyWhereItRevealsAWrongGuess() {
        CountingSource source = new CountingSource();
        assertThat(logins.account("bob", "directory", "10.0.0.2")).isNotNull();
        source.down = true;

        for (int i = 0; i < 100; i++) {
            String guess = "guess" + i;
            assertThatThrownBy(() -> logins.account("alice", guess, "10.0.0.1")).hasMessage("down");
            for (String user : List.of("nacos", "bob")) {
                assertThatThrownBy(() -> logins.account(user, guess, "10.0.0.1"))
                        .hasMessageStartingWith(i < 10 ? "down" : "too many failed");
            }
        }
    }
}
