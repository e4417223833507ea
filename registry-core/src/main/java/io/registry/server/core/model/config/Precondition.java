package io.registry.server.core.model.config;

import org.jspecify.annotations.Nullable;

/**
 * What a write expects of the entry or gray release that it replaces.
 *
 * <p>Requests and log entries carry a condition as one optional MD5, which has two readings: {@link Exact} and
 * {@link Cas}. Each command takes the one that it stores. Only routes and codecs translate from and to strings.
 */
public sealed interface Precondition {

    Any ANY = new Any();
    Absent ABSENT = new Absent();

    /** {@code present} is null if there is no such entry. */
    boolean holdsFor(@Nullable ConfigEntry present);

    /** The MD5 also says that the entry exists. */
    sealed interface Exact extends Precondition {}

    /** Nacos's {@code casMd5}, which an absent entry always passes. */
    sealed interface Cas extends Precondition {}

    /** An unconditional write. */
    record Any() implements Exact, Cas {
        @Override
        public boolean holdsFor(@Nullable ConfigEntry present) {
            return true;
        }
    }

    record Absent() implements Exact, Cas {
        @Override
        public boolean holdsFor(@Nullable ConfigEntry present) {
            return present == null;
        }
    }

    record Md5(String md5) implements Exact {
        @Override
        public boolean holdsFor(@Nullable ConfigEntry present) {
            return present != null && present.md5().equals(md5);
        }
    }

    record Md5OrAbsent(String md5) implements Cas {
        @Override
        public boolean holdsFor(@Nullable ConfigEntry present) {
            return present == null || present.md5().equals(md5);
        }
    }

    /** Expects the content that was read, or that the entry is still absent. */
    static Exact of(@Nullable ConfigEntry read) {
        return read == null ? ABSENT : new Md5(read.md5());
    }

    /** Reads an {@code expectedMd5}: null for no condition, and empty for an absent entry. */
    static Exact ofExpectedMd5(@Nullable String md5) {
        return md5 == null ? ANY : md5.isEmpty() ? ABSENT : new Md5(md5);
    }

    /** Reads Nacos's {@code casMd5}: null or blank for no condition. */
    static Cas ofCasMd5(@Nullable String md5) {
        return md5 == null || md5.isBlank() ? ANY : new Md5OrAbsent(md5);
    }
}
