package io.registry.server.auth;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.LateLog;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.persistent.PersistentStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** The logins of one member from its start on, with one source and on the test's clock. */
public final class LoginFixture {

    public static final Duration LIFE = Duration.ofHours(1);
    public static final Duration GRACE = Duration.ofDays(1);

    /** The members of {@code dev} may do everything. */
    public static final GroupRoles ROLES = new GroupRoles(List.of(new GroupRoles.Mapping("dev", Account.ADMIN_ROLE)));

    public enum Outcome {
        ACCEPTED,
        REFUSED,
        UNAVAILABLE
    }

    /** Spares the tests the time of a hash. They have no local user. */
    private static final Passwords NO_PASSWORDS = new Passwords() {
        @Override
        public String hash(String password) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean matches(String password, String hash) {
            return false;
        }
    };

    private final Tokens tokens;
    private final SourceWatch watch;
    private final Logins logins;
    private final AccessPolicy policy;
    private int calls;
    private String lastToken = "";

    public LoginFixture(PersistentStore store, LoginSource source, Path dataDir, LongSupplier millis) {
        Secrets secrets = new Secrets();
        tokens = new Tokens(store, List.of(), LIFE, millis);
        watch = new SourceWatch(source, LIFE, GRACE, dataDir, millis);
        ExternalLogins external = new ExternalLogins(
                store,
                new ExternalUsers(new LateLog(store), store, secrets),
                () -> CompletableFuture.completedFuture(true),
                () -> false,
                ROLES,
                LIFE,
                any -> watch,
                millis,
                event -> {});
        external.add(source);
        logins = new Logins(store, NO_PASSWORDS, tokens, external, secrets, () -> millis.getAsLong() * 1_000_000);
        AccessConfig.Login required = AccessConfig.Login.REQUIRED;
        policy = new AccessPolicy(
                store,
                logins,
                external,
                new AccessConfig(required, required, required),
                new DenialReport(millis),
                millis,
                denial -> {});
    }

    /** Probes the source, and returns whether it is up. */
    public boolean probe() {
        watch.probe();
        return !watch.isDown();
    }

    public Outcome logIn(String user, String password) {
        return outcome(() -> {
            Account account = logins.account(user, password, newAddress());
            if (account != null) {
                lastToken = tokens.issue(account);
            }
            return account != null;
        });
    }

    /** Returns the token of the last successful login. */
    public String lastToken() {
        return lastToken;
    }

    /** Makes a client's call with basic authentication. */
    public Outcome call(String user, String password) {
        return call(new Credentials(null, user, password, newAddress()));
    }

    public Outcome call(String token) {
        return call(Credentials.of(token, newAddress()));
    }

    private Outcome call(Credentials caller) {
        return outcome(() -> policy.decide(
                        new Attempt(caller, caller.origin(), "test", null), Rule.REGISTER, Resource.EVERYTHING)
                .allowed());
    }

    /** Keeps the limits on wrong passwords out of the way. */
    private String newAddress() {
        calls++;
        return "127.1." + calls / 256 + "." + calls % 256;
    }

    private static Outcome outcome(BooleanSupplier accepted) {
        try {
            return accepted.getAsBoolean() ? Outcome.ACCEPTED : Outcome.REFUSED;
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.NOT_READY) {
                throw e;
            }
            return Outcome.UNAVAILABLE;
        }
    }
}
