package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.PropertyValues.Changes;
import io.registry.spring.internal.RefreshFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Updates singleton {@code @ConfigurationProperties} beans without resetting them. A twin is created and bound as at a
 * start, which also validates it, and the bean then gets the twin's values of the changed properties. Needs
 * spring-cloud-context.
 *
 * <p>A twin that is {@code AutoCloseable} is then closed, unless the bean has {@code destroyMethod = ""} or that could
 * close something shared.
 *
 * <p>Binding the twin also sets static fields, even to values that are later rejected.
 *
 * <p><b>Threading</b>: one change at a time.
 */
final class PropertiesBeans {

    private static final Logger log = LoggerFactory.getLogger(PropertiesBeans.class);

    /** A gateway rebuilds its routes after each change. */
    private static final String ROUTES = "org.springframework.cloud.gateway.config.GatewayProperties";

    private record Bean(String name, Object instance, ConfigurationPropertyName prefix, boolean fixed) {

        Set<ConfigurationPropertyName> keys() {
            Set<ConfigurationPropertyName> keys = PropertyCopy.injectedKeys(instance);
            keys.add(prefix);
            return keys;
        }
    }

    /**
     * What a bean has missed since it first failed with its old values too.
     *
     * @param twin has the values that the bean has kept, which the environment no longer has
     */
    private record Backlog(Changes missed, @Nullable Object twin) {}

    private final ConfigurableApplicationContext context;
    private final OutdatedBeans outdated;
    private final Map<String, Backlog> backlogs = new HashMap<>();

    PropertiesBeans(ConfigurableApplicationContext context, OutdatedBeans outdated) {
        this.context = context;
        this.outdated = outdated;
    }

    /** Drops the backlogs of the beans whose keys are back at the values that they have. */
    void forgetCurrent() {
        backlogs.keySet().retainAll(outdated.names());
    }

    /** The updates of one change. Its failures are {@link BeanCreationException}s, which name the bean. */
    final class Stage {

        private final Changes changes;
        private final List<Bean> bound = new ArrayList<>();
        private final List<Bean> waiting = new ArrayList<>();
        private final Map<String, Update> updates = new LinkedHashMap<>();

        /** It does not touch the beans named in {@code skipped}, and gives those in {@code retried} their backlog. */
        Stage(Changes changes, Set<String> skipped, Set<String> retried) {
            this.changes = changes;
            for (Bean bean : affected(changes, retried)) {
                backlogs.computeIfPresent(bean.name, (name, old) -> new Backlog(old.missed.and(changes), old.twin));
                (bean.fixed || skipped.contains(bean.name) ? waiting : bound).add(bean);
            }
        }

        private Backlog backlog(Bean bean) {
            return backlogs.getOrDefault(bean.name, new Backlog(changes, null));
        }

        /** Binds a twin of each bean, and changes nothing. Throws if one cannot take its values. */
        void prepare() {
            bound.forEach(bean -> blaming(bean, () -> prepare(bean)));
        }

        private void prepare(Bean bean) {
            Update update = new Update(bean, backlog(bean).missed, null);
            if (update.copy.properties().isEmpty()) {
                return;
            }
            // The init method of a definition is no callback that runs again.
            boolean initMethod =
                    context.getBeanFactory().getMergedBeanDefinition(bean.name).getInitMethodName() != null;
            if (!BeanTraits.hasDestroyCallback(bean.instance)) {
                updates.put(bean.name, update);
                // Nothing shows whether a setter reaches what is already running, or what that method has built.
                if (initMethod || BeanTraits.isResource(bean.instance)) {
                    waiting.add(bean);
                }
            } else if (!initMethod && Callbacks.mayRun(bean.instance, update.twin, references(bean))) {
                updates.put(bean.name, update);
            } else {
                waiting.add(bean);
            }
        }

        /** Returns the changed properties of each bean that gets new values. */
        Map<String, Set<ConfigurationPropertyName>> updated() {
            Map<String, Set<ConfigurationPropertyName>> updated = new HashMap<>();
            updates.forEach((name, update) -> updated.put(name, update.copy.properties()));
            return updated;
        }

        void apply() {
            updates.values().forEach(update -> blaming(update.bean, update::apply));
        }

        /** Whether callers may have seen a new value. */
        boolean hasBegun() {
            return updates.values().stream().anyMatch(update -> update.begun);
        }

        /** Whether the setter of a running bean has refused a value that its twin took. */
        boolean isSealed(String name) {
            Update update = updates.get(name);
            return update != null && update.begun && !update.copied;
        }

        /**
         * Called when the environment has its old values again. All twins are bound once more, since setters may write to
         * static fields or shared objects.
         *
         * @return the beans that fail whatever the text is: with the old values too, or with values that their twin took
         */
        Set<String> rollBack() {
            Set<String> unable = new HashSet<>();
            for (Bean bean : bound) {
                Update update = updates.get(bean.name);
                boolean touched = update != null && update.begun;
                boolean fails = isSealed(bean.name);
                Backlog backlog = backlog(bean);
                Update undo = null;
                try {
                    undo = new Update(bean, backlog.missed, backlog.twin);
                    if (touched) {
                        undo.apply();
                    }
                } catch (RuntimeException e) {
                    String cause = RefreshFailure.rejected(e, false).detail();
                    if (backlogs.containsKey(bean.name)) {
                        log.debug("{} still fails with its old values: {}", bean.name, cause);
                    } else {
                        log.warn("{} fails with its old values: {}", bean.name, cause);
                    }
                    boolean restored = !touched || (undo != null && undo.copied);
                    fails |= restored;
                    if (!restored || (touched && BeanTraits.hasDestroyCallback(bean.instance))) {
                        outdated.addPermanently(bean.name);
                    }
                }
                if (fails) {
                    unable.add(bean.name);
                    backlogs.putIfAbsent(bean.name, new Backlog(changes, undo == null ? null : undo.twin));
                }
            }
            return unable;
        }

        void report() {
            updates.forEach((name, update) -> {
                if (backlogs.remove(name) != null && !waiting.contains(update.bean)) {
                    outdated.removeIf(name::equals);
                }
                // Binding in place cannot bring back the default of a key that was removed.
                if (update.copy.unreadable().stream().anyMatch(PropertiesBeans.this::isAbsent)) {
                    outdated.add(name, update.copy.unreadable());
                }
                builtAtStartFrom(update.bean).forEach(each -> outdated.add(each, update.copy.properties()));
            });
            waiting.forEach(bean -> outdated.add(bean.name, bean.keys()));
        }
    }

    /**
     * Spring reads its own properties at the start. This returns the pools and executors that it has built from them,
     * also through a builder, or else the properties bean itself. Nothing shows what an application copies from its own.
     */
    private List<String> builtAtStartFrom(Bean bean) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        String type = ClassUtils.getUserClass(bean.instance).getName();
        if (!type.startsWith("org.springframework.") || type.equals(ROUTES) || BeanTraits.isResource(bean.instance)) {
            return List.of();
        }
        Predicate<String> resource =
                name -> Stream.ofNullable(beans.getSingleton(name)).anyMatch(BeanTraits::isResource);
        List<String> users = Stream.of(beans.getDependentBeans(bean.name))
                .flatMap(name -> Stream.concat(
                        Stream.of(name), resource.test(name) ? Stream.of() : Stream.of(beans.getDependentBeans(name))))
                .toList();
        List<String> built = users.stream().filter(resource).toList();
        return built.isEmpty() && users.stream().noneMatch(ScopedProxyUtils::isScopedTarget)
                ? List.of(bean.name)
                : built;
    }

    private References references(Bean bean) {
        return new References(context.getBeanFactory(), bean.name);
    }

    private boolean isAbsent(ConfigurationPropertyName name) {
        return !Binder.get(context.getEnvironment())
                .bind(name, Bindable.of(Object.class))
                .isBound();
    }

    private static void blaming(Bean bean, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            throw BeanTraits.blame(bean.name, e);
        }
    }

    /** Returns the names of beans and classes in {@code spring.cloud.refresh.never-refreshable}. */
    Set<String> neverRefreshable() {
        ConfigurationPropertiesRebinder rebinder =
                context.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique();
        return rebinder == null ? Set.of() : rebinder.getNeverRefreshable();
    }

    private List<Bean> affected(Changes changes, Set<String> retried) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        ConfigurationPropertiesRebinder rebinder =
                beans.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique();
        if (rebinder == null) {
            return List.of();
        }
        Set<String> never = rebinder.getNeverRefreshable();
        List<Bean> affected = new ArrayList<>();
        for (String name : new TreeSet<>(rebinder.getBeanNames())) {
            Object singleton = beans.containsBeanDefinition(name) ? beans.getSingleton(name) : null;
            if (singleton == null) {
                continue;
            }
            Object instance = BeanTraits.target(singleton);
            ConfigurationPropertiesBean bound = ConfigurationPropertiesBean.get(context, instance, name);
            if (bound == null) {
                continue;
            }
            boolean fixed = bound.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT
                    || EurekaClients.isPart(instance)
                    || never.contains(name)
                    || never.contains(ClassUtils.getUserClass(instance).getName());
            Bean bean = new Bean(
                    name, instance, PropertyValues.name(bound.getAnnotation().prefix()), fixed);
            if (retried.contains(name) || bean.keys().stream().anyMatch(changes::affect)) {
                affected.add(bean);
            }
        }
        return affected;
    }

    /** The new values of one bean. */
    private final class Update {

        private final Bean bean;
        private final Twins twins = new Twins(context.getBeanFactory());
        private final Object twin;
        private final PropertyCopy copy;
        private boolean begun;
        private boolean copied;

        /** Takes the values of an earlier twin, or else those of the environment. */
        private Update(Bean bean, Changes changes, @Nullable Object earlier) {
            this.bean = bean;
            this.twin = earlier != null ? earlier : twins.instantiate(bean.name);
            try {
                if (earlier == null) {
                    twins.inject(twin, bean.name);
                    Twins.bind(context, twin, bean.name);
                }
                this.copy = new PropertyCopy(changes, twin, bean.instance, bean.prefix);
            } finally {
                // A factory method may return the same object each time.
                if (earlier == null
                        && twin != bean.instance
                        && twin instanceof AutoCloseable closeable
                        && Callbacks.mayClose(twin, bean.instance, references(bean))) {
                    twins.close(closeable, bean.name);
                }
            }
        }

        /** Copies the values between the bean's destroy and init callbacks, as Spring Cloud's rebinding does. */
        void apply() {
            begun = true;
            twins.destroyBean(bean.instance);
            try {
                copy.run();
                if (!copy.unreadable().isEmpty()) {
                    Twins.bind(context, bean.instance, bean.name);
                }
                copied = true;
            } finally {
                twins.initializeBean(bean.instance, bean.name);
            }
        }
    }
}
