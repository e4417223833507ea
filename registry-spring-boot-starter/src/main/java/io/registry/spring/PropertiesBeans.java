package io.registry.spring;

import io.registry.spring.PropertyValues.Changes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.TypeConverter;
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
            if (changes.affect(prefix)) {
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
            bind(twin, bean.name);
            this.copy = new PropertyCopy(changes, twin, bean.instance, bean.prefix);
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

        Twins(ConfigurableListableBeanFactory original) {
            super(original);
            this.original = original;
            copyConfigurationFrom(original);
            getBeanPostProcessors().removeIf(ConfigurationPropertiesBindingPostProcessor.class::isInstance);
        }

        /** Calls the constructor or factory method, and no lifecycle callback. */
        Object instantiate(String name) {
            registerBeanDefinition(
                    name, ((RootBeanDefinition) original.getMergedBeanDefinition(name)).cloneBeanDefinition());
            return createBeanInstance(name, getMergedLocalBeanDefinition(name), null)
                    .getWrappedInstance();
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
