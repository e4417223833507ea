package io.registry.spring;

import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.client.ConfigFactory;
import io.registry.client.NamingFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Creates the clients unless the application defines its own. */
@AutoConfiguration
@ConditionalOnProperty(name = "registry.client.enabled", matchIfMissing = true)
@EnableConfigurationProperties({RegistryClientProperties.class, ClientOptionProperties.class})
public class RegistryClientAutoConfiguration {

    @Bean
    ClientSettings registryClientSettings(
            RegistryClientProperties client, ClientOptionProperties options, Environment environment) {
        return new ClientSettings(client, options, Binder.get(environment));
    }

    /** It also yields to a client that is defined later, such as a mock that a test adds by name. */
    @Bean(destroyMethod = "close")
    @Fallback
    @ConditionalOnMissingBean
    NamingService registryNamingService(ClientSettings settings) {
        return NamingFactory.createNamingService(settings.properties());
    }

    /** Created when it is first asked for. It shares the connection of the naming service and of the imports. */
    @Bean(destroyMethod = "close")
    @Lazy
    @Fallback
    @ConditionalOnMissingBean
    @ConditionalOnProperty(name = "registry.client.transport", havingValue = "grpc", matchIfMissing = true)
    ConfigService registryConfigService(ClientSettings settings) {
        return ConfigFactory.createConfigService(settings.properties());
    }
}
