package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.PropertyValues.Changes;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Copies the changed properties from one bean to another, through the accessors that Spring Boot binds with. A property
 * with a setter gets its whole value in one call. What has only a getter is edited in place, and never cleared.
 */
final class PropertyCopy {

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:}$]+)");

    private final Changes changes;
    private final List<Runnable> steps = new ArrayList<>();
    private final Set<ConfigurationPropertyName> properties = new HashSet<>();
    private final Set<ConfigurationPropertyName> unreadable = new HashSet<>();

    /** Plans the copy, and changes nothing. */
    PropertyCopy(Changes changes, Object from, Object to, ConfigurationPropertyName name) {
        this.changes = changes;
        ReflectionUtils.doWithFields(to.getClass(), field -> {
            List<ConfigurationPropertyName> changed =
                    keysOf(field).filter(changes::affect).toList();
            if (!changed.isEmpty()) {
                Object value = field.get(from);
                properties.addAll(changed);
                steps.add(() -> ReflectionUtils.setField(field, to, value));
            }
        });
        plan(from, to, name);
    }

    /** Returns the keys of a bean's {@code @Value} fields. Spring Cloud's rebinding injects them again too. */
    static Set<ConfigurationPropertyName> injectedKeys(Object bean) {
        Set<ConfigurationPropertyName> keys = new HashSet<>();
        ReflectionUtils.doWithFields(bean.getClass(), field -> keysOf(field).forEach(keys::add));
        return keys;
    }

    private static Stream<ConfigurationPropertyName> keysOf(Field field) {
        return field.isAnnotationPresent(Value.class) && field.trySetAccessible() ? keysIn(field) : Stream.empty();
    }

    /** Returns the keys that the {@code @Value} of a field, method or parameter names. */
    static Stream<ConfigurationPropertyName> keysIn(AnnotatedElement element) {
        return Stream.ofNullable(element.getAnnotation(Value.class))
                .flatMap(value -> PLACEHOLDER.matcher(value.value()).results())
                .map(key -> PropertyValues.name(key.group(1)));
    }

    /** Returns the changed properties. A key below the prefix need not belong to any. */
    Set<ConfigurationPropertyName> properties() {
        return properties;
    }

    /** Returns those that are not copied, since no getter, and no field of their name, gives their value. */
    Set<ConfigurationPropertyName> unreadable() {
        return unreadable;
    }

    /** A setter may compare its value with another, as a minimum with a maximum, so failed ones run again after the rest. */
    void run() {
        List<Runnable> due = steps;
        while (!due.isEmpty()) {
            List<Runnable> failed = new ArrayList<>();
            for (Runnable step : due) {
                try {
                    step.run();
                } catch (RuntimeException e) {
                    failed.add(step);
                    if (failed.size() == due.size()) {
                        throw e;
                    }
                }
            }
            due = failed;
        }
    }

    @SuppressWarnings("unchecked") // both sides are the same property of the same class
    private void plan(Object from, Object to, ConfigurationPropertyName name) {
        if (from == to) {
            return;
        }
        if (to instanceof Map<?, ?> || to instanceof Collection<?>) {
            properties.add(name);
        }
        if (to instanceof Map<?, ?> && from instanceof Map<?, ?> entries) {
            Map<Object, Object> map = (Map<Object, Object>) to;
            steps.add(() -> {
                map.putAll(entries);
                map.keySet().retainAll(entries.keySet());
            });
        } else if (to instanceof List<?> && from instanceof List<?> elements) {
            steps.add(() -> overwrite((List<Object>) to, elements));
        } else if (to instanceof Collection<?> && from instanceof Collection<?> elements) {
            Collection<Object> collection = (Collection<Object>) to;
            steps.add(() -> {
                elements.stream().filter(each -> !collection.contains(each)).forEach(collection::add);
                collection.retainAll(elements);
            });
        } else {
            int depth = name.getNumberOfElements();
            changes.names().stream()
                    .filter(name::isAncestorOf)
                    .map(changed -> changed.chop(depth + 1))
                    .distinct()
                    .sorted()
                    .forEach(property -> planProperty(from, to, property));
        }
    }

    private static void overwrite(List<Object> list, List<?> elements) {
        for (int index = 0; index < elements.size(); index++) {
            if (index < list.size()) {
                list.set(index, elements.get(index));
            } else {
                list.add(elements.get(index));
            }
        }
        list.subList(elements.size(), list.size()).clear();
    }

    private void planProperty(Object from, Object to, ConfigurationPropertyName name) {
        String property = name.getLastElement(Form.UNIFORM);
        Class<?> type = to.getClass();
        Optional<Method> getter = Stream.concat(methods(type, "get" + property, 0), methods(type, "is" + property, 0))
                .findFirst();
        List<Method> setters = methods(type, "set" + property, 1).toList();
        if (setters.isEmpty()) {
            Object source = getter.map(method -> call(method, from)).orElse(null);
            Object target = getter.map(method -> call(method, to)).orElse(null);
            if (source != null && target != null) {
                plan(source, target, name);
            }
            return;
        }
        Optional<Field> field = getter.isPresent() ? Optional.empty() : field(type, property);
        Optional<Class<?>> held = getter.<Class<?>>map(Method::getReturnType).or(() -> field.map(Field::getType));
        Function<Object, Optional<Object>> read = bean -> getter.map(method -> call(method, bean))
                .or(() -> field.map(found -> ReflectionUtils.getField(found, bean)));
        properties.add(name);
        Object value;
        try {
            value = read.apply(from).orElse(null);
        } catch (RuntimeException unbound) {
            // The getter of Kotlin's "lateinit" throws while the property has no value.
            unreadable.add(name);
            return;
        }
        held.flatMap(valueType -> setters.stream()
                        .filter(setter -> ClassUtils.isAssignable(setter.getParameterTypes()[0], valueType))
                        .findFirst())
                .ifPresentOrElse(setter -> steps.add(() -> set(setter, to, value, read)), () -> unreadable.add(name));
    }

    private static void set(
            Method setter, Object bean, @Nullable Object value, Function<Object, Optional<Object>> read) {
        try {
            call(setter, bean, value);
        } catch (RuntimeException e) {
            // A bean that refuses all changes once it runs also refuses the value that it has.
            if (!Objects.equals(read.apply(bean).orElse(null), value)) {
                throw e;
            }
        }
    }

    private static Stream<Method> methods(Class<?> type, String name, int parameters) {
        return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
                .filter(method -> method.getParameterCount() == parameters && isNamed(method.getName(), name))
                .filter(method ->
                        (method.getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC)) == 0);
    }

    private static Optional<Field> field(Class<?> type, String name) {
        return BeanTraits.fields(type).stream()
                .filter(field -> isNamed(field.getName(), name) && field.trySetAccessible())
                .findFirst();
    }

    private static boolean isNamed(String member, String name) {
        return member.replace("_", "").equalsIgnoreCase(name);
    }

    private static @Nullable Object call(Method method, Object target, @Nullable Object... arguments) {
        ReflectionUtils.makeAccessible(method);
        return ReflectionUtils.invokeMethod(method, target, arguments);
    }
}
