package io.registry.server.auth;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.account.Account;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A system outside the registry that knows users and their groups. Its feature adds it to {@link ExternalLogins}.
 *
 * <p>A source that cannot decide throws a {@code RegistryException} with {@code NOT_READY} and the cause.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public interface LoginSource {

    /**
     * A user as the source knows them.
     *
     * @param id survives a change of the login name
     * @param groups compares names as the source does, which may ignore case
     * @param alias another id, which the user's tokens for all applications share; empty if there is none
     * @param groupsGap why the user may have further groups; null if all are known
     */
    record User(
            String id,
            String login,
            Set<String> groups,
            String alias,
            @Nullable String groupsGap) {
        public User(String id, String login, Set<String> groups) {
            this(id, login, groups, "", null);
        }
    }

    /**
     * A verified bearer token.
     *
     * @param subject the id that its {@code sub} gives, which need not be the user's
     * @param issuedMillis see {@link Principal.Proof}
     * @param hasKey is asked at every call, and turns false when the keys change
     */
    record Bearer(User user, String subject, long issuedMillis, long endMillis, BooleanSupplier hasKey) {}

    /** {@code problem} says why the last request to the source failed; null if it did not. */
    record Status(String name, String address, @Nullable String problem) {}

    /** The credentials are wrong. The message says why, and holds no secret. */
    final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        public RefusedException(String reason) {
            super(UntrustedText.sanitize(reason, 300), null, false, false);
        }
    }

    /** Returns the prefix of its users' names, such as {@code ldap}. */
    String name();

    Status status();

    /**
     * Checks that a login could succeed, and returns a memo for {@link #recall} that holds no secret. Nothing that a
     * caller sends may decide its outcome. Blocks.
     */
    String probe() throws IOException;

    /** Takes the last memo from before a restart, because the source does not answer. */
    default void recall(String memo) {}

    /** Returns where it records its answers about passwords; null if it takes none. */
    default @Nullable PasswordMemory passwords() {
        return null;
    }

    default boolean takesPasswords() {
        return passwords() != null;
    }

    /** Blocks for a bounded time. */
    default User checkPassword(String login, String password) throws RefusedException {
        throw new RefusedException(name() + " takes no passwords");
    }

    /** Returns the id of the user whose password a login under this name would check, if any. Blocks. */
    default @Nullable String idOf(String login) {
        return null;
    }

    default boolean takesTokens() {
        return false;
    }

    /**
     * Returns null for a token of another kind.
     *
     * @param mayBlock whether the caller can wait for the source's keys
     * @param inGrace whether a token that has ended at that time is still accepted
     */
    default @Nullable Bearer checkToken(String token, boolean mayBlock, LongPredicate inGrace) throws RefusedException {
        return null;
    }

    /** Returns whether two users with the same alias are certainly one person, so that they may share roles. */
    default boolean vouchesForAliases() {
        return false;
    }

    /** Returns whether every token of a stored user is known to have their id or alias. */
    default boolean identifiesAllTokens(Account.External user) {
        return false;
    }

    /** Completes when the load has ended that a caller of {@link #checkToken} could not wait for. */
    default CompletionStage<?> whenKeysLoaded() {
        return CompletableFuture.completedFuture(true);
    }
}
