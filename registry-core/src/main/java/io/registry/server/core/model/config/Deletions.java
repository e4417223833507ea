package io.registry.server.core.model.config;

import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.pcollections.TreePMap;

/**
 * Tombstones of the entries that were deleted last, as an immutable value. With them, 2.0.0 tells a deleted entry from a lost one.
 * They are kept for its members, and until the first {@linkplain Losses recovery} has ended. This goes in 2.2.0.
 *
 * <p>A tombstone with an MD5 stands for that one text, and one with an empty MD5 for all texts of its entry.
 *
 * @param digests by the number of the deletion, which rises
 * @param numbers by digest
 */
public record Deletions(TreePMap<Long, Long> digests, TreePMap<Long, Long> numbers) {

    /** Part of what a stored command means, so another number needs a feature level. */
    public static final int KEPT = 10_000;

    public static final Deletions NONE = new Deletions(TreePMap.empty(), TreePMap.empty());

    public boolean contains(ConfigKey key, String md5) {
        return numbers.containsKey(digest(key, md5));
    }

    public boolean explain(ConfigKey key, String md5) {
        return !numbers.isEmpty() && (contains(key, "") || contains(key, md5));
    }

    /** Makes this the latest deletion, and forgets the oldest if there are too many. */
    public Deletions plus(ConfigKey key, String md5) {
        long digest = digest(key, md5);
        Long earlier = numbers.get(digest);
        Deletions room = earlier != null ? minus(earlier) : digests.size() < KEPT ? this : minus(digests.firstKey());
        return room.with(digests.isEmpty() ? 1 : digests.lastKey() + 1, digest);
    }

    /** Adds a tombstone of a snapshot. */
    public Deletions with(long number, long digest) {
        return new Deletions(digests.plus(number, digest), numbers.plus(digest, number));
    }

    private Deletions minus(long number) {
        return new Deletions(digests.minus(number), numbers.minus(digests.get(number)));
    }

    /** No name contains a line break. */
    private static long digest(ConfigKey key, String md5) {
        String names = key.namespace() + "\n" + key.group() + "\n" + key.dataId() + (md5.isEmpty() ? "" : "\n" + md5);
        return ByteBuffer.wrap(Hashing.sha256()
                        .hashString(names, StandardCharsets.UTF_8)
                        .asBytes())
                .getLong();
    }
}
