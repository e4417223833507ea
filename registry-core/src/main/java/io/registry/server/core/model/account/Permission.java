package io.registry.server.core.model.account;

import java.util.Comparator;

/**
 * A permission of a role, stored as entered.
 *
 * @param resource {@code namespace:group:naming/service}, with {@code *} as wildcard
 * @param action {@code r}, {@code w}, {@code rw}, or comma-separated verbs
 */
public record Permission(String role, String resource, String action) implements Comparable<Permission> {

    private static final Comparator<Permission> ORDER = Comparator.comparing(Permission::role)
            .thenComparing(Permission::resource)
            .thenComparing(Permission::action);

    @Override
    public int compareTo(Permission other) {
        return ORDER.compare(this, other);
    }
}
