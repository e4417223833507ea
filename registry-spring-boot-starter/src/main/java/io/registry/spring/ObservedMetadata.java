package io.registry.spring;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An instance's metadata, which announces each write before making it.
 *
 * <p><b>Threading</b>: any thread. Writes copy the entries, so readers take no lock and iterate over a snapshot.
 */
final class ObservedMetadata extends AbstractMap<String, String> {

    private final AtomicReference<Map<String, String>> entries;
    private final Runnable beforeWrite;

    ObservedMetadata(Map<String, String> entries, Runnable beforeWrite) {
        this.entries = new AtomicReference<>(entries);
        this.beforeWrite = beforeWrite;
    }

    @Override
    public @Nullable String get(Object key) {
        return snapshot().get(key);
    }

    @Override
    public boolean containsKey(Object key) {
        return snapshot().containsKey(key);
    }

    @Override
    public @Nullable String put(String key, String value) {
        return write(copy -> copy.put(key, value)).get(key);
    }

    @Override
    public @Nullable String remove(Object key) {
        return write(copy -> copy.remove(key)).get(key);
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        return new AbstractSet<>() {

            @Override
            public Iterator<Entry<String, String>> iterator() {
                return new Entries();
            }

            @Override
            public int size() {
                return snapshot().size();
            }
        };
    }

    private Map<String, String> snapshot() {
        return Objects.requireNonNull(entries.get());
    }

    /** Returns the entries before the change. */
    private Map<String, String> write(Consumer<Map<String, String>> change) {
        beforeWrite.run();
        return Objects.requireNonNull(entries.getAndUpdate(before -> {
            Map<String, String> copy = new LinkedHashMap<>(before);
            change.accept(copy);
            return copy;
        }));
    }

    private final class Entries implements Iterator<Entry<String, String>> {

        private final Iterator<Entry<String, String>> rest =
                snapshot().entrySet().iterator();
        private @Nullable Entry<String, String> last;

        @Override
        public boolean hasNext() {
            return rest.hasNext();
        }

        @Override
        @SuppressWarnings("serial") // the map is not serializable
        public Entry<String, String> next() {
            last = rest.next();
            return new SimpleEntry<>(last) {

                @Override
                public String setValue(String value) {
                    put(getKey(), value);
                    return super.setValue(value);
                }
            };
        }

        @Override
        public void remove() {
            if (last == null) {
                throw new IllegalStateException("remove() without next()");
            }
            ObservedMetadata.this.remove(last.getKey());
            last = null;
        }
    }
}
