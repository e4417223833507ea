package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.grpc.WeightedBalancerProvider;
import java.net.InetSocketAddress;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;

/** Registers the server of Spring gRPC, and balances its channels to services of the registry. */
@AutoConfiguration(after = RegistrationAutoConfiguration.class)
@ConditionalOnClass(GrpcServerLifecycle.class)
@ConditionalOnBean(NamingService.class)
public class SpringGrpcAutoConfiguration {

    /**
     * The server has the last phase too, so only a dependency makes the registration start later and stop earlier. An
     * injection would be a cycle if a gRPC service uses the registration.
     */
    @Bean
    @Lazy(false)
    @ConditionalOnBean(Registration.class)
    ServerStarts registryGrpcServerStarts(Registration registration, ConfigurableListableBeanFactory beans) {
        for (String server : beans.getBeanNamesForType(GrpcServerLifecycle.class, false, false)) {
            beans.registerDependentBean(server, "registryRegistration");
        }
        return new ServerStarts(registration);
    }

    static final class ServerStarts implements ApplicationListener<GrpcServerStartedEvent> {

        private final Registration registration;

        ServerStarts(Registration registration) {
            this.registration = registration;
        }

        /** A server in the process or on a domain socket has no such address. */
        @Override
        public void onApplicationEvent(GrpcServerStartedEvent event) {
            event.getServer().getListenSockets().stream()
                    .filter(InetSocketAddress.class::isInstance)
                    .map(InetSocketAddress.class::cast)
                    .findFirst()
                    .ifPresent(registration::grpcListensOn);
        }

        @Override
        public boolean supportsAsyncExecution() {
            return false;
        }
    }

    /** For applications with the resolver. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WeightedBalancerProvider.class)
    static class Channels {

        @Bean
        WeightedChannels<?> registryWeightedChannels(Environment environment) {
            return new WeightedChannels<>(environment);
        }
    }
}
