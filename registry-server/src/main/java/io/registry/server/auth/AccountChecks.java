package io.registry.server.auth;

import io.registry.api.error.RegistryException;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.account.Account;
import java.util.regex.Pattern;

/**
 * The rules for imported users and for permissions that do not depend on stored data, so that a dry run can apply them too.
 *
 * <p><b>Errors</b>: {@code RegistryException} with {@code INVALID_PARAMETER}.
 */
public final class AccountChecks {

    /** Each step of the cost doubles the time of a login, which anybody can make the server try. Nacos uses 10. */
    private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(0[4-9]|1[0-2])\\$[./A-Za-z0-9]{53}");

    /** Set-up scripts for Nacos 3 grant these types beside the others. Here they grant nothing. */
    private static final Pattern AI_OR_LOCK = Pattern.compile("[^:/]*:[^/]+:(ai|lock)/.+");

    private AccountChecks() {}

    /** Computes a hash, so it must not run on the loop. */
    public static void checkImportedUser(String name, String hash, Passwords passwords) {
        AccountOperator.checkName("username", name);
        if (name.equals(Account.ADMINISTRATOR)) {
            throw Fault.BAD_PARAMETER.error(
                    "username: " + name + " (expected: another user than the administrator)", "username");
        }
        if (!BCRYPT.matcher(hash).matches()) {
            throw Fault.BAD_PARAMETER.error(
                    "passwordHash: of another form (expected: bcrypt with a cost from 4 to 12)", "passwordHash");
        }
        if (passwords.matches(Account.ADMINISTRATOR, hash)) {
            throw Fault.BAD_PARAMETER.error(
                    "passwordHash: that of a well-known default (expected: that of another password)", "passwordHash");
        }
    }

    public static void checkPermission(String resource, String action) {
        String why = PermissionPattern.of(resource, action).whyUseless();
        if (why != null && !isAiOrLock(resource)) {
            throw Fault.USELESS_PERMISSION.error("resource: " + resource + " can match nothing: " + why, resource);
        }
    }

    static boolean isAiOrLock(String resource) {
        return AI_OR_LOCK.matcher(resource).matches();
    }

    /** Returns whether a permission is well-formed, but no call can ever need it. */
    public static boolean matchesNothing(String resource, String action) {
        try {
            return PermissionPattern.of(resource, action).whyUseless() != null;
        } catch (RegistryException malformed) {
            return false;
        }
    }
}
