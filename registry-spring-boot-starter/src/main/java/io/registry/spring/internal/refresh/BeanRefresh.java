package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues.Changes;
import io.registry.spring.internal.RefreshFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Refreshes the beans that a change affects, and no others. Spring Cloud's own refresh resets and discards all of them
 * before it knows whether the new values work, which running requests would see. Needs spring-cloud-context.
 *
 * <p><b>Threading</b>: one change at a time.
 */
public final class BeanRefresh {

    private static final Logger log = LoggerFactory.getLogger(BeanRefresh.class);

    private static final String LEVEL = "logging.level.";

    private final ConfigurableApplicationContext context;
    private final StagingScope scope;
    private final PropertiesBeans properties;

    private BeanRefresh(ConfigurableApplicationContext context, StagingScope scope) {
        this.context = context;
        this.scope = scope;
        this.properties = new PropertiesBeans(context);
    }

    /** Called before the beans are created. Returns null if the application has disabled refreshing. */
    public static @Nullable BeanRefresh install(ConfigurableApplicationContext context) {
        if (!(context.getBeanFactory().getRegisteredScope(StagingScope.NAME) instanceof RefreshScope original)) {
            return null;
        }
        StagingScope scope = new StagingScope(original, context);
        context.getBeanFactory().registerScope(StagingScope.NAME, scope);
        return new BeanRefresh(context, scope);
    }

    /** Whether an event of the context comes from Spring Cloud's own refresh. */
    public static boolean isRefresh(ApplicationEvent event) {
        return event instanceof EnvironmentChangeEvent;
    }

    /** The methods of Spring Cloud's refresher are synchronized. */
    public Object monitor() {
        ContextRefresher refresher =
                context.getBeanProvider(ContextRefresher.class).getIfUnique();
        return refresher == null ? this : refresher;
    }

    /**
     * Switches the environment and the beans. If a bean fails, it switches back and throws.
     *
     * <p>Whatever can be tried aside is tried first. Only a scoped bean that is made of a properties bean has to wait
     * until that has its new values.
     */
    public void run(Changes changes, Runnable forth, Runnable back) {
        List<PropertiesBeans.Update> applied = new ArrayList<>();
        StagingScope.Stage stage = scope.open(changes);
        try {
            forth.run();
            List<PropertiesBeans.Update> updates = properties.prepare(changes);
            Set<String> updated =
                    updates.stream().map(PropertiesBeans.Update::name).collect(Collectors.toSet());
            stage.createIndependentOf(updated);
            for (PropertiesBeans.Update update : updates) {
                applied.add(update);
                update.apply();
            }
            stage.createRest();
        } catch (RuntimeException | Error e) {
            stage.discard();
            back.run();
            properties.restoreShared(changes);
            applied.forEach(BeanRefresh::undo);
            throw e;
        } finally {
            stage.close();
        }
        stage.publish();
    }

    private static void undo(PropertiesBeans.Update update) {
        try {
            update.again().apply();
        } catch (RuntimeException e) {
            log.error(
                    "cannot give {} its old values: {}",
                    update.name(),
                    RefreshFailure.rejected(e, false).detail());
        }
    }

    /** Tells the listeners, such as those that set log levels or rebuild a gateway's routes. Throws if one does. */
    public void announce(Changes changes) {
        changes.keys().stream()
                .filter(key ->
                        key.startsWith(LEVEL) && !context.getEnvironment().containsProperty(key))
                .forEach(key -> resetLevel(key.substring(LEVEL.length())));
        // With the context as its source, the event would make Spring Cloud rebind all properties beans.
        context.publishEvent(new EnvironmentChangeEvent(context.getEnvironment(), changes.keys()));
        context.publishEvent(new RefreshScopeRefreshedEvent());
    }

    private void resetLevel(String logger) {
        boolean root = logger.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME);
        context.getBeanProvider(LoggingSystem.class)
                .ifAvailable(logging -> logging.setLogLevel(root ? null : logger, root ? LogLevel.INFO : null));
    }

    /** Returns the properties beans that the changes affect, but that cannot be refreshed. */
    public List<String> fixedBeans(Changes changes) {
        return properties.fixed(changes);
    }
}
