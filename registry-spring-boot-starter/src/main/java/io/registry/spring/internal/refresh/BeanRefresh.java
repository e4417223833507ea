package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues.Changes;
import io.registry.spring.internal.RefreshFailure;
import java.net.BindException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;

/**
 * Refreshes the beans that a change affects, and no others. Spring Cloud's own refresh resets and discards all of them
 * before it knows whether the new values work, which running requests would see. Needs spring-cloud-context.
 *
 * <p>If a properties bean or a scoped resource fails with its old values too, the other beans get the change, and that
 * bean is tried again until it follows. A timeout, a failed connection or an {@code SQLException} rejects the text
 * instead. Either way, a properties bean stays as its destroy callback has left it, and each attempt runs both
 * callbacks twice.
 *
 * <p><b>Threading</b>: one change at a time.
 */
public final class BeanRefresh {

    private static final Logger log = LoggerFactory.getLogger(BeanRefresh.class);

    /** A start would fail with these too, and they may pass. By name, since an application may lack {@code java.sql}. */
    private static final Set<String> OUTAGES = Set.of(
            "java.net.ConnectException",
            "java.net.NoRouteToHostException",
            "java.net.SocketTimeoutException",
            "java.net.UnknownHostException",
            "java.sql.SQLException",
            "java.util.concurrent.TimeoutException");

    private record Stages(PropertiesBeans.Stage properties, StagingScope.Stage scoped) {}

    private final ConfigurableApplicationContext context;
    private final StagingScope scope;
    private final PropertiesBeans properties;
    private final LogLevels levels;
    private final OutdatedBeans outdated;
    /** The beans that have missed a change for a cause that may pass. */
    private final Set<String> behind = new HashSet<>();

    private BeanRefresh(
            ConfigurableApplicationContext context, StagingScope scope, LogLevels levels, OutdatedBeans outdated) {
        this.context = context;
        this.scope = scope;
        this.properties = new PropertiesBeans(context, outdated);
        this.levels = levels;
        this.outdated = outdated;
    }

    /** Called before the beans are created. Returns null if the application has disabled refreshing. */
    public static @Nullable BeanRefresh install(
            ConfigurableApplicationContext context, KeyReads reads, LogLevels levels, OutdatedBeans outdated) {
        if (!(context.getBeanFactory().getRegisteredScope(StagingScope.NAME) instanceof RefreshScope original)) {
            return null;
        }
        StagingScope scope = new StagingScope(original, context, reads);
        BeanRefresh refresh = new BeanRefresh(context, scope, levels, outdated);
        context.getBeanFactory().registerScope(StagingScope.NAME, scope);
        context.getBeanFactory().addBeanPostProcessor(new EurekaClients(() -> Thread.holdsLock(refresh)));
        return refresh;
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

    /** Drops the outdated beans that have got a new instance, from a change or from Spring Cloud's own refresh. */
    public void forgetReplaced() {
        outdated.removeIf(scope::isCurrent);
    }

    /** Whether there are beans that a {@link #run} without changes would try again. */
    public boolean isBehind() {
        behind.retainAll(outdated.names());
        return !behind.isEmpty();
    }

    /**
     * Switches the environment and the beans, and reports those that cannot follow. If a bean or a listener rejects the
     * values, it switches back and throws. Without changes, it only tries again the beans that are behind.
     */
    public synchronized void run(Trials.Trial trial) {
        Changes changes = trial.changes();
        properties.forgetCurrent();
        Set<String> skipped = new HashSet<>(properties.neverRefreshable());
        Set<String> loggers = new HashSet<>(levels.read(context).keySet());
        Runnable checkedForth = () -> {
            trial.forth();
            loggers.addAll(levels.read(context).keySet());
        };
        Stages stages;
        do {
            stages = attempt(trial, skipped, checkedForth, trial::back);
        } while (stages == null);
        try {
            if (!changes.isEmpty() || !stages.properties.updated().isEmpty() || !stages.scoped.isEmpty()) {
                announce(changes, loggers);
            }
            forgetReplaced();
            stages.properties.report();
            stages.scoped.report(outdated);
        } catch (RuntimeException | Error e) {
            takeBack(trial, skipped, loggers);
            throw new RefreshFailure.Rejection(e, Set.of(), false);
        }
    }

    /**
     * Whatever can be tried aside is tried first. Only a scoped bean that is made of a properties bean has to wait until
     * that has its new values.
     *
     * @return null if it has switched back for a bean that cannot follow, and has added that to {@code skipped}
     */
    private @Nullable Stages attempt(Trials.Trial trial, Set<String> skipped, Runnable forth, Runnable back) {
        Changes changes = trial.changes();
        Set<String> retried = new HashSet<>(changes.isEmpty() ? behind : Set.of());
        retried.removeAll(skipped);
        PropertiesBeans.Stage bound = properties.new Stage(changes, skipped, retried);
        StagingScope.Stage scoped = scope.open(changes, skipped, retried);
        try {
            forth.run();
            scoped.prepare();
            bound.prepare();
            Map<String, Set<ConfigurationPropertyName>> updated = new HashMap<>(bound.updated());
            updated.putAll(trial.handles());
            scoped.createIndependentOf(updated);
            bound.apply();
            scoped.createRest();
        } catch (RefreshFailure.Rejection byTrial) {
            // Nothing was touched, and the environment has its old values.
            throw byTrial;
        } catch (RuntimeException | Error e) {
            scoped.discard();
            back.run();
            Set<String> unable = bound.rollBack();
            unable.stream().filter(name -> !bound.isSealed(name)).forEach(behind::add);
            RefreshFailure failure = RefreshFailure.rejected(e, true);
            String bean = failedBean(e);
            String name = BeanTraits.publicName(bean);
            boolean textIsGood = retried.contains(name)
                    || (!isOutage(e)
                            && (unable.contains(bean) || (failure.passing() && scoped.conflictsWithItself(bean, e))));
            // Each further attempt would run the callbacks, and show callers a value that a bean has called illegal.
            boolean illegal = bound.hasBegun()
                    && !unable.contains(bean)
                    && NestedExceptionUtils.getMostSpecificCause(e) instanceof IllegalArgumentException;
            if (!textIsGood || !skipped.add(name)) {
                throw new RefreshFailure.Rejection(
                        e, bound.updated().getOrDefault(bean, scoped.keysOf(bean)), !illegal);
            }
            // The running bean will not give up its port.
            if (illegal || bound.isSealed(bean) || BeanTraits.causes(e).anyMatch(BindException.class::isInstance)) {
                behind.remove(name);
            } else {
                behind.add(name);
            }
            if (retried.contains(name)) {
                log.debug("a bean is still behind: {}", failure.detail());
            } else {
                log.warn("a bean cannot follow a change now: {}", failure.detail());
            }
            return null;
        } finally {
            scoped.close();
        }
        scoped.publish();
        return new Stages(bound, scoped);
    }

    /** Returns the innermost bean that a failure names; empty if it names none. */
    private static String failedBean(Throwable failure) {
        return BeanTraits.causes(failure)
                .flatMap(cause ->
                        Stream.ofNullable(cause instanceof BeanCreationException named ? named.getBeanName() : null))
                .reduce("", (outer, inner) -> inner);
    }

    private static boolean isOutage(Throwable failure) {
        return BeanTraits.causes(failure)
                .flatMap(cause -> BeanTraits.classes(cause.getClass()))
                .anyMatch(type -> OUTAGES.contains(type.getName()));
    }

    /** Tells the listeners, such as the one that rebuilds a gateway's routes. Throws if one does. */
    private void announce(Changes changes, Set<String> loggers) {
        // With the context as its source, the event would make Spring Cloud rebind all properties beans.
        context.publishEvent(new EnvironmentChangeEvent(context.getEnvironment(), changes.keys()));
        levels.apply(context, loggers);
        context.publishEvent(new RefreshScopeRefreshedEvent());
    }

    private void takeBack(Trials.Trial trial, Set<String> skipped, Set<String> loggers) {
        trial.back();
        try {
            Set<String> stuck = new HashSet<>(skipped);
            while (attempt(trial, stuck, () -> {}, () -> {}) == null) {
                stuck.stream().filter(name -> !skipped.contains(name)).forEach(outdated::addPermanently);
            }
            announce(trial.changes(), loggers);
        } catch (RuntimeException | Error e) {
            log.error(
                    "cannot refresh the beans with the old values: {}",
                    RefreshFailure.rejected(e, false).detail());
        }
    }
}
