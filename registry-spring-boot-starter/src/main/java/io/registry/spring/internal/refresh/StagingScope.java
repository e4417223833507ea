package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.PropertyValues.Changes;
import io.registry.spring.internal.RefreshFailure;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertyResolver;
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
            Runnable callback = destruction.getAndSet(null);
            if (callback != null) {
                callback.run();
            }
        }
    }

    private final RefreshScope original;
    private final ConfigurableListableBeanFactory beans;
    private final MutablePropertySources sources;
    private final Reads reads = new Reads();

    /** The instance that callers last got. */
    private final Map<String, Instance> latest = new ConcurrentHashMap<>();
    /** Instances of a successful change, until the original scope asks for them. */
    private final Map<String, Instance> ready = new ConcurrentHashMap<>();
    /** Keeps callers from creating an instance out of an environment that is on trial. */
    private final ReentrantReadWriteLock trial = new ReentrantReadWriteLock();

    private volatile @Nullable Stage stage;

    StagingScope(RefreshScope original, ConfigurableApplicationContext context) {
        this.original = original;
        this.beans = context.getBeanFactory();
        this.sources = context.getEnvironment().getPropertySources();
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
        synchronized (reads) {
            if (sources.precedenceOf(reads) != 0) {
                sources.addFirst(reads);
            }
        }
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

    /** Begins a change, once no caller is creating an instance. */
    @SuppressWarnings("LockNotBeforeTry") // closing the stage unlocks
    Stage open(Changes changes) {
        trial.writeLock().lock();
        Stage opened = new Stage(changes);
        stage = opened;
        return opened;
    }

    /** The new instances of one change. Only the thread of the change sees them. */
    final class Stage {

        private final Changes changes;
        private final Map<String, Instance> created = new LinkedHashMap<>();
        private Set<String> updatedBeans = Set.of();
        private boolean discarded;

        private Stage(Changes changes) {
            this.changes = changes;
        }

        /** Creates the affected beans that are not made of any of these properties beans. */
        void createIndependentOf(Set<String> updated) {
            updatedBeans = updated;
            due().filter(name -> latest.containsKey(name) && !usesUpdatedBean(name))
                    .forEach(beans::getBean);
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
            return !discarded
                    && (created.containsKey(name)
                            || !latest.containsKey(name)
                            || readsChangedKey(name)
                            || usesUpdatedBean(name));
        }

        private Instance instance(String name, ObjectFactory<?> factory) {
            Instance instance = created.get(name);
            if (instance == null) {
                instance = create(factory);
                created.put(name, instance);
            }
            return instance;
        }

        private boolean readsChangedKey(String name) {
            return parts(name).values().stream()
                    .anyMatch(part -> keepsEnvironment(part)
                            || part.keys.stream()
                                    .map(PropertyValues::name)
                                    .anyMatch(key -> !key.isEmpty() && changes.affect(key)));
        }

        private boolean usesUpdatedBean(String name) {
            if (updatedBeans.isEmpty()) {
                return false;
            }
            Set<String> dependencies = new HashSet<>();
            Map<String, Instance> parts = parts(name);
            for (String part : parts.keySet()) {
                addDependencies(part, dependencies);
                if (ScopedProxyUtils.isScopedTarget(part)) {
                    // Spring records a call of another @Bean method under the name of the proxy.
                    addDependencies(ScopedProxyUtils.getOriginalBeanName(part), dependencies);
                }
            }
            return !Collections.disjoint(dependencies, updatedBeans)
                    || parts.entrySet().stream().anyMatch(part -> looksUpBeans(part.getKey(), part.getValue()));
        }

        /** Destroys the new instances. */
        void discard() {
            discarded = true;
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

    private void addDependencies(String name, Set<String> found) {
        for (String dependency : beans.getDependenciesForBean(name)) {
            if (found.add(dependency)) {
                addDependencies(dependency, found);
            }
        }
    }

    /** Spring records no dependency for a lookup or an expression, so such a bean may be made of any other. */
    private boolean looksUpBeans(String name, Instance instance) {
        Class<?> type = ClassUtils.getUserClass(instance.bean);
        List<Field> fields = fields(type);
        List<Executable> creators = new ArrayList<>(List.of(type.getDeclaredConstructors()));
        if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition) {
            Executable factory = definition.getResolvedFactoryMethod();
            if (factory != null) {
                creators.add(factory);
                fields.addAll(fields(factory.getDeclaringClass()));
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
        return fields(ClassUtils.getUserClass(instance.bean)).stream()
                .anyMatch(field -> PropertyResolver.class.isAssignableFrom(field.getType()));
    }

    private static List<Field> fields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(type, fields::add);
        return fields;
    }

    /** An empty source above all others, which therefore hears each key that the creation of an instance asks for. */
    private static final class Reads extends EnumerablePropertySource<Object> {

        Reads() {
            super("registryRefreshScope");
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
            Instance instance = CREATING.get();
            if (instance != null) {
                instance.keys.add(key);
            }
            return null;
        }
    }
}
