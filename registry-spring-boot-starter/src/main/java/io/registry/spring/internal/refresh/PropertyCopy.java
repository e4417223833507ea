package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.PropertyValues.Changes;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    private boolean complete = true;

    /** Plans the copy, and changes nothing. */
    PropertyCopy(Changes changes, Object from, Object to, ConfigurationPropertyName name) {
        this.changes = changes;
        for (Field field : injectedFields(to, changes)) {
            Object value = ReflectionUtils.getField(field, from);
            steps.add(() -> ReflectionUtils.setField(field, to, value));
        }
        plan(from, to, name);
    }

    /** Returns the fields whose {@code @Value} names a changed key. Spring Cloud's rebinding injects them again too. */
    static List<Field> injectedFields(Object bean, Changes changes) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(bean.getClass(), fields::add, field -> {
            Value value = field.getAnnotation(Value.class);
            return value != null
                    && PLACEHOLDER
                            .matcher(value.value())
                            .results()
                            .anyMatch(key -> changes.affect(PropertyValues.name(key.group(1))))
                    && field.trySetAccessible();
        });
        return fields;
    }

    /** Whether no changed key belongs to a property. */
    boolean isEmpty() {
        return complete && steps.isEmpty();
    }

    /** False if a changed property has a setter, but neither a getter nor a field of its name. */
    boolean isComplete() {
        return complete;
    }

    void run() {
        steps.forEach(Runnable::run);
    }

    @SuppressWarnings("unchecked") // both sides are the same property of the same class
    private void plan(Object from, Object to, ConfigurationPropertyName name) {
        if (from == to) {
            return;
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
        Object value = getter.map(method -> call(method, from))
                .or(() -> field.map(found -> ReflectionUtils.getField(found, from)))
                .orElse(null);
        held.flatMap(valueType -> setters.stream()
                        .filter(setter -> ClassUtils.isAssignable(setter.getParameterTypes()[0], valueType))
                        .findFirst())
                .ifPresentOrElse(setter -> steps.add(() -> call(setter, to, value)), () -> complete = false);
    }

    private static Stream<Method> methods(Class<?> type, String name, int parameters) {
        return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
                .filter(method -> method.getParameterCount() == parameters && isNamed(method.getName(), name))
                .filter(method ->
                        (method.getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC)) == 0);
    }

    private static Optional<Field> field(Class<?> type, String name) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(type, fields::add, field -> isNamed(field.getName(), name));
        return fields.stream().filter(Field::trySetAccessible).findFirst();
    }

    private static boolean isNamed(String member, String name) {
        return member.replace("_", "").equalsIgnoreCase(name);
    }

    private static @Nullable Object call(Method method, Object target, @Nullable Object... arguments) {
        ReflectionUtils.makeAccessible(method);
        return ReflectionUtils.invokeMethod(method, target, arguments);
    }
}
