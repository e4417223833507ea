package io.registry.server.ldap;

import static io.registry.server.auth.LoginFixture.Outcome.ACCEPTED;
import static io.registry.server.auth.LoginFixture.Outcome.REFUSED;
import static io.registry.server.auth.LoginFixture.Outcome.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.LDAPException;
import io.registry.server.auth.LoginFixture;
import io.registry.server.auth.LoginFixture.Outcome;
import io.registry.server.ldap.SimulatedDirectory.Account;
import io.registry.server.ldap.SimulatedDirectory.Bind;
import io.registry.server.ldap.SimulatedDirectory.Shows;
import io.registry.server.testkit.TestDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks three members against the manual's rules for a directory's passwords, through seeded sequences of logins, new
 * and second passwords, expiries, outages and restarts. The model knows only the binds that the directory has seen.
 * {@code -Dsim.first} and {@code -Dsim.count} choose the seeds.
 */
@Tag("access")
@Tag("slow")
class PasswordSimulationTest {

    private static final int STEPS = 200;
    private static final long REFUSAL_MILLIS = 10_000;
    private static final long MINUTE_MILLIS = 60_000;
    private static final long HOUR_MILLIS = 3_600_000;

    /** A login is accepted a little longer than its reported life. */
    private static final long LOGIN_MILLIS = LoginFixture.LIFE.toMillis() + 15_000;

    /** The cases that the seeds have reached. */
    private final Set<String> reached = new TreeSet<>();

    @Test
    void aRightPasswordWorksAReplacedOneStaysDeadAndAWrongOneIsNotRepeated(@TempDir Path files) throws Exception {
        int first = Integer.getInteger("sim.first", 1);
        int count = Integer.getInteger("sim.count", 12);
        for (int seed = first; seed < first + count; seed++) {
            SimulatedDirectory policy = new SimulatedDirectory();
            try (TestDirectory server = new TestDirectory(config -> config.addInMemoryOperationInterceptor(policy))) {
                Run run = new Run(seed, policy, server, new LdapMembers(files.resolve("seed" + seed)));
                try {
                    run.play();
                } catch (AssertionError e) {
                    throw new AssertionError("seed " + seed + ":\n" + String.join("\n", run.trace), e);
                }
            }
        }
        if (count >= 12) {
            assertThat(reached)
                    .containsExactly(
                            "dead in an outage",
                            "login in grace",
                            "login past grace",
                            "reader back by itself",
                            "reader refused again",
                            "right again",
                            "second password standing by",
                            "standing by",
                            "wrong and paused");
        }
    }

    /** What one member has learned since its start. */
    private static final class Knowledge {
        private final Map<Account, Map<String, Integer>> right = new HashMap<>();

        /** The right passwords that have been refused since. */
        final Set<String> dead = new HashSet<>();

        /** The accounts that have had a failure since this member's last bind with their right password. */
        final Set<Account> failed = new HashSet<>();

        final Map<String, Refused> paused = new HashMap<>();

        /** By the name as it was typed, and the password. */
        final Map<String, Long> acceptedAt = new HashMap<>();

        final Map<String, Long> refusedAt = new HashMap<>();
        final String bindPassword;
        boolean down;
        boolean inOutage;
        long backAt;

        Knowledge(String bindPassword) {
            this.bindPassword = bindPassword;
        }

        /** Returns the accepted passwords that are not known to be replaced, with the entry's version at that time. */
        Map<String, Integer> right(Account account) {
            return right.computeIfAbsent(account, any -> new HashMap<>());
        }
    }

    /** When the directory first and last refused a password to any member, without accepting it in between. */
    private record Refused(long firstAt, long lastAt) {
        long readerPause() {
            long lasting = lastAt - firstAt;
            if (lasting >= 30 * MINUTE_MILLIS) {
                return HOUR_MILLIS;
            }
            return lasting >= MINUTE_MILLIS / 2 ? 15 * MINUTE_MILLIS : MINUTE_MILLIS;
        }
    }

    private record Token(String text, long endMillis) {}

    private final class Run {
        final List<String> trace = new ArrayList<>();
        final Random random;
        final SimulatedDirectory directory;
        final LdapMembers members;
        final String url;
        final Account reader;
        final List<Account> users;
        final Knowledge[] known = new Knowledge[LdapMembers.COUNT];

        /** When each member's last outage began, or else its last contact. This outlasts a restart. */
        final long[] contactAt = new long[LdapMembers.COUNT];

        final List<Token> tokens = new ArrayList<>();

        Run(int seed, SimulatedDirectory directory, TestDirectory server, LdapMembers members) throws LDAPException {
            this.random = new Random(seed);
            this.directory = directory;
            this.members = members;
            this.url = "ldap://127.0.0.1:" + server.port();
            this.reader = directory.add(TestDirectory.READER, "reader", Shows.NOTHING);
            this.users = List.of(
                    directory.add(server.person("orders", "dev"), "orders", Shows.PASSWORD_TIME),
                    directory.add(server.person("billing", "dev"), "billing", Shows.NOTHING),
                    directory.add(server.person("stock", "dev"), "stock", Shows.MODIFICATION));
            users.get(2).changePassword(true);
        }

        void play() throws IOException {
            for (int member = 0; member < LdapMembers.COUNT; member++) {
                restart(member);
            }
            for (int i = 0; i < STEPS; i++) {
                members.pass(Duration.ofSeconds(1));
                step(random.nextInt(100), pick(List.of(0, 0, 0, 1, 2)), users.get(pick(List.of(0, 0, 0, 1, 2, 2))));
            }
        }

        <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        void step(int kind, int member, Account user) throws IOException {
            if (kind < 58) {
                String former = user.former();
                String password =
                        pick(List.of(user.password(), user.password(), user.password(), former, former, "typo"));
                String typed = pick(List.of(user.name, user.name, user.name.toUpperCase(Locale.ROOT)));
                authenticate(member, user, typed, password, kind < 40);
            } else if (kind < 66) {
                useTokens(member);
            } else if (kind < 77) {
                pass(pick(List.of(11, 11, 45, 70, 70, 1_500, 3_590)));
            } else if (kind < 79) {
                changePasswords(user);
            } else if (kind < 81) {
                changePasswordsBeforeAnOutage(member, user);
            } else if (kind < 87) {
                user.expired = !user.expired && random.nextBoolean();
                trace.add(user.name + " expired=" + user.expired);
            } else if (kind < 89) {
                refuseReaderFor(pick(List.of(11, 11, 70)));
            } else if (kind < 93) {
                directory.down = !directory.down && random.nextBoolean();
                trace.add("down=" + directory.down);
            } else if (kind < 97) {
                restart(member);
            } else if (kind < 99) {
                trace.add("member " + member + " tests " + user.password());
                members.test(member, user.name, user.password());
                learn(member, true);
            } else if (random.nextBoolean()) {
                reader.changePassword(false);
                trace.add("new password " + reader.password());
            }
        }

        void changePasswords(Account user) {
            boolean mayHaveTwo = user.shows == Shows.MODIFICATION;
            if (mayHaveTwo && user.has(user.former()) && random.nextBoolean()) {
                user.removeFormer();
            } else {
                user.changePassword(mayHaveTwo && random.nextInt(4) > 0);
            }
            trace.add("password " + user.password() + ", and the former=" + user.has(user.former()));
        }

        /** Chance alone seldom has both passwords in use when the directory goes down. */
        void changePasswordsBeforeAnOutage(int member, Account user) {
            authenticate(member, user, user.name, user.password(), true);
            changePasswords(user);
            authenticate(member, user, user.name, user.password(), true);
            if (random.nextBoolean()) {
                authenticate(member, user, user.name, user.former(), true);
            }
            boolean wasDown = directory.down;
            directory.down = true;
            trace.add("down for two calls");
            pass(70);
            authenticate(member, user, user.name, user.former(), true);
            authenticate(member, user, user.name, user.password(), true);
            directory.down = wasDown;
        }

        /** As a lock or a restore does, while the password stays right. */
        void refuseReaderFor(int seconds) {
            trace.add("the reader is refused");
            reader.expired = true;
            pass(1);
            pass(seconds);
            reader.expired = false;
            trace.add("the reader is accepted");
            pass(pick(List.of(11, 50, 900)));
        }

        void restart(int member) throws IOException {
            trace.add("member " + member + " starts");
            known[member] = new Knowledge(reader.password());
            probed(member, members.start(member, LdapMembers.config(url, "bind-password=" + reader.password())));
        }

        void pass(int seconds) {
            trace.add(seconds + " s pass");
            members.pass(Duration.ofSeconds(seconds));
            for (int member = 0; member < LdapMembers.COUNT; member++) {
                probed(member, members.at(member).probe());
            }
        }

        void probed(int member, boolean up) {
            learn(member, false);
            Knowledge knows = known[member];
            assertThat(up).as("the probe succeeds exactly if logins can").isEqualTo(canAsk(knows));
            if (up && knows.down) {
                knows.backAt = members.now();
            }
            knows.down = !up;
            knows.inOutage = !up || isWithin(MINUTE_MILLIS, knows.backAt);
            if (!knows.inOutage) {
                contactAt[member] = members.now();
            }
        }

        boolean canAsk(Knowledge knows) {
            return !directory.down
                    && reader.accepts(knows.bindPassword)
                    && !isPaused(knows, reader, knows.bindPassword);
        }

        boolean isWithin(long millis, long since) {
            return members.now() - since < millis;
        }

        /** A new password ends the pauses of an account only if its entry shows it. */
        String pauseKey(Account account, String password) {
            return account.name + " " + account.shownVersion() + " " + password;
        }

        boolean isPaused(Knowledge knows, Account account, String password) {
            Refused refused = knows.paused.get(pauseKey(account, password));
            return refused != null
                    && isWithin(account.equals(reader) ? refused.readerPause() : HOUR_MILLIS, refused.lastAt());
        }

        /** Takes in the binds that a member has just made, and returns those of users. */
        List<Bind> learn(int member, boolean test) {
            Knowledge knows = known[member];
            List<Bind> binds = directory.takeBinds();
            for (Bind bind : binds) {
                Account account = bind.account();
                String key = pauseKey(account, bind.password());
                boolean wasRefused = knows.paused.containsKey(key);
                boolean paused = isPaused(knows, account, bind.password());
                assertThat((bind.counted() || account.equals(reader)) && paused && !test)
                        .as("a refused password is sent again within its pause")
                        .isFalse();
                note(
                        account.equals(reader) && wasRefused && !test,
                        bind.accepted() ? "reader back by itself" : "reader refused again");
                for (Knowledge each : known) {
                    if (each != null && !bind.accepted()) {
                        each.paused.merge(
                                key,
                                new Refused(members.now(), members.now()),
                                (past, now) -> new Refused(past.firstAt(), now.lastAt()));
                    } else if (each != null && (wasRefused || test)) {
                        each.paused.remove(key);
                    }
                    if (each != null && bind.counted()) {
                        each.failed.add(account);
                    }
                }
                if (bind.accepted()) {
                    knows.right(account)
                            .values()
                            .removeIf(version -> account.shows == Shows.NOTHING || version != account.version);
                    knows.right(account).put(bind.password(), account.version);
                    knows.dead.remove(bind.password());
                    knows.failed.remove(account);
                } else {
                    knows.dead.add(bind.password());
                }
                noticeNewPassword(knows, account);
            }
            return binds.stream().filter(bind -> users.contains(bind.account())).toList();
        }

        void noticeNewPassword(Knowledge knows, Account account) {
            if (account.shows == Shows.PASSWORD_TIME) {
                knows.right(account).values().removeIf(version -> version != account.version);
            }
        }

        void authenticate(int member, Account user, String typed, String password, boolean basic) {
            Knowledge knows = known[member];
            String key = typed + " " + password;
            long acceptedAt = knows.acceptedAt.getOrDefault(key, 0L);
            boolean wasRight = knows.right(user).containsKey(password);
            boolean remembered = basic && wasRight && !knows.dead.contains(password) && acceptedAt > 0;
            boolean justRefused = isWithin(REFUSAL_MILLIS, knows.refusedAt.getOrDefault(key, 0L));
            boolean paused = isPaused(knows, user, password);

            LoginFixture logins = members.at(member);
            Outcome outcome = basic ? logins.call(typed, password) : logins.logIn(typed, password);
            trace.add("member " + member + (basic ? " basic " : " login ") + key + ": " + outcome);

            boolean harmless = user.shows == Shows.PASSWORD_TIME && wasRight && !knows.failed.contains(user);
            boolean asked = !learn(member, false).isEmpty();
            if (outcome == ACCEPTED && asked) {
                assertThat(user.accepts(password))
                        .as("the directory has accepted it")
                        .isTrue();
                knows.acceptedAt.put(key, members.now());
                note(paused, "right again");
                if (!basic) {
                    tokens.add(new Token(logins.lastToken(), members.now() + LOGIN_MILLIS));
                }
            } else if (outcome == ACCEPTED) {
                assertThat(remembered)
                        .as("only a right password that is not replaced works from memory")
                        .isTrue();
                assertThat(isWithin(MINUTE_MILLIS, acceptedAt) || !canAsk(knows) || knows.inOutage)
                        .as("the memory lasts a minute, unless there is an outage")
                        .isTrue();
                note(!isWithin(MINUTE_MILLIS, acceptedAt), "standing by");
                note(
                        !isWithin(MINUTE_MILLIS, acceptedAt)
                                && knows.right(user).size() > 1,
                        "second password standing by");
            } else if (outcome == UNAVAILABLE) {
                assertThat(canAsk(knows)).as("the directory could be asked").isFalse();
                assertThat(remembered && hasRightsUntil(member, acceptedAt + LoginFixture.LIFE.toMillis()))
                        .as("a right password should stand by")
                        .isFalse();
                note(basic && acceptedAt > 0 && !remembered, "dead in an outage");
            } else if (!justRefused) {
                assertThat(canAsk(knows)).as("an outage is no wrong password").isTrue();
                assertThat(user.accepts(password) && (!paused || harmless))
                        .as("a right password is refused")
                        .isFalse();
                note(!asked && !user.accepts(password), "wrong and paused");
                knows.refusedAt.put(key, members.now());
                knows.acceptedAt.remove(key);
                if (wasRight) {
                    knows.dead.add(password);
                }
                noticeNewPassword(knows, user);
            }
        }

        boolean hasRightsUntil(int member, long endMillis) {
            return members.now() < endMillis
                    || (known[member].inOutage
                            && endMillis > contactAt[member]
                            && isWithin(LoginFixture.GRACE.toMillis(), endMillis));
        }

        void useTokens(int member) {
            for (Token token : tokens) {
                boolean valid = hasRightsUntil(member, token.endMillis());
                assertThat(members.at(member).call(token.text()))
                        .as("on member %d, a login that ends in %d ms", member, token.endMillis() - members.now())
                        .isEqualTo(valid ? ACCEPTED : REFUSED);
                note(
                        known[member].inOutage && members.now() >= token.endMillis(),
                        valid ? "login in grace" : "login past grace");
            }
        }

        void note(boolean happened, String what) {
            if (happened) {
                reached.add(what);
            }
        }
    }
}
