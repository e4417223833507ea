package io.registry.spring;

import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Keeps a provider in gRPC's default registry while the context is open. As a {@link BeanFactoryInitializer} it is
 * created before the application's singletons, which may build channels, and also with lazy initialization.
 */
final class GrpcResolver implements BeanFactoryInitializer<ListableBeanFactory>, InitializingBean, DisposableBean {

    private final NameResolverProvider provider;

    GrpcResolver(NameResolverProvider provider) {
        this.provider = provider;
    }

    @Override
    public void afterPropertiesSet() {
        NameResolverRegistry.getDefaultRegistry().register(provider);
    }

    @Override
    public void initialize(ListableBeanFactory beans) {
        // Creating this bean has registered the provider, which lets an even earlier bean use @DependsOn.
    }

    @Override
    public void destroy() {
        NameResolverRegistry.getDefaultRegistry().deregister(provider);
    }
}
