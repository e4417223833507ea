package io.registry.spring.internal.refresh;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.Lifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.ReflectionUtils;

/** What the class of a bean shows about how it takes a change. It calls no method of the bean. */
final class BeanTraits {

    private static final Logger log = LoggerFactory.getLogger(BeanTraits.class);

    private static final List<Class<?>> RUNNING = List.of(Lifecycle.class, Executor.class, Thread.class, Timer.class);
    /** By name, since Spring Cloud may be absent. */
    private static final Set<String> REFRESH_EVENTS = Set.of("EnvironmentChangeEvent", "RefreshScopeRefreshedEvent");
    /** Cached, since each object that a bean holds is examined. */
    private static final Map<Class<?>, Optional<Method>> CLOSERS = new ConcurrentReferenceHashMap<>();

    private BeanTraits() {}

    /** Returns the name by which the application knows a bean. */
    static String publicName(String name) {
        return ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
    }

    static Object target(Object bean) {
        return Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean), bean);
    }

    static @Nullable Method factoryMethod(String name, ConfigurableListableBeanFactory beans) {
        return beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
    }

    /** Returns a failure that names the bean. */
    static BeanCreationException blame(String name, Throwable failure) {
        return failure instanceof BeanCreationException named && name.equals(named.getBeanName())
                ? named
                : new BeanCreationException(name, "cannot take its new values", failure);
    }

    static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }

    /** Returns a class and its superclasses. */
    static Stream<Class<?>> classes(Class<?> type) {
        return Stream.iterate(type, Objects::nonNull, Class::getSuperclass);
    }

    static List<Field> fields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(ClassUtils.getUserClass(type), fields::add);
        return fields;
    }

    /** Returns nothing if the field is null or cannot be read. */
    static Stream<Object> valueOf(Field field, Object bean) {
        return Stream.ofNullable(field.trySetAccessible() ? ReflectionUtils.getField(field, bean) : null);
    }

    /** Returns the beans that one is related to, also through others. */
    static Set<String> related(String name, Function<String, String[]> relation) {
        Set<String> found = new HashSet<>();
        Deque<String> due = new ArrayDeque<>(List.of(name));
        while (!due.isEmpty()) {
            Stream.of(relation.apply(due.remove())).filter(found::add).forEach(due::add);
        }
        return found;
    }

    /** Whether an object runs or has to be closed, as pools, executors and most clients do. */
    static boolean isResource(Object object) {
        return runs(object) || closer(object).isPresent();
    }

    /** Whether an object works by itself, as a thread, an executor or a server does. */
    static boolean runs(Object object) {
        return RUNNING.stream().anyMatch(type -> type.isInstance(object));
    }

    /** Returns the method that Spring would infer for destroying an object. */
    static Optional<Method> closer(Object object) {
        return CLOSERS.computeIfAbsent(
                object.getClass(), type -> method(object, "close").or(() -> method(object, "shutdown")));
    }

    /** Whether a getter hands out objects that have to be closed, as that of a pool does. */
    static boolean lends(Object object, String getter) {
        return method(object, getter)
                .filter(method -> AutoCloseable.class.isAssignableFrom(method.getReturnType()))
                .isPresent();
    }

    static boolean hasDestroyCallback(Object bean) {
        return bean instanceof DisposableBean
                || destroyCallbacks(bean).findAny().isPresent();
    }

    static Stream<Method> destroyCallbacks(Object bean) {
        return Stream.concat(
                bean instanceof DisposableBean ? method(bean, "destroy").stream() : Stream.empty(),
                annotated(bean, "PreDestroy"));
    }

    static Stream<Method> initCallbacks(Object bean) {
        return Stream.concat(
                bean instanceof InitializingBean ? method(bean, "afterPropertiesSet").stream() : Stream.empty(),
                annotated(bean, "PostConstruct"));
    }

    private static Stream<Method> annotated(Object bean, String annotation) {
        return methods(bean)
                .filter(method -> Stream.of(method.getAnnotations())
                        .anyMatch(each -> each.annotationType().getSimpleName().equals(annotation)));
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

    private static Optional<Method> method(Object object, String name) {
        return methods(object)
                .filter(method -> method.getName().equals(name)
                        && method.getParameterCount() == 0
                        && Modifier.isPublic(method.getModifiers()))
                .findFirst();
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
