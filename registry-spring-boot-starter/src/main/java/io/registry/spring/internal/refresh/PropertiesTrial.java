package io.registry.spring.internal.refresh;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;

/**
 * Tries the environment's values for a properties bean, and leaves the bean itself alone. A twin is created, bound and
 * validated. Where that could have a side effect, the values are only converted. That is so if the bean has no handle, and:
 *
 * <ul>
 *   <li>is listed as never refreshable;
 *   <li>is or holds a resource, or has a destroy callback or a static field that is not final;
 *   <li>or comes from a {@code @Bean} method, and has nothing to validate.
 * </ul>
 *
 * <p>Only the twin of a bean that is bound by its constructor gets its init callbacks, since others may start something.
 *
 * <p><b>Threading</b>: one change at a time.
 */
final class PropertiesTrial {

    private static final String BINDER = "org.springframework.boot.context.internalConfigurationPropertiesBinder";
    private static final String NEVER_REFRESHABLE = "spring.cloud.refresh.never-refreshable";
    /** Spring Boot's default pool. Its setters check their values, and its plain constructor opens nothing. */
    private static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final LiveValues values;
    private final DryBinding dry = new DryBinding();
    private final SpringObjenesis objenesis = new SpringObjenesis();

    /** Called before the context has any bean. */
    PropertiesTrial(ConfigurableApplicationContext context, LiveValues values) {
        this.context = context;
        this.beans = context.getBeanFactory();
        this.values = values;
        beans.registerSingleton("registryDryBinding", dry);
    }

    /**
     * Spring Boot's binder remembers that a prefix had no keys, and then binds nothing to a class without a plain
     * constructor. This makes it create a new binder when it next needs one.
     */
    void renewBinder() {
        if (beans.containsSingleton(BINDER)) {
            DirectFieldAccessor holder = new DirectFieldAccessor(beans.getBean(BINDER));
            if (holder.isWritableProperty("binder")) {
                holder.setPropertyValue("binder", null);
            }
        }
    }

    /**
     * Throws if a start would fail.
     *
     * @param refreshing whether {@link BeanRefresh} binds the twins of the beans with setters that allow it
     * @return the new instance of a bean that is bound by its constructor
     */
    Optional<Object> check(String name, Class<?> type, boolean refreshing) {
        // No constructor has run for it.
        Object blank = objenesis.newInstance(type);
        if (LiveValues.isImmutable(beans, name)) {
            if (values.hasHandle(name) || isPlain(name, blank)) {
                return Optional.of(construct(name));
            }
            // Spring Boot binds nothing under the name of such a bean.
            dry.run(true, () -> Twins.bind(context, blank, ""));
            return Optional.empty();
        }
        dry.run(false, () -> Twins.bind(context, blank, name));
        BeanDefinition definition = beans.getMergedBeanDefinition(name);
        boolean leftToRefresh =
                refreshing && (definition.isSingleton() || StagingScope.NAME.equals(definition.getScope()));
        if (type.getName().equals(HIKARI)) {
            Twins.bind(context, BeanUtils.instantiateClass(type), name);
        } else if (!leftToRefresh
                && (BeanTraits.factoryMethod(name, beans) == null || isValidated(name, blank))
                && isPlain(name, blank)) {
            bindTwin(name);
        }
        return Optional.empty();
    }

    private Object construct(String name) {
        Twins twins = new Twins(beans);
        Object twin = twins.instantiate(name);
        twins.inject(twin, name);
        // Spring's own initialization would also schedule the twin's tasks, and register it as a listener.
        BeanTraits.initCallbacks(twin)
                .sorted(Comparator.comparing((Method method) -> method.getName().equals("afterPropertiesSet")))
                .forEach(method -> {
                    ReflectionUtils.makeAccessible(method);
                    ReflectionUtils.invokeMethod(method, twin);
                });
        return twin;
    }

    private void bindTwin(String name) {
        Twins twins = new Twins(beans);
        Object twin = twins.instantiate(name);
        // A factory method may return the same object each time.
        if (twin != singleton(name)) {
            twins.inject(twin, name);
            Twins.bind(context, twin, name);
        }
    }

    private @Nullable Object singleton(String name) {
        Object singleton = beans.getSingleton(name);
        return singleton == null ? null : BeanTraits.target(singleton);
    }

    private boolean isValidated(String name, Object blank) {
        ConfigurationPropertiesBean bound = ConfigurationPropertiesBean.get(context, blank, name);
        return blank instanceof Validator
                || (bound != null && bound.asBindTarget().getAnnotation(Validated.class) != null)
                || (beans.containsBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME)
                        && beans.getBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME, Validator.class)
                                .supports(blank.getClass()));
    }

    private boolean isPlain(String name, Object blank) {
        List<String> never = List.of(Binder.get(context.getEnvironment())
                .bind(NEVER_REFRESHABLE, String[].class)
                .orElseGet(() -> new String[0]));
        Object singleton = singleton(name);
        return !never.contains(name)
                && !never.contains(ClassUtils.getUserClass(blank).getName())
                && !BeanTraits.isResource(blank)
                && !BeanTraits.hasDestroyCallback(blank)
                && BeanTraits.fields(blank.getClass()).stream()
                        .noneMatch(field -> Modifier.isStatic(field.getModifiers())
                                && !Modifier.isFinal(field.getModifiers())
                                && !field.isSynthetic())
                && (singleton == null
                        || new References(beans, name).resourcesOf(singleton).isEmpty());
    }
}
