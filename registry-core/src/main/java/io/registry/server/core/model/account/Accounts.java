package io.registry.server.core.model.account;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * All users, roles, permissions, API tokens and signing keys, as an immutable value. Updates are idempotent and ignore
 * missing targets. A role exists while it is defined or a user has it. Its permissions are deleted with it, so a later
 * role of the same name starts with none.
 *
 * @param users by name
 * @param keys by id
 * @param definedRoles those that outlive their users
 * @param tokens by id
 * @param revokedJwts when each user of the OpenID provider was last deleted, by their id or alias
 * @param verifyingKeys those that a restore has brought, by id
 */
public record Accounts(
        TreePMap<String, Account> users,
        TreePSet<Permission> permissions,
        TreePMap<String, SigningKey> keys,
        TreePSet<String> definedRoles,
        TreePMap<String, ApiToken> tokens,
        TreePMap<String, Long> revokedJwts,
        TreePMap<String, VerifyingKey> verifyingKeys) {

    public static final Accounts NONE = new Accounts(
            TreePMap.empty(),
            TreePSet.empty(),
            TreePMap.empty(),
            TreePSet.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty());

    public @Nullable Account user(String name) {
        return users.get(name);
    }

    /** Returns an empty string for an unknown user. */
    public String passwordHash(String name) {
        Account user = users.get(name);
        return user == null ? "" : user.passwordHash();
    }

    public boolean hasRole(String role) {
        return definedRoles.contains(role)
                || users.values().stream().anyMatch(user -> user.roles().contains(role));
    }

    /** Returns whether no user or permission has changed between two states. Compares references, which is quick. */
    @SuppressWarnings("ReferenceEquality")
    public boolean hasRightsOf(Accounts other) {
        return users == other.users && permissions == other.permissions && revokedJwts == other.revokedJwts;
    }

    /** {@code ids} are all by which the JWT names its user. */
    public boolean isJwtRevoked(List<String> ids, long issuedMillis) {
        for (String id : ids) {
            Long until = revokedJwts.get(id);
            if (until != null && issuedMillis <= until) {
                return true;
            }
        }
        return false;
    }

    public Accounts withRevokedJwts(TreePMap<String, Long> revoked) {
        return new Accounts(users, permissions, keys, definedRoles, tokens, revoked, verifyingKeys);
    }

    /** Scans the users for the one with this id at a source. */
    public @Nullable Account external(String source, String id) {
        for (Account user : users.values()) {
            Account.External external = user.external();
            if (external != null
                    && external.id().equals(id)
                    && external.source().equals(source)) {
                return user;
            }
        }
        return null;
    }

    /** Only a local administrator can log in while the directory or provider is down. */
    public boolean isLastLocalAdministrator(String name) {
        return users.values().stream()
                .filter(user -> user.external() == null && user.isAdministrator())
                .map(Account::name)
                .limit(2)
                .toList()
                .equals(List.of(name));
    }

    public List<ApiToken> tokensOf(String user) {
        return tokens.values().stream()
                .filter(token -> token.user().equals(user))
                .toList();
    }

    public @Nullable ApiToken token(String user, String name) {
        return tokensOf(user).stream()
                .filter(token -> token.name().equals(name))
                .findAny()
                .orElse(null);
    }

    /** Returns the key that signs new tokens, if any. */
    public @Nullable SigningKey newestKey() {
        SigningKey newest = null;
        for (SigningKey key : keys.values()) {
            if (key.validUntilMillis() == 0 && (newest == null || key.createdAtMillis() > newest.createdAtMillis())) {
                newest = key;
            }
        }
        return newest;
    }

    /** Adds the first administrator and signing key, unless a key exists. */
    public Accounts founded(String administrator, String passwordHash, SigningKey key) {
        if (!keys.isEmpty()) {
            return this;
        }
        Accounts withAdministrator =
                withPassword(administrator, passwordHash).withRole(Account.ADMIN_ROLE, administrator);
        return withAdministrator.withKeys(TreePMap.singleton(key.id(), key));
    }

    /** Creates a user or changes its password. */
    public Accounts withPassword(String name, String passwordHash) {
        Account before = users.get(name);
        return withUser(
                before == null
                        ? new Account(name, passwordHash, List.of(), null)
                        : before.withPasswordHash(passwordHash));
    }

    public Accounts without(String name) {
        Account user = users.get(name);
        return user == null
                ? this
                : new Accounts(
                                users.minus(name),
                                permissions,
                                keys,
                                definedRoles,
                                tokens.minusAll(tokensOf(name).stream()
                                        .map(ApiToken::id)
                                        .toList()),
                                revokedJwts,
                                verifyingKeys)
                        .withoutUnusedRoles(user.roles());
    }

    /** Has no effect for an unknown user. */
    public Accounts withRole(String role, String name) {
        Account user = users.get(name);
        if (user == null || user.roles().contains(role)) {
            return this;
        }
        TreeSet<String> roles = new TreeSet<>(user.roles());
        roles.add(role);
        return withUser(user.withRoles(new ArrayList<>(roles)));
    }

    public Accounts withoutRole(String role, String name) {
        Account user = users.get(name);
        return user == null || !user.roles().contains(role)
                ? this
                : withUser(user.withRoles(Account.except(user.roles(), role))).withoutUnusedRoles(List.of(role));
    }

    public Accounts withDefinedRole(String role) {
        return new Accounts(users, permissions, keys, definedRoles.plus(role), tokens, revokedJwts, verifyingKeys);
    }

    /** Removes a role with its permissions, and takes it from all users. */
    public Accounts withoutRole(String role) {
        Accounts left =
                new Accounts(users, permissions, keys, definedRoles.minus(role), tokens, revokedJwts, verifyingKeys);
        for (Account user : users.values()) {
            if (user.hasRole(role)) {
                left = left.withUser(user.without(role));
            }
        }
        return left.withoutUnusedRoles(List.of(role));
    }

    private Accounts withoutUnusedRoles(List<String> roles) {
        TreeSet<String> unused = new TreeSet<>(roles);
        unused.removeIf(definedRoles::contains);
        users.values().forEach(user -> user.roles().forEach(unused::remove));
        TreePSet<Permission> left = permissions;
        for (Permission each : permissions) {
            if (unused.contains(each.role())) {
                left = left.minus(each);
            }
        }
        return withPermissions(left);
    }

    /** Has no effect for an unknown role. */
    public Accounts with(Permission permission) {
        return hasRole(permission.role()) ? withPermissions(permissions.plus(permission)) : this;
    }

    public Accounts without(Permission permission) {
        return withPermissions(permissions.minus(permission));
    }

    public Accounts withoutKeys() {
        return withKeys(TreePMap.empty());
    }

    /** Adds a new signing key, sets the expiry of the older keys, also of restored ones, and removes expired ones. */
    public Accounts rotated(SigningKey key, long othersUntilMillis) {
        TreePMap<String, SigningKey> rotated = TreePMap.singleton(key.id(), key);
        for (SigningKey each : keys.values()) {
            SigningKey ending = each.until(othersUntilMillis);
            if (!each.id().equals(key.id()) && ending.isValidAt(key.createdAtMillis())) {
                rotated = rotated.plus(each.id(), ending);
            }
        }
        TreePMap<String, VerifyingKey> restored = TreePMap.empty();
        for (VerifyingKey each : verifyingKeys.values()) {
            VerifyingKey ending = each.until(othersUntilMillis);
            if (ending.isValidAt(key.createdAtMillis())) {
                restored = restored.plus(each.id(), ending);
            }
        }
        return withKeys(rotated).withVerifyingKeys(restored);
    }

    public Accounts withVerifyingKeys(TreePMap<String, VerifyingKey> newKeys) {
        return new Accounts(users, permissions, keys, definedRoles, tokens, revokedJwts, newKeys);
    }

    public Accounts withKeys(TreePMap<String, SigningKey> newKeys) {
        return new Accounts(users, permissions, newKeys, definedRoles, tokens, revokedJwts, verifyingKeys);
    }

    public Accounts withPermissions(TreePSet<Permission> newPermissions) {
        return new Accounts(users, newPermissions, keys, definedRoles, tokens, revokedJwts, verifyingKeys);
    }

    public Accounts withTokens(TreePMap<String, ApiToken> newTokens) {
        return new Accounts(users, permissions, keys, definedRoles, newTokens, revokedJwts, verifyingKeys);
    }

    public Accounts withUser(Account user) {
        return withUsers(users.plus(user.name(), user));
    }

    public Accounts withUsers(TreePMap<String, Account> newUsers) {
        return new Accounts(newUsers, permissions, keys, definedRoles, tokens, revokedJwts, verifyingKeys);
    }
}
