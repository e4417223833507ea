package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues.Changes;
import io.registry.spring.internal.RefreshFailure;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.net.BindException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.PropertyResolver;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Stands before Spring Cloud's refresh scope, which still holds the instances. It notes what each instance is made of,
 * and lets a change create new ones aside while callers go on using the old. It extends that scope only because Spring
 * Cloud recognizes the scope by its class.
 *
 * <p><b>Threading</b>: any thread gets beans; one thread at a time has a stage.
 */
final class StagingScope extends RefreshScope {

    static final String NAME = "refresh";

    private static final Logger log = LoggerFactory.getLogger(StagingScope.class);

    /** Bounded, since a caller that waits for a change may hold a lock that the change needs. */
    private static final Duration CHANGE_AWAITED = Duration.ofSeconds(10);

    /** The innermost instance that this thread is creating. */
    private static final ThreadLocal<Instance> CREATING = new ThreadLocal<>();

    /** An instance, and what its creation has used. */
    private static final class Instance {
        private final Set<String> keys = new HashSet<>();
        private final Set<String> scopedBeans = new HashSet<>();
        private final AtomicReference<@Nullable Runnable> destruction = new AtomicReference<>();
        private final Object bean;
        /** Whether it has missed a change, and is still in use. */
        private volatile boolean outdated;

        Instance(ObjectFactory<?> factory) {
            Instance outer = CREATING.get();
            CREATING.set(this);
            try {
                bean = factory.getObject();
            } finally {
                if (outer == null) {
                    CREATING.remove();
                } else {
                    CREATING.set(outer);
                }
            }
        }

        void destroy() {
            outdated = false;
            Runnable callback = destruction.getAndSet(null);
            if (callback != null) {
                callback.run();
            }
        }
    }

    private final RefreshScope original;
    private final ConfigurableListableBeanFactory beans;
    private final KeyReads reads;
    private final DeferredClosing closing;

    /** The instance that callers last got. */
    private final Map<String, Instance> latest = new ConcurrentHashMap<>();
    /** Instances of a successful change, until the original scope asks for them. */
    private final Map<String, Instance> ready = new ConcurrentHashMap<>();
    /** Keeps callers from creating an instance out of an environment that is on trial. */
    private final ReentrantReadWriteLock trial = new ReentrantReadWriteLock();

    private volatile @Nullable Stage stage;

    StagingScope(RefreshScope original, ConfigurableApplicationContext context, KeyReads reads) {
        this.original = original;
        this.beans = context.getBeanFactory();
        this.reads = reads;
        this.closing = new DeferredClosing(beans);
        reads.shareWith(key -> {
            Instance instance = CREATING.get();
            if (instance != null) {
                instance.keys.add(key);
            }
        });
    }

    @Override
    public Object get(String name, ObjectFactory<?> factory) {
        Instance outer = CREATING.get();
        if (outer != null) {
            outer.scopedBeans.add(name);
        }
        Stage own = trial.isWriteLockedByCurrentThread() ? stage : null;
        if (own != null && own.replaces(name)) {
            return own.instance(name, factory).bean;
        }
        return original.get(name, () -> supply(name, factory));
    }

    private Object supply(String name, ObjectFactory<?> factory) {
        Instance instance = ready.remove(name);
        boolean locked = instance == null && awaitChange();
        try {
            if (instance == null) {
                instance = create(factory);
            }
            latest.put(name, instance);
            if (instance.destruction.get() != null) {
                original.registerDestructionCallback(name, instance::destroy);
            }
            return instance.bean;
        } finally {
            if (locked) {
                trial.readLock().unlock();
            }
        }
    }

    private boolean awaitChange() {
        try {
            return trial.readLock().tryLock()
                    || trial.readLock().tryLock(CHANGE_AWAITED.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Instance create(ObjectFactory<?> factory) {
        reads.listen();
        return new Instance(factory);
    }

    @Override
    public void registerDestructionCallback(String name, Runnable callback) {
        Instance instance = CREATING.get();
        if (instance == null) {
            original.registerDestructionCallback(name, callback);
        } else {
            instance.destruction.set(callback);
        }
    }

    @Override
    public @Nullable Object remove(String name) {
        return original.remove(name);
    }

    @Override
    public @Nullable Object resolveContextualObject(String key) {
        return original.resolveContextualObject(key);
    }

    /** Whether this is a scoped bean whose instance has missed no change. */
    boolean isCurrent(String name) {
        Instance instance = latest.get(name);
        return instance != null && !instance.outdated;
    }

    /** Lets the work that an instance has accepted outlast its replacement. */
    private void retire(Instance old) {
        Object bean = BeanTraits.target(old.bean);
        if (bean instanceof ExecutorConfigurationSupport executor) {
            executor.setWaitForTasksToCompleteOnShutdown(true);
        } else if (BeanTraits.lends(bean, "getConnection") || BeanTraits.lends(bean, "getResource")) {
            Runnable callback = old.destruction.getAndSet(null);
            if (callback != null) {
                closing.add(callback);
            }
        }
    }

    /**
     * Begins a change, once no caller is creating an instance. The beans named in {@code skipped} keep theirs, and those
     * in {@code retried} get a new one whatever has changed.
     */
    @SuppressWarnings("LockNotBeforeTry") // closing the stage unlocks
    Stage open(Changes changes, Set<String> skipped, Set<String> retried) {
        trial.writeLock().lock();
        Stage opened = new Stage(changes, skipped, retried);
        stage = opened;
        return opened;
    }

    /** The new instances of one change. Only the thread of the change sees them. */
    final class Stage {

        private final Changes changes;
        private final Map<String, Instance> created = new LinkedHashMap<>();
        private final Set<String> skipped;
        private final Set<String> retried;
        /** The changed keys that each instance in use is made of; none for those that the change does not affect. */
        private final Map<String, Set<ConfigurationPropertyName>> affected = new HashMap<>();

        private Predicate<String> replaceable = name -> true;

        private Stage(Changes changes, Set<String> skipped, Set<String> retried) {
            this.changes = changes;
            this.skipped = skipped;
            this.retried = retried;
        }

        /** Finds the instances that have read a changed key. */
        void prepare() {
            latest.forEach((name, instance) -> {
                if (!EurekaClients.isPart(instance.bean)) {
                    affected.put(name, changedKeys(name));
                }
            });
        }

        /** Creates the affected beans that are not made of any of these properties beans. */
        void createIndependentOf(Map<String, Set<ConfigurationPropertyName>> updated) {
            Set<String> independent = new HashSet<>();
            affected.forEach((name, keys) -> {
                Set<ConfigurationPropertyName> indirect = changedProperties(name, updated);
                keys.addAll(indirect);
                if (indirect.isEmpty()) {
                    independent.add(name);
                }
            });
            due().filter(independent::contains).forEach(beans::getBean);
        }

        void createRest() {
            due().forEach(beans::getBean);
        }

        /** Like a start, this leaves out lazy beans that nobody has called. */
        private Stream<String> due() {
            return Stream.of(beans.getBeanDefinitionNames()).filter(name -> {
                BeanDefinition definition = beans.getBeanDefinition(name);
                return NAME.equals(definition.getScope())
                        && (latest.containsKey(name) || !definition.isLazyInit())
                        && replaces(name);
            });
        }

        private boolean replaces(String name) {
            Instance old = latest.get(name);
            return replaceable.test(name) && (old == null || (!keysOf(name).isEmpty() && !stays(name, old)));
        }

        /** The periodic tasks of a scheduler would end with it. */
        private boolean stays(String name, Instance old) {
            return skipped.contains(BeanTraits.publicName(name))
                    || old.bean instanceof TaskScheduler
                    || old.bean instanceof ScheduledExecutorService;
        }

        Set<ConfigurationPropertyName> keysOf(String name) {
            return affected.getOrDefault(name, Set.of());
        }

        private Instance instance(String name, ObjectFactory<?> factory) {
            Instance instance = created.get(name);
            if (instance == null) {
                instance = create(factory);
                created.put(name, instance);
            }
            return instance;
        }

        private Set<ConfigurationPropertyName> changedKeys(String name) {
            Set<ConfigurationPropertyName> keys = new HashSet<>();
            parts(name).forEach((each, part) -> {
                keys.addAll(changes.among(part.keys));
                if (retried.contains(BeanTraits.publicName(each))
                        || (!changes.isEmpty() && keepsEnvironment(part) && !EurekaClients.isPart(part.bean))) {
                    keys.add(ConfigurationPropertyName.EMPTY);
                }
            });
            return keys;
        }

        private Set<ConfigurationPropertyName> changedProperties(
                String name, Map<String, Set<ConfigurationPropertyName>> updated) {
            if (updated.isEmpty()) {
                return Set.of();
            }
            Set<String> dependencies = new HashSet<>();
            Map<String, Instance> parts = parts(name);
            for (String part : parts.keySet()) {
                dependencies.addAll(BeanTraits.related(part, beans::getDependenciesForBean));
                // Spring records a call of another @Bean method under the name of the proxy.
                dependencies.addAll(BeanTraits.related(BeanTraits.publicName(part), beans::getDependenciesForBean));
            }
            boolean any = parts.entrySet().stream().anyMatch(part -> looksUpBeans(part.getKey(), part.getValue()));
            return updated.entrySet().stream()
                    .filter(bean -> any || dependencies.contains(bean.getKey()))
                    .flatMap(bean -> bean.getValue().stream())
                    .collect(Collectors.toSet());
        }

        /**
         * Whether a bean may have failed because its instance holds something exclusive, such as a port or a lock. A
         * second instance then fails in the same way with the old values, which the environment must have again.
         */
        boolean conflictsWithItself(String name, Throwable failure) {
            Instance old = latest.get(name);
            Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
            if (old == null
                    || !(cause instanceof BindException || isOrHasResource(name, BeanTraits.target(old.bean)))) {
                return false;
            }
            replaceable = name::equals;
            try {
                beans.getBean(name);
                return false;
            } catch (BeansException e) {
                return e.getMostSpecificCause().getClass() == cause.getClass();
            } finally {
                discard();
            }
        }

        private boolean isOrHasResource(String name, Object bean) {
            return BeanTraits.isResource(bean)
                    || !new References(beans, name).resourcesOf(bean).isEmpty();
        }

        boolean isEmpty() {
            return created.isEmpty();
        }

        void report(OutdatedBeans outdated) {
            latest.forEach((name, instance) -> {
                if (!created.containsKey(name) && !keysOf(name).isEmpty()) {
                    instance.outdated = true;
                    outdated.add(name, keysOf(name));
                }
            });
        }

        /** Destroys the new instances. */
        void discard() {
            replaceable = name -> false;
            created.values().forEach(Instance::destroy);
            created.clear();
        }

        void close() {
            stage = null;
            trial.writeLock().unlock();
        }

        /** Hands the new instances to callers. Each old one is destroyed when its running calls have ended. */
        void publish() {
            created.forEach((name, instance) -> {
                Instance old = latest.get(name);
                ready.put(name, instance);
                try {
                    if (old != null) {
                        retire(old);
                    }
                    if (ScopedProxyUtils.isScopedTarget(name)) {
                        original.refresh(name);
                    } else if (original.remove(name) != null && old != null) {
                        old.destroy();
                    }
                    beans.getBean(name);
                } catch (RuntimeException e) {
                    log.error(
                            "failure while replacing {}: {}",
                            name,
                            RefreshFailure.rejected(e, false).detail());
                }
                // A stale one must not wait for a later refresh.
                if (ready.remove(name, instance)) {
                    instance.destroy();
                }
            });
        }
    }

    /** Returns an instance with the scoped ones that its creation has called. */
    private Map<String, Instance> parts(String name) {
        Map<String, Instance> parts = new LinkedHashMap<>();
        List<String> due = new ArrayList<>(List.of(name));
        while (!due.isEmpty()) {
            String next = due.remove(due.size() - 1);
            Instance instance = latest.get(next);
            if (instance != null && parts.putIfAbsent(next, instance) == null) {
                due.addAll(instance.scopedBeans);
            }
        }
        return parts;
    }

    /** Spring records no dependency for a lookup or an expression, so such a bean may be made of any other. */
    private boolean looksUpBeans(String name, Instance instance) {
        Class<?> type = ClassUtils.getUserClass(instance.bean);
        List<Field> fields = BeanTraits.fields(type);
        List<Executable> creators = new ArrayList<>(List.of(type.getDeclaredConstructors()));
        if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition) {
            Executable factory = definition.getResolvedFactoryMethod();
            if (factory != null) {
                creators.add(factory);
                fields.addAll(BeanTraits.fields(factory.getDeclaringClass()));
            }
        }
        List<AnnotatedElement> injected = new ArrayList<>(fields);
        ReflectionUtils.doWithMethods(type, injected::add, method -> method.isAnnotationPresent(Value.class));
        List<Class<?>> used = new ArrayList<>();
        fields.forEach(field -> used.add(field.getType()));
        for (Executable creator : creators) {
            injected.addAll(List.of(creator.getParameters()));
            used.addAll(List.of(creator.getParameterTypes()));
        }
        return used.stream()
                        .anyMatch(each ->
                                BeanFactory.class.isAssignableFrom(each) || ObjectFactory.class.isAssignableFrom(each))
                || injected.stream()
                        .flatMap(each -> Stream.ofNullable(each.getAnnotation(Value.class)))
                        .anyMatch(value -> value.value().contains("#{"));
    }

    /** Such a bean may have read any key since its creation. */
    private static boolean keepsEnvironment(Instance instance) {
        return BeanTraits.fields(instance.bean.getClass()).stream()
                .anyMatch(field -> PropertyResolver.class.isAssignableFrom(field.getType()));
    }
}
