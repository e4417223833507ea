package io.registry.server.api.admin;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Authenticator;
import io.registry.server.auth.Credentials;
import io.registry.server.auth.ExternalLogins;
import io.registry.server.auth.GroupRoles;
import io.registry.server.auth.Login;
import io.registry.server.auth.LoginSource;
import io.registry.server.auth.Logins;
import io.registry.server.auth.Principal;
import io.registry.server.auth.Tokens;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.account.Account;
import io.registry.server.http.Access;
import io.registry.server.http.Audit;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.Watch;
import java.time.Duration;
import java.util.List;

/** Exchanges a name and password for a token. An unknown user and a wrong password get the same response. */
final class LoginRoutes {

    private static final List<String> PATHS = List.of("/v1/auth/login", "/v1/auth/users/login", "/v3/auth/user/login");
    /** An overlong name is a failed login like any other, which is counted and audited. */
    private static final Param.Given<String> USER =
            RequiredParams.of(RequiredParams.credential("username", "The user.").large());

    private static final Param.Given<String> PASSWORD = RequiredParams.credential("password", "The password.");

    private record LoginSources(List<LoginSource.Status> sources, List<GroupRoles.Mapping> groupRoles) {}

    private final Logins logins;
    private final ExternalLogins external;
    private final Tokens tokens;
    private final AccessPolicy policy;
    private final Readiness readiness;

    LoginRoutes(Logins logins, ExternalLogins external, Tokens tokens, AccessPolicy policy, Readiness readiness) {
        this.logins = logins;
        this.external = external;
        this.tokens = tokens;
        this.policy = policy;
        this.readiness = readiness;
    }

    void addTo(Routes routes) {
        routes.under(PATHS, Access.OPEN.audited(Audit.LOGIN))
                .speaking(NacosDialect.V1)
                .post("", loginOperation());
        routes.under("/v3/auth/source", Access.ADMINISTER)
                .get("/list", sourcesOperation().costing(Cost.SMALL), Watch.LOCAL);
    }

    private Operation sourcesOperation() {
        return Operation.of(
                        "Lists this member's LDAP directory and OpenID provider, and the roles that groups give.",
                        call -> RecordJson.success(new LoginSources(
                                external.statuses(), external.groupRoles().mappings())))
                .returns(LoginSources.class);
    }

    private Operation loginOperation() {
        return Operation.of("Exchanges a name and password for a token.", this::login)
                .params(USER, PASSWORD)
                .costing(this::cost)
                .returnsBare(Login.class);
    }

    private Cost cost(HttpCall call) {
        String user = call.params().raw("username");
        String password = call.params().raw("password");
        return Cost.of(logins.delayOf(
                new Credentials(null, user, password, call.address().proven()), true));
    }

    private Response login(HttpCall call) {
        String user = call.params().get(USER);
        String password = call.params().get(PASSWORD);
        // Until a restore has brought the other users, their logins must neither be refused for good nor count as
        // failed.
        boolean restores = readiness.phase() == Readiness.Phase.AWAITING_RESTORE && user.equals(Account.ADMINISTRATOR);
        if (readiness.isStarting() && !restores) {
            throw Fault.STARTING.error("server is starting, please try again later!");
        }
        logins.requireAccounts();
        Authenticator.Identity byToken = tokens.checkAsPassword(user, password);
        if (byToken != null) {
            return loginWithApiToken(byToken);
        }
        Account account = logins.account(user, password, call.address().proven());
        if (account == null) {
            return Response.text(403, Logins.WRONG_LOGIN).because(Fault.WRONG_LOGIN.with());
        }
        Duration life = account.external() == null ? tokens.life() : external.sessionLife();
        String token = tokens.issue(account, life);
        return RecordJson.bare(Login.of(account, token, life)).withBearer(token);
    }

    private Response loginWithApiToken(Authenticator.Identity identity) {
        Principal caller = identity.principal();
        Principal.Token source = caller.token();
        if (source == null) {
            return Response.text(403, String.valueOf(identity.problem())).because(Fault.WRONG_LOGIN.with());
        }
        String token = tokens.issue(caller.name(), source);
        return RecordJson.bare(
                        new Login(token, tokens.life().toSeconds(), policy.isAdministrator(caller), caller.name()))
                .withBearer(token);
    }
}
