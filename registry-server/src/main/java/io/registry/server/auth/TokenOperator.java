package io.registry.server.auth;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and revokes API tokens, and stores their last use.
 *
 * <p>The last use is exact on the member that is asked. It is up to 10 minutes behind for uses on other members, or
 * before a restart.
 *
 * <p><b>Threading</b>: thread-safe; never blocks. <b>Errors</b>: as in {@link AccountOperator}.
 */
public final class TokenOperator {

    private static final Logger LOG = LoggerFactory.getLogger(TokenOperator.class);

    /** The limits count valid tokens. Expired ones stay listed while there is room for them. */
    public static final int TOKENS_MAX = 10_000;

    public static final int TOKENS_PER_USER_MAX = 100;

    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}._ -]+");

    /** Nothing tells this server that a directory or provider has disabled somebody. */
    private static final Duration EXTERNAL_LIFE_MAX = Duration.ofDays(30);

    private static final Duration RECORD_EVERY = Duration.ofSeconds(5);

    private final PersistentLog log;
    private final PersistentStore store;
    private final ApiTokens tokens;
    private final Secrets secrets;
    private final LongSupplier wallMillis;

    /** A new token with its text, which only its creator sees. */
    public record Created(ApiToken token, String text) {
        @Override
        public String toString() {
            return token.toString();
        }
    }

    public TokenOperator(
            PersistentLog log, PersistentStore store, Tokens tokens, Secrets secrets, LongSupplier wallMillis) {
        this.log = log;
        this.store = store;
        this.tokens = tokens.apiTokens();
        this.secrets = secrets;
        this.wallMillis = wallMillis;
    }

    /** With an expiry of 0, the token lasts as long as it may. */
    public CompletionStage<Created> create(
            String creator, String user, String name, boolean readOnly, long expiresAtMillis) {
        if (name.length() > ApiToken.NAME_MAX || !NAME.matcher(name).matches()) {
            throw Fault.TOKEN_NAME.error("name: " + UntrustedText.truncate(name) + " (expected: at most "
                    + ApiToken.NAME_MAX + " letters, digits, blanks, dots, hyphens and underscores)");
        }
        String text = ApiTokens.generate(secrets);
        return log.whenCurrent(() -> {
            Accounts accounts = store.state().accounts();
            Account owner = accounts.user(user);
            if (owner == null) {
                throw AccountOperator.unknown(user);
            }
            long now = wallMillis.getAsLong();
            AccountOperator.checkBelow(
                    "API tokens", countValid(accounts.tokens().values(), now), TOKENS_MAX);
            AccountOperator.checkBelow(
                    "API tokens of " + user, countValid(accounts.tokensOf(user), now), TOKENS_PER_USER_MAX);
            long end = owner.external() == null ? expiresAtMillis : externalExpiry(expiresAtMillis, now);
            ApiToken token =
                    new ApiToken(ApiTokens.id(text), user, name, ApiTokens.hash(text), readOnly, now, end, 0, creator);
            return log.propose(new AccountCommand.CreateToken(token)).thenApply(result -> switch (result) {
                case DONE -> {
                    removeExpiredSurplus(user, now);
                    yield new Created(token, text);
                }
                case ABSENT -> throw AccountOperator.unknown(user);
                case CONFLICT ->
                    throw Fault.TOKEN_EXISTS.error(
                            "name: " + name + " (expected: one that no other token of " + user + " has)", user, name);
            });
        });
    }

    private static int countValid(Collection<ApiToken> tokens, long now) {
        return (int) tokens.stream().filter(token -> !token.isExpired(now)).count();
    }

    /** Keeps the stored tokens within the limits too. If this fails, the next creation does it. */
    private void removeExpiredSurplus(String user, long now) {
        Accounts accounts = store.state().accounts();
        List<String> ofUser = expiredSurplus(accounts.tokensOf(user), TOKENS_PER_USER_MAX, now);
        List<String> ofAll = expiredSurplus(accounts.tokens().minusAll(ofUser).values(), TOKENS_MAX, now);
        Stream.concat(ofUser.stream(), ofAll.stream()).forEach(id -> {
            var unused = CompletableFuture.completedFuture(new AccountCommand.RevokeToken(id))
                    .thenCompose(log::propose)
                    .whenComplete((result, failure) -> {
                        if (failure != null) {
                            LOG.warn("expired API token not removed, the next creation will retry: id={}", id, failure);
                        }
                    });
        });
    }

    /** Returns the ids of those that expired first. */
    private static List<String> expiredSurplus(Collection<ApiToken> tokens, int max, long now) {
        return tokens.stream()
                .filter(token -> token.isExpired(now))
                .sorted(Comparator.comparingLong(ApiToken::expiresAtMillis))
                .limit(Math.max(0, tokens.size() - max))
                .map(ApiToken::id)
                .toList();
    }

    private static long externalExpiry(long asked, long now) {
        long latest = now + EXTERNAL_LIFE_MAX.toMillis();
        if (asked > latest) {
            throw Fault.TOKEN_TOO_LONG.error(
                    "expiry: " + Instant.ofEpochMilli(asked) + " (expected: within " + EXTERNAL_LIFE_MAX.toDays()
                            + " days for an external user; give a pipeline a local user)",
                    EXTERNAL_LIFE_MAX.toDays());
        }
        return asked == 0 ? latest : asked;
    }

    /** Revokes the token that fits; fails with {@code NOT_FOUND} if none does. */
    public CompletionStage<@Nullable Void> revoke(String description, Predicate<ApiToken> which) {
        return log.whenCurrent(() -> {
            ApiToken token = store.state().accounts().tokens().values().stream()
                    .filter(which)
                    .findAny()
                    .orElseThrow(() -> notFound(description));
            return log.propose(new AccountCommand.RevokeToken(token.id())).thenAccept(result -> {
                if (result == CommandResult.ABSENT) {
                    throw notFound(description);
                }
            });
        });
    }

    private static RegistryException notFound(String description) {
        return Fault.NO_TOKEN.error(
                "API token: " + UntrustedText.truncate(description) + " (expected: one that is listed)");
    }

    /** Returns the last use on any member, or 0. One on another member may show ten minutes too early. */
    public long lastUsedMillis(ApiToken token) {
        return tokens.lastUsedMillis(token);
    }

    /** Keeps storing the uses that are due, all in one write. */
    public void recordUses(RegistryLoop loop) {
        var unused = loop.after(RECORD_EVERY, () -> {
            var unusedToo = recordUses().whenComplete((result, failure) -> {
                if (failure != null) {
                    LOG.debug("last use of API tokens not stored, will retry", failure);
                }
                recordUses(loop);
            });
        });
    }

    CompletionStage<CommandResult> recordUses() {
        return CompletableFuture.completedFuture(tokens.unrecordedUses())
                .thenCompose(due -> due.isEmpty()
                        ? CompletableFuture.completedFuture(CommandResult.DONE)
                        : log.propose(new AccountCommand.RecordTokenUse(due)));
    }
}
