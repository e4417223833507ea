package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.ClientStatus;
import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Departure;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;

/** Applications with a client of their own, which fails in each way that there is. */
class RegistrationTest {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    /** Starts an application whose registration ends with a code. */
    private static ConfigurableApplicationContext start(ErrorCode code) {
        return start((self, method, arguments) -> switch (method.getName()) {
            case "registerInstance", "deregisterAndAwait" -> throw new RegistryException(code, "as scripted");
            case "hashCode" -> 1;
            default -> null;
        });
    }

    private static ConfigurableApplicationContext start(InvocationHandler client, String... settings) {
        NamingService naming = (NamingService) Proxy.newProxyInstance(
                NamingService.class.getClassLoader(), new Class<?>[] {NamingService.class}, client);
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.addInitializers(context ->
                ((GenericApplicationContext) context).registerBean("naming", NamingService.class, () -> naming));
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.application.name=orders",
                "--spring.main.banner-mode=off",
                "--registry.registration.ip=127.0.0.1",
                "--registry.registration.port=8080"));
        arguments.addAll(List.of(settings));
        return application.run(arguments.toArray(String[]::new));
    }

    @ParameterizedTest
    @EnumSource(names = {"INVALID_PARAMETER", "WEIGHT", "FORBIDDEN", "UNSUPPORTED", "NOT_FOUND", "OVER_LIMIT"})
    void whatIsRefusedStopsTheStart(ErrorCode refusal) {
        assertThatThrownBy(() -> start(refusal)).hasStackTraceContaining("as scripted");
    }

    @ParameterizedTest
    @EnumSource(names = {"UNREACHABLE", "OVERLOADED", "NOT_READY", "INTERNAL", "UNREGISTERED"})
    void whatTheClientMakesGoodLaterDoesNot(ErrorCode failure) {
        try (ConfigurableApplicationContext context = start(failure)) {
            assertThat(Objects.requireNonNull(
                                    context.getBean(Registration.class).instance())
                            .port())
                    .isEqualTo(8080);
        }
    }

    @Test
    void anApplicationIsThereBeforeItsRegistryIs() {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        InvocationHandler client = (self, method, arguments) -> switch (method.getName()) {
            case "registerInstance" -> reached.join();
            case "status" -> new ClientStatus(ClientStatus.State.STARTING, "", 1, 0, 0, 0, Map.of());
            case "hashCode" -> 1;
            default -> null;
        };

        try (ConfigurableApplicationContext context = start(client)) {
            assertThat(context.getBean(Registration.class).instance()).isNotNull();

            reached.completeExceptionally(new RegistryException(ErrorCode.FORBIDDEN, "as scripted"));
            Applications.await(
                    "refused", () -> context.getBean(Registration.class).instance() == null);
        }
    }

    /** With the real client. Waiting for either timeout of a minute would exceed the limit of the test. */
    @ParameterizedTest
    @ValueSource(strings = {"{refusing}", "{silent}", "{refusing},{silent}"})
    @Timeout(50)
    void anUnreachableRegistryDelaysNeitherStartNorStop(String servers) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket silent = new ServerSocket(0, 50, loopback);
                Socket refusing = new Socket()) {
            refusing.bind(new InetSocketAddress(loopback, 0));
            Applications applications =
                    new Applications(servers.replace("{silent}", "127.0.0.1:" + silent.getLocalPort())
                            .replace("{refusing}", "127.0.0.1:" + refusing.getLocalPort()));

            try (ConfigurableApplicationContext context = applications.start(
                    Application.class,
                    WebApplicationType.NONE,
                    "--registry.client.properties.nacos.server.grpc.port.offset=0",
                    "--registry.client.properties.nacos.remote.client.grpc.timeout=60000",
                    "--registry.registration.leave-timeout=60s",
                    "--registry.registration.port=8080")) {
                assertThat(context.getBean(Registration.class).instance()).isNotNull();
                assertThat(context.getBean(NamingService.class).status().server())
                        .isEmpty();
            }
        }
    }

    /** The client refuses to wait for longer than a server does, and would not deregister either. */
    @Test
    void whoWouldWaitForLongerThanAServerDoesLeavesInOrder() {
        Queue<Object> waits = new ConcurrentLinkedQueue<>();
        InvocationHandler client = (self, method, arguments) -> switch (method.getName()) {
            case "deregisterAndAwait" -> {
                waits.add(arguments[3]);
                yield Departure.UNCERTAIN;
            }
            case "hashCode" -> 1;
            default -> null;
        };

        start(client, "--registry.registration.leave-timeout=2m").close();

        assertThat(waits).containsExactly(Duration.ofSeconds(60));
        assertThatThrownBy(() -> start(client, "--registry.registration.leave-timeout=-1s"))
                .hasStackTraceContaining("registry.registration.leave-timeout: PT-1S (expected: 0 or more)");
    }
}
