package io.registry.spring;

import java.util.Objects;
import java.util.function.Consumer;

/**
 * The latest valid instance of a {@code @ConfigurationProperties} record, or of another class that is bound by its
 * constructor. Inject {@code Live<Shop>} instead of {@code Shop} to follow the imported entries. In an application
 * without imports, it has the instance of the start.
 *
 * <p>All handles change at one moment. Once a thread has got a new instance from one, it gets no older one from another.
 *
 * <p><b>Threading</b>: thread-safe.
 *
 * @param <T> the class of the properties
 */
public interface Live<T> {

    /** Returns a handle that never changes, as for a test. */
    static <T> Live<T> of(T value) {
        Objects.requireNonNull(value, "value");
        return new Live<>() {
            @Override
            public T get() {
                return value;
            }

            @Override
            public void subscribe(Consumer<? super T> listener) {
                listener.accept(value);
            }

            @Override
            public void unsubscribe(Consumer<? super T> listener) {}
        };
    }

    /** Never blocks. Keep the result for as long as its values must match, as during one request. */
    T get();

    /**
     * Calls a listener with the present instance before it returns, and then with each one that differs from the last.
     * These later calls come from the starter's thread, when all handles have changed, and the next change waits for
     * them. An exception in them is logged, and does not reject the change, so check values in the constructor or with
     * constraints.
     */
    void subscribe(Consumer<? super T> listener);

    /** Ends the calls of a listener. A bean that ends before the application should do so. */
    void unsubscribe(Consumer<? super T> listener);
}
