package io.registry.spring.internal.refresh;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ReflectionUtils;

/** Finds what a bean holds in its fields, apart from other beans. All sets compare by identity. */
final class References {

    private static final Logger log = LoggerFactory.getLogger(References.class);

    /** They belong to the whole application, and lead to most of it. */
    private static final List<Class<?>> COMMON = List.of(
            BeanFactory.class,
            Environment.class,
            ClassLoader.class,
            Logger.class,
            org.apache.commons.logging.Log.class);

    /** How many references lie between a bean and one that it uses. Further away, that one is some library's. */
    private static final int USE_DEPTH = 3;

    /** These bound the search in a bean that caches much data. The nearest objects come first. */
    private static final int OBJECTS_MAX = 100_000;

    private static final int ELEMENTS_MAX = 1_000;

    private final ConfigurableListableBeanFactory beans;
    private final Set<Object> singletons = identitySet();

    References(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        Stream.of(beans.getSingletonNames()).map(beans::getSingleton).forEach(singletons::add);
    }

    static boolean refersTo(Object bean, Object other) {
        return reachable(bean, USE_DEPTH, each -> true).contains(other);
    }

    boolean isOrHasResource(Object bean) {
        return BeanTraits.isResource(BeanTraits.target(bean))
                || !resourcesOf(bean).isEmpty();
    }

    /** Returns the resources of a bean, without those inside them or behind a proxy, which are a library's. */
    Set<Object> resourcesOf(Object bean) {
        Set<Object> held = reachable(
                bean,
                Integer.MAX_VALUE,
                each -> !singletons.contains(each)
                        && !BeanTraits.isResource(each)
                        && !Proxy.isProxyClass(each.getClass()));
        held.removeIf(
                each -> each == BeanTraits.target(bean) || singletons.contains(each) || !BeanTraits.isResource(each));
        return held;
    }

    /** Returns the singletons that were injected into a bean. */
    Stream<Object> usedBy(String name) {
        return Stream.of(beans.getDependenciesForBean(name))
                .flatMap(each -> Stream.ofNullable(beans.getSingleton(each)));
    }

    /** Returns all that is held by a bean, by those that it uses and by those that use it, also through others. */
    Set<Object> heldAround(String name, ChildContexts children) {
        Set<Object> held = identitySet();
        Stream.concat(
                        Stream.concat(Stream.of(name), Stream.of(beans.getDependenciesForBean(name)))
                                .map(beans::getSingleton),
                        children.factoriesSeeing(name, beans)
                                .flatMap(factory -> usersOf(name, factory, new HashSet<>()).stream()
                                        .map(factory::getSingleton)))
                .filter(Objects::nonNull)
                .forEach(bean -> held.addAll(reachable(bean, Integer.MAX_VALUE, each -> !singletons.contains(each))));
        return held;
    }

    private static Set<String> usersOf(String name, ConfigurableListableBeanFactory factory, Set<String> found) {
        for (String user : factory.getDependentBeans(name)) {
            if (found.add(user)) {
                usersOf(user, factory, found);
            }
        }
        return found;
    }

    /** Returns an action that gives the fields of a bean the values that they have now. */
    static Runnable snapshot(Object bean) {
        Map<Field, @Nullable Object> values = new HashMap<>();
        ReflectionUtils.doWithFields(
                bean.getClass(),
                field -> values.put(field, field.get(bean)),
                field -> ReflectionUtils.COPYABLE_FIELDS.matches(field) && field.trySetAccessible());
        return () -> values.forEach((field, value) -> ReflectionUtils.setField(field, bean, value));
    }

    /** Only the bean's own static fields count, since those of libraries hold what all their users share. */
    private static Set<Object> reachable(Object bean, int depth, Predicate<Object> entered) {
        Object root = BeanTraits.target(bean);
        Set<Object> found = identitySet();
        found.add(root);
        List<Object> level = List.of(root);
        for (int step = 0; step < depth && !level.isEmpty(); step++) {
            List<Object> next = new ArrayList<>();
            for (Object from : level) {
                if (found.size() < OBJECTS_MAX && (from == root || entered.test(from))) {
                    references(from, from == root).filter(found::add).forEach(next::add);
                }
            }
            level = next;
        }
        return found;
    }

    private static Stream<Object> references(Object from, boolean withStatic) {
        List<Object> values = new ArrayList<>();
        boolean ofJdk = from.getClass().getClassLoader() == null;
        try {
            if (from instanceof AtomicReference<?> reference) {
                Optional.ofNullable(reference.get()).ifPresent(values::add);
            } else if (from instanceof Optional<?> optional) {
                optional.ifPresent(values::add);
            } else if (Proxy.isProxyClass(from.getClass())) {
                values.add(Proxy.getInvocationHandler(from));
            } else if (from instanceof Object[] array) {
                Arrays.stream(array).limit(ELEMENTS_MAX).forEach(values::add);
            } else if (ofJdk && from instanceof Map<?, ?> map) {
                map.values().stream().limit(ELEMENTS_MAX).forEach(values::add);
            } else if (ofJdk && from instanceof Collection<?> collection) {
                collection.stream().limit(ELEMENTS_MAX).forEach(values::add);
            } else {
                ReflectionUtils.doWithFields(
                        from.getClass(),
                        field -> values.add(field.get(from)),
                        field -> (withStatic || !Modifier.isStatic(field.getModifiers()))
                                && !field.getType().isPrimitive()
                                && field.trySetAccessible());
            }
        } catch (RuntimeException e) {
            // A collection is being edited, or the type of a field belongs to an absent library.
            log.debug("cannot look into a {}", from.getClass().getName(), e);
        }
        return values.stream()
                .filter(each -> each != null
                        && each != ForkJoinPool.commonPool()
                        && COMMON.stream().noneMatch(type -> type.isInstance(each)));
    }

    private static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }
}
