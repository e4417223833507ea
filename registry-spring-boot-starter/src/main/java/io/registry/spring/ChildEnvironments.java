package io.registry.spring;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Passes changes on to child contexts, such as a load balancer's. Spring gives a child the source objects that its
 * parent has at that moment, and a change replaces those.
 *
 * <p><b>Threading</b>: any thread.
 */
@SuppressWarnings("ReferenceEquality") // property sources are equal by name
final class ChildEnvironments {

    private final Set<ConfigurableEnvironment> children = Collections.newSetFromMap(new WeakHashMap<>());

    synchronized void add(ConfigurableEnvironment child) {
        children.add(child);
    }

    /** Repeats the parent's change for the sources that a child has from it. Lists begin with the highest precedence. */
    synchronized void install(List<PropertySource<?>> from, List<PropertySource<?>> to) {
        for (ConfigurableEnvironment child : children) {
            MutablePropertySources live = child.getPropertySources();
            if (from.stream().anyMatch(source -> source instanceof ImportedEntry.Source && has(live, source))) {
                install(live, from, to);
            }
        }
    }

    private static void install(MutablePropertySources live, List<PropertySource<?>> from, List<PropertySource<?>> to) {
        String below = null;
        for (int index = to.size() - 1; index >= 0; index--) {
            PropertySource<?> source = to.get(index);
            int earlier = from.indexOf(source);
            if (earlier >= 0 ? !has(live, from.get(earlier)) : live.contains(source.getName())) {
                continue;
            }
            if (earlier >= 0) {
                live.replace(source.getName(), source);
            } else if (below == null) {
                live.addLast(source);
            } else {
                live.addBefore(below, source);
            }
            below = source.getName();
        }
        from.stream()
                .filter(source -> !to.contains(source) && has(live, source))
                .forEach(source -> live.remove(source.getName()));
    }

    private static boolean has(MutablePropertySources live, PropertySource<?> source) {
        return live.get(source.getName()) == source;
    }
}
