package io.registry.spring.internal.refresh;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindMethod;

/**
 * The latest valid instances of the properties beans that are bound by their constructors. They are in one map, which a
 * change replaces, so that all handles change together.
 *
 * <p><b>Threading</b>: any thread reads and follows; one change at a time.
 */
public final class LiveValues {

    private static final String BEAN = "registryLiveValues";

    private record Followed(Object first, Runnable changed) {}

    /** Only the thread of the change sees these, so that it can build scoped beans from them. */
    private record Staged(Thread thread, Map<String, Object> instances) {}

    private final ConfigurableListableBeanFactory beans;
    private final Map<String, Followed> followed = new ConcurrentHashMap<>();
    /** The beans for whose last change there is no instance. */
    private final Set<String> behind = new HashSet<>();

    private volatile Map<String, Object> latest = Map.of();
    private volatile @Nullable Staged staged;

    private LiveValues(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Called before the beans are created. */
    public static LiveValues of(ConfigurableListableBeanFactory beans) {
        if (beans.getSingleton(BEAN) instanceof LiveValues known) {
            return known;
        }
        LiveValues values = new LiveValues(beans);
        beans.registerSingleton(BEAN, values);
        return values;
    }

    /** Whether a bean is bound by its constructor. */
    public static boolean isImmutable(ConfigurableListableBeanFactory beans, String name) {
        BeanDefinition definition = beans.getBeanDefinition(name);
        return definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
    }

    public static String handleName(String name) {
        return "registryLive." + name;
    }

    /** Returns the latest instance of a bean, and from now on runs {@code changed} after each change of it. */
    public Object follow(String name, Runnable changed) {
        Object first = beans.getBean(name);
        followed.put(name, new Followed(first, changed));
        return latest.getOrDefault(name, first);
    }

    /** Returns the instance of a bean that is followed. */
    public Object get(String name) {
        Staged trial = staged;
        Object instance =
                (trial != null && trial.thread == Thread.currentThread() ? trial.instances : latest).get(name);
        return instance != null ? instance : Objects.requireNonNull(followed.get(name)).first;
    }

    boolean hasHandle(String name) {
        return followed.containsKey(name);
    }

    /** Whether only a handle hands out a bean, so that nothing is left with the instance of the start. */
    public boolean reachesAllUsers(String name) {
        return hasHandle(name)
                && !behind.contains(name)
                && Stream.of(beans.getDependentBeans(name)).allMatch(handleName(name)::equals);
    }

    void stage(Map<String, Object> instances) {
        Map<String, Object> all = new HashMap<>(latest);
        all.putAll(instances);
        staged = new Staged(Thread.currentThread(), all);
    }

    void discard() {
        staged = null;
    }

    /** Hands out what is staged, and then tells the handles of the changed beans. */
    void publish(Set<String> changed, Set<String> renewed) {
        latest = Objects.requireNonNull(staged).instances;
        staged = null;
        behind.addAll(changed);
        behind.removeAll(renewed);
        renewed.stream().map(followed::get).filter(Objects::nonNull).forEach(each -> each.changed.run());
    }
}
