package io.registry.server.core.config;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts.Served;
import io.registry.server.core.model.config.GrayRule;
import java.lang.ref.WeakReference;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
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

    private final Cache<Key, Slot<T>> slots;

    /** {@code size} gives the bytes of a response's body. One that exceeds the limit by itself is kept alone. */
    public EncodedTexts(long bytesMax, ToIntFunction<T> size) {
        slots = CacheBuilder.newBuilder()
                // Each segment would get only its part of the limit.
                .concurrencyLevel(1)
                .softValues()
                .maximumWeight(bytesMax)
                .weigher((Key key, Slot<T> slot) ->
                        (int) Math.min(bytesMax, SLOT_BYTES + size.applyAsInt(slot.response)))
                .build();
    }

    /** Returns the cached or a new response. The result of {@code encode} may depend only on the other arguments. */
    public T get(ConfigKey entry, Served served, Enum<?> form, Supplier<T> encode) {
        if (served.entry().content().length() < CHARS_MIN) {
            return encode.get();
        }
        GrayRule rule = served.rule();
        Key key = new Key(entry, rule == null ? null : rule.name(), form);
        while (true) {
            Slot<T> slot;
            try {
                slot = slots.get(key, () -> new Slot<>(served, encode.get()));
            } catch (ExecutionException | UncheckedExecutionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
            }
            if (slot.isFor(served)) {
                return slot.response;
            }
            slots.asMap().remove(key, slot);
        }
    }

    /** The response for one version. It does not retain the entry, whose text it does not count. */
    private static final class Slot<T> {
        private final WeakReference<ConfigEntry> entry;
        private final String type;
        private final long changedMillis;
        private final boolean beta;
        private final @Nullable String tag;
        private final T response;

        Slot(Served served, T response) {
            this.response = response;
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
