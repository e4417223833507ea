package io.registry.server.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import io.registry.server.auth.LoginSource.RefusedException;
import io.registry.server.core.model.account.Account;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that a member remembers of a directory's answers about passwords, including that of the account that searches.
 *
 * <ul>
 *   <li>A {@link Verdict} spares the directory a repeated question. One that accepts holds until the directory refuses
 *       its password, or may have replaced it. A user can have several passwords, so another one replaces it only if the
 *       entry has changed, or shows no changes at all.
 *   <li>A password that the directory has called wrong is not sent for an hour, so that a process which repeats it does
 *       not lock the account. The members tell each other, because clients try them all.
 *   <li>OpenLDAP also calls a right password wrong, for example while it has expired. So one that it has accepted is
 *       still sent, as long as the entry shows the same password and no new failure. The account that searches cannot
 *       see its entry before it binds, and all logins depend on it, so its first pauses are shorter.
 * </ul>
 *
 * <p>A new password shows in {@code pwdLastSet}, {@code pwdChangedTime} or else {@code modifyTimestamp}.
 *
 * <p>A password that is replaced elsewhere, as in Kerberos, can go on working beside the new one while the directory is
 * down.
 *
 * <p><b>Threading</b>: thread-safe. Blocks only while it tells the other members.
 */
public final class PasswordMemory {

    private static final Duration ACCEPTED_FOR = Duration.ofMinutes(1);

    /** Longer than the limits take to return an attempt, so a process that repeats a wrong password locks nobody out. */
    private static final Duration REFUSED_FOR = Duration.ofSeconds(10);

    /** Longer than the time after which directories commonly forget a failure. */
    private static final Duration WRONG_FOR = Duration.ofHours(1);

    /** Some directories lock at the third failure, and forget a failure within a quarter of an hour. */
    private static final Duration FIRST_RETRY = Duration.ofMinutes(1);

    private static final Duration LATER_RETRIES = Duration.ofMinutes(15);

    /** For one account. With one-time passwords, each login has another. */
    private static final int PASSWORDS_MAX = 8;

    /** Enough to tell a user's passwords apart, and too few to identify one. */
    private static final int PASSWORD_DIGITS = 5;

    private static final int CACHED_MAX = 16_384;

    /**
     * An account, as the directory shows it before a bind.
     *
     * @param id that of the {@link LoginSource.User}
     * @param version changes with the password, as far as the directory shows that; else {@link #NO_VERSION}
     * @param exact whether a password is right for just as long as the version stays the same
     * @param failures the times of the failed binds that the directory holds against it
     */
    public record Entry(String id, String version, boolean exact, Set<String> failures) {
        static final String NO_VERSION = "[]";
    }

    /** Stands for one password of one account, until the directory's password changes. Members send it to each other. */
    public record Mark(String user, String password) {
        static Mark of(Entry entry, String password) {
            String user = entry.id() + " " + entry.version();
            return new Mark(digest(user), digest(user + " " + password).substring(0, PASSWORD_DIGITS));
        }

        private static String digest(String text) {
            return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
        }
    }

    /** Has the account if the password is right, and else the reason. A login made with it would end at {@code loginEndMillis}. */
    record Verdict(@Nullable Account account, String reason, long givenNanos, long loginEndMillis) {}

    /** A password that was accepted for an account, and the account as it was before the last bind with it. */
    private record Right(String digest, Entry entry, boolean refusedSince) {
        boolean is(String other) {
            return digest.equals(other);
        }

        boolean hasVersionOf(Entry now) {
            return entry.version().equals(now.version());
        }
    }

    /** When the directory first and last called a password wrong, without accepting it in between. */
    private record Refusals(long firstNanos, long lastNanos) {
        /** Goes by time and not by count, so that binds which fail together count as one. */
        Duration readerPause() {
            long lasting = lastNanos - firstNanos;
            if (lasting < FIRST_RETRY.toNanos() / 2) {
                return FIRST_RETRY;
            }
            return lasting < WRONG_FOR.toNanos() / 2 ? LATER_RETRIES : WRONG_FOR;
        }
    }

    private final String salt = HexFormat.of().formatHex(new Secrets().bytes(16));
    private final Consumer<Mark> tellWrong;
    private final Consumer<Mark> tellRight;
    private final LongSupplier nanos;

    /** By the digest of a name, as it was typed, and a password. */
    private final Cache<String, Verdict> verdicts =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

    /** The last verdict that has accepted any spelling of a name. */
    private final Cache<String, Verdict> acceptedByName =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

    /** Only {@link #update} uses it, under the lock. */
    private final Cache<String, List<Right>> rightById =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

    private final Lock lock = new ReentrantLock();
    private final Cache<Mark, Refusals> refusals =
            CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

    /** The consumers pass a mark to {@link #markWrong} and {@link #markRight} on the other members. */
    public PasswordMemory(Consumer<Mark> tellWrong, Consumer<Mark> tellRight, LongSupplier nanos) {
        this.tellWrong = tellWrong;
        this.tellRight = tellRight;
        this.nanos = nanos;
    }

    /** Precedes a user's bind, and throws if that could help to lock the account. */
    public void beforeBind(Entry entry, String password) throws RefusedException {
        String digest = digest(password);
        boolean harmless = update(entry.id(), rights -> rights.filter(right -> !isReplaced(right, entry))).stream()
                .anyMatch(right -> right.is(digest)
                        && entry.exact()
                        && right.entry().failures().containsAll(entry.failures()));
        Refusals past = refusals.getIfPresent(Mark.of(entry, password));
        if (!harmless && past != null && isWithin(WRONG_FOR, past.lastNanos())) {
            update(
                    entry.id(),
                    rights -> rights.map(right -> right.is(digest) ? new Right(digest, right.entry(), true) : right));
            throw paused(WRONG_FOR);
        }
    }

    /** Does the same for the account that searches. */
    public void beforeReaderBind(Entry entry, String password) throws RefusedException {
        Refusals past = refusals.getIfPresent(Mark.of(entry, password));
        if (past != null && isWithin(past.readerPause(), past.lastNanos())) {
            throw paused(past.readerPause());
        }
    }

    private static RefusedException paused(Duration pause) {
        return new RefusedException("the directory has refused this password, so it is not sent for "
                + pause.toMinutes() + " min; if it is right by now, a successful ldap/test ends this pause");
    }

    /** Returns whether the directory's last word on a password was that it is wrong, however long ago. */
    public boolean wasWrong(Entry entry, String password) {
        return refusals.getIfPresent(Mark.of(entry, password)) != null;
    }

    /** Records a successful bind. That of an administrator's {@code test} also ends a pause that only others know of. */
    public void accepted(Entry entry, String password, boolean test) {
        String digest = digest(password);
        // Where nothing shows a change, a second password cannot be told from a new one.
        boolean showsChanges = !entry.version().equals(Entry.NO_VERSION);
        update(
                entry.id(),
                rights -> Stream.concat(
                        Stream.of(new Right(digest, entry, false)),
                        rights.filter(other -> !other.is(digest) && showsChanges && other.hasVersionOf(entry))));
        boolean tell = test || wasWrong(entry, password);
        Mark mark = Mark.of(entry, password);
        markRight(mark);
        if (tell) {
            tellRight.accept(mark);
        }
    }

    /** Records a refused bind. It is not {@code wrong} if the directory has shown another cause, such as a lock. */
    public void refused(Entry entry, String password, boolean wrong) {
        String digest = digest(password);
        update(
                entry.id(),
                rights -> rights.filter(right -> !isReplaced(right, entry))
                        .map(right -> right.is(digest) ? new Right(digest, entry, true) : right));
        if (wrong) {
            Mark mark = Mark.of(entry, password);
            markWrong(mark);
            tellWrong.accept(mark);
        }
    }

    private static boolean isReplaced(Right right, Entry now) {
        return now.exact() && !right.hasVersionOf(now);
    }

    public void markWrong(Mark mark) {
        Refusals past = refusals.getIfPresent(mark);
        long now = nanos.getAsLong();
        refusals.put(mark, new Refusals(past == null ? now : past.firstNanos(), now));
    }

    public void markRight(Mark mark) {
        refusals.invalidate(mark);
    }

    private boolean isWithin(Duration time, long sinceNanos) {
        return nanos.getAsLong() - sinceNanos < time.toNanos();
    }

    private List<Right> update(String id, UnaryOperator<Stream<Right>> change) {
        lock.lock();
        try {
            List<Right> before = Objects.requireNonNullElse(rightById.getIfPresent(id), List.of());
            List<Right> after =
                    change.apply(before.stream()).limit(PASSWORDS_MAX).toList();
            if (!after.equals(before)) {
                rightById.put(id, after);
            }
            return after;
        } finally {
            lock.unlock();
        }
    }

    private String digest(String password) {
        return HexFormat.of().formatHex(Digests.sha256(salt, password));
    }

    /** Records the outcome of a login. {@code name} is the same for all spellings, and {@code digest} is not. */
    void remember(String digest, String name, Verdict verdict) {
        verdicts.put(digest, verdict);
        if (verdict.account() != null) {
            acceptedByName.put(name, verdict);
        }
    }

    @Nullable
    Verdict verdict(String digest) {
        return verdicts.getIfPresent(digest);
    }

    @Nullable
    Verdict lastAccepted(String name) {
        return acceptedByName.getIfPresent(name);
    }

    /** Returns whether a verdict is too young to ask the directory again. */
    boolean isRecent(Verdict verdict) {
        return isWithin(verdict.account() == null ? REFUSED_FOR : ACCEPTED_FOR, verdict.givenNanos());
    }

    /** Returns whether nothing that the directory has said since speaks against a password that it has accepted. */
    boolean isStillRight(Account account, String password) {
        Account.External external = account.external();
        String digest = digest(password);
        return external != null
                && update(external.id(), rights -> rights).stream()
                        .anyMatch(right -> right.is(digest) && !right.refusedSince());
    }
}
