package io.registry.server.api.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.AccountOperator;
import io.registry.server.auth.Glob;
import io.registry.server.auth.Secrets;
import io.registry.server.auth.Tokens;
import io.registry.server.auth.UserDeletion;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Access;
import io.registry.server.http.Audit;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.Response;
import io.registry.server.http.RouteGroup;
import io.registry.server.http.Routes;
import io.registry.server.http.SortOrder;
import io.registry.server.http.V1Result;
import io.registry.server.http.Watch;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Users, roles, permissions and keys, for administrators; in two versions that differ in their paths and envelopes. */
final class AccountRoutes {

    /** Longer than any stored name or resource. A command carries them into the Raft log even if they do not exist. */
    private static final int NAME_MAX = 1_024;

    private static final Param.Given<String> USER = RequiredParams.of(name("username", "The user."));
    private static final Param.Given<String> ROLE = RequiredParams.of(name("role", "The role."));
    private static final Param.Given<String> PASSWORD =
            RequiredParams.credential("password", "The password, at most 72 bytes.");
    private static final Param.Given<String> NEW_PASSWORD =
            RequiredParams.credential("newPassword", "The new password, at most 72 bytes.");
    private static final Param.Given<String> HASH =
            RequiredParams.credential("passwordHash", "A bcrypt hash with a cost from 4 to 12, as Nacos lists it.");
    private static final Param.Given<Boolean> OVERWRITE = Param.bool(
                    "overwrite", "Whether an existing user gets the password. The user nacos never does.")
            .orElse(false);
    private static final Param<String> RESOURCE =
            name("resource", "namespace:group:naming/service or namespace:group:config/dataId, with * as wildcard.");
    private static final Param<String> ACTION = Param.text("action", "r, w, rw, or verbs separated by commas.");
    private static final ParamGroup<Permission> PERMISSION =
            permission(RequiredParams.of(RESOURCE), RequiredParams.of(ACTION));
    private static final Param.Given<Boolean> KEEP = Param.bool(
                    "keep", "Whether the previous keys stay valid for one token lifetime.")
            .orElse(true);

    private static final Param.Given<String> USER_PART =
            Param.text("username", "Only names that contain this.").orElse("");
    private static final Param.Given<String> ROLE_PART =
            Param.text("role", "Only names that contain this.").orElse("");
    private static final Param<String> OF_USER = Param.text("username", "Only this user.");
    private static final Param<String> OF_ROLE = Param.text("role", "Only this role.");
    private static final Param<String> SEARCH =
            Param.text("search", "With blur, * is a wildcard in the filters; with accurate, they match exactly.");
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    private static final Map<String, Comparator<UserRow>> USER_COLUMNS =
            Map.of("user", Comparator.comparing(UserRow::username));
    private static final Map<String, Comparator<RoleRow>> ROLE_COLUMNS =
            Map.of("user", Comparator.comparing(RoleRow::username), "role", Comparator.comparing(RoleRow::role));
    private static final Map<String, Comparator<PermissionRow>> PERMISSION_COLUMNS = Map.of(
            "role", Comparator.comparing(PermissionRow::role),
            "resource", Comparator.comparing(PermissionRow::resource));
    private static final Param.Given<String> USER_SORT = SortOrder.param(USER_COLUMNS);
    private static final Param.Given<String> ROLE_SORT = SortOrder.param(ROLE_COLUMNS);
    private static final Param.Given<String> PERMISSION_SORT = SortOrder.param(PERMISSION_COLUMNS);

    /** The password is always null. */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    record UserRow(String username, @Nullable String password) {}

    record HashRow(String username, String passwordHash) {}

    record RoleRow(String role, String username) {}

    record PermissionRow(String role, String resource, String action) {}

    record KeyRow(String id, long createdAt, long validUntil) {}

    /** The envelope of either version, with sentences on the access that remains, if any. */
    record UserDeleted(
            int code,

            @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable
            String message,

            String data,
            @Nullable List<String> remaining) {}

    private enum Version {
        V1,
        V3;

        Operation read(String summary, Function<Params, Object> reader, Class<?> type, Class<?>... arguments) {
            return this == V1
                    ? Operation.of(summary, call -> RecordJson.bare(reader.apply(call.params())))
                            .returnsBare(type, arguments)
                    : Operation.of(summary, call -> RecordJson.success(reader.apply(call.params())))
                            .returns(type, arguments);
        }

        /** The writer returns the text that confirms the change. */
        Operation write(String summary, Function<HttpCall, String> writer) {
            return this == V1
                    ? Operation.of(summary, call -> V1Result.success(writer.apply(call)))
                            .returnsBare(V1Result.class, String.class)
                    : Operation.of(summary, call -> RecordJson.success(writer.apply(call)))
                            .returns(String.class);
        }
    }

    private final AccountOperator accounts;
    private final UserDeletion deletion;
    private final AccessPolicy policy;
    private final Secrets secrets;
    private final Tokens tokens;
    private final LongSupplier wallMillis;

    AccountRoutes(
            AccountOperator accounts,
            UserDeletion deletion,
            AccessPolicy policy,
            Secrets secrets,
            Tokens tokens,
            LongSupplier wallMillis) {
        this.accounts = accounts;
        this.deletion = deletion;
        this.policy = policy;
        this.secrets = secrets;
        this.tokens = tokens;
        this.wallMillis = wallMillis;
    }

    void addTo(Routes routes) {
        addUsers(routes.under("/v1/auth/users", Access.ADMINISTER), Version.V1, "", Watch.NEVER);
        addUsers(routes.under("/v3/auth/user", Access.ADMINISTER), Version.V3, "/list", Watch.LOCAL);
        addRoles(routes.under("/v1/auth/roles", Access.ADMINISTER), Version.V1, "", Watch.NEVER);
        addRoles(routes.under("/v3/auth/role", Access.ADMINISTER), Version.V3, "/list", Watch.LOCAL);
        addPermissionWrites(routes.under("/v1/auth/permissions", Access.ADMINISTER), Version.V1)
                .get("", permissionsV1Operation());
        addPermissionWrites(routes.under("/v3/auth/permission", Access.ADMINISTER), Version.V3)
                .get("/list", permissionsV3Operation(), Watch.LOCAL)
                .get("", isGrantedOperation().costing(Cost.SMALL));
        routes.under("/v3/auth/user/hash", Access.CHANGE_ACCOUNTS.audited(Audit.ALWAYS))
                .post("", importUserOperation())
                .with(Access.ADMINISTER.audited(Audit.ALWAYS))
                .get("/list", hashesOperation());
        routes.under("/v3/auth/key", Access.ADMINISTER)
                .get("", keysOperation().costing(Cost.SMALL), Watch.LOCAL)
                .post("", rotateOperation());
    }

    private void addUsers(RouteGroup group, Version version, String listPath, Watch watch) {
        group.with(Access.OPEN).post("/admin", administratorExistsOperation(version));
        group.with(Access.CHANGE_ACCOUNTS).post("", createUserOperation(version));
        group.with(Access.SET_CREDENTIALS).put("", changePasswordOperation(version));
        group.with(Access.CHANGE_ACCOUNTS).delete("", deleteUserOperation(version));
        group.get("/search", userNamesOperation(version)).get(listPath, usersOperation(version), watch);
    }

    private void addRoles(RouteGroup group, Version version, String listPath, Watch watch) {
        group.with(Access.CHANGE_ACCOUNTS).post("", bindOperation(version)).delete("", unbindOperation(version));
        group.get("/search", roleNamesOperation(version)).get(listPath, rolesOperation(version), watch);
    }

    private RouteGroup addPermissionWrites(RouteGroup group, Version version) {
        group.with(Access.CHANGE_ACCOUNTS).post("", grantOperation(version)).delete("", revokeOperation(version));
        return group;
    }

    private static Param<String> name(String parameter, String description) {
        return Param.text(parameter, description)
                .where(text -> text.length() <= NAME_MAX, "at most " + NAME_MAX + " characters");
    }

    private static ParamGroup<Permission> permission(Param.Given<String> resource, Param.Given<String> action) {
        return ParamGroup.of(
                params -> new Permission(params.get(ROLE), params.get(resource), params.get(action)),
                ROLE,
                resource,
                action);
    }

    private static Operation administratorExistsOperation(Version version) {
        return Operation.of("Answers code 409: an administrator always exists.", call -> administratorExists(version))
                .returnsBare(V1Result.class, String.class);
    }

    private static Response administratorExists(Version version) {
        String text = "have admin user cannot use it";
        return version == Version.V1 ? conflict(text) : RecordJson.bare(new V1Result<String>(409, text + ".", null));
    }

    private static Response conflict(String text) {
        return RecordJson.bare(new V1Result<>(409, null, text));
    }

    private Operation createUserOperation(Version version) {
        return version.write("Creates a user.", call -> create(call, version)).params(USER, PASSWORD);
    }

    private String create(HttpCall call, Version version) {
        String name = call.params().get(USER);
        if (version == Version.V1
                && name.equals(Account.ADMINISTRATOR)
                && accounts.accounts().user(name) != null) {
            throw new RejectedRequest(conflict("User `" + name + "` is the administrator and is there already"));
        }
        call.await(accounts.create(name, call.params().get(PASSWORD)));
        return "create user ok!";
    }

    private Operation importUserOperation() {
        return Version.V3
                .write("Creates a user from the hash of a password.", this::importUser)
                .params(USER, HASH, OVERWRITE);
    }

    private String importUser(HttpCall call) {
        Params params = call.params();
        call.await(accounts.importUser(params.get(USER), params.get(HASH), params.get(OVERWRITE)));
        return "import user ok!";
    }

    private Operation changePasswordOperation(Version version) {
        return version.write("Changes a password.", this::changePassword).params(USER, NEW_PASSWORD);
    }

    private String changePassword(HttpCall call) {
        String name = policy.managedUser(call.caller(), call.params().get(USER));
        boolean own = call.caller().name().equals(name);
        String password = call.params().get(NEW_PASSWORD);
        call.await(own ? accounts.changePassword(name, password) : accounts.resetPassword(name, password));
        return "update user ok!";
    }

    private Operation deleteUserOperation(Version version) {
        return Operation.of("Deletes a user.", call -> delete(call, version))
                .params(USER)
                .returnsBare(UserDeleted.class);
    }

    private Response delete(HttpCall call, Version version) {
        String name = call.params().get(USER);
        call.await(deletion.catchUp());
        List<Fault.Note> remaining = call.await(deletion.delete(name));
        boolean v1 = version == Version.V1;
        Fault.Note all = Fault.Note.join(remaining);
        Response done = RecordJson.bare(new UserDeleted(
                v1 ? 200 : 0,
                v1 ? null : "success",
                "delete user ok!",
                all == null ? null : remaining.stream().map(Fault.Note::text).toList()));
        return all == null ? done : done.because(all.fault());
    }

    private Operation bindOperation(Version version) {
        return version.write("Gives a role to a user.", this::bind).params(ROLE, USER);
    }

    private String bind(HttpCall call) {
        call.await(accounts.bind(call.params().get(ROLE), call.params().get(USER)));
        return "add role ok!";
    }

    private Operation unbindOperation(Version version) {
        return version.write("Takes a role from a user. Succeeds if the user is absent or has no role.", this::unbind)
                .params(ROLE, USER);
    }

    private String unbind(HttpCall call) {
        String name = call.params().get(USER);
        return call.await(accounts.unbind(call.params().get(ROLE), name))
                ? "delete role of user " + name + " ok!"
                : "nothing was removed: " + name + " is no user, or lacks the role";
    }

    private Operation grantOperation(Version version) {
        return version.write("Grants a permission to a role.", this::grant).params(PERMISSION);
    }

    private String grant(HttpCall call) {
        call.await(accounts.grant(call.params().get(PERMISSION)));
        return "add permission ok!";
    }

    private Operation revokeOperation(Version version) {
        return version.write(
                        "Revokes a permission of a role. Succeeds if the role is absent or has no permission.",
                        this::revoke)
                .params(PERMISSION);
    }

    private String revoke(HttpCall call) {
        return call.await(accounts.revoke(call.params().get(PERMISSION)))
                ? "delete permission ok!"
                : "nothing was revoked: the role has no permission of this form, and keeps any others";
    }

    private Operation isGrantedOperation() {
        return Operation.of("Tells whether a role has a permission.", this::isGranted)
                .params(PERMISSION)
                .returns(Boolean.class);
    }

    private Response isGranted(HttpCall call) {
        return RecordJson.success(accounts.isGranted(call.params().get(PERMISSION)));
    }

    private Operation rotateOperation() {
        return Operation.of("Creates a key that signs new tokens, and returns its id.", this::rotate)
                .params(KEEP)
                .returns(String.class);
    }

    private Response rotate(HttpCall call) {
        boolean keep = call.params().get(KEEP);
        if (tokens.hasConfiguredKeys()) {
            throw Fault.KEYS_FIXED.error(
                    "registry.access.token-keys: set (expected: another key at its beginning, on each member, in the place"
                            + " of this call)");
        }
        long now = wallMillis.getAsLong();
        SigningKey key = secrets.signingKey(now);
        call.await(accounts.rotate(key, keep ? now + tokens.acceptedFor().toMillis() : now));
        return RecordJson.success(key.id());
    }

    private Operation keysOperation() {
        return Operation.of("Lists the keys that sign tokens, without their secrets.", call -> keys())
                .returns(KeyRow[].class);
    }

    private Response keys() {
        Accounts now = accounts.accounts();
        return RecordJson.success(Stream.concat(
                        now.keys().values().stream()
                                .map(key -> new KeyRow(key.id(), key.createdAtMillis(), key.validUntilMillis())),
                        now.verifyingKeys().values().stream()
                                .map(key -> new KeyRow(key.id(), key.createdAtMillis(), key.validUntilMillis())))
                .toList());
    }

    private Operation usersOperation(Version version) {
        return version.read("Lists the users.", this::users, Page.class, UserRow.class)
                .params(OF_USER, SEARCH, PAGING, USER_SORT);
    }

    /** Administrators come first. */
    private Page<UserRow> users(Params params) {
        List<UserRow> rows = accounts.accounts().users().values().stream()
                .filter(matching(params, OF_USER, Account::name))
                .sorted(Comparator.comparing(user -> !user.isAdministrator()))
                .map(user -> new UserRow(user.name(), null))
                .toList();
        return PageBody.rows(
                params.get(PAGING).of(SortOrder.apply(params.get(USER_SORT), rows, USER_COLUMNS)), row -> row);
    }

    private Operation hashesOperation() {
        return Version.V3
                .read(
                        "Lists the local users other than nacos, with the hashes of their passwords.",
                        this::hashes,
                        Page.class,
                        HashRow.class)
                .params(PAGING);
    }

    private Page<HashRow> hashes(Params params) {
        List<Account> users = accounts.accounts().users().values().stream()
                .filter(user -> user.external() == null && !user.name().equals(Account.ADMINISTRATOR))
                .toList();
        return PageBody.rows(params.get(PAGING).of(users), user -> new HashRow(user.name(), user.passwordHash()));
    }

    private Operation rolesOperation(Version version) {
        return version.read("Lists the roles of users.", this::roles, Page.class, RoleRow.class)
                .params(OF_USER, OF_ROLE, SEARCH, PAGING, ROLE_SORT);
    }

    private Page<RoleRow> roles(Params params) {
        List<RoleRow> rows = accounts.accounts().users().values().stream()
                .filter(matching(params, OF_USER, Account::name))
                .flatMap(user -> user.roles().stream().map(role -> new RoleRow(role, user.name())))
                .filter(matching(params, OF_ROLE, RoleRow::role))
                .toList();
        return PageBody.rows(
                params.get(PAGING).of(SortOrder.apply(params.get(ROLE_SORT), rows, ROLE_COLUMNS)), row -> row);
    }

    private Operation permissionsV1Operation() {
        return Operation.of(
                        "Lists the permissions if search is given; otherwise tells whether a role has one.",
                        call -> call.params().has(SEARCH)
                                ? RecordJson.bare(permissions(call.params()))
                                : isGranted(call))
                .params(SEARCH, OF_ROLE, RESOURCE, ACTION, PAGING, PERMISSION_SORT)
                .returnsBare(Page.class, PermissionRow.class)
                .returns(Boolean.class);
    }

    private Operation permissionsV3Operation() {
        return Version.V3
                .read("Lists the permissions.", this::permissions, Page.class, PermissionRow.class)
                .params(OF_ROLE, SEARCH, PAGING, PERMISSION_SORT);
    }

    private Page<PermissionRow> permissions(Params params) {
        List<PermissionRow> rows = accounts.accounts().permissions().stream()
                .filter(matching(params, OF_ROLE, Permission::role))
                .map(each -> new PermissionRow(each.role(), each.resource(), each.action()))
                .toList();
        return PageBody.rows(
                params.get(PAGING).of(SortOrder.apply(params.get(PERMISSION_SORT), rows, PERMISSION_COLUMNS)),
                row -> row);
    }

    private Operation userNamesOperation(Version version) {
        return version.read("Lists the names of users.", this::userNames, String[].class)
                .params(USER_PART);
    }

    private List<String> userNames(Params params) {
        String part = params.get(USER_PART);
        return accounts.accounts().users().keySet().stream()
                .filter(name -> name.contains(part))
                .toList();
    }

    private Operation roleNamesOperation(Version version) {
        return version.read("Lists the names of roles.", this::roleNames, String[].class)
                .params(ROLE_PART);
    }

    private List<String> roleNames(Params params) {
        String part = params.get(ROLE_PART);
        return accounts.roles().stream().filter(name -> name.contains(part)).toList();
    }

    /** Filters by exact name, or by wildcard pattern if {@code search=blur}. */
    private static <T> Predicate<T> matching(Params params, Param<String> filter, Function<T, String> name) {
        String wanted = params.get(filter);
        if (wanted == null) {
            return row -> true;
        }
        boolean blur = "blur".equals(params.get(SEARCH));
        return row -> blur ? Glob.fits(wanted, name.apply(row)) : wanted.equals(name.apply(row));
    }
}
