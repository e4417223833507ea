package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.PropertyValues.Changes;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MutablePropertySources;

/**
 * Records the keys that the creation of each singleton reads, whether by {@code @Value} or from the environment.
 *
 * <p>Values from static holders, or from iterating the property sources, are not tracked.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class KeyReads implements InstantiationAwareBeanPostProcessor {

    /** Stands for the conditions and registrars that decide which beans exist. */
    public static final String DEFINITIONS = "beanDefinitions";

    private record Creation(
            String bean, boolean recorded, @Nullable Creation outer) {}

    private final ConfigurableListableBeanFactory beans;
    private final MutablePropertySources sources;
    private final ListeningSource source = new ListeningSource("registryRefreshScope", this::read);
    private final Map<String, Set<String>> keys = new ConcurrentHashMap<>();

    @SuppressWarnings("ThreadLocalUsage") // a bean may start another context
    private final ThreadLocal<Creation> creations = new ThreadLocal<>();

    private volatile boolean defining = true;
    /** Null if no beans are refreshed. */
    private volatile @Nullable Consumer<String> scope;

    /** Called before the context has any bean. */
    public KeyReads(ConfigurableApplicationContext context) {
        this.beans = context.getBeanFactory();
        this.sources = context.getEnvironment().getPropertySources();
        listen();
        beans.addBeanPostProcessor(this);
        context.addBeanFactoryPostProcessor(factory -> defining = false);
    }

    /** Passes all keys on to the refresh scope, and leaves the binding of properties beans to the refresh. */
    void shareWith(Consumer<String> refreshScope) {
        scope = refreshScope;
    }

    /** Puts the source above all others again, and out of any wrapper that caches its answers. */
    @SuppressWarnings("ReferenceEquality") // property sources are equal by name
    synchronized void listen() {
        if (sources.stream().findFirst().orElse(null) != source) {
            sources.addFirst(source);
        }
    }

    @Override
    public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
        if (beans.containsBeanDefinition(name)) {
            BeanDefinition definition = beans.getMergedBeanDefinition(name);
            // A prototype is a part of the bean that asks for it.
            if (!definition.isPrototype()) {
                listen();
                creations.set(new Creation(name, definition.isSingleton(), current()));
            }
        }
        return null;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        Creation creation = current();
        if (scope != null
                && creation != null
                && creation.recorded
                && creation.bean.equals(name)
                && beans.findAnnotationOnBean(name, ConfigurationProperties.class, false) != null) {
            creations.set(new Creation(name, false, creation.outer));
            Set<String> read = keys.get(name);
            if (read != null) {
                read.removeIf(
                        key -> PropertyCopy.injectedKeys(bean).contains(PropertyValues.name(key.split(":", 2)[0])));
            }
        }
        return bean;
    }

    /** No callback marks the end of a creation that fails, so this asks the factory. */
    private @Nullable Creation current() {
        Creation creation = creations.get();
        while (creation != null && !beans.isCurrentlyInCreation(creation.bean)) {
            creation = creation.outer;
        }
        if (creation == null) {
            creations.remove();
        }
        return creation;
    }

    private void read(String key) {
        Consumer<String> listener = scope;
        if (listener != null) {
            listener.accept(key);
        }
        Creation creation = current();
        if (creation == null ? defining : creation.recorded) {
            keys.computeIfAbsent(creation == null ? DEFINITIONS : creation.bean, bean -> ConcurrentHashMap.newKeySet())
                    .add(key);
        }
    }

    /** Returns the changed keys that each singleton was created with. */
    public Map<String, Set<ConfigurationPropertyName>> readersOf(Changes changes) {
        Map<String, Set<ConfigurationPropertyName>> readers = new HashMap<>();
        keys.forEach((name, read) -> {
            Set<ConfigurationPropertyName> changed = changes.among(read);
            Object bean = changed.isEmpty() ? null : beans.getSingleton(name);
            if (name.equals(DEFINITIONS)) {
                // A condition that binds a prefix seldom depends on all that is below it.
                changed.retainAll(changes.names());
                readers.put(name, changed);
            } else if (bean != null && !BeanTraits.listensToRefresh(bean)) {
                readers.put(name, changed);
            }
        });
        return readers;
    }
}
