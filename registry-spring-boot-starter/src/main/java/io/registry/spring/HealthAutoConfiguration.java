package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.spring.internal.config.ImportStatus;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Adds the health indicator {@code registry} to Spring Boot 4. */
@AutoConfiguration(after = RegistryClientAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnBean(NamingService.class)
@ConditionalOnEnabledHealthIndicator("registry")
@EnableConfigurationProperties(HealthProperties.class)
public class HealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "registryHealthIndicator")
    RegistryHealthIndicator registryHealthIndicator(
            NamingService naming,
            HealthProperties settings,
            ObjectProvider<ServiceNames> services,
            ObjectProvider<ImportStatus> imports,
            ObjectProvider<Registration> registration) {
        return new RegistryHealthIndicator(new HealthCheck(naming, settings, services, imports, registration));
    }
}
