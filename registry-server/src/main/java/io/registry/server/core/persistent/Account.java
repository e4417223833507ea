package io.registry.server.core.persistent;

import java.util.List;

/**
 * A user.
 *
 * @param passwordHash a slow, salted hash; it changes even if the same password is set again
 * @param roles sorted
 */
public record Account(String name, String passwordHash, List<String> roles) {

    /** The built-in administrator, which always exists. */
    public static final String ADMINISTRATOR = "nacos";

    /** Reserved for the built-in administrator. */
    public static final String ADMIN_ROLE = "ROLE_ADMIN";

    /** The longest name, in UTF-16 units. */
    public static final int NAME_MAX = 64;

    public Account {
        roles = List.copyOf(roles);
    }

    public boolean isAdministrator() {
        return roles.contains(ADMIN_ROLE);
    }

    Account withPasswordHash(String newHash) {
        return new Account(name, newHash, roles);
    }

    Account withRoles(List<String> newRoles) {
        return new Account(name, passwordHash, newRoles);
    }

    @Override
    public String toString() {
        return "Account[" + name + ", ***, " + roles + "]";
    }
}
