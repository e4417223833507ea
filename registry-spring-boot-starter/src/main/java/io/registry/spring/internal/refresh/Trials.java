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
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.expression.ExpressionException;
import org.springframework.util.StringUtils;

/**
 * Finds out whether the application could start with a change, whether or not its beans can follow. It tries each
 * properties bean and each {@code @Value} that the change affects, of the beans of any scope that have been created. The
 * instances that this makes of records become those of their handles. It needs no Spring Cloud.
 *
 * <p>A failure rejects the change, except in two cases, in which a start may well succeed:
 *
 * <ul>
 *   <li>The old values fail in the same way, as when a constructor can run only once.
 *   <li>One of the bean's keys was removed, and the key of a condition has changed, which may switch the bean off. Its
 *       remaining properties must still be convertible.
 * </ul>
 *
 * <p><b>Threading</b>: any thread creates beans; one change at a time.
 */
public final class Trials implements BeanPostProcessor {

    private static final Logger log = LoggerFactory.getLogger(Trials.class);

    /** What a bean takes from the environment. Only a properties bean has a prefix. */
    private record Uses(@Nullable ConfigurationPropertyName prefix, List<InjectedValue> injected) {}

    /** One thing to try, with the changed keys that it depends on. */
    private record Check(String bean, Set<ConfigurationPropertyName> keys, Runnable step) {

        Optional<RefreshFailure.Rejection> failure() {
            try {
                step.run();
                return Optional.empty();
            } catch (RuntimeException | Error e) {
                boolean illegal = e instanceof ExpressionException
                        || NestedExceptionUtils.getMostSpecificCause(e) instanceof IllegalArgumentException;
                return Optional.of(new RefreshFailure.Rejection(BeanTraits.blame(bean, e), keys, !illegal));
            }
        }
    }

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final LiveValues values;
    private final LogLevels levels;
    private final PropertiesTrial properties;
    private final Map<String, Class<?>> created = new ConcurrentHashMap<>();
    private final Map<String, Uses> uses = new HashMap<>();

    /** Called before the context has any bean. */
    public Trials(ConfigurableApplicationContext context, LiveValues values, LogLevels levels) {
        this.context = context;
        this.beans = context.getBeanFactory();
        this.values = values;
        this.levels = levels;
        this.properties = new PropertiesTrial(context, values);
        beans.addBeanPostProcessor(this);
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (!created.containsKey(name) && beans.containsBeanDefinition(name)) {
            created.put(name, bean.getClass());
        }
        return bean;
    }

    private Uses usesOf(String name, Class<?> type) {
        ConfigurationProperties bound = FactoryBean.class.isAssignableFrom(type)
                ? null
                : beans.findAnnotationOnBean(name, ConfigurationProperties.class, false);
        return new Uses(
                bound == null ? null : PropertyValues.name(bound.prefix()), InjectedValue.allOf(name, type, beans));
    }

    /** Whether a text cannot be converted to the type of its property, which no removed key explains. */
    private static boolean hasBadValue(Throwable failure) {
        return BeanTraits.causes(failure)
                .dropWhile(cause -> !(cause instanceof BindException))
                .anyMatch(cause -> cause instanceof ConversionFailedException conversion
                        && conversion.getValue() instanceof String text
                        && StringUtils.hasText(text));
    }

    /** Switches the environment for one change, and tries its values when it first does so. */
    public final class Trial {

        private final Changes changes;
        private final Runnable forth;
        private final Runnable back;
        private final boolean conditionsChanged;
        private final List<Check> checks = new ArrayList<>();
        /** The changed keys of each bean that is bound by its constructor. */
        private final Map<String, Set<ConfigurationPropertyName>> immutable = new HashMap<>();

        private final Map<String, Object> instances = new LinkedHashMap<>();
        private @Nullable Map<String, Object> passed;

        /**
         * Changes nothing yet.
         *
         * @param refreshing whether a {@link BeanRefresh} takes part
         * @param conditionsChanged whether the next start may have other beans
         */
        public Trial(Changes changes, Runnable forth, Runnable back, boolean refreshing, boolean conditionsChanged) {
            this.changes = changes;
            this.forth = () -> switchBy(forth);
            this.back = () -> switchBy(back);
            this.conditionsChanged = conditionsChanged;
            // An application may remove a definition while it runs.
            created.keySet().removeIf(name -> !beans.containsBeanDefinition(name));
            uses.keySet().retainAll(created.keySet());
            new TreeMap<>(created).forEach((name, type) -> plan(name, type, refreshing));
            if (changes.affect(PropertyValues.name("logging"))) {
                checks.add(
                        new Check(LogLevels.BEAN, changes.among(List.of("logging.level")), () -> levels.read(context)));
            }
        }

        private void switchBy(Runnable step) {
            step.run();
            properties.renewBinder();
        }

        private void plan(String name, Class<?> type, boolean refreshing) {
            Uses used = uses.computeIfAbsent(name, any -> usesOf(name, type));
            Set<ConfigurationPropertyName> keys = new HashSet<>();
            for (InjectedValue value : used.injected) {
                Set<ConfigurationPropertyName> changed =
                        value.keys().stream().filter(changes::affect).collect(Collectors.toSet());
                if (!changed.isEmpty()) {
                    keys.addAll(changed);
                    checks.add(new Check(name, changed, () -> value.check(beans)));
                }
            }
            ConfigurationPropertyName prefix = used.prefix;
            if (prefix == null) {
                return;
            }
            changes.names().stream()
                    .filter(key -> prefix.equals(key) || prefix.isAncestorOf(key))
                    .forEach(keys::add);
            if (!keys.isEmpty()) {
                checks.add(new Check(
                        name,
                        keys,
                        () -> properties.check(name, type, refreshing).ifPresent(twin -> instances.put(name, twin))));
                if (LiveValues.isImmutable(beans, name)) {
                    immutable.put(name, keys);
                }
            }
        }

        /** Gives the environment the new values. If they are rejected, it has the old ones again, and this throws. */
        public void forth() {
            forth.run();
            if (passed == null) {
                passed = run();
            }
            values.stage(passed);
        }

        private Map<String, Object> run() {
            Map<Check, RefreshFailure.Rejection> failures = new LinkedHashMap<>();
            checks.forEach(check -> check.failure()
                    .filter(failure -> !mayBeSwitchedOff(check) || hasBadValue(failure))
                    .ifPresent(failure -> failures.put(check, failure)));
            Map<String, Object> made = new LinkedHashMap<>(instances);
            if (!failures.isEmpty()) {
                back.run();
                failures.forEach((check, failure) -> {
                    String detail = RefreshFailure.rejected(failure, false).detail();
                    if (check.failure()
                            .filter(old ->
                                    RefreshFailure.rejected(old, false).detail().equals(detail))
                            .isEmpty()) {
                        throw failure;
                    }
                    log.warn("cannot try the new values of a bean, which fails with its old ones too: {}", detail);
                });
                forth.run();
            }
            return made;
        }

        private boolean mayBeSwitchedOff(Check check) {
            return conditionsChanged
                    && changes.keys().stream()
                            .filter(key -> check.keys.contains(PropertyValues.name(key)))
                            .anyMatch(key -> !StringUtils.hasText(
                                    context.getEnvironment().resolvePlaceholders("${" + key + ":}")));
        }

        public void back() {
            values.discard();
            back.run();
        }

        Changes changes() {
            return changes;
        }

        /** Returns the changed keys of each handle, by the name of its bean. */
        Map<String, Set<ConfigurationPropertyName>> handles() {
            Map<String, Set<ConfigurationPropertyName>> handles = new HashMap<>();
            immutable.forEach((name, keys) -> {
                if (values.hasHandle(name)) {
                    handles.put(LiveValues.handleName(name), keys);
                }
            });
            return handles;
        }

        /** Called when nothing can reject the change any more. */
        public void publish() {
            values.publish(immutable.keySet(), passed == null ? Set.of() : passed.keySet());
        }
    }
}
