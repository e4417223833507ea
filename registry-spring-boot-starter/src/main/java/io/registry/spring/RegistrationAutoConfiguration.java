package io.registry.spring;

import io.registry.api.NamingService;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;

/** Registers the application, with the port of its web or gRPC server if it has one. */
@AutoConfiguration(after = RegistryClientAutoConfiguration.class)
@ConditionalOnBean(NamingService.class)
@ConditionalOnProperty(
        name = {
            "registry.registration.enabled",
            // Set by @EnableDiscoveryClient(autoRegister = false).
            "spring.cloud.service-registry.auto-registration.enabled"
        },
        matchIfMissing = true)
@EnableConfigurationProperties({RegistrationProperties.class, ReadinessProperties.class})
@ImportRuntimeHints(ReadinessGroup.Hints.class)
public class RegistrationAutoConfiguration {

    @Bean
    Registration registryRegistration(
            NamingService naming,
            RegistrationProperties settings,
            ReadinessProperties readiness,
            RegistryClientProperties client,
            ClientSettings clientSettings,
            ObjectProvider<InstanceMetadataCustomizer> customizers,
            Environment environment,
            BeanFactory beans) {
        return new Registration(
                naming,
                settings,
                readiness,
                () -> ReadinessGroup.find(beans),
                new WebServers(environment),
                metadata -> {
                    // Here too, so that the beans show what is registered.
                    clientSettings.locate(metadata);
                    customizers.orderedStream().forEach(each -> each.customize(metadata));
                },
                settings.service().isBlank()
                        ? Binder.get(environment)
                                .bind("spring.application.name", String.class)
                                .orElse("")
                        : settings.service(),
                settings.group().isBlank() ? client.group() : settings.group(),
                clientSettings.servers());
    }
}
