package io.registry.server.auth;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the accounts of those who log in at a directory or an identity provider. Source and id identify such a user.
 * The account is named {@code source/login} at the first login and keeps that name, so whoever gets the same login later
 * inherits nothing.
 *
 * <p><b>Threading</b>: thread-safe; never blocks. <b>Errors</b>: as in {@link AccountOperator}.
 */
public final class ExternalUsers {

    private static final int ID_MAX = 1_024;
    private static final int SUFFIX_BYTES = 6;

    /** Another first login may take the name. */
    private static final int RETRIES_MAX = 2;

    private final PersistentLog log;
    private final PersistentStore store;
    private final Secrets secrets;

    public ExternalUsers(PersistentLog log, PersistentStore store, Secrets secrets) {
        this.log = log;
        this.store = store;
        this.secrets = secrets;
    }

    /** Returns the account of somebody whom a source has authenticated. Writes only if it is new or its roles differ. */
    public CompletionStage<Account> signIn(Account.External external, String login) {
        String source = external.source();
        String id = external.id();
        if (id.isEmpty() || id.length() > ID_MAX) {
            throw Fault.BAD_PARAMETER.error(
                    "id at " + source + ": " + id.length() + " characters (expected: 1.." + ID_MAX + ")", "id");
        }
        Account known = accounts().external(source, id);
        return known != null && external.groupRoles().equals(known.groupRoles())
                ? CompletableFuture.completedFuture(known)
                : log.whenCurrent(() -> save(external, login, RETRIES_MAX));
    }

    /** Stores the groups, alias and time of a login that has changed no role, unless the user has changed meanwhile. */
    CompletionStage<CommandResult> confirm(Account account, Account.External external) {
        return log.whenCurrent(() -> account.equals(accounts().user(account.name()))
                ? put(account.name(), external)
                : CompletableFuture.completedFuture(CommandResult.CONFLICT));
    }

    private CompletionStage<Account> save(Account.External external, String login, int retries) {
        return put(nameOf(external.source(), external.id(), login), external).thenCompose(result -> {
            Account saved = accounts().external(external.source(), external.id());
            if (result == CommandResult.DONE && saved != null) {
                return CompletableFuture.completedFuture(saved);
            }
            if (retries == 0) {
                throw new RegistryException(
                        ErrorCode.OVERLOADED, "the user was changed at the same time, please try again later!");
            }
            return save(external, login, retries - 1);
        });
    }

    /** Creates a user who can get roles before the first login. Whoever logs in under that name first claims it. */
    public CompletionStage<@Nullable Void> importUser(String source, String login) {
        String name = plainName(source, login);
        AccountOperator.checkName("username", name);
        return put(name, new Account.External(source, "", List.of())).thenAccept(result -> {
            if (result == CommandResult.CONFLICT) {
                throw Fault.USER_EXISTS.error("user '" + name + "' already exist!", name);
            }
        });
    }

    private CompletionStage<CommandResult> put(String name, Account.External external) {
        if (accounts().user(name) == null) {
            AccountOperator.checkBelow("users", accounts().users().size(), AccountOperator.USERS_MAX);
        }
        // Login tokens depend on this text, so those of a deleted user do not fit a later one.
        return log.propose(new AccountCommand.PutExternalUser(name, "!" + secrets.password(), external));
    }

    /** Returns the name under which the bearer of a token acts. Scans the users. */
    String nameOf(LoginSource source, LoginSource.User bearer) {
        Accounts accounts = accounts();
        if (!bearer.alias().isEmpty()
                && source.vouchesForAliases()
                && accounts.external(source.name(), bearer.id()) == null) {
            for (Account user : accounts.users().values()) {
                Account.External external = user.external();
                if (external != null && external.alias().equals(bearer.alias())) {
                    return user.name();
                }
            }
        }
        return nameOf(source.name(), bearer.id(), bearer.login());
    }

    /** Returns the name of a user's account, or the one that a login would give it now. Scans the users. */
    private String nameOf(String source, String id, String login) {
        Accounts accounts = accounts();
        Account known = accounts.external(source, id);
        if (known != null) {
            return known.name();
        }
        String plain = plainName(source, login);
        Account holder = accounts.user(plain);
        if (AccountOperator.isName(plain) && (holder == null || holder.isUnclaimed(source))) {
            return plain;
        }
        String suffix = "~" + HexFormat.of().formatHex(Digests.sha256(source, id), 0, SUFFIX_BYTES);
        StringBuilder name = new StringBuilder();
        plain.chars()
                .limit(Account.NAME_MAX - suffix.length())
                .forEach(
                        c -> name.append(AccountOperator.isOdd(c) || Character.isSurrogate((char) c) ? '_' : (char) c));
        return name + suffix;
    }

    /** Returns the name that an account gets unless it is taken or malformed. */
    public static String plainName(String source, String login) {
        return source + "/" + login.toLowerCase(Locale.ROOT);
    }

    private Accounts accounts() {
        return store.state().accounts();
    }
}
