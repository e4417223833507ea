package io.registry.spring.internal.refresh;

import io.registry.spring.internal.RefreshFailure;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.TypeConverter;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;

/** A factory like the application's that binds nothing, and in which no singleton exists yet. */
final class Twins extends DefaultListableBeanFactory {

    private static final Logger log = LoggerFactory.getLogger(Twins.class);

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

    /** Binds and validates an object as the bean of that name. */
    static void bind(ConfigurableApplicationContext context, Object instance, String name) {
        context.getBean(
                        ConfigurationPropertiesBindingPostProcessor.BEAN_NAME,
                        ConfigurationPropertiesBindingPostProcessor.class)
                .postProcessBeforeInitialization(instance, name);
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
    void close(AutoCloseable twin, String name) {
        if (!"".equals(getMergedLocalBeanDefinition(name).getDestroyMethodName())) {
            try {
                twin.close();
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
