package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.PropertyValues.Changes;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The child contexts of an application, whose beans are never refreshed. A parent learns of a child only when that has
 * started, so the keys of those beans are taken from their annotations.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class ChildContexts {

    private static final Logger log = LoggerFactory.getLogger(ChildContexts.class);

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
        Class<?> type = ClassUtils.getUserClass(BeanTraits.target(bean));
        List<AnnotatedElement> injected = new ArrayList<>();
        List<Executable> methods = new ArrayList<>();
        if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition) {
            Stream.ofNullable(definition.getResolvedFactoryMethod()).forEach(methods::add);
        }
        try {
            methods.addAll(List.of(type.getDeclaredConstructors()));
            ReflectionUtils.doWithFields(type, injected::add);
            ReflectionUtils.doWithMethods(type, methods::add, method -> !method.isAnnotationPresent(Bean.class));
        } catch (IllegalStateException | LinkageError e) {
            log.debug("a member of {} needs an absent library", type.getName(), e);
        }
        injected.addAll(methods);
        methods.forEach(method -> injected.addAll(List.of(method.getParameters())));
        return Stream.concat(
                injected.stream().flatMap(PropertyCopy::keysIn),
                Stream.ofNullable(beans.findAnnotationOnBean(name, ConfigurationProperties.class, false))
                        .map(bound -> PropertyValues.name(bound.prefix())));
    }
}
