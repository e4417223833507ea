package io.registry.server.auth;

import io.registry.server.auth.LoginSource.RefusedException;
import io.registry.server.codec.Sha256;
import io.registry.server.core.model.account.Account;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * All that a member remembers of a directory's answers about passwords, including that of the account that searches.
 *
 * <ul>
 *   <li>A {@link Verdict} spares the directory a repeated question. One that accepts holds only while its password is the
 *       last that the directory has accepted for the user, and the directory has neither refused nor replaced it since.
 *   <li>A password that the directory has called wrong is not sent for an hour, so that a process which repeats it does
 *       not lock the account. The members tell each other, because clients try them all.
 *   <li>OpenLDAP also calls a right password wrong, for example while it has expired. So one that it has accepted is
 *       still sent, as long as the entry shows the same password and no new failure.
 * </ul>
 *
 * <p><b>Threading</b>: thread-safe. Blocks only while it tells the other members.
 */
public final class PasswordMemory {

    private static final Duration ACCEPTED_FOR = Duration.ofMinutes(1);

    /** Longer than the limits take to return an attempt, so a process that repeats a wrong password locks nobody out. */
    private static final Duration REFUSED_FOR = Duration.ofSeconds(10);

    /** Longer than the time after which directories commonly forget a failure. */
    private static final Duration WRONG_FOR = Duration.ofHours(1);

    /** Enough to tell a user's passwords apart, and too few to identify one. */
    private static final int PASSWORD_DIGITS = 5;

    private static final int CACHED_MAX = 8_192;

    /**
     * An account, as the directory shows it before a bind.
     *
     * @param id that of the {@link LoginSource.User}
     * @param version changes with the password, as far as the directory shows that
     * @param exact whether a password is right for just as long as the version stays the same
     * @param failures the times of the failed binds that the directory holds against it
     */
    public record Entry(String id, String version, boolean exact, Set<String> failures) {}

    /** Stands for one password of one account, until the directory's password changes. Members send it to each other. */
    public record Mark(String user, String password) {
        static Mark of(Entry entry, String password) {
            String user = entry.id() + " " + entry.version();
            return new Mark(digest(user), digest(user + " " + password).substring(0, PASSWORD_DIGITS));
        }

        private static String digest(String text) {
            return HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8)));
        }
    }

    /** Has the account if the password is right, and else the reason. A login made with it would end at {@code loginEndMillis}. */
    record Verdict(@Nullable Account account, String reason, long givenNanos, long loginEndMillis) {}

    /** The last password that was accepted for an account, and the account as it was before the last bind with it. */
    private record Right(String digest, Entry entry, boolean refusedSince) {
        static final Right NONE = new Right("", new Entry("", "", false, Set.of()), true);

        Right unlessReplaced(Entry now) {
            return now.exact() && !now.version().equals(entry.version()) ? NONE : this;
        }
    }

    private final String salt = HexFormat.of().formatHex(new Secrets().bytes(16));
    private final Consumer<Mark> tellWrong;
    private final Consumer<Mark> tellRight;
    private final LongSupplier nanos;

    /** By the digest of a name, as it was typed, and a password. */
    private final VerifiedCache<String, Verdict> verdicts = new VerifiedCache<>(CACHED_MAX);

    /** The last verdict that has accepted any spelling of a name. */
    private final VerifiedCache<String, Verdict> acceptedByName = new VerifiedCache<>(CACHED_MAX);

    /** Only {@link #update} uses it, under the lock, because even a read could bring an earlier value back. */
    private final VerifiedCache<String, Right> rightById = new VerifiedCache<>(CACHED_MAX);

    private final Lock lock = new ReentrantLock();
    private final VerifiedCache<Mark, Long> wrongNanos = new VerifiedCache<>(CACHED_MAX);

    /** The consumers pass a mark to {@link #markWrong} and {@link #markRight} on the other members. */
    public PasswordMemory(Consumer<Mark> tellWrong, Consumer<Mark> tellRight, LongSupplier nanos) {
        this.tellWrong = tellWrong;
        this.tellRight = tellRight;
        this.nanos = nanos;
    }

    /** Precedes a bind, and throws if that could help to lock the account. */
    public void beforeBind(Entry entry, String password) throws RefusedException {
        String digest = digest(password);
        Right right = update(entry.id(), last -> last.unlessReplaced(entry));
        boolean harmless = right.digest().equals(digest)
                && entry.exact()
                && right.entry().failures().containsAll(entry.failures());
        if (!harmless && isWrong(Mark.of(entry, password))) {
            update(entry.id(), last -> last.digest().equals(digest) ? new Right(digest, last.entry(), true) : last);
            throw new RefusedException("the directory has refused this password within the last hour, so it was not"
                    + " sent again; if it is right by now, a successful ldap/test ends this pause");
        }
    }

    /** Records a successful bind. That of an administrator's {@code test} also ends a pause that only others know of. */
    public void accepted(Entry entry, String password, boolean test) {
        Mark mark = Mark.of(entry, password);
        update(entry.id(), last -> new Right(digest(password), entry, false));
        boolean wasWrong = isWrong(mark);
        markRight(mark);
        if (wasWrong || test) {
            tellRight.accept(mark);
        }
    }

    /** Records a refused bind. It is not {@code wrong} if the directory has shown another cause, such as a lock. */
    public void refused(Entry entry, String password, boolean wrong) {
        String digest = digest(password);
        update(entry.id(), last -> {
            Right right = last.unlessReplaced(entry);
            return right.digest().equals(digest) ? new Right(digest, entry, true) : right;
        });
        if (wrong) {
            Mark mark = Mark.of(entry, password);
            markWrong(mark);
            tellWrong.accept(mark);
        }
    }

    public void markWrong(Mark mark) {
        wrongNanos.put(mark, nanos.getAsLong());
    }

    public void markRight(Mark mark) {
        wrongNanos.remove(mark);
    }

    private boolean isWrong(Mark mark) {
        Long since = wrongNanos.get(mark);
        return since != null && nanos.getAsLong() - since < WRONG_FOR.toNanos();
    }

    private Right update(String id, UnaryOperator<Right> change) {
        lock.lock();
        try {
            Right before = Objects.requireNonNullElse(rightById.get(id), Right.NONE);
            Right after = change.apply(before);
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
        return verdicts.get(digest);
    }

    @Nullable
    Verdict lastAccepted(String name) {
        return acceptedByName.get(name);
    }

    /** Returns whether a verdict is too young to ask the directory again. */
    boolean isRecent(Verdict verdict) {
        return nanos.getAsLong() - verdict.givenNanos()
                < (verdict.account() == null ? REFUSED_FOR : ACCEPTED_FOR).toNanos();
    }

    /** Returns whether nothing that the directory has said since speaks against a password that it has accepted. */
    boolean isStillRight(Account account, String password) {
        Account.External external = account.external();
        Right right = external == null ? Right.NONE : update(external.id(), last -> last);
        return !right.refusedSince() && right.digest().equals(digest(password));
    }
}
