package io.registry.server.core.persistent;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * All users, permissions and signing keys, as an immutable value. Updates are idempotent and ignore missing targets. A
 * role exists while a user has it. Its permissions are deleted with it, so a later role of the same name starts with
 * none.
 *
 * @param users by name
 * @param keys by id
 */
public record Accounts(
        TreePMap<String, Account> users, TreePSet<Permission> permissions, TreePMap<String, SigningKey> keys) {

    public static final Accounts NONE = new Accounts(TreePMap.empty(), TreePSet.empty(), TreePMap.empty());

    public @Nullable Account user(String name) {
        return users.get(name);
    }

    /** Returns an empty string for an unknown user. */
    public String passwordHash(String name) {
        Account user = users.get(name);
        return user == null ? "" : user.passwordHash();
    }

    public boolean hasRole(String role) {
        return users.values().stream().anyMatch(user -> user.roles().contains(role));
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
        return new Accounts(withAdministrator.users, withAdministrator.permissions, TreePMap.singleton(key.id(), key));
    }

    /** Creates a user or changes its password. */
    public Accounts withPassword(String name, String passwordHash) {
        Account before = users.get(name);
        return withUser(
                before == null ? new Account(name, passwordHash, List.of()) : before.withPasswordHash(passwordHash));
    }

    public Accounts without(String name) {
        Account user = users.get(name);
        return user == null
                ? this
                : new Accounts(users.minus(name), permissions, keys).withoutUnusedRoles(user.roles());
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
                : withUser(user.withRoles(user.roles().stream()
                                .filter(each -> !each.equals(role))
                                .toList()))
                        .withoutUnusedRoles(List.of(role));
    }

    private Accounts withoutUnusedRoles(List<String> roles) {
        TreeSet<String> unused = new TreeSet<>(roles);
        users.values().forEach(user -> user.roles().forEach(unused::remove));
        TreePSet<Permission> left = permissions;
        for (Permission each : permissions) {
            if (unused.contains(each.role())) {
                left = left.minus(each);
            }
        }
        return new Accounts(users, left, keys);
    }

    /** Has no effect if no user has the role. */
    public Accounts with(Permission permission) {
        return hasRole(permission.role()) ? new Accounts(users, permissions.plus(permission), keys) : this;
    }

    public Accounts without(Permission permission) {
        return new Accounts(users, permissions.minus(permission), keys);
    }

    public Accounts withoutKeys() {
        return new Accounts(users, permissions, TreePMap.empty());
    }

    /** Adds a new signing key, sets the expiry of the older keys and removes expired ones. */
    public Accounts rotated(SigningKey key, long othersUntilMillis) {
        TreePMap<String, SigningKey> rotated = TreePMap.singleton(key.id(), key);
        for (SigningKey each : keys.values()) {
            SigningKey ending = each.until(othersUntilMillis);
            if (!each.id().equals(key.id()) && ending.isValidAt(key.createdAtMillis())) {
                rotated = rotated.plus(each.id(), ending);
            }
        }
        return new Accounts(users, permissions, rotated);
    }

    private Accounts withUser(Account user) {
        return new Accounts(users.plus(user.name(), user), permissions, keys);
    }
}
