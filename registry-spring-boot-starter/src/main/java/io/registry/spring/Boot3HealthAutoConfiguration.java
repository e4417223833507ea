package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.spring.internal.config.ImportStatus;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ImportRuntimeHints;

/** Adds the health indicator {@code registry} to Spring Boot 3. */
@AutoConfiguration(after = RegistryClientAutoConfiguration.class)
@ConditionalOnClass(name = Boot3HealthIndicator.INDICATOR)
@ConditionalOnBean(NamingService.class)
@ConditionalOnExpression("${management.health.registry.enabled:${management.health.defaults.enabled:true}}")
@EnableConfigurationProperties(HealthProperties.class)
@ImportRuntimeHints(Boot3HealthIndicator.Hints.class)
public class Boot3HealthAutoConfiguration {

    /** Spring creates a factory bean early to learn its type, so the dependencies are resolved later. */
    @Bean
    @ConditionalOnMissingBean(name = "registryHealthIndicator")
    static Boot3HealthIndicator registryHealthIndicator(
            ObjectProvider<NamingService> naming,
            ObjectProvider<HealthProperties> settings,
            ObjectProvider<ServiceNames> services,
            ObjectProvider<ImportStatus> imports,
            ObjectProvider<Registration> registration) {
        return new Boot3HealthIndicator(
                () -> new HealthCheck(naming.getObject(), settings.getObject(), services, imports, registration));
    }
}
