package io.registry.spring.internal.refresh;

import io.registry.spring.internal.RefreshFailure;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Closes replaced pools and clients after a while, or with the context. Nothing shows when their callers are done.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class DeferredClosing {

    private static final Logger log = LoggerFactory.getLogger(DeferredClosing.class);

    private static final Duration CALLERS_AWAITED = Duration.ofMinutes(1);

    private final Set<Runnable> due = ConcurrentHashMap.newKeySet();

    private DeferredClosing() {}

    static DeferredClosing of(BeanFactory beans) {
        DeferredClosing closing = new DeferredClosing();
        if (beans instanceof DefaultSingletonBeanRegistry registry) {
            registry.registerDisposableBean(DeferredClosing.class.getName(), () -> closing.due.forEach(closing::run));
        }
        return closing;
    }

    void add(Runnable callback) {
        due.add(callback);
        CompletableFuture.delayedExecutor(CALLERS_AWAITED.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> run(callback));
    }

    /** Adds a client that a bean has let go of. An executor still finishes its tasks. */
    void close(Object client, String bean) {
        if (client instanceof ExecutorService executor) {
            add(executor::shutdown);
            return;
        }
        if (client instanceof ThreadPoolTaskExecutor executor) {
            executor.setWaitForTasksToCompleteOnShutdown(true);
        }
        BeanTraits.closer(client)
                .ifPresent(closer -> add(() -> {
                    try {
                        Method callable = ClassUtils.getPubliclyAccessibleMethodIfPossible(closer, client.getClass());
                        ReflectionUtils.makeAccessible(callable);
                        callable.invoke(client);
                    } catch (ReflectiveOperationException | RuntimeException e) {
                        log.warn(
                                "cannot close an old client of {}: {}",
                                bean,
                                RefreshFailure.rejected(e, false).detail());
                    }
                }));
    }

    private void run(Runnable callback) {
        if (due.remove(callback)) {
            callback.run();
        }
    }
}
