package io.registry.spring;

import io.registry.api.error.RegistryException;
import io.registry.api.listen.ConfigListener;
import io.registry.api.model.Config;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;

/**
 * Follows the imported entries from the end of a context's start until it closes. A subscription begins with the current
 * state, so a change since the import is not missed.
 *
 * <p><b>Threading</b>: changes are applied one at a time, on a thread of their own.
 */
final class ImportRefresh implements ApplicationListener<ApplicationContextEvent> {

    private static final Logger log = LoggerFactory.getLogger(ImportRefresh.class);

    private static final Duration SUBSCRIBE_AGAIN = Duration.ofSeconds(15);
    private static final Duration CHANGE_AWAITED = Duration.ofSeconds(30);
    private static final String SPRING_CLOUD = "org.springframework.cloud.context.scope.refresh.RefreshScope";
    /** Logs each document with its values at DEBUG, which {@code --debug} turns on. */
    private static final String YAML_LOGGER = "org.springframework.boot.env.OriginTrackedYamlLoader";

    private final Imports imports;
    private final ConfigurableApplicationContext context;
    private final ScheduledExecutorService thread = Timers.named("registry-config-refresh");
    /** Held during a change. Reentrant, because a listener of the change may close the context. */
    private final Lock changing = new ReentrantLock();

    private ImportRefresh(Imports imports, ConfigurableApplicationContext context) {
        this.imports = imports;
        this.context = context;
    }

    /** Called before the context has any bean. */
    static void attach(Imports imports, ConfigurableApplicationContext context) {
        imports.log();
        imports.checkSource(context.getEnvironment());
        if (imports.isEnabled()) {
            context.addApplicationListener(new ImportRefresh(imports, context));
        } else {
            log.info("importing nothing from the registry, since registry.client.enabled is false");
        }
    }

    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        if (event.getApplicationContext() != context) {
            return;
        }
        if (event instanceof ContextRefreshedEvent) {
            context.getBeanProvider(LoggingSystem.class)
                    .ifAvailable(logging -> logging.setLogLevel(YAML_LOGGER, LogLevel.INFO));
            imports.forEachEntry(this::begin);
        } else if (event instanceof ContextClosedEvent) {
            thread.shutdown();
            awaitChange();
            imports.close();
        }
    }

    /** A change that ran on would initialize beans again while the context destroys them. */
    private void awaitChange() {
        try {
            if (changing.tryLock(CHANGE_AWAITED.toMillis(), TimeUnit.MILLISECONDS)) {
                changing.unlock();
            } else {
                log.warn("closing during a refresh, which has not ended in {} s", CHANGE_AWAITED.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void begin(ImportedEntry entry) {
        imports.log();
        entry.activate(context.getEnvironment());
        if (!entry.text().isAbsent()) {
            log.info("imported {} from {}", entry, imports.source());
        }
        markGood(entry);
        if (entry.isFollowed()) {
            // This also starts the thread, so that it has the application's class loader.
            thread.execute(new Follower(entry)::subscribe);
        }
    }

    private void markGood(ImportedEntry entry) {
        Config config = entry.text().config();
        try {
            if (config != null) {
                imports.service().markGood(config);
            }
        } catch (RegistryException e) {
            report("cannot keep the text of " + entry + " as good", e.getMessage());
        }
    }

    /** Takes a text, or goes back to the old one if the beans cannot take it. */
    private void apply(ImportedEntry entry, EntryText text) {
        EntryText old = entry.text();
        try {
            Set<String> changed = change(entry, text);
            if (!changed.isEmpty()) {
                log.info("{} has changed: properties={}", entry, changed.size());
            }
        } catch (RuntimeException e) {
            report("keeping the old values of " + entry, withoutValues(e));
            try {
                change(entry, old);
            } catch (RuntimeException again) {
                report("cannot refresh the beans with the old values of " + entry, withoutValues(again));
            }
            return;
        }
        // A copy that the start has passed over may be the one that failed an earlier start.
        if (text.config() != null && !text.config().fromDisk()) {
            markGood(entry);
        }
    }

    private Set<String> change(ImportedEntry entry, EntryText text) {
        Set<String> changed = entry.change(text, context.getEnvironment());
        if (!changed.isEmpty() && ClassUtils.isPresent(SPRING_CLOUD, ImportRefresh.class.getClassLoader())) {
            BeanRefresh.run(context, changed);
        }
        return changed;
    }

    /** A failure that the close has caused is of no interest. */
    private void report(String effect, String cause) {
        if (!thread.isShutdown()) {
            log.error("{}: {}", effect, cause);
        }
    }

    /** The messages of binding and conversion quote values, so this gives only names. */
    private static String withoutValues(Throwable failure) {
        StringBuilder names = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException binding) {
                names.append(" property=").append(binding.getName());
            } else if (cause instanceof BeanCreationException creation && creation.getBeanName() != null) {
                names.append(" bean=").append(creation.getBeanName());
            }
        }
        return NestedExceptionUtils.getMostSpecificCause(failure).getClass().getName() + names;
    }

    private final class Follower implements ConfigListener {

        private final ImportedEntry entry;

        Follower(ImportedEntry entry) {
            this.entry = entry;
        }

        /** The client keeps a subscription through an outage, but drops one that is rejected at once. */
        void subscribe() {
            var unused = imports.service()
                    .subscribeAsync(entry.location().dataId(), entry.location().group(), this)
                    .whenComplete((nothing, failure) -> {
                        if (failure instanceof RegistryException known && !known.isRetryable()) {
                            report("cannot follow " + entry + ", retrying", known.getMessage());
                            var unusedTimer =
                                    thread.schedule(this::subscribe, SUBSCRIBE_AGAIN.toMillis(), TimeUnit.MILLISECONDS);
                        }
                    });
        }

        @Override
        public Executor executor() {
            return thread;
        }

        @Override
        public void onChange(Optional<Config> now) {
            if (now.isEmpty() && entry.isRequired()) {
                report("keeping the old values of " + entry, "it was deleted, and the next start will fail without it");
                return;
            }
            changing.lock();
            try {
                if (!thread.isShutdown()) {
                    apply(entry, imports.parser().parse(entry.location(), now));
                }
            } catch (MalformedEntryException e) {
                report("keeping the old values", String.valueOf(e.getMessage()));
            } finally {
                changing.unlock();
            }
        }
    }
}
