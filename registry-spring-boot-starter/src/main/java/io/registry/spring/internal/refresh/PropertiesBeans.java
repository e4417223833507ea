package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.PropertyValues.Changes;
import io.registry.spring.internal.RefreshFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.TypeConverter;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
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
 * <p><b>Threading</b>: one change at a time.
 */
final class PropertiesBeans {

    private static final Logger log = LoggerFactory.getLogger(PropertiesBeans.class);

    private record Bean(String name, Object instance, ConfigurationPropertyName prefix, boolean fixed) {

        Set<ConfigurationPropertyName> keys() {
            Set<ConfigurationPropertyName> keys = PropertyCopy.injectedKeys(instance);
            keys.add(prefix);
            return keys;
        }
    }

    /** Which callbacks of a bean may run with a change. */
    private enum Callbacks {
        /** It has no destroy callback that would stop anything. */
        BOTH,
        /** All that it would stop are clients and executors, which its initialization has built and can build again. */
        INIT,
        /** It has to wait for a restart. */
        NONE
    }

    private final ConfigurableApplicationContext context;
    private final ChildContexts children;
    private final DeferredClosing closing;
    private final OutdatedBeans outdated;

    PropertiesBeans(
            ConfigurableApplicationContext context,
            ChildContexts children,
            DeferredClosing closing,
            OutdatedBeans outdated) {
        this.context = context;
        this.children = children;
        this.closing = closing;
        this.outdated = outdated;
    }

    /** Begins a change, which does not touch the beans named in {@code skipped}. */
    Stage open(Changes changes, Set<String> skipped) {
        return new Stage(changes, skipped);
    }

    /** The updates of one change. Its failures are {@link BeanCreationException}s, which name the bean. */
    final class Stage {

        private final Changes changes;
        private final List<Bean> bound = new ArrayList<>();
        private final List<Bean> waiting = new ArrayList<>();
        private final Map<String, Update> updates = new LinkedHashMap<>();

        private Stage(Changes changes, Set<String> skipped) {
            this.changes = changes;
            affected(changes).forEach(bean -> (bean.fixed || skipped.contains(bean.name) ? waiting : bound).add(bean));
        }

        /** Binds a twin of each bean, and changes nothing. Throws if one cannot take its values. */
        void prepare() {
            bound.forEach(bean -> blaming(bean, () -> prepare(bean)));
        }

        private void prepare(Bean bean) {
            Update update = new Update(bean, changes);
            if (update.copy.properties().isEmpty()) {
                return;
            }
            if (update.callbacks == Callbacks.NONE) {
                waiting.add(bean);
                return;
            }
            updates.put(bean.name, update);
            // Nothing shows whether a setter reaches what is already running, or what an init method has built.
            if ((update.callbacks == Callbacks.BOTH && BeanTraits.isResource(bean.instance))
                    || context.getBeanFactory()
                                    .getMergedBeanDefinition(bean.name)
                                    .getInitMethodName()
                            != null) {
                waiting.add(bean);
            }
        }

        /** Returns the changed properties of each bean that gets new values. */
        Map<String, Set<ConfigurationPropertyName>> updated() {
            Map<String, Set<ConfigurationPropertyName>> updated = new HashMap<>();
            updates.forEach((name, update) -> updated.put(name, update.copy.properties()));
            return updated;
        }

        boolean rebuilds(String name) {
            Update update = updates.get(name);
            return update != null && update.callbacks == Callbacks.INIT;
        }

        void apply() {
            updates.values().forEach(update -> blaming(update.bean, () -> update.apply(update.callbacks)));
        }

        boolean isVisible() {
            return updates.values().stream().anyMatch(update -> update.begun);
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
                if (update != null && touched && !update.copied) {
                    unable.add(bean.name);
                }
                Update undo = null;
                try {
                    undo = new Update(bean, changes);
                    if (update != null && touched) {
                        undo.apply(update.callbacks);
                    }
                } catch (RuntimeException e) {
                    log.warn(
                            "{} fails with its old values: {}",
                            bean.name,
                            RefreshFailure.rejected(e, false).detail());
                    boolean restored = !touched || (undo != null && undo.copied);
                    if (restored) {
                        unable.add(bean.name);
                    }
                    if (!restored || (update != null && update.destroyed)) {
                        outdated.addPermanently(bean.name);
                    }
                }
            }
            return unable;
        }

        void report() {
            waiting.forEach(bean -> outdated.add(bean.name, bean.keys()));
            updates.values().stream()
                    .filter(update -> update.oldClientsInUse)
                    .forEach(update -> outdated.add(update.bean.name, update.bean.keys()));
            // Binding in place cannot bring back the default of a key that was removed.
            updates.forEach((name, update) -> {
                if (update.copy.unreadable().stream().anyMatch(PropertiesBeans.this::isAbsent)) {
                    outdated.add(name, update.copy.unreadable());
                }
            });
        }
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
            throw e instanceof BeanCreationException named && bean.name.equals(named.getBeanName())
                    ? e
                    : new BeanCreationException(bean.name, "cannot take its new values", e);
        }
    }

    /** Returns the names of beans and classes in {@code spring.cloud.refresh.never-refreshable}. */
    Set<String> neverRefreshable() {
        ConfigurationPropertiesRebinder rebinder =
                context.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique();
        return rebinder == null ? Set.of() : rebinder.getNeverRefreshable();
    }

    private List<Bean> affected(Changes changes) {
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
            ConfigurationPropertyName prefix =
                    PropertyValues.name(bound.getAnnotation().prefix());
            if (changes.affect(prefix)
                    || PropertyCopy.injectedKeys(instance).stream().anyMatch(changes::affect)) {
                boolean fixed = bound.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT
                        || EurekaClients.isPart(instance)
                        || never.contains(name)
                        || never.contains(ClassUtils.getUserClass(instance).getName());
                affected.add(new Bean(name, instance, prefix, fixed));
            }
        }
        return affected;
    }

    private void bind(Object instance, String name) {
        context.getBean(
                        ConfigurationPropertiesBindingPostProcessor.BEAN_NAME,
                        ConfigurationPropertiesBindingPostProcessor.class)
                .postProcessBeforeInitialization(instance, name);
    }

    /** The new values of one bean. */
    private final class Update {

        private final Bean bean;
        private final Twins twins = new Twins(context.getBeanFactory());
        private final PropertyCopy copy;
        private final References references = new References(context.getBeanFactory());
        private final Callbacks callbacks;
        private boolean begun;
        private boolean destroyed;
        private boolean oldClientsInUse;
        private boolean copied;

        private Update(Bean bean, Changes changes) {
            this.bean = bean;
            Object twin = twins.instantiate(bean.name);
            try {
                twins.inject(twin, bean.name);
                bind(twin, bean.name);
                this.copy = new PropertyCopy(changes, twin, bean.instance, bean.prefix);
                this.callbacks = callbacks(twin);
            } finally {
                // A factory method may return the same object each time.
                if (twin != bean.instance && closesOnlyItsOwn(twin)) {
                    twins.close(twin, bean.name);
                }
            }
        }

        /** A twin is not initialized, so no callback would build a resource again that it has too. */
        private Callbacks callbacks(Object twin) {
            Object instance = bean.instance;
            if (!BeanTraits.hasDestroyCallback(instance)) {
                return Callbacks.BOTH;
            }
            BeanCode code = new BeanCode(instance).calling(references.usedBy(bean.name));
            if (!code.mayStopSomething(BeanTraits.destroyCallbacks(instance))) {
                // It may still stop a thread by a flag, or give back a client that is not its own.
                return references.isOrHasResource(instance) ? Callbacks.NONE : Callbacks.BOTH;
            }
            Set<Object> resources = references.resourcesOf(instance);
            List<Object> running = resources.stream().filter(BeanTraits::runs).toList();
            boolean rebuilds = !BeanTraits.runs(instance)
                    && !resources.isEmpty()
                    && running.stream().allMatch(BeanTraits::isTaskPool)
                    && (running.isEmpty() || !code.mayStartSomething(BeanTraits.initCallbacks(instance)))
                    && references.resourcesOf(twin).isEmpty()
                    && !code.mayWithdrawSomething(BeanTraits.destroyCallbacks(instance));
            return rebuilds ? Callbacks.INIT : Callbacks.NONE;
        }

        /** Closing a twin must not stop what it shares with the bean, as through a static field. */
        private boolean closesOnlyItsOwn(Object twin) {
            if (!(twin instanceof AutoCloseable)
                    || !new BeanCode(twin)
                            .calling(references.usedBy(bean.name))
                            .mayStopSomething(BeanTraits.closer(twin).stream())) {
                return true;
            }
            Set<Object> resources = references.resourcesOf(twin);
            return !resources.isEmpty() && Collections.disjoint(resources, references.resourcesOf(bean.instance));
        }

        /** Copies the values, and runs the bean's lifecycle callbacks as Spring Cloud's rebinding does. */
        void apply(Callbacks allowed) {
            begun = true;
            if (allowed == Callbacks.INIT) {
                rebuild();
                return;
            }
            destroyed = BeanTraits.hasDestroyCallback(bean.instance);
            twins.destroyBean(bean.instance);
            try {
                copyValues();
            } finally {
                twins.initializeBean(bean.instance, bean.name);
            }
        }

        private void copyValues() {
            copy.run();
            if (!copy.unreadable().isEmpty()) {
                bind(bean.instance, bean.name);
            }
            copied = true;
        }

        /** Builds the new clients beside the old ones, which callers keep if that fails. */
        private void rebuild() {
            Set<Object> clients = references.resourcesOf(bean.instance);
            copyValues();
            Runnable restoreFields = References.snapshot(bean.instance);
            try {
                twins.initializeBean(bean.instance, bean.name);
            } catch (RuntimeException | Error e) {
                clients.addAll(references.resourcesOf(bean.instance));
                restoreFields.run();
                throw e;
            } finally {
                oldClientsInUse = clients.removeAll(references.heldAround(bean.name, children));
                clients.forEach(client -> closing.close(client, bean.name));
            }
        }
    }

    /** A factory like the application's that binds nothing, and in which no singleton exists yet. */
    private static final class Twins extends DefaultListableBeanFactory {

        private final ConfigurableListableBeanFactory original;
        /** They call the methods of interfaces such as {@code EnvironmentAware}. */
        private final List<BeanPostProcessor> beforeBinding;

        Twins(ConfigurableListableBeanFactory original) {
            super(original);
            this.original = original;
            copyConfigurationFrom(original);
            beforeBinding = getBeanPostProcessors().stream()
                    .takeWhile(each -> !(each instanceof ConfigurationPropertiesBindingPostProcessor))
                    .toList();
            getBeanPostProcessors().removeIf(ConfigurationPropertiesBindingPostProcessor.class::isInstance);
        }

        /** Calls the constructor or factory method, and no lifecycle callback. */
        Object instantiate(String name) {
            registerBeanDefinition(
                    name, ((RootBeanDefinition) original.getMergedBeanDefinition(name)).cloneBeanDefinition());
            return createBeanInstance(name, getMergedLocalBeanDefinition(name), null)
                    .getWrappedInstance();
        }

        /** Gives a twin what a bean has when it is bound, since its setters and constraints may need that. */
        void inject(Object twin, String name) {
            populateBean(name, getMergedLocalBeanDefinition(name), new BeanWrapperImpl(twin));
            beforeBinding.forEach(each -> each.postProcessBeforeInitialization(twin, name));
        }

        /** Releases what the constructor or factory method has opened, unless the bean has no destroy method. */
        void close(Object twin, String name) {
            if (twin instanceof AutoCloseable closeable
                    && !"".equals(getMergedLocalBeanDefinition(name).getDestroyMethodName())) {
                try {
                    closeable.close();
                } catch (Exception e) {
                    log.warn(
                            "cannot close the copy of {}: {}",
                            name,
                            RefreshFailure.rejected(e, false).detail());
                }
            }
        }

        @Override
        public @Nullable Object resolveDependency(
                DependencyDescriptor descriptor,
                @Nullable String requester,
                @Nullable Set<String> autowired,
                @Nullable TypeConverter converter) {
            return original.resolveDependency(descriptor, requester, autowired, converter);
        }
    }
}
