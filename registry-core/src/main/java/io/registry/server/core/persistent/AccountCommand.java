package io.registry.server.core.persistent;

import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.account.VerifyingKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The commands that change users, roles, permissions, API tokens and signing keys.
 *
 * @see AccountStorage
 */
public sealed interface AccountCommand extends PersistentCommand {

    /** Creates the first administrator and signing key, unless a key exists. */
    record FoundAccess(String administrator, String passwordHash, SigningKey key) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().keys().isEmpty()
                    ? editor.updateAccounts(accounts -> accounts.founded(administrator, passwordHash, key))
                    : editor.conflict();
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }

        @Override
        public String toString() {
            return "FoundAccess[" + administrator + ", ***]";
        }
    }

    /**
     * Creates a user or changes its password, keeping its roles. Of two concurrent conditional changes, the first wins.
     *
     * @param replaces the expected hash; empty if the user must not exist; null for an unconditional write
     */
    record PutUser(
            String name, String passwordHash, @Nullable String replaces) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            String present = editor.state().accounts().passwordHash(name);
            if (replaces != null && !replaces.equals(present)) {
                return present.isEmpty() ? editor.absent() : editor.conflict();
            }
            return editor.updateUser(name, accounts -> accounts.withPassword(name, passwordHash));
        }

        @Override
        public String toString() {
            return "PutUser[" + name + ", ***]";
        }
    }

    /** Removes a user with its tokens, and the roles that end with it. */
    record RemoveUser(String name) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().user(name) == null
                    ? editor.absent()
                    : editor.updateAccounts(accounts -> accounts.without(name));
        }
    }

    /** Gives a role to a user if the user exists and does not have it. */
    record BindRole(String role, String user) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Account account = editor.state().accounts().user(user);
            if (account == null) {
                return editor.absent();
            }
            return account.roles().contains(role)
                    ? editor.conflict()
                    : editor.updateUser(user, accounts -> accounts.withRole(role, user));
        }
    }

    /** Removes a role from a user, and the role's permissions if it ends with that. */
    record UnbindRole(String role, String user) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Account account = editor.state().accounts().user(user);
            return account == null || !account.roles().contains(role)
                    ? editor.absent()
                    : editor.updateAccounts(accounts -> accounts.withoutRole(role, user));
        }
    }

    /** Gives a permission to a role if the role exists. */
    record Grant(Permission permission) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().hasRole(permission.role())
                    ? editor.updatePermission(permission, accounts -> accounts.with(permission))
                    : editor.absent();
        }
    }

    /** Removes a permission if it exists. */
    record Revoke(Permission permission) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().permissions().contains(permission)
                    ? editor.updatePermission(permission, accounts -> accounts.without(permission))
                    : editor.absent();
        }
    }

    /** Like {@link RemoveUser}, unless that is the last local administrator. */
    record DeleteUser(String name) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().isLastLocalAdministrator(name)
                    ? editor.conflict()
                    : new RemoveUser(name).applyTo(editor);
        }
    }

    /** Takes {@link Account#ADMIN_ROLE} from a user, unless that is the last local administrator. */
    record DemoteUser(String name) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().isLastLocalAdministrator(name)
                    ? editor.conflict()
                    : new UnbindRole(Account.ADMIN_ROLE, name).applyTo(editor);
        }
    }

    /**
     * Creates an external user or replaces its group roles, and defines those. It conflicts if the name or the id belongs to
     * somebody else; an imported user takes the first id that it is given.
     *
     * @param passwordHash for a new user, see {@link Account}
     */
    record PutExternalUser(String name, String passwordHash, Account.External external) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Accounts accounts = editor.state().accounts();
            Account before = accounts.user(name);
            Account owner = external.id().isEmpty() ? null : accounts.external(external.source(), external.id());
            if (owner != null ? !owner.name().equals(name) : before != null && !before.isUnclaimed(external.source())) {
                return editor.conflict();
            }
            external.groupRoles().forEach(editor::defineRole);
            Account after = before == null
                    ? new Account(name, passwordHash, List.of(), external)
                    : new Account(name, before.passwordHash(), before.roles(), external);
            return editor.updateUser(name, all -> all.withUser(after));
        }

        @Override
        public int featureLevel() {
            return external.alias().isEmpty() ? FeatureLevel.BASELINE : FeatureLevel.VERSION_2_1;
        }
    }

    /** Creates a role if necessary, and lets it outlive its users. */
    record DefineRole(String role) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.defineRole(role);
        }
    }

    /** Removes a role with its permissions, and takes it from all users. */
    record DeleteRole(String role) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().accounts().hasRole(role)
                    ? editor.updateAccounts(accounts -> accounts.withoutRole(role))
                    : editor.absent();
        }
    }

    /** Adds an API token if its user exists, unless its id or name is taken. */
    record CreateToken(ApiToken token) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Accounts accounts = editor.state().accounts();
            if (accounts.user(token.user()) == null) {
                return editor.absent();
            }
            return accounts.tokens().containsKey(token.id()) || accounts.token(token.user(), token.name()) != null
                    ? editor.conflict()
                    : editor.set(AccountStorage.TOKENS, token.id(), token);
        }
    }

    /** Removes an API token if it exists. */
    record RevokeToken(String id) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.remove(AccountStorage.TOKENS, id);
        }
    }

    /** Ends the JWTs that a user has got so far. Nobody knows when they expire, so the oldest revocation gives way. */
    record RevokeJwts(String subject, long issuedUntilMillis) implements AccountCommand {
        private static final int KEPT_MAX = 10_000;

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Map<String, Long> revoked = editor.state().accounts().revokedJwts();
            if (revoked.size() >= KEPT_MAX && !revoked.containsKey(subject)) {
                editor.set(
                        AccountStorage.REVOKED_JWTS,
                        Collections.min(revoked.entrySet(), Map.Entry.comparingByValue())
                                .getKey(),
                        null);
            }
            return editor.set(
                    AccountStorage.REVOKED_JWTS,
                    subject,
                    Math.max(issuedUntilMillis, revoked.getOrDefault(subject, 0L)));
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }
    }

    /** Advances the last use of those tokens that still exist. */
    record RecordTokenUse(List<ApiToken.Use> uses) implements AccountCommand {
        public RecordTokenUse {
            uses = List.copyOf(uses);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            for (ApiToken.Use use : uses) {
                ApiToken token = editor.state().accounts().tokens().get(use.id());
                if (token != null) {
                    editor.set(AccountStorage.TOKENS, token.id(), token.usedAt(use.atMillis()));
                }
            }
            return PersistentChange.ELSEWHERE;
        }
    }

    /** Accepts the logins that the cluster of a backup has issued, until the key expires. */
    record AcceptKey(VerifyingKey key) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.set(AccountStorage.VERIFYING_KEYS, key.id(), key);
        }
    }

    /** Adds a new signing key. Tokens of older keys stay valid until the given time, in epoch milliseconds. */
    record RotateKeys(SigningKey key, long othersUntilMillis) implements AccountCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.updateAccounts(accounts -> accounts.rotated(key, othersUntilMillis));
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }
    }
}
