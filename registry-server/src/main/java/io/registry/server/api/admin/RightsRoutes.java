package io.registry.server.api.admin;

import io.registry.api.error.ErrorCode;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.AccountOperator;
import io.registry.server.auth.CallerRights;
import io.registry.server.auth.ExternalUsers;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.Watch;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What Nacos's account calls lack: external users, roles without users, and all rights of a user in one place. */
final class RightsRoutes {

    private static final Param<String> USER =
            Param.text("username", "The user; by default the caller. Only administrators may name others.");
    private static final Param.Given<String> LOGIN =
            RequiredParams.of(Param.text("username", "The name in the directory."));
    private static final Param.Given<String> SOURCE =
            RequiredParams.of(Param.text("source", "Only ldap: at a provider, users may be able to choose their names.")
                    .where("ldap"::equals, "ldap"));
    private static final Param.Given<String> ROLE = RequiredParams.of(Param.text("role", "The role."));
    private static final Param.Given<Boolean> ONLY_NEW =
            Param.bool("onlyNew", "Fails if the role exists.").orElse(false);
    private static final Param<String> OF_ROLE = Param.text("role", "Only users with this role.");
    private static final Param.Given<String> PART =
            Param.text("search", "Only names that contain this.").orElse("");
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    /** The source is {@code local}, {@code ldap} or {@code oidc}; {@code roles} are those given by hand. */
    record AccountRow(
            String username, String source, boolean administrator, List<String> roles, List<String> groupRoles) {
        static AccountRow of(Account user) {
            Account.External external = user.external();
            return new AccountRow(
                    user.name(),
                    external == null ? "local" : external.source(),
                    user.isAdministrator(),
                    user.roles(),
                    user.groupRoles());
        }
    }

    record UserRights(AccountRow account, List<Permission> permissions) {}

    record RoleSummary(String role, boolean outlivesUsers, long users, long permissions) {}

    private final AccountOperator accounts;
    private final ExternalUsers externalUsers;
    private final AccessPolicy policy;

    RightsRoutes(AccountOperator accounts, ExternalUsers externalUsers, AccessPolicy policy) {
        this.accounts = accounts;
        this.externalUsers = externalUsers;
        this.policy = policy;
    }

    void addTo(Routes routes) {
        routes.under("/v3/auth/account", Access.OWN_ACCOUNT)
                .get("", rightsOperation(), Watch.LOCAL)
                .with(Access.ADMINISTER)
                .get("/list", accountsOperation(), Watch.LOCAL)
                .with(Access.CHANGE_ACCOUNTS)
                .post("", externalUserOperation());
        routes.under("/v3/auth/caller", Access.OWN_ACCOUNT)
                .get("", callerOperation().costing(Cost.URGENT));
        routes.under("/v3/auth/role/definition", Access.CHANGE_ACCOUNTS)
                .post("", defineOperation())
                .delete("", deleteOperation())
                .with(Access.ADMINISTER)
                .get("/list", rolesOperation(), Watch.LOCAL);
    }

    private Operation callerOperation() {
        return Operation.of(
                        "Returns who you are, and what your login or token allows.",
                        call -> RecordJson.success(policy.describe(call.caller())))
                .returns(CallerRights.class);
    }

    private Operation rightsOperation() {
        return Operation.of("Returns a user's source, roles and permissions.", this::rights)
                .params(USER)
                .returns(UserRights.class);
    }

    private Response rights(HttpCall call) {
        String name = policy.managedUser(call.caller(), call.params().get(USER));
        Account stored = accounts.accounts().user(name);
        if (stored == null) {
            throw Fault.NO_USER.as(
                    ErrorCode.NOT_FOUND,
                    "username: " + UntrustedText.truncate(name) + " (expected: an existing user)",
                    name);
        }
        Account user = policy.sources().mapped(stored);
        return RecordJson.success(new UserRights(
                AccountRow.of(user),
                accounts.accounts().permissions().stream()
                        .filter(each -> user.hasRole(each.role()))
                        .toList()));
    }

    private Operation accountsOperation() {
        return Operation.of("Lists the users with their sources and roles.", this::accounts)
                .params(PART, OF_ROLE, PAGING)
                .returns(Page.class, AccountRow.class);
    }

    private Response accounts(HttpCall call) {
        String part = call.params().get(PART);
        String role = call.params().get(OF_ROLE);
        List<Account> found = accounts.accounts().users().values().stream()
                .map(policy.sources()::mapped)
                .filter(user -> user.name().contains(part) && (role == null || user.hasRole(role)))
                .toList();
        return RecordJson.success(PageBody.rows(call.params().get(PAGING).of(found), AccountRow::of));
    }

    private Operation externalUserOperation() {
        return Operation.of(
                        "Creates a directory user before the first login, and returns the account's name.",
                        this::createExternal)
                .params(SOURCE, LOGIN)
                .returns(String.class);
    }

    private Response createExternal(HttpCall call) {
        String source = call.params().get(SOURCE);
        String login = call.params().get(LOGIN);
        call.await(externalUsers.importUser(source, login));
        return RecordJson.success(ExternalUsers.plainName(source, login));
    }

    private Operation defineOperation() {
        return Operation.of("Creates a role if necessary, and lets it outlive its users.", this::define)
                .params(ROLE, ONLY_NEW)
                .returns(String.class);
    }

    private Response define(HttpCall call) {
        String role = call.params().get(ROLE);
        call.await(call.params().get(ONLY_NEW) ? accounts.createRole(role) : accounts.defineRole(role));
        return RecordJson.success("define role ok!");
    }

    private Operation deleteOperation() {
        return Operation.of("Deletes a role with its permissions, and takes it from all users.", this::delete)
                .params(ROLE)
                .returns(String.class);
    }

    private Response delete(HttpCall call) {
        call.await(accounts.deleteRole(call.params().get(ROLE)));
        return RecordJson.success("delete role ok!");
    }

    private Operation rolesOperation() {
        return Operation.of("Lists all roles, with their numbers of users and permissions.", this::roles)
                .params(PART, PAGING)
                .returns(Page.class, RoleSummary.class);
    }

    private Response roles(HttpCall call) {
        String part = call.params().get(PART);
        Map<String, Long> users = accounts.accounts().users().values().stream()
                .map(policy.sources()::mapped)
                .flatMap(user -> user.allRoles().stream())
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        Map<String, Long> permissions = accounts.accounts().permissions().stream()
                .collect(Collectors.groupingBy(Permission::role, Collectors.counting()));
        List<String> found =
                accounts.roles().stream().filter(role -> role.contains(part)).toList();
        return RecordJson.success(PageBody.rows(
                call.params().get(PAGING).of(found),
                role -> new RoleSummary(
                        role,
                        accounts.outlivesUsers(role),
                        users.getOrDefault(role, 0L),
                        permissions.getOrDefault(role, 0L))));
    }
}
