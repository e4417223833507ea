package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.client.NamingFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;

/** Creates the client unless the application defines its own. */
@AutoConfiguration
@ConditionalOnProperty(name = "registry.client.enabled", matchIfMissing = true)
@EnableConfigurationProperties({RegistryClientProperties.class, ClientOptionProperties.class})
public class RegistryClientAutoConfiguration {

    @Bean
    ClientSettings registryClientSettings(
            RegistryClientProperties client, ClientOptionProperties options, Environment environment) {
        return new ClientSettings(client, options, environment);
    }

    /** It also yields to a client that is defined later, such as a mock that a test adds by name. */
    @Bean(destroyMethod = "close")
    @Fallback
    @ConditionalOnMissingBean
    NamingService registryNamingService(ClientSettings settings) {
        return NamingFactory.createNamingService(settings.properties());
    }
}
