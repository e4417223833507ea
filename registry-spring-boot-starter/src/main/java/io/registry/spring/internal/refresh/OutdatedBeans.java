package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.PropertyValues.Changes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * The beans that wait for a restart. A bean leaves the list when its keys are back at the values that it runs with.
 *
 * <p>The list can also name a bean that has followed, such as a gateway's {@code globalCorsProperties}.
 *
 * <p><b>Threading</b>: one change at a time.
 */
public final class OutdatedBeans {

    private static final Logger log = LoggerFactory.getLogger(OutdatedBeans.class);

    private record Use(String bean, ConfigurationPropertyName key) {}

    /** The state from which each bean has its value of a key. */
    private final Map<Use, PropertyValues> baselines = new HashMap<>();

    private final Set<Use> added = new HashSet<>();
    private final Set<String> permanent = new HashSet<>();

    private final LiveValues handles;

    public OutdatedBeans(LiveValues handles) {
        this.handles = handles;
    }

    /** Notes that a bean has not followed these keys, or prefixes, in the current change. */
    public void add(String bean, Set<ConfigurationPropertyName> keys) {
        keys.forEach(key -> added.add(new Use(bean, key)));
    }

    /** Notes a bean whose state is that of no text, until it is removed. */
    void addPermanently(String bean) {
        permanent.add(bean);
    }

    void removeIf(Predicate<String> current) {
        baselines.keySet().removeIf(use -> current.test(use.bean));
        permanent.removeIf(current);
    }

    /** Ends a change that was applied. */
    public void commit(PropertyValues before, PropertyValues after) {
        List<String> known = names();
        added.forEach(use -> baselines.putIfAbsent(use, before));
        added.clear();
        Map<PropertyValues, Changes> since = new HashMap<>();
        baselines
                .entrySet()
                .removeIf(each ->
                        !since.computeIfAbsent(each.getValue(), after::since).affect(each.getKey().key));
        if (!known.containsAll(names())) {
            log.warn("these beans get their changed properties only with a restart: {}", names());
        }
    }

    public List<String> names() {
        return Stream.concat(permanent.stream(), baselines.keySet().stream().map(Use::bean))
                .filter(name -> !handles.reachesAllUsers(name))
                .map(BeanTraits::publicName)
                .distinct()
                .sorted()
                .toList();
    }
}
