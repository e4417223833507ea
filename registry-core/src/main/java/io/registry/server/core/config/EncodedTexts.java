package io.registry.server.core.config;

import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts.Served;
import io.registry.server.core.model.config.GrayRule;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Caches the responses that carry a configuration text, so that all readers of a version share one. A new version replaces
 * the response of the old one. Beyond the limit the least recently read are dropped, and the collector may drop any.
 *
 * <p><b>Threading</b>: thread-safe. Concurrent first readers of a version wait while one of them encodes it.
 */
public final class EncodedTexts<T> {

    /** A shorter text takes less to encode than to keep. */
    private static final int CHARS_MIN = 1_024;

    /** The heap for a slot with its key, and for a response without its body. */
    private static final int SLOT_BYTES = 1_024;

    private record Key(ConfigKey entry, @Nullable String grayName, Enum<?> form) {}

    private final long bytesMax;
    private final ToIntFunction<T> size;
    private final ReentrantLock lock = new ReentrantLock();

    /** The least recently read comes first. */
    private final Map<Key, Slot> slots = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    /** {@code size} gives the bytes of a response's body. */
    public EncodedTexts(long bytesMax, ToIntFunction<T> size) {
        this.bytesMax = bytesMax;
        this.size = size;
    }

    /** Returns the cached or a new response. The result of {@code encode} may depend only on the other arguments. */
    public T get(ConfigKey entry, Served served, Enum<?> form, Supplier<T> encode) {
        if (served.entry().content().length() < CHARS_MIN) {
            return encode.get();
        }
        GrayRule rule = served.rule();
        Key key = new Key(entry, rule == null ? null : rule.name(), form);
        Slot slot = slot(key, served);
        slot.encoding.lock();
        try {
            T response = slot.response == null ? null : slot.response.get();
            if (response == null) {
                response = encode.get();
                slot.response = new SoftReference<>(response);
                resize(key, slot, size.applyAsInt(response));
            }
            return response;
        } finally {
            slot.encoding.unlock();
        }
    }

    private Slot slot(Key key, Served served) {
        lock.lock();
        try {
            Slot slot = slots.get(key);
            if (slot == null || !slot.isFor(served)) {
                bytes -= slot == null ? 0 : slot.countedBytes;
                slot = new Slot(served);
                slots.put(key, slot);
                resize(key, slot, 0);
            }
            return slot;
        } finally {
            lock.unlock();
        }
    }

    /** Counts a slot unless it was dropped meanwhile, and drops others to make room for it. */
    private void resize(Key key, Slot slot, int bodyBytes) {
        lock.lock();
        try {
            if (!slot.equals(slots.get(key))) {
                return;
            }
            bytes -= slot.countedBytes;
            slot.countedBytes = SLOT_BYTES + bodyBytes;
            bytes += slot.countedBytes;
            Iterator<Slot> oldest = slots.values().iterator();
            while (bytes > bytesMax && slots.size() > 1) {
                bytes -= oldest.next().countedBytes;
                oldest.remove();
            }
        } finally {
            lock.unlock();
        }
    }

    /** The response for one version. It does not retain the entry, whose text it does not count. */
    private final class Slot {

        private final WeakReference<ConfigEntry> entry;
        private final String type;
        private final long changedMillis;
        private final boolean beta;
        private final @Nullable String tag;
        private final ReentrantLock encoding = new ReentrantLock();

        /** Guarded by {@link #encoding}. */
        private @Nullable SoftReference<T> response;

        /** Guarded by the lock of the cache. */
        private int countedBytes;

        Slot(Served served) {
            entry = new WeakReference<>(served.entry());
            type = served.type();
            changedMillis = served.changedMillis();
            beta = served.isBeta();
            tag = served.tag();
        }

        boolean isFor(Served served) {
            return entry.refersTo(served.entry())
                    && type.equals(served.type())
                    && changedMillis == served.changedMillis()
                    && beta == served.isBeta()
                    && Objects.equals(tag, served.tag());
        }
    }
}
