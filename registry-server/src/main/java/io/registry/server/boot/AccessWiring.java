package io.registry.server.boot;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.AccountOperator;
import io.registry.server.auth.AdminBootstrap;
import io.registry.server.auth.Authenticator;
import io.registry.server.auth.BcryptPasswords;
import io.registry.server.auth.DenialReport;
import io.registry.server.auth.Logins;
import io.registry.server.auth.Passwords;
import io.registry.server.auth.Secrets;
import io.registry.server.auth.Tokens;
import io.registry.server.cluster.HostPort;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.http.AccessGuard;
import io.registry.server.http.AuthFilter;
import io.registry.server.http.CallListener;
import io.registry.server.http.CrossSiteCheck;
import io.registry.server.http.Routes;
import io.registry.server.http.admin.AccessReportRoutes;
import io.registry.server.http.admin.AccountRoutes;
import io.registry.server.http.admin.LoginRoutes;
import java.util.ArrayList;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Builds what knows callers and decides about them. */
@Configuration(proxyBeanMethods = false)
public class AccessWiring {

    @Bean
    Secrets secrets() {
        return new Secrets();
    }

    @Bean
    Passwords passwords() {
        return new BcryptPasswords(Runtime.getRuntime().availableProcessors());
    }

    @Bean
    Tokens tokens(PersistentStore store, RegistryProperties properties, SystemClock clock) {
        return new Tokens(store, properties.access().keys(), properties.access().tokenLife(), clock::wallMillis);
    }

    @Bean
    Logins logins(PersistentStore store, Passwords passwords, Tokens tokens, Secrets secrets, SystemClock clock) {
        return new Logins(store, passwords, tokens, secrets, clock::nanos);
    }

    @Bean
    DenialReport refusalReport(SystemClock clock) {
        return new DenialReport(clock::wallMillis);
    }

    @Bean
    AccessPolicy accessPolicy(
            PersistentStore store,
            Logins logins,
            Readiness readiness,
            DenialReport report,
            RegistryProperties properties) {
        Authenticator known = credentials -> {
            Authenticator.Identity identity = logins.identify(credentials);
            if (identity.problem() != null && readiness.phase() == Readiness.Phase.STARTING) {
                // Users and keys may not be loaded yet, and a refusal would be taken for the last word.
                throw new RegistryException(ErrorCode.NOT_READY, "server is starting, please try again later!");
            }
            return identity;
        };
        return new AccessPolicy(store, known, properties.access().config(), report);
    }

    @Bean
    AuthFilter admission(AccessPolicy policy, CallListener witness, RegistryProperties properties) {
        List<String> hosts = new ArrayList<>(properties.access().hosts());
        hosts.add(HostPort.of(properties.cluster().advertise()).host());
        return new AuthFilter(new AccessGuard(policy), witness, new CrossSiteCheck(hosts));
    }

    /** The calls by which people log in, and by which the administrator says what they may. */
    record AccessRoutes(LoginRoutes logins, AccountRoutes accounts, AccessReportRoutes report) {

        void addTo(Routes routes) {
            logins.addTo(routes);
            accounts.addTo(routes);
            report.addTo(routes);
        }
    }

    @Bean
    AccessRoutes accessRoutes(
            Logins logins,
            Tokens tokens,
            Readiness readiness,
            PersistentLog log,
            PersistentStore store,
            Passwords passwords,
            AccessPolicy policy,
            Secrets secrets,
            DenialReport report,
            SystemClock clock) {
        AccountOperator accounts = new AccountOperator(log, store, passwords);
        return new AccessRoutes(
                new LoginRoutes(logins, tokens, readiness),
                new AccountRoutes(accounts, policy, secrets, tokens, clock::wallMillis),
                new AccessReportRoutes(report));
    }

    /** The password goes to whoever looks at the output, and to no log, which is kept and collected. */
    @Bean
    AdminBootstrap firstStart(
            PersistentStore store,
            PersistentLog log,
            Passwords passwords,
            Secrets secrets,
            RegistryProperties properties,
            SystemClock clock) {
        return new AdminBootstrap(
                store,
                log,
                passwords,
                secrets,
                properties.access().adminPassword(),
                properties.access().resetAdmin(),
                clock::wallMillis,
                System.out::println,
                Terminal.isWatched()
                        ? null
                        : properties.dataDir().toAbsolutePath().normalize().resolve("admin-password"));
    }
}
