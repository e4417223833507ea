package io.registry.spring.internal.refresh;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;

/** An empty property source that reports each key that it is asked for. */
final class ListeningSource extends EnumerablePropertySource<Object> {

    private final Consumer<String> listener;

    ListeningSource(String name, Consumer<String> listener) {
        super(name);
        this.listener = listener;
    }

    @Override
    public String[] getPropertyNames() {
        return new String[0];
    }

    @Override
    public boolean containsProperty(String key) {
        return getProperty(key) != null;
    }

    @Override
    public @Nullable Object getProperty(String key) {
        listener.accept(key);
        return null;
    }
}
