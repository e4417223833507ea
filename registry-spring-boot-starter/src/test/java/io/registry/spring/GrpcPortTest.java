package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.grpc.server.ShadedNettyGrpcServerFactory;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/** What an application with a server of Spring gRPC registers. */
@Tag("spring")
class GrpcPortTest {

    private static final String WEB = "local.server.port=8080";

    @RegisterExtension
    final Contexts contexts = new Contexts();

    @RegisterExtension
    final Logs logs = new Logs();

    private String port = "";

    private Instance registered(String... settings) {
        ConfigurableApplicationContext context = contexts.start(
                Contexts.with(new StubClient())
                        .andThen(own -> own.registerBean(
                                GrpcServerLifecycle.class,
                                () -> new GrpcServerLifecycle(
                                        new ShadedNettyGrpcServerFactory("127.0.0.1:0", List.of(), null, null, null),
                                        Duration.ZERO,
                                        own))),
                settings);
        port = Integer.toString(context.getBean(GrpcServerLifecycle.class).getPort());
        return Objects.requireNonNull(context.getBean(Registration.class).instance());
    }

    @Test
    void withoutAWebServerItsAddressIsRegistered() {
        Instance instance = registered();

        assertThat(instance.address()).isEqualTo("127.0.0.1:" + port);
        assertThat(instance.metadata()).isEqualTo(Map.of("grpc.port", port, "gRPC_port", port, "grpc.only", "true"));
    }

    @Test
    void besideAWebServerItsPortIsPublished() {
        Instance instance = registered(WEB, "server.address=127.0.0.1");

        assertThat(instance.address()).isEqualTo("127.0.0.1:8080");
        assertThat(instance.metadata()).isEqualTo(Map.of("grpc.port", port, "gRPC_port", port));
        assertThat(logs.with("WARN")).isEmpty();
    }

    @Test
    void mappedPortsAreLeftAlone() {
        assertThat(registered("registry.registration.port=1").metadata()).isEmpty();
        assertThat(registered(WEB, "registry.registration.metadata.grpc.port=1").metadata())
                .isEqualTo(Map.of("grpc.port", "1", "gRPC_port", "1"));
    }

    @Test
    void anotherAddressThanTheRegisteredOneIsLogged() {
        registered(WEB, "server.address=127.0.0.7");

        assertThat(logs.with("WARN consumers cannot reach the gRPC server"))
                .singleElement()
                .asString()
                .endsWith("registered=127.0.0.7 grpc=127.0.0.1");
    }
}
