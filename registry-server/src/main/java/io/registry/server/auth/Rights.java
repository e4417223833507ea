package io.registry.server.auth;

import io.registry.api.error.RegistryException;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.model.account.Permission;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The permissions of all roles of one user. */
record Rights(boolean administrator, Set<String> roles, List<PermissionPattern> permissions, PermissionIndex index) {

    private Rights(boolean administrator, Set<String> roles, List<PermissionPattern> permissions) {
        this(administrator, roles, permissions, PermissionIndex.of(permissions));
    }

    /** {@code account} is the caller's, with only those roles from groups that count now. */
    static Rights of(Accounts accounts, @Nullable Account account, Principal principal) {
        Set<String> roles = roles(account, principal.roles());
        List<PermissionPattern> patterns = new ArrayList<>();
        for (Permission permission : accounts.permissions()) {
            if (roles.contains(permission.role())) {
                parse(permission).ifPresent(patterns::add);
            }
        }
        Rights all = new Rights(roles.contains(Account.ADMIN_ROLE), roles, patterns);
        // A read-only token never administers: backups hold password hashes, and some of those calls write despite
        // their GET.
        return principal.isReadOnly() ? new Rights(false, roles, all.readable()) : all;
    }

    private static Set<String> roles(@Nullable Account account, @Nullable Set<String> proven) {
        if (proven == null) {
            return account == null ? Set.of() : Set.copyOf(account.allRoles());
        }
        Set<String> roles = new HashSet<>(proven);
        if (account != null && account.external() != null) {
            roles.addAll(account.roles());
        }
        return roles;
    }

    List<PermissionPattern> readable() {
        return administrator
                ? List.of(PermissionPattern.of(Resource.ALL, "r"))
                : permissions.stream().flatMap(each -> each.readOnly().stream()).toList();
    }

    /** A permission from a newer server or an older backup may not parse. It then grants nothing. */
    private static Optional<PermissionPattern> parse(Permission permission) {
        try {
            return Optional.of(PermissionPattern.of(permission.resource(), permission.action()));
        } catch (RegistryException e) {
            return Optional.empty();
        }
    }

    boolean reach(String namespace) {
        return administrator || index.anyWithin(Resource.namespace(namespace), pattern -> pattern.reaches(namespace));
    }

    boolean allow(Verb verb, Resource resource) {
        return administrator || index.allows(verb, resource);
    }

    boolean allowPart(Verb verb, Resource resource) {
        return administrator || index.anyWithin(resource, pattern -> pattern.allowsPart(verb, resource));
    }
}
