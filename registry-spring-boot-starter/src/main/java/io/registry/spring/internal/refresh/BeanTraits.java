package io.registry.spring.internal.refresh;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/** What the class and the fields of a bean show about how it takes a change. It calls no method of the bean. */
final class BeanTraits {

    private static final Logger log = LoggerFactory.getLogger(BeanTraits.class);

    private static final List<Class<?>> RESOURCES =
            List.of(Lifecycle.class, AutoCloseable.class, Executor.class, Thread.class, Timer.class);
    /** By name, since Spring Cloud may be absent. */
    private static final Set<String> REFRESH_EVENTS = Set.of("EnvironmentChangeEvent", "RefreshScopeRefreshedEvent");
    /** How many references are followed from a bean. */
    private static final int DEPTH = 3;

    private static final int ELEMENTS_MAX = 16;

    private BeanTraits() {}

    /** Returns the name by which the application knows a bean. */
    static String publicName(String name) {
        return ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
    }

    static Object target(Object bean) {
        return Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean), bean);
    }

    /** Whether an object runs or has to be closed, as pools, executors and most clients do. */
    static boolean isResource(Object object) {
        return RESOURCES.stream().anyMatch(type -> type.isInstance(object))
                || hasMethod(object, "close")
                || hasMethod(object, "shutdown");
    }

    /** Whether a bean is a resource, or has one that is not another bean's. */
    static boolean ownsResource(Object bean, ConfigurableListableBeanFactory beans) {
        Set<Object> others = Collections.newSetFromMap(new IdentityHashMap<>());
        Stream.of(beans.getSingletonNames()).map(beans::getSingleton).forEach(others::add);
        return reaches(target(bean), BeanTraits::isResource, others, DEPTH);
    }

    static boolean refersTo(Object bean, Object other) {
        return reaches(target(bean), each -> each == other, Collections.newSetFromMap(new IdentityHashMap<>()), DEPTH);
    }

    private static boolean reaches(Object from, Predicate<Object> wanted, Set<Object> excluded, int depth) {
        return wanted.test(from)
                || (depth > 0
                        && references(from)
                                .filter(each -> !excluded.contains(each)
                                        && !(each instanceof BeanFactory)
                                        && !(each instanceof Logger))
                                .anyMatch(each -> reaches(each, wanted, excluded, depth - 1)));
    }

    private static Stream<Object> references(Object from) {
        List<Object> values = new ArrayList<>();
        try {
            if (from instanceof AtomicReference<?> reference) {
                Optional.ofNullable(reference.get()).ifPresent(values::add);
            } else if (from.getClass().getClassLoader() == null && from instanceof Map<?, ?> map) {
                map.values().stream().limit(ELEMENTS_MAX).forEach(values::add);
            } else if (from.getClass().getClassLoader() == null && from instanceof Collection<?> collection) {
                collection.stream().limit(ELEMENTS_MAX).forEach(values::add);
            } else {
                ReflectionUtils.doWithFields(
                        from.getClass(),
                        field -> values.add(field.get(from)),
                        field -> !Modifier.isStatic(field.getModifiers())
                                && !field.getType().isPrimitive()
                                && field.trySetAccessible());
            }
        } catch (RuntimeException e) {
            // A collection is being edited, or the type of a field belongs to an absent library.
            log.debug("cannot look into a {}", from.getClass().getName(), e);
        }
        return values.stream().filter(Objects::nonNull);
    }

    /** By the usual names, since a server or consumer that stayed open beside its successor would do harm. */
    static boolean lendsConnections(Object bean) {
        return Stream.of("getConnection", "getResource", "borrowObject").anyMatch(name -> hasMethod(bean, name));
    }

    static boolean hasDestroyCallback(Object bean) {
        return bean instanceof DisposableBean
                || methods(bean)
                        .flatMap(method -> Stream.of(method.getAnnotations()))
                        .anyMatch(each -> each.annotationType().getSimpleName().equals("PreDestroy"));
    }

    /** Such a bean takes care of changes itself. */
    static boolean listensToRefresh(Object bean) {
        return methods(target(bean))
                .flatMap(method -> Stream.concat(
                        Stream.of(method.getParameterTypes()),
                        Stream.ofNullable(AnnotationUtils.getAnnotation(method, EventListener.class))
                                .flatMap(listener -> Stream.of(listener.classes()))))
                .anyMatch(type -> REFRESH_EVENTS.stream().anyMatch(type.getName()::endsWith));
    }

    private static boolean hasMethod(Object object, String name) {
        return methods(object)
                .anyMatch(method -> method.getName().equals(name)
                        && method.getParameterCount() == 0
                        && Modifier.isPublic(method.getModifiers()));
    }

    private static Stream<Method> methods(Object object) {
        try {
            return Stream.of(ReflectionUtils.getAllDeclaredMethods(object.getClass()));
        } catch (IllegalStateException e) {
            log.debug(
                    "a method of {} needs an absent library", object.getClass().getName(), e);
            return Stream.empty();
        }
    }
}
