package io.registry.spring;

import java.util.Set;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;

/** Brings beans up to date with the environment. Needs spring-cloud-context. */
final class BeanRefresh {

    private static final String SCOPE = "refresh";

    private BeanRefresh() {}

    /** Rebinds configuration properties and creates refresh-scoped beans anew. Throws if one of them fails. */
    static void run(ConfigurableApplicationContext context, EntryText text, Set<String> changed) {
        RefreshScope scope = context.getBeanProvider(RefreshScope.class).getIfAvailable();
        if (scope == null) {
            // The application has set spring.cloud.refresh.enabled=false.
            return;
        }
        if (needsPostProcessing(text, changed)) {
            context.getBeanProvider(ContextRefresher.class).ifAvailable(ContextRefresher::refreshEnvironment);
        }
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
    private static boolean needsPostProcessing(EntryText text, Set<String> changed) {
        return changed.stream()
                .anyMatch(name -> name.startsWith("spring.config.import")
                        || text.documents().stream()
                                .anyMatch(document -> String.valueOf(
                                                document.properties().getProperty(name))
                                        .startsWith("{cipher}")));
    }
}
