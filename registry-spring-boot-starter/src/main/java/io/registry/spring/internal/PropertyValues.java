package io.registry.spring.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ObjectUtils;

/**
 * The values that some property sources give, for finding out what a change affects.
 *
 * <p><b>Threading</b>: one thread adds sources; any may read afterwards.
 */
public final class PropertyValues {

    private static final String UNREADABLE = "\0unreadable";

    /**
     * A value.
     *
     * @param source its source if it is the element of a list, since Spring takes a list from one source as a whole
     */
    private record Value(String text, String source) {}

    /**
     * What differs between two states.
     *
     * @param keys the properties with another value, as they are spelled
     * @param names the same for comparing, and the maps whose keys have another order
     */
    public record Changes(Set<String> keys, Set<ConfigurationPropertyName> names) {

        public boolean isEmpty() {
            return names.isEmpty();
        }

        /** Returns what differs in either. */
        public Changes and(Changes other) {
            return new Changes(
                    Stream.concat(keys.stream(), other.keys.stream()).collect(Collectors.toSet()),
                    Stream.concat(names.stream(), other.names.stream()).collect(Collectors.toSet()));
        }

        /** Whether a property, or what is bound below it, may have another value. */
        public boolean affect(ConfigurationPropertyName name) {
            return names.stream().anyMatch(changed -> name.equals(changed) || name.isAncestorOf(changed));
        }

        /** Returns the names of those keys, or prefixes, that are affected. */
        public Set<ConfigurationPropertyName> among(Collection<String> read) {
            return read.stream()
                    .map(PropertyValues::name)
                    .filter(name -> !name.isEmpty() && affect(name))
                    .collect(Collectors.toCollection(HashSet::new));
        }
    }

    private final Map<String, Value> values = new LinkedHashMap<>();
    private final Map<ConfigurationPropertyName, String> byName = new LinkedHashMap<>();

    private PropertyValues() {}

    /** Reads sources, from the highest precedence to the lowest. */
    public static PropertyValues of(Iterable<PropertySource<?>> sources) {
        PropertyValues all = new PropertyValues();
        sources.forEach(all::add);
        return all;
    }

    public static ConfigurationPropertyName name(String key) {
        return ConfigurationPropertyName.adapt(key, '.');
    }

    /** Adds a source below the others. */
    public void add(PropertySource<?> source) {
        if (source instanceof CompositePropertySource composite) {
            composite.getPropertySources().forEach(this::add);
        } else if (source instanceof EnumerablePropertySource<?> listed) {
            for (String spelled : listed.getPropertyNames()) {
                String text = read(source, spelled);
                String key = source instanceof SystemEnvironmentPropertySource
                                && !spelled.contains(".")
                                && spelled.equals(spelled.toUpperCase(Locale.ROOT))
                        ? spelled.toLowerCase(Locale.ROOT).replace('_', '.')
                        : spelled;
                values.putIfAbsent(key, new Value(text, key.contains("[0]") ? source.getName() : ""));
                byName.putIfAbsent(name(key), text);
            }
        }
    }

    private static String read(PropertySource<?> source, String key) {
        try {
            Object value = source.getProperty(key);
            return value instanceof Object[] ? ObjectUtils.nullSafeToString(value) : String.valueOf(value);
        } catch (RuntimeException e) {
            // An application runs with a value that cannot be decrypted as long as it is overridden or unused.
            return UNREADABLE;
        }
    }

    /** Whether the source that decides a key throws when it is asked for it. */
    public boolean isUnreadable(String key) {
        return UNREADABLE.equals(byName.get(name(key)));
    }

    public boolean anyStartsWith(String prefix) {
        return values.values().stream().anyMatch(value -> value.text.startsWith(prefix));
    }

    /** Returns a resolver that leaves those such as <code>${random.int}</code>, which would differ each time. */
    public Placeholders placeholders() {
        return new Placeholders(key -> {
            // Spring Boot takes a name in canonical form from the first source that has it in any spelling.
            Value exact = ConfigurationPropertyName.isValid(key) ? null : values.get(key);
            return exact != null ? exact.text : byName.get(name(key));
        });
    }

    /** Throws {@link Placeholders.LimitException} if Spring must not be given these values. */
    public void checkPlaceholders() {
        var unused = resolved();
    }

    private Map<String, Value> resolved() {
        Placeholders placeholders = placeholders();
        Map<String, Value> resolved = new HashMap<>();
        values.forEach(
                (key, value) -> resolved.put(key, new Value(placeholders.resolve(key, value.text), value.source)));
        return resolved;
    }

    public Changes since(PropertyValues before) {
        Map<String, Value> oldValues = before.resolved();
        Map<String, Value> newValues = resolved();
        Set<String> keys = new TreeSet<>();
        Stream.concat(before.values.keySet().stream(), values.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(oldValues.get(key), newValues.get(key)))
                .forEach(keys::add);
        Set<ConfigurationPropertyName> names = new HashSet<>();
        keys.forEach(key -> names.add(name(key)));
        Map<ConfigurationPropertyName, Set<ConfigurationPropertyName>> earlier = before.children();
        children().forEach((parent, now) -> {
            Set<ConfigurationPropertyName> then = earlier.getOrDefault(parent, Set.of());
            if (!common(now, then).equals(common(then, now))) {
                names.add(parent);
            }
        });
        return new Changes(keys, names);
    }

    private static List<ConfigurationPropertyName> common(
            Set<ConfigurationPropertyName> ordered, Set<ConfigurationPropertyName> other) {
        List<ConfigurationPropertyName> common = new ArrayList<>(ordered);
        common.retainAll(other);
        return common;
    }

    /** Returns the children of each name in the order in which a map would get them. */
    private Map<ConfigurationPropertyName, Set<ConfigurationPropertyName>> children() {
        Map<ConfigurationPropertyName, Set<ConfigurationPropertyName>> children = new HashMap<>();
        for (ConfigurationPropertyName name : byName.keySet()) {
            for (int size = 1; size < name.getNumberOfElements(); size++) {
                children.computeIfAbsent(name.chop(size), parent -> new LinkedHashSet<>())
                        .add(name.chop(size + 1));
            }
        }
        return children;
    }
}
