package io.registry.server.core.query;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Shares the encoded lists of service names. Every application that starts may ask for all names, and a Dubbo consumer
 * that stops does so twice for each of its references.
 *
 * <p>One list is encoded at a time. It serves all who have asked by then, and the later ones until a service comes or goes.
 * So a crowd costs a few encodings even while the names keep changing, and no list is older than its call.
 *
 * <p><b>Threading</b>: thread-safe. A caller waits for the encodings of those before it.
 */
public final class SharedNames<V> {

    private static final int KEPT_BYTES_MAX = 8 << 20;
    private static final int ENTRY_BYTES = 512;

    private record Kept<V>(long revision, V list) {}

    private final Discovery discovery;
    private final Cache<Record, Kept<V>> kept;
    private final Lock turn = new ReentrantLock(true);

    /** {@code bytes} gives the size of a list. */
    public SharedNames(Discovery discovery, ToIntFunction<V> bytes) {
        this.discovery = discovery;
        this.kept = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(KEPT_BYTES_MAX)
                .weigher((Record question, Kept<V> answer) ->
                        ENTRY_BYTES + 2 * question.toString().length() + bytes.applyAsInt(answer.list()))
                .build();
    }

    /** The list must follow from the question and the {@linkplain Discovery#keys names} alone. */
    public V get(Record question, Supplier<V> encoding) {
        long asked = discovery.keysRevision();
        V list = keptSince(asked, question);
        if (list != null) {
            return list;
        }
        turn.lock();
        try {
            list = keptSince(asked, question);
            if (list == null) {
                long revision = discovery.keysRevision();
                list = encoding.get();
                kept.put(question, new Kept<>(revision, list));
            }
            return list;
        } finally {
            turn.unlock();
        }
    }

    private @Nullable V keptSince(long revision, Record question) {
        Kept<V> answer = kept.getIfPresent(question);
        return answer == null || answer.revision() < revision ? null : answer.list();
    }
}
