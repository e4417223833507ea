package io.registry.spring;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Keeps a provider in gRPC's default registry while the context is open. As a {@link BeanFactoryInitializer} it is
 * created before the application's singletons, which may build channels, and also with lazy initialization.
 */
final class GrpcResolver implements BeanFactoryInitializer<ListableBeanFactory>, InitializingBean, DisposableBean {

    /** Ranks below a provider that the application registers, which may have another client. */
    private static final class Yielding extends NameResolverProvider {

        /** That of a {@code RegistryNameResolverProvider} without a client; one with a client has 4. */
        private static final int PRIORITY = 3;

        private final NameResolverProvider delegate;

        Yielding(NameResolverProvider delegate) {
            this.delegate = delegate;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return PRIORITY;
        }

        @Override
        public String getDefaultScheme() {
            return delegate.getDefaultScheme();
        }

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args args) {
            return delegate.newNameResolver(target, args);
        }
    }

    private final NameResolverProvider provider;

    GrpcResolver(NameResolverProvider provider) {
        this.provider = new Yielding(provider);
    }

    /** Among equal priorities gRPC prefers the first, so the providers that precede this one are registered again. */
    @Override
    public void afterPropertiesSet() {
        NameResolverRegistry providers = NameResolverRegistry.getDefaultRegistry();
        providers.register(provider);
        List<NameResolverProvider> preceding = new ArrayList<>();
        NameResolverProvider first = providers.getProviderForScheme(provider.getDefaultScheme());
        while (first != null && !first.equals(provider)) {
            providers.deregister(first);
            preceding.add(first);
            first = providers.getProviderForScheme(provider.getDefaultScheme());
        }
        preceding.forEach(providers::register);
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
