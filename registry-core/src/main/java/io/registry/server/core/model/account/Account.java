package io.registry.server.core.model.account;

import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A user.
 *
 * @param passwordHash a slow, salted hash; it changes even if the same password is set again. An external user has a
 *     random text instead, which matches no password
 * @param roles those given by hand, sorted
 * @param external null for a local user
 */
public record Account(
        String name,
        String passwordHash,
        List<String> roles,
        @Nullable External external) {

    /** The administrator that the first start creates. */
    public static final String ADMINISTRATOR = "nacos";

    /** The role that allows everything. */
    public static final String ADMIN_ROLE = "ROLE_ADMIN";

    /** The longest name, in UTF-16 units. */
    public static final int NAME_MAX = 64;

    /**
     * Who a user is at a directory or an identity provider.
     *
     * @param id never changes at the source; empty for an imported user who has not logged in yet
     * @param groupRoles what the user's groups gave at the last login, sorted
     * @param groups those that gave the roles, sorted; empty if not known
     * @param confirmedMillis the time of the last login that was stored; 0 if not known
     * @param alias by which the JWTs of other applications name the user; empty if not known
     */
    public record External(
            String source,
            String id,
            List<String> groupRoles,
            List<String> groups,
            long confirmedMillis,
            String alias) {
        public External {
            groupRoles = List.copyOf(new TreeSet<>(groupRoles));
            groups = List.copyOf(new TreeSet<>(groups));
        }

        public External(String source, String id, List<String> groupRoles) {
            this(source, id, groupRoles, List.of(), 0, "");
        }
    }

    public Account {
        roles = List.copyOf(roles);
    }

    public boolean isAdministrator() {
        return hasRole(ADMIN_ROLE);
    }

    public boolean hasRole(String role) {
        return roles.contains(role) || groupRoles().contains(role);
    }

    /** Returns whether this is an imported user of a source who has not logged in yet. */
    public boolean isUnclaimed(String source) {
        return external != null
                && external.source().equals(source)
                && external.id().isEmpty();
    }

    public List<String> groupRoles() {
        return external == null ? List.of() : external.groupRoles();
    }

    /** Returns the roles given by hand and by groups, sorted. */
    public List<String> allRoles() {
        return Stream.concat(roles.stream(), groupRoles().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Removes a role, however it was given. */
    Account without(String role) {
        return withRoles(except(roles, role)).withoutGroupRole(role);
    }

    public Account withoutGroupRole(String role) {
        return withGroupRoles(except(groupRoles(), role));
    }

    /** Has no effect on a local user. */
    public Account withGroupRoles(List<String> newRoles) {
        return external == null
                ? this
                : new Account(
                        name,
                        passwordHash,
                        roles,
                        new External(
                                external.source(),
                                external.id(),
                                newRoles,
                                external.groups(),
                                external.confirmedMillis(),
                                external.alias()));
    }

    static List<String> except(List<String> roles, String role) {
        return roles.stream().filter(each -> !each.equals(role)).toList();
    }

    Account withPasswordHash(String newHash) {
        return new Account(name, newHash, roles, external);
    }

    Account withRoles(List<String> newRoles) {
        return new Account(name, passwordHash, newRoles, external);
    }

    @Override
    public String toString() {
        return "Account[" + name + ", ***, " + roles + "]";
    }
}
