package io.registry.server.ldap;

import io.registry.api.error.RegistryException;
import io.registry.client.tls.TlsContexts;
import io.registry.client.tls.TlsFiles;
import io.registry.server.auth.GroupRoles;
import io.registry.server.auth.LoginSource;
import io.registry.server.auth.PasswordMemory;
import io.registry.server.auth.Secrets;
import io.registry.server.concurrent.ConcurrencyLimit;
import io.registry.server.core.member.Problem;
import io.registry.server.core.model.Fault;
import io.registry.server.ldap.LdapConnection.Step;
import io.registry.server.net.RateLimitedLog;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a password by searching for the user's entry and binding as it. Each login has its own connection, and starts
 * at the address that answered last. Every bind is recorded in the {@link PasswordMemory}.
 *
 * <p>Up to 8 logins are asked about at a time. 32 more wait, and 32 that repeat their credentials; further ones get 503
 * at once. The responses for one login may have 1 MB.
 *
 * <p>Guesses for the password of the bind account never reach the directory, so they cannot lock that account.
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

    @FunctionalInterface
    private interface Bind {
        void send() throws IOException, RefusedException;
    }

    private final LdapConfig config;
    private final GroupRoles roles;
    private final PasswordMemory memory;
    private final Secrets secrets = new Secrets();

    /** When a login has last met each group that is mapped but does not count. */
    private final Map<Problem, Long> ignoredNanos = new ConcurrentHashMap<>();

    /** When a pause of the account that searches ends, one caller tries it, or they would lock it together. */
    private final Lock retries = new ReentrantLock();

    private final LongSupplier nanos;
    private final TlsContexts tls;
    private final ConcurrencyLimit limit;
    private final RateLimitedLog failureLog;
    private volatile int preferred;
    private volatile @Nullable String problem;

    Directory(LdapConfig config, GroupRoles roles, PasswordMemory memory, LongSupplier nanos) {
        this.config = config;
        this.roles = roles;
        this.memory = memory;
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
    public PasswordMemory passwords() {
        return memory;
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
        // Wrong guesses would lock this account, and so cause an outage.
        if (entry.reader()
                && !MessageDigest.isEqual(
                        password.getBytes(StandardCharsets.UTF_8),
                        config.bindPassword().getBytes(StandardCharsets.UTF_8))) {
            throw new RefusedException("this is the account that searches, and the password is not its bind-password");
        }
        bindAsUser(connection, entry, password, false);
        entry.ignored().forEach(group -> ignoredNanos.put(group, nanos.getAsLong()));
        return entry.user();
    }

    /** An administrator's {@code test} binds even during a pause. */
    private void bindAsUser(LdapConnection connection, LdapConnection.Entry entry, String password, boolean test)
            throws IOException, RefusedException {
        if (!test) {
            memory.beforeBind(entry.password(), password);
        }
        bind(entry.password(), password, entry.locked(), test, () -> connection.checkPassword(entry, password));
    }

    /** Each address has its own pause, because a replica may learn a new password late. */
    private void bindAsReader(LdapConnection connection, boolean test) throws IOException {
        if (config.bindDn().isEmpty()) {
            return;
        }
        PasswordMemory.Entry reader =
                new PasswordMemory.Entry(connection.url() + " " + config.bindDn(), "", false, Set.of());
        boolean retry = memory.wasWrong(reader, config.bindPassword());
        if (retry) {
            retries.lock();
        }
        try {
            if (!test) {
                memory.beforeReaderBind(reader, config.bindPassword());
            }
            bind(reader, config.bindPassword(), false, test, connection::bindAsReader);
        } catch (RefusedException e) {
            throw new IOException(connection.url() + ", bind: " + e.getMessage(), e);
        } finally {
            if (retry) {
                retries.unlock();
            }
        }
    }

    private void bind(PasswordMemory.Entry entry, String password, boolean locked, boolean test, Bind bind)
            throws IOException, RefusedException {
        try {
            bind.send();
        } catch (RefusedException e) {
            memory.refused(
                    entry,
                    password,
                    !locked
                            && WRONG_PASSWORD
                                    .matcher(String.valueOf(e.getMessage()))
                                    .find());
            throw e;
        }
        memory.accepted(entry, password, test);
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

    /** Makes as many requests as a login, under the same deadline. It waits for no login, so a flood cannot fail it. */
    @Override
    public String probe() throws IOException {
        try {
            return askInTurn(connection -> {
                connection.findNobody(secrets.password(), roles);
                // This stands for the bind of the user.
                if (config.bindDn().isEmpty()) {
                    connection.readBase();
                } else {
                    bindAsReader(connection, false);
                }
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
                bindAsReader(connection, false);
                T answer = request.send(connection);
                answered(at);
                return answer;
            } catch (RefusedException e) {
                answered(at);
                throw e;
            } catch (IOException e) {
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

    private void answered(int at) {
        preferred = at;
        problem = null;
    }

    /** Goes through a login at every address, as far as the arguments allow, and stores no user. */
    List<Step> test(@Nullable String login, @Nullable String password) {
        return limit.run(() -> {
            List<Step> steps = new ArrayList<>();
            for (URI url : config.urls()) {
                try (LdapConnection connection = new LdapConnection(config, url, nanos, steps::add)) {
                    connection.open(tls);
                    bindAsReader(connection, true);
                    connection.readBase();
                    if (login == null) {
                        continue;
                    }
                    LdapConnection.Entry entry = connection.find(login, roles);
                    steps.add(new Step(url.toString(), "roles", true, String.join(", ", roles.of(entry.user()))));
                    // Only once, or a mistyped password could lock the account.
                    if (password != null
                            && steps.stream().noneMatch(step -> step.step().equals("password"))) {
                        bindAsUser(connection, entry, password, true);
                    }
                } catch (IOException | RefusedException e) {
                    LOG.debug("LDAP test ended with a failed step: url={}", url, e);
                }
            }
            return steps;
        });
    }

    private static RegistryException unavailable(String cause) {
        return Fault.SOURCE_DOWN.error("the LDAP directory is unavailable: " + cause, "LDAP");
    }
}
