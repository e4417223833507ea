package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.PropertyValues.Changes;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The child contexts of an application, whose beans are never refreshed. A parent learns of a child only when that has
 * started, so the keys of those beans are taken from their annotations.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class ChildContexts {

    private final Set<ConfigurableApplicationContext> children = Collections.newSetFromMap(new WeakHashMap<>());

    public synchronized void add(ConfigurableApplicationContext child) {
        children.add(child);
    }

    private synchronized List<ConfigurableListableBeanFactory> factories() {
        return children.stream()
                .filter(ConfigurableApplicationContext::isActive)
                .map(ConfigurableApplicationContext::getBeanFactory)
                .toList();
    }

    /** Adds the changed keys that each singleton was bound to or injected with. */
    public void addReaders(Changes changes, Map<String, Set<ConfigurationPropertyName>> readers) {
        for (ConfigurableListableBeanFactory beans : factories()) {
            for (String name : beans.getBeanDefinitionNames()) {
                Object bean = beans.getSingleton(name);
                if (bean != null) {
                    keysOf(name, bean, beans)
                            .filter(changes::affect)
                            .forEach(key -> readers.computeIfAbsent(name, any -> new HashSet<>())
                                    .add(key));
                }
            }
        }
    }

    private static Stream<ConfigurationPropertyName> keysOf(
            String name, Object bean, ConfigurableListableBeanFactory beans) {
        return Stream.concat(
                InjectedValue.allOf(name, BeanTraits.target(bean).getClass(), beans).stream()
                        .flatMap(value -> value.keys().stream()),
                Stream.ofNullable(beans.findAnnotationOnBean(name, ConfigurationProperties.class, false))
                        .map(bound -> PropertyValues.name(bound.prefix())));
    }
}
