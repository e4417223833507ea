package io.registry.spring;

import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;

/** Brings beans up to date with the environment. Needs spring-cloud-context. */
final class BeanRefresh {

    private static final String SCOPE = "refresh";
    /** The property source in which Spring Cloud keeps the plain form of encrypted values. */
    private static final String DECRYPTED = "decrypted";

    private BeanRefresh() {}

    /** Rebinds configuration properties and creates refresh-scoped beans anew. Throws if one of them fails. */
    static void run(ConfigurableApplicationContext context, Set<String> changed) {
        RefreshScope scope = context.getBeanProvider(RefreshScope.class).getIfAvailable();
        if (scope == null) {
            // The application has set spring.cloud.refresh.enabled=false.
            return;
        }
        postProcess(context, changed);
        context.publishEvent(new EnvironmentChangeEvent(context, changed));
        scope.refreshAll();

        // As at the start. Otherwise a bad value would fail each call of the bean, and not the change.
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        for (String name : beans.getBeanDefinitionNames()) {
            BeanDefinition definition = beans.getBeanDefinition(name);
            if (SCOPE.equals(definition.getScope()) && !definition.isLazyInit()) {
                beans.getBean(name);
            }
        }
    }

    /** Only Spring's own refresh follows further imports and decrypts values. It also reads all files again. */
    private static void postProcess(ConfigurableApplicationContext context, Set<String> changed) {
        MutablePropertySources sources = context.getEnvironment().getPropertySources();
        if (sources.get(DECRYPTED) instanceof EnumerablePropertySource<?> decrypted
                && Stream.of(decrypted.getPropertyNames()).noneMatch(name -> isEncrypted(sources, name))) {
            // Spring replaces this source only if something is left to decrypt, and it hides all others.
            sources.remove(DECRYPTED);
        }
        if (sources.contains(DECRYPTED)
                || changed.stream()
                        .anyMatch(name -> name.startsWith("spring.config.import") || isEncrypted(sources, name))) {
            context.getBeanProvider(ContextRefresher.class).ifAvailable(ContextRefresher::refreshEnvironment);
        }
    }

    private static boolean isEncrypted(MutablePropertySources sources, String name) {
        return sources.stream()
                .filter(source -> !source.getName().equals(DECRYPTED)
                        && !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .flatMap(source -> Stream.ofNullable(source.getProperty(name)))
                .limit(1)
                .anyMatch(value -> String.valueOf(value).startsWith("{cipher}"));
    }
}
