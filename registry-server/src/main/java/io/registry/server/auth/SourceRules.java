package io.registry.server.auth;

import io.registry.server.core.model.account.Account;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What the {@link LoginSource}s add to a decision. The defaults add nothing. Thread-safe; never blocks. */
public interface SourceRules {

    /** Returns whether a caller whose proof has expired keeps the rights of a client, because its source is down. */
    default boolean isInGrace(Principal caller) {
        return false;
    }

    /** Returns the account without the roles that no mapping gives it any longer. */
    default Account mapped(Account account) {
        return account;
    }

    /** Returns whether a group made this user an administrator too long ago for their API tokens to rely on it. */
    default boolean needsConfirmation(Account account) {
        return false;
    }

    /** See {@link LoginSource#whenKeysLoaded}. */
    default CompletionStage<?> whenKeysLoaded() {
        return CompletableFuture.completedFuture(true);
    }
}
