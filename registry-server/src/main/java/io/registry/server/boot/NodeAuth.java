package io.registry.server.boot;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.audit.AuditLog;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.AccountOperator;
import io.registry.server.auth.AdminBootstrap;
import io.registry.server.auth.Authenticator;
import io.registry.server.auth.BcryptPasswords;
import io.registry.server.auth.ClusterCatchUp;
import io.registry.server.auth.Credentials;
import io.registry.server.auth.DenialReport;
import io.registry.server.auth.ExternalLogins;
import io.registry.server.auth.ExternalUsers;
import io.registry.server.auth.GroupRoles;
import io.registry.server.auth.Logins;
import io.registry.server.auth.Passwords;
import io.registry.server.auth.Secrets;
import io.registry.server.auth.SourceWatch;
import io.registry.server.auth.Tokens;
import io.registry.server.core.LocalState;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.http.AccessGuard;
import io.registry.server.http.AuditFilter;
import io.registry.server.http.AuthFilter;
import io.registry.server.http.CrossSiteCheck;
import io.registry.server.settings.AccessSettings;
import io.registry.server.settings.RegistryProperties;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The parts of a node that authenticate and authorize callers. */
record NodeAuth(
        Secrets secrets,
        Tokens tokens,
        Logins logins,
        DenialReport denials,
        AccessPolicy policy,
        AccountOperator accounts,
        ExternalUsers externalUsers,
        ExternalLogins external,
        AdminBootstrap bootstrap,
        PlaceholderSecrets placeholders,
        AuthFilter http) {

    static NodeAuth create(NodeBase base, ReplicatedState state, NodeDiagnostics diagnostics) {
        RegistryProperties properties = base.properties();
        SystemClock clock = base.clock();
        LocalState local = state.core().local();
        PersistentLog log = state.log();
        AccessSettings settings = properties.access();
        PersistentStore store = local.store();
        Secrets secrets = new Secrets();
        Passwords passwords = new BcryptPasswords(Runtime.getRuntime().availableProcessors(), settings.bcryptCost());
        Tokens tokens = new Tokens(store, settings.keys(), settings.tokenLife(), clock::wallMillis);
        ExternalUsers externalUsers = new ExternalUsers(log, store, secrets);
        GroupRoles groupRoles = settings.sources().groupRoles();
        BooleanSupplier isStarting = () -> local.readiness().phase() == Readiness.Phase.STARTING;
        AuditLog audit = diagnostics.audit();
        Duration life = settings.sources().sessionLife();
        ExternalLogins external = new ExternalLogins(
                store,
                externalUsers,
                new ClusterCatchUp(state.members(), log)::run,
                isStarting,
                groupRoles,
                life,
                source -> new SourceWatch(
                        source, life, settings.sources().outageGrace(), properties.dataDir(), clock::wallMillis),
                clock::wallMillis,
                audit);
        Logins logins = new Logins(store, passwords, tokens, external, secrets, clock::nanos);
        DenialReport denials = new DenialReport(clock::wallMillis);
        Authenticator authenticator = new Authenticator() {
            @Override
            public Identity identify(Credentials credentials) {
                // Read first: the start may end while a password is compared.
                boolean starting = isStarting.getAsBoolean();
                if (!starting) {
                    logins.requireAccounts();
                }
                Identity identity = logins.identify(credentials);
                if (identity.problem() != null && starting) {
                    // Users and keys may not be loaded yet, and clients take a 403 as final.
                    throw new RegistryException(
                            ErrorCode.NOT_READY,
                            "server is starting, please try again later! "
                                    + diagnostics.progress().outline());
                }
                return identity;
            }

            @Override
            public Delay delayOf(Credentials credentials) {
                return logins.delayOf(credentials);
            }
        };
        AccessPolicy policy = new AccessPolicy(
                store,
                authenticator,
                external,
                settings.config(),
                denials,
                clock::wallMillis,
                audit.andThen(diagnostics.denied()).andThen(diagnostics.recent()));
        AuthFilter http = new AuthFilter(
                new AccessGuard(policy),
                new AuditFilter(policy, audit.andThen(diagnostics.recent())),
                new CrossSiteCheck(properties.hostNames()));
        // The first password goes to a terminal or a private file, never to a log: logs are collected.
        Path passwordFile = properties.dataDir().toAbsolutePath().normalize().resolve("admin-password");
        AdminBootstrap bootstrap = new AdminBootstrap(
                store,
                // The other log takes no write while a restore is awaited, which needs an administrator.
                state.raft(),
                passwords,
                secrets,
                settings.adminPassword(),
                settings.resetAdmin(),
                clock::wallMillis,
                System.out::println,
                Terminal.isWatched() ? null : passwordFile);
        PlaceholderSecrets placeholders = new PlaceholderSecrets(base, store);
        diagnostics.problems().add(placeholders);
        return new NodeAuth(
                secrets,
                tokens,
                logins,
                denials,
                policy,
                new AccountOperator(log, store, passwords, groupRoles.all()),
                externalUsers,
                external,
                bootstrap,
                placeholders,
                http);
    }
}
