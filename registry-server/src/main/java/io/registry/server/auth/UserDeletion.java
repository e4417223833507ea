package io.registry.server.auth;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.PersistentLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a user with their JWTs, and says what is left of them. It never guesses: a name that only resembles a user's is
 * refused. The bearer of a JWT may have no account, so the members are asked whom they have seen.
 *
 * <p>The deletion of a subject of OIDC ends the JWTs whose {@code iat} is at most 30 s after it. The last 10,000 ids
 * and aliases are kept.
 *
 * <p><b>Threading</b>: thread-safe; blocks. <b>Errors</b>: as in {@link AccountOperator}.
 */
public final class UserDeletion {

    private static final String PROVIDER = "oidc";
    private static final Pattern PREFIX = Pattern.compile("(?i)^(ldap|oidc)/");

    /** A domain before or after a name, and the suffix of a name that was taken. */
    private static final Pattern AFFIXES = Pattern.compile("^.*\\\\|[@~].*");

    private static final int NAMED_MAX = 100;

    /** {@code ids} are those of the stored user; null from a member of 2.0.0. */
    record Query(String stem, @Nullable Set<String> ids) {}

    record Bearer(String name, String id) {}

    record Bearers(List<Bearer> found) {}

    private static final PeerCall<Query, Bearers> BEARERS = PeerCall.json("auth.bearers", Query.class, Bearers.class);

    private final PersistentLog log;
    private final Members members;
    private final AccountOperator accounts;
    private final ExternalLogins external;

    public UserDeletion(PersistentLog log, Members members, AccountOperator accounts, ExternalLogins external) {
        this.log = log;
        this.members = members;
        this.accounts = accounts;
        this.external = external;
        members.handle(BEARERS, this::seen);
    }

    /** Lists a bearer once for each id to revoke. */
    private Bearers seen(Query query) {
        Set<String> stored = Objects.requireNonNullElse(query.ids(), Set.of());
        return new Bearers(external.subjects()
                .filter(each -> !accounts.accounts().isJwtRevoked(each.ids(), each.issuedMillis()))
                .filter(each -> stem(each.name()).equals(query.stem())
                        || stem(each.login()).equals(query.stem())
                        || each.ids().stream().anyMatch(stored::contains))
                // A sub that is not the id is a login name, which somebody else may have by now.
                .flatMap(each -> each.ids().stream()
                        .filter(id -> id.equals(each.id()) || id.equals(each.alias()) || !external.isFinalized())
                        .map(id -> new Bearer(external.nameOf(each), id)))
                .toList());
    }

    /** Must complete before {@link #delete}, which blocks and so cannot be a step of the log. */
    public CompletionStage<@Nullable Void> catchUp() {
        return log.catchUp();
    }

    /** Returns sentences on the access that remains. */
    public CompletionStage<List<Fault.Note>> delete(String typed) {
        Accounts before = accounts.accounts();
        boolean prefixed = PREFIX.matcher(typed).find();
        String name = prefixed && before.user(typed) == null ? typed.toLowerCase(Locale.ROOT) : typed;
        Account account = before.user(name);
        Account.External stored = account == null ? null : account.external();
        boolean ofProvider = stored != null && stored.source().equals(PROVIDER);
        Set<String> subjects = new TreeSet<>();
        if (stored != null && ofProvider) {
            Stream.of(stored.id(), stored.alias()).filter(id -> !id.isEmpty()).forEach(subjects::add);
        }
        Set<String> similar = similarAccounts(before, name);
        List<Bearer> bearers = bearers(new Query(stem(name), Set.copyOf(subjects)));
        Set<String> ownNames = bearers.stream()
                .filter(bearer -> bearer.name().equals(name) || subjects.contains(bearer.id()))
                .map(Bearer::name)
                .collect(Collectors.toSet());
        for (Bearer bearer : bearers) {
            if (ownNames.contains(bearer.name())) {
                subjects.add(bearer.id());
            } else {
                similar.add(bearer.name());
            }
        }
        if (account == null && subjects.isEmpty()) {
            if (!prefixed && similar.isEmpty()) {
                directoryAccount(before, typed).ifPresent(similar::add);
            }
            // Like Nacos, the deletion of an unknown local user succeeds.
            if (prefixed || !similar.isEmpty()) {
                throw Fault.NO_USER.error(
                        "username: " + UntrustedText.truncate(typed) + " (expected: the name of a user"
                                + (similar.isEmpty()
                                        ? ", as the list of users or the audit log has it"
                                        : ", such as " + list(similar))
                                + "); nobody was deleted",
                        typed);
            }
        }
        List<Fault.Note> notes = leftovers(before, name, similar);
        if (stored != null && ofProvider && ownNames.isEmpty() && mayHaveOtherJwts(stored)) {
            notes.add(Fault.JWTS_MAY_REMAIN.note(
                    "If the provider gives their JWTs another subject than their sign-in, those work until they expire."
                            + " Delete such a user too when the audit log names one."));
        }
        // The account goes last, so that a deletion that has failed can be repeated.
        return CompletableFuture.allOf(subjects.stream()
                        .map(id -> log.propose(new AccountCommand.RevokeJwts(id, external.nowMillis()))
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .thenCompose(revoked -> accounts.delete(name))
                .thenApply(deleted -> notes);
    }

    private boolean mayHaveOtherJwts(Account.External user) {
        LoginSource source = external.tokenSource();
        return source != null && !(external.isFinalized() && source.identifiesAllTokens(user));
    }

    private static String stem(String name) {
        return ExternalPasswords.fold(
                AFFIXES.matcher(PREFIX.matcher(name).replaceFirst("")).replaceAll(""));
    }

    private static Set<String> similarAccounts(Accounts all, String name) {
        String stem = stem(name);
        return all.users().values().stream()
                .filter(user -> user.external() != null)
                .map(Account::name)
                .filter(each -> !each.equals(name) && stem(each).equals(stem))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A member that does not answer adds nobody, so a bearer whom only it knows is refused as unknown. */
    private List<Bearer> bearers(Query query) {
        if (external.tokenSource() == null) {
            return List.of();
        }
        return members.askAll(BEARERS, query).join().stream()
                .flatMap(result -> result.value() == null ? Stream.empty() : result.value().found().stream())
                .toList();
    }

    /** Only the directory knows a changed name, or another attribute that its filter takes. */
    private Optional<String> directoryAccount(Accounts all, String typed) {
        try {
            return Optional.ofNullable(external.passwordSource())
                    .flatMap(source ->
                            Optional.ofNullable(source.idOf(typed)).map(id -> all.external(source.name(), id)))
                    .map(Account::name);
        } catch (RegistryException e) {
            throw new RegistryException(
                    e.code(),
                    "username: " + UntrustedText.truncate(typed)
                            + " (expected: a name in the list of users, which needs no directory); nobody was deleted, because "
                            + e.getMessage());
        }
    }

    private static List<Fault.Note> leftovers(Accounts all, String name, Set<String> similar) {
        List<Fault.Note> notes = new ArrayList<>();
        List<String> tokens = all.tokens().values().stream()
                .filter(token -> token.creator().equals(name) && !token.user().equals(name))
                .map(token -> token.name() + " of " + token.user())
                .sorted()
                .toList();
        if (!tokens.isEmpty()) {
            notes.add(Fault.TOKENS_REMAIN.note(
                    "API tokens that they created for others remain: " + list(tokens) + ".", list(tokens)));
        }
        if (!similar.isEmpty()) {
            notes.add(Fault.SIMILAR_USERS.note(
                    "Users with a similar name remain: " + list(similar) + ".", list(similar)));
        }
        return notes;
    }

    private static String list(Collection<String> names) {
        return names.stream().limit(NAMED_MAX).collect(Collectors.joining(", "))
                + (names.size() > NAMED_MAX ? " and others" : "");
    }
}
