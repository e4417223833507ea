package io.registry.spring;

import io.grpc.NameResolverRegistry;
import io.registry.api.NamingService;
import io.registry.grpc.RegistryNameResolverProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/** Lets gRPC resolve {@code registry:///service} through the client, if the resolver is on the class path. */
@AutoConfiguration(after = RegistryClientAutoConfiguration.class)
@ConditionalOnClass({NameResolverRegistry.class, RegistryNameResolverProvider.class})
@ConditionalOnSingleCandidate(NamingService.class)
@ConditionalOnProperty(name = "registry.grpc-resolver.enabled", matchIfMissing = true)
public class GrpcResolverAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(RegistryNameResolverProvider.class)
    GrpcResolver registryGrpcResolver(NamingService naming) {
        return new GrpcResolver(new RegistryNameResolverProvider(naming));
    }
}
