package io.registry.server.ldap;

import io.registry.server.auth.VerifiedCache;
import io.registry.server.codec.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Remembers the passwords that the directory has called wrong, so that a process which repeats one does not lock its
 * user out. The members tell each other, because clients try them all.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class WrongPasswords {

    /** Longer than the time after which directories commonly forget a failure. */
    static final Duration KEPT_FOR = Duration.ofHours(1);

    /** Enough to tell a user's passwords apart, and too few to identify one. */
    private static final int PASSWORD_DIGITS = 5;

    /** Stands for one password of one user, until the directory's password changes. */
    record Mark(String user, String password) {
        static Mark of(LdapConnection.Entry entry, String password) {
            String user = entry.user().id() + " " + entry.passwordVersion();
            return new Mark(digest(user), digest(user + " " + password).substring(0, PASSWORD_DIGITS));
        }

        private static String digest(String text) {
            return HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8)));
        }
    }

    private final VerifiedCache<Mark, Long> refusedNanos = new VerifiedCache<>(8_192);
    private final Consumer<Mark> tellOthers;
    private final LongSupplier nanos;

    WrongPasswords(Consumer<Mark> tellOthers, LongSupplier nanos) {
        this.tellOthers = tellOthers;
        this.nanos = nanos;
    }

    boolean has(Mark mark) {
        Long refused = refusedNanos.get(mark);
        return refused != null && nanos.getAsLong() - refused < KEPT_FOR.toNanos();
    }

    void add(Mark mark) {
        refusedNanos.put(mark, nanos.getAsLong());
    }

    void addEverywhere(Mark mark) {
        add(mark);
        tellOthers.accept(mark);
    }
}
