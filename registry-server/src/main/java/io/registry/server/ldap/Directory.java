package io.registry.server.ldap;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.client.tls.TlsContexts;
import io.registry.client.tls.TlsFiles;
import io.registry.server.auth.GroupRoles;
import io.registry.server.auth.LoginSource;
import io.registry.server.concurrent.ConcurrencyLimit;
import io.registry.server.core.member.Problem;
import io.registry.server.ldap.LdapConnection.Step;
import io.registry.server.net.RateLimitedLog;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.naming.AuthenticationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a password by searching for the user's entry and binding as it. Each login has its own connection, and starts
 * at the address that answered last.
 *
 * <p><b>Threading</b>: thread-safe; blocks a bounded number of callers.
 */
final class Directory implements LoginSource {

    private static final Logger LOG = LoggerFactory.getLogger(Directory.class);
    private static final int CONNECTIONS_MAX = 8;
    private static final int CALLERS_MAX = 32;

    /** Keeps a request within the socket's buffer, because a write has no timeout. */
    static final int TEXT_MAX = 1_024;

    private static final Duration REPORT_FOR = Duration.ofHours(1);

    /** Active Directory has other data for a locked, disabled or expired account. */
    private static final Pattern WRONG_PASSWORD = Pattern.compile("error code 49(?!.*data (?!52e))");

    @FunctionalInterface
    private interface Request<T> {
        T send(LdapConnection connection) throws IOException, RefusedException;
    }

    private final LdapConfig config;
    private final GroupRoles roles;
    private final WrongPasswords wrong;

    /** When a login has last met each group that is mapped but does not count. */
    private final Map<Problem, Long> ignoredNanos = new ConcurrentHashMap<>();

    private final LongSupplier nanos;
    private final TlsContexts tls;
    private final ConcurrencyLimit limit;
    private final RateLimitedLog failureLog;
    private volatile int preferred;
    private volatile @Nullable String problem;

    /** When the directory last refused the account that searches; null if it has accepted it since. */
    private volatile @Nullable Long readerRefusedNanos;

    Directory(LdapConfig config, GroupRoles roles, WrongPasswords wrong, LongSupplier nanos) {
        this.config = config;
        this.roles = roles;
        this.wrong = wrong;
        this.nanos = nanos;
        this.tls = new TlsContexts(new TlsFiles(config.trustCertificate(), null, null));
        this.limit = new ConcurrencyLimit(
                CONNECTIONS_MAX,
                CALLERS_MAX,
                config.timeout(),
                () -> unavailable(Objects.requireNonNullElse(problem, "too many logins are waiting for it")));
        this.failureLog = new RateLimitedLog(nanos);
    }

    @Override
    public String name() {
        return "ldap";
    }

    @Override
    public LoginSource.Status status() {
        return new LoginSource.Status(
                name(), config.urls().stream().map(URI::toString).collect(Collectors.joining(", ")), problem);
    }

    @Override
    public boolean takesPasswords() {
        return true;
    }

    @Override
    public LoginSource.User checkPassword(String login, String password) throws RefusedException {
        if (login.isBlank() || password.length() > TEXT_MAX) {
            throw new RefusedException("the name is blank, or the password has more than " + TEXT_MAX + " characters");
        }
        return limit.call(() -> askInTurn(connection -> logIn(connection, login, password)));
    }

    private LoginSource.User logIn(LdapConnection connection, String login, String password)
            throws IOException, RefusedException {
        LdapConnection.Entry entry = connection.find(login, roles);
        WrongPasswords.Mark mark = WrongPasswords.Mark.of(entry, password);
        if (wrong.has(mark)) {
            throw new RefusedException("the directory has refused this password within the last hour");
        }
        try {
            connection.checkPassword(entry, password);
        } catch (RefusedException e) {
            if (!entry.locked()
                    && WRONG_PASSWORD.matcher(String.valueOf(e.getMessage())).find()) {
                wrong.addEverywhere(mark);
            }
            throw e;
        }
        entry.ignored().forEach(group -> ignoredNanos.put(group, nanos.getAsLong()));
        return entry.user();
    }

    void problems(Consumer<Problem> found) {
        ignoredNanos.values().removeIf(met -> nanos.getAsLong() - met > REPORT_FOR.toNanos());
        ignoredNanos.keySet().forEach(found);
    }

    @Override
    public @Nullable String idOf(String login) {
        try {
            return login.length() > TEXT_MAX
                    ? null
                    : limit.call(() -> askInTurn(
                            connection -> connection.find(login, roles).user().id()));
        } catch (RefusedException nobody) {
            return null;
        }
    }

    @Override
    public String probe() throws IOException {
        Long refused = readerRefusedNanos;
        if (refused != null && nanos.getAsLong() - refused < WrongPasswords.KEPT_FOR.toNanos()) {
            // Probes must not lock that account. The next login tries it again.
            throw new IOException(problem);
        }
        try {
            return askInTurn(connection -> {
                connection.readBase();
                return "";
            });
        } catch (RefusedException | RegistryException e) {
            throw new IOException(problem, e);
        }
    }

    private <T> T askInTurn(Request<T> request) throws RefusedException {
        List<String> failures = new ArrayList<>();
        int first = preferred;
        for (int i = 0; i < config.urls().size(); i++) {
            int at = (first + i) % config.urls().size();
            try (LdapConnection connection =
                    new LdapConnection(config, config.urls().get(at), nanos, step -> {})) {
                connection.open(tls);
                preferred = at;
                problem = null;
                readerRefusedNanos = null;
                return request.send(connection);
            } catch (IOException e) {
                if (e.getCause() instanceof AuthenticationException) {
                    readerRefusedNanos = nanos.getAsLong();
                }
                failures.add(String.valueOf(e.getMessage()));
                if (failureLog.tryAcquire()) {
                    LOG.warn("LDAP request failed (logged at most every 30 s): {}", e.getMessage());
                }
            }
        }
        String cause = String.join("; ", failures);
        problem = cause;
        throw unavailable(cause);
    }

    /** Goes through a login at every address, as far as the arguments allow, and stores nothing. */
    List<Step> test(@Nullable String login, @Nullable String password) {
        return limit.run(() -> {
            List<Step> steps = new ArrayList<>();
            for (URI url : config.urls()) {
                try (LdapConnection connection = new LdapConnection(config, url, nanos, steps::add)) {
                    connection.open(tls);
                    connection.readBase();
                    if (login == null) {
                        continue;
                    }
                    LdapConnection.Entry entry = connection.find(login, roles);
                    steps.add(new Step(url.toString(), "roles", true, String.join(", ", roles.of(entry.user()))));
                    // Only once, or a mistyped password could lock the account.
                    if (password != null
                            && steps.stream().noneMatch(step -> step.step().equals("password"))) {
                        connection.checkPassword(entry, password);
                    }
                } catch (IOException | RefusedException e) {
                    LOG.debug("LDAP test ended with a failed step: url={}", url, e);
                }
            }
            return steps;
        });
    }

    private static RegistryException unavailable(String cause) {
        return new RegistryException(ErrorCode.NOT_READY, "the LDAP directory is unavailable: " + cause);
    }
}
