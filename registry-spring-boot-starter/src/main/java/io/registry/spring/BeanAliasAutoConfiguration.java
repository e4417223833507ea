package io.registry.spring;

import java.util.Map;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;

/**
 * Gives beans their short names as aliases, except where the application uses such a name itself.
 *
 * <p>Names such as {@code namingService} and {@code registration} become aliases, unless the application has beans of
 * these names.
 */
@AutoConfiguration
public class BeanAliasAutoConfiguration {

    private static final Map<String, String> ALIASES = Map.of(
            "registryNamingService", "namingService",
            "registryRegistration", "registration",
            "registryDiscoveredInstances", "discoveredInstances",
            "registryOwnInstance", "ownInstance",
            "registryNamingServiceMetrics", "namingServiceMetrics");

    /** Runs when all beans are defined, including those of later auto-configurations. */
    @Bean
    static BeanFactoryPostProcessor registryBeanAliases() {
        return beans -> ALIASES.forEach((name, alias) -> {
            if (beans.containsBeanDefinition(name) && !beans.containsLocalBean(alias)) {
                beans.registerAlias(name, alias);
            }
        });
    }
}
