package io.registry.spring.internal.config;

import io.registry.spring.internal.config.ImportedEntry.Source;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Puts property sources into the environments of an application and its child contexts, such as a load balancer's.
 * Spring gives a child the source objects that its parent has at that moment, and a change replaces those. All lists run
 * from the highest precedence to the lowest.
 *
 * <p><b>Threading</b>: any thread.
 */
@SuppressWarnings("ReferenceEquality") // property sources are equal by name
final class Environments {

    private final ConfigurableEnvironment parent;
    private final Set<ConfigurableEnvironment> children = Collections.newSetFromMap(new WeakHashMap<>());

    Environments(ConfigurableEnvironment parent) {
        this.parent = parent;
    }

    /** Gives a child the documents that have changed while it started, and from now on each change. */
    synchronized void adopt(ConfigurableEnvironment child) {
        MutablePropertySources live = child.getPropertySources();
        if (child != parent && live.stream().anyMatch(Source::isDocument)) {
            children.add(child);
            MutablePropertySources current = parent.getPropertySources();
            replace(
                    live,
                    live.stream()
                            .filter(source -> Source.isDocument(source) || has(current, source))
                            .toList(),
                    current.stream()
                            .filter(source -> Source.isDocument(source) || has(live, source))
                            .toList());
        }
    }

    /** Turns one list into the other, and touches no source that stays. */
    synchronized void install(List<PropertySource<?>> from, List<PropertySource<?>> to) {
        replace(parent.getPropertySources(), from, to);
        children.forEach(child -> passOn(child.getPropertySources(), from, to));
    }

    /** Leaves the child's own sources alone. */
    private static void passOn(MutablePropertySources live, List<PropertySource<?>> from, List<PropertySource<?>> to) {
        List<PropertySource<?>> inherited =
                from.stream().filter(source -> has(live, source)).toList();
        replace(
                live,
                inherited,
                to.stream()
                        .filter(source ->
                                from.contains(source) ? inherited.contains(source) : !live.contains(source.getName()))
                        .toList());
    }

    private static void replace(MutablePropertySources live, List<PropertySource<?>> from, List<PropertySource<?>> to) {
        List<String> previews = preview(live, to);
        PropertySource<?> below = null;
        for (int index = to.size() - 1; index >= 0; index--) {
            PropertySource<?> source = to.get(index);
            int at = live.precedenceOf(source);
            if (at >= 0 && (below == null || at < live.precedenceOf(below))) {
                if (!has(live, source)) {
                    live.replace(source.getName(), source);
                }
            } else if (below == null) {
                live.addLast(source);
            } else {
                live.addBefore(below.getName(), source);
            }
            below = source;
        }
        from.stream().filter(source -> !to.contains(source)).forEach(source -> live.remove(source.getName()));
        previews.forEach(live::remove);
    }

    /**
     * Sources change one at a time, so a key that moves to a later one would be missing for a moment. This first puts
     * each of several new documents above its place under another name, and returns these names.
     */
    private static List<String> preview(MutablePropertySources live, List<PropertySource<?>> to) {
        List<PropertySource<?>> documents = to.stream()
                .filter(source -> Source.isDocument(source) && !has(live, source))
                .toList();
        List<String> names = new ArrayList<>();
        for (PropertySource<?> document : documents.size() > 1 ? documents : List.<PropertySource<?>>of()) {
            CompositePropertySource preview = new CompositePropertySource("next " + document.getName());
            preview.addPropertySource(document);
            to.subList(to.indexOf(document), to.size()).stream()
                    .map(PropertySource::getName)
                    .filter(live::contains)
                    .findFirst()
                    .ifPresentOrElse(place -> live.addBefore(place, preview), () -> live.addLast(preview));
            names.add(preview.getName());
        }
        return names;
    }

    private static boolean has(MutablePropertySources live, PropertySource<?> source) {
        return live.get(source.getName()) == source;
    }
}
