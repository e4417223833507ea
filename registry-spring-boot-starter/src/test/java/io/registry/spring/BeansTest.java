package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.grpc.RegistryNameResolverProvider;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;

/** The starter's beans beside those of an application. */
@Timeout(120)
class BeansTest {

    private static final List<String> RELEASED =
            List.of("namingService", "registration", "discoveredInstances", "ownInstance", "namingServiceMetrics");

    @RegisterExtension
    final Contexts contexts = new Contexts();

    @AutoClose
    private final RefusingPort registry = new RefusingPort();

    BeansTest() throws IOException {}

    @Configuration(proxyBeanMethods = false)
    static class ByName {

        @Bean
        @DependsOn("registration")
        List<NamingService> qualified(@Qualifier("namingService") NamingService naming) {
            return List.of(naming);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class WithChannel {

        @Bean(destroyMethod = "shutdownNow")
        ManagedChannel stock() {
            return channel();
        }
    }

    private static ManagedChannel channel() {
        return Grpc.newChannelBuilder("registry:///stock", InsecureChannelCredentials.create())
                .build();
    }

    private ConfigurableApplicationContext start(Consumer<AnnotationConfigApplicationContext> setup) {
        return contexts.start(
                setup,
                "registry.client.server-addr=" + registry.address(),
                "registry.client.properties.registry.grpc-port-offset=0");
    }

    @Test
    void allNamesHaveThePrefix() {
        ConfigurableApplicationContext context = start(nothing -> {});

        assertThat(context.getBeanDefinitionNames())
                .filteredOn(
                        name -> context.getBeanFactory().getBeanDefinition(name).getFactoryMethodName() != null)
                .filteredOn(name -> !name.startsWith("org.springframework."))
                .hasSizeGreaterThan(10)
                .allMatch(name -> name.startsWith("registry"));
    }

    @Test
    void anApplicationMayUseTheReleasedNamesItself() {
        ConfigurableApplicationContext context =
                start(own -> RELEASED.forEach(name -> own.registerBean(name, String.class, () -> "own")));

        assertThat(RELEASED).allMatch(name -> context.getBean(name).equals("own"));
        assertThat(context.getBeanNamesForType(Registration.class)).containsExactly("registryRegistration");
    }

    @Test
    void theReleasedNamesAreAliasesOfTheStartersBeans() {
        ConfigurableApplicationContext context = start(own -> own.register(ByName.class));

        assertThat(RELEASED).allMatch(context::containsBean);
        assertThat(context.getBean("registration")).isSameAs(context.getBean(Registration.class));
        assertThat(context.getBean("qualified")).isEqualTo(List.of(context.getBean(NamingService.class)));
    }

    /** {@code @MockitoBean(name = "namingService")} adds its bean after the conditions have been evaluated. */
    @Test
    void aClientThatIsAddedLateUnderTheReleasedNameIsUsed() {
        StubClient client = new StubClient().on("getAllInstances", arguments -> List.of(Instance.of("127.0.0.2", 1)));

        ConfigurableApplicationContext context = start(own -> own.addBeanFactoryPostProcessor(
                beans -> own.registerBean("namingService", NamingService.class, () -> client.naming)));

        assertThat(context.getBean(DiscoveryClient.class).getInstances("stock")).hasSize(1);
    }

    @Test
    void grpcResolvesThroughTheClientWhileTheContextIsOpen() {
        CompletableFuture<Object> subscribed = new CompletableFuture<>();
        StubClient client = new StubClient()
                .on("subscribe", arguments -> subscribed.complete(arguments[0]))
                .on("getAllInstances", arguments -> List.of());
        ConfigurableApplicationContext context =
                contexts.start(Contexts.with(client).andThen(own -> own.register(WithChannel.class)));

        context.getBean(ManagedChannel.class).getState(true);

        assertThat(subscribed.join()).isEqualTo("stock");
        context.close();
        assertThatThrownBy(BeansTest::channel).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aGrpcProviderThatTheApplicationRegistersTakesPrecedence() {
        NameResolverRegistry providers = NameResolverRegistry.getDefaultRegistry();
        NameResolverProvider own = new RegistryNameResolverProvider(new StubClient().naming);
        contexts.start(new StubClient());
        providers.register(own);
        try {
            assertThat(providers.getProviderForScheme("registry")).isSameAs(own);
            contexts.start(new StubClient());
            assertThat(providers.getProviderForScheme("registry")).isSameAs(own);
        } finally {
            providers.deregister(own);
        }
        channel().shutdownNow();
    }

    @Test
    void theGrpcResolverCanBeSwitchedOff() {
        contexts.start(new StubClient(), "registry.grpc-resolver.enabled=false");

        assertThatThrownBy(BeansTest::channel).isInstanceOf(IllegalArgumentException.class);
    }
}
