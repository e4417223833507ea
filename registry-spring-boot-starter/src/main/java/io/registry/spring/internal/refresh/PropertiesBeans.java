package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.PropertyValues.Changes;
import io.registry.spring.internal.RefreshFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.TypeConverter;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.bind.BindMethod;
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

    private record Bean(String name, Object instance, ConfigurationPropertyName prefix, boolean fixed) {}

    private final ConfigurableApplicationContext context;

    PropertiesBeans(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Binds a twin of each affected bean, and changes nothing. Throws if one cannot take its values. */
    List<Update> prepare(Changes changes) {
        return affected(changes).stream()
                .filter(bean -> !bean.fixed)
                .map(bean -> new Update(bean, changes))
                .filter(update -> !update.copy.isEmpty())
                .toList();
    }

    /** Binds twins again after a failed change, since setters may write to static fields or shared objects. */
    void restoreShared(Changes changes) {
        for (Bean bean : affected(changes)) {
            try {
                if (!bean.fixed) {
                    var unused = new Update(bean, changes);
                }
            } catch (RuntimeException e) {
                log.error(
                        "cannot bind {} to its old values: {}",
                        bean.name,
                        RefreshFailure.rejected(e, false).detail());
            }
        }
    }

    /** Returns the affected beans that are immutable or listed as never refreshable. */
    List<String> fixed(Changes changes) {
        return affected(changes).stream().filter(Bean::fixed).map(Bean::name).toList();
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
            Object instance = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(singleton), singleton);
            ConfigurationPropertiesBean bound = ConfigurationPropertiesBean.get(context, instance, name);
            if (bound == null) {
                continue;
            }
            ConfigurationPropertyName prefix =
                    PropertyValues.name(bound.getAnnotation().prefix());
            if (changes.affect(prefix)
                    || !PropertyCopy.injectedFields(instance, changes).isEmpty()) {
                boolean fixed = bound.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT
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
    final class Update {

        private final Bean bean;
        private final Changes changes;
        private final Twins twins = new Twins(context.getBeanFactory());
        private final PropertyCopy copy;

        private Update(Bean bean, Changes changes) {
            this.bean = bean;
            this.changes = changes;
            Object twin = twins.instantiate(bean.name);
            try {
                twins.inject(twin, bean.name);
                bind(twin, bean.name);
                this.copy = new PropertyCopy(changes, twin, bean.instance, bean.prefix);
            } finally {
                // A factory method may return the same object each time.
                if (twin != bean.instance) {
                    twins.close(twin, bean.name);
                }
            }
        }

        String name() {
            return bean.name;
        }

        /** Copies the values, and runs the bean's lifecycle callbacks as Spring Cloud's rebinding does. */
        void apply() {
            twins.destroyBean(bean.instance);
            copy.run();
            if (!copy.isComplete()) {
                bind(bean.instance, bean.name);
            }
            twins.initializeBean(bean.instance, bean.name);
        }

        /** Returns the same update with the values that the environment has now. */
        Update again() {
            return new Update(bean, changes);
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
