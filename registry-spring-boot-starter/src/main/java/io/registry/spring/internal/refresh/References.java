package io.registry.spring.internal.refresh;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/** Finds the resources that one bean holds, and those that its users hold. All sets compare by identity. */
final class References {

    private static final Logger log = LoggerFactory.getLogger(References.class);

    /** What lies inside a logger or a {@code RestClient} is the library's. */
    private static final Pattern LIBRARIES =
            Pattern.compile("(org.springframework|org.slf4j|ch.qos.logback|org.apache(.commons)?.logging)\\..*");

    /** These bound the search in a bean that caches much data. The nearest objects come first. */
    private static final int OBJECTS_MAX = 100_000;

    private static final int ELEMENTS_MAX = 1_000;

    private final Set<Object> singletons = identitySet();
    /** The singletons that use the bean, also through others. */
    private final Set<Object> users = identitySet();

    private final SingletonSupplier<Set<Object>> heldByUsers = SingletonSupplier.of(
            () -> reachable(users.stream(), each -> users.contains(each) || !singletons.contains(each)));

    References(ConfigurableListableBeanFactory beans, String name) {
        for (String each : beans.getSingletonNames()) {
            Stream.ofNullable(beans.getSingleton(each)).map(BeanTraits::target).forEach(singletons::add);
        }
        for (String each : BeanTraits.related(name, beans::getDependentBeans)) {
            Stream.ofNullable(beans.getSingleton(each)).map(BeanTraits::target).forEach(users::add);
        }
    }

    boolean isLent(Object resource) {
        return heldByUsers.obtain().contains(resource);
    }

    Set<Object> resourcesOf(Object bean) {
        Set<Object> resources = identitySet();
        BeanTraits.fields(bean.getClass()).forEach(field -> resources.addAll(resourcesIn(field, bean)));
        return resources;
    }

    /** Returns the resources in a field, also in collections and helper objects, but no bean that was injected. */
    Set<Object> resourcesIn(Field field, Object bean) {
        Predicate<Object> own = each -> each != bean && (users.contains(each) || !singletons.contains(each));
        Set<Object> held = reachable(
                BeanTraits.valueOf(field, bean),
                each -> own.test(each)
                        && !BeanTraits.isResource(each)
                        && !Proxy.isProxyClass(each.getClass())
                        && !LIBRARIES.matcher(each.getClass().getName()).matches());
        held.removeIf(each -> !own.test(each) || !BeanTraits.isResource(each));
        return held;
    }

    private static Set<Object> reachable(Stream<Object> roots, Predicate<Object> entered) {
        Set<Object> found = identitySet();
        List<Object> due = new ArrayList<>(roots.toList());
        for (int next = 0; next < due.size() && found.size() < OBJECTS_MAX; next++) {
            Object each = due.get(next) == null ? null : BeanTraits.target(due.get(next));
            // These belong to the whole application, and lead to most of it.
            boolean common =
                    each instanceof BeanFactory || each instanceof ClassLoader || each == ForkJoinPool.commonPool();
            if (each != null && !common && found.add(each) && entered.test(each)) {
                addReferences(each, due);
            }
        }
        return found;
    }

    private static void addReferences(Object from, List<Object> values) {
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
                        field -> !Modifier.isStatic(field.getModifiers())
                                && !field.getType().isPrimitive()
                                && field.trySetAccessible());
            }
        } catch (RuntimeException e) {
            // A collection is being edited, or the type of a field belongs to an absent library.
            log.debug("cannot look into a {}", from.getClass().getName(), e);
        }
    }

    private static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }
}
