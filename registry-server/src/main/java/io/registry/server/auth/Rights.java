package io.registry.server.auth;

import io.registry.api.error.RegistryException;
import io.registry.server.core.persistent.Account;
import io.registry.server.core.persistent.Accounts;
import io.registry.server.core.persistent.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The permissions of all roles of one user. */
record Rights(boolean administrator, List<PermissionPattern> permissions) {

    static final Rights NONE = new Rights(false, List.of());

    static Rights of(Accounts accounts, String name) {
        Account account = accounts.user(name);
        if (account == null) {
            return NONE;
        }
        List<PermissionPattern> patterns = new ArrayList<>();
        for (Permission permission : accounts.permissions()) {
            if (account.roles().contains(permission.role())) {
                parse(permission).ifPresent(patterns::add);
            }
        }
        return new Rights(account.isAdministrator(), patterns);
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
        return administrator || permissions.stream().anyMatch(pattern -> pattern.reaches(namespace));
    }

    boolean allow(Verb verb, Resource resource) {
        if (administrator) {
            return true;
        }
        for (PermissionPattern pattern : permissions) {
            if (pattern.allows(verb, resource)) {
                return true;
            }
        }
        return false;
    }
}
