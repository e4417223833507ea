package io.registry.spring.internal.refresh;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;

/**
 * Destroys the replaced pools of the refresh scope after a while, or with the context. Nothing shows when their
 * connections are back.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class DeferredClosing {

    private static final Duration CALLERS_AWAITED = Duration.ofMinutes(1);

    private final Set<Runnable> due = ConcurrentHashMap.newKeySet();

    DeferredClosing(BeanFactory beans) {
        if (beans instanceof DefaultSingletonBeanRegistry registry) {
            registry.registerDisposableBean(DeferredClosing.class.getName(), () -> due.forEach(this::run));
        }
    }

    void add(Runnable callback) {
        due.add(callback);
        CompletableFuture.delayedExecutor(CALLERS_AWAITED.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> run(callback));
    }

    private void run(Runnable callback) {
        if (due.remove(callback)) {
            callback.run();
        }
    }
}
