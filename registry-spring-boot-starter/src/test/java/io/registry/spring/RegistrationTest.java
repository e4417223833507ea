package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Departure;
import io.registry.api.model.Instance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;

/** Applications with a client of their own, which fails in each way that there is. */
@SuppressWarnings("FutureReturnValueIgnored") // the stub hands futures to the starter
@Tag("spring")
class RegistrationTest {

    @RegisterExtension
    final Contexts contexts = new Contexts();

    @RegisterExtension
    final Logs logs = new Logs();

    private final StubClient client = new StubClient();

    @Configuration(proxyBeanMethods = false)
    static class Customizers {

        @Bean
        @Order(2)
        InstanceMetadataCustomizer second() {
            return metadata -> metadata.merge("zone", "c", String::concat);
        }

        @Bean
        @Order(1)
        InstanceMetadataCustomizer first() {
            return metadata -> metadata.merge("zone", "b", String::concat);
        }
    }

    private static String[] withAddress(String... settings) {
        return Stream.concat(
                        Stream.of("registry.registration.ip=127.0.0.1", "registry.registration.port=8080"),
                        Stream.of(settings))
                .toArray(String[]::new);
    }

    private ConfigurableApplicationContext start(String... settings) {
        return contexts.start(client, withAddress(settings));
    }

    private static Instance instance(ConfigurableApplicationContext context) {
        return Objects.requireNonNull(context.getBean(Registration.class).instance());
    }

    @ParameterizedTest
    @EnumSource(names = {"INVALID_PARAMETER", "WEIGHT", "FORBIDDEN", "UNSUPPORTED", "NOT_FOUND", "OVER_LIMIT"})
    void aRejectedRegistrationFailsTheStart(ErrorCode refusal) {
        client.failing("registerInstance", refusal);

        assertThatThrownBy(this::start).hasStackTraceContaining("as scripted");
    }

    @ParameterizedTest
    @EnumSource(names = {"UNREACHABLE", "OVERLOADED", "NOT_READY", "INTERNAL", "UNREGISTERED"})
    void aRetryableFailureDoesNotFailTheStart(ErrorCode failure) {
        client.failing("registerInstance", failure).failing("deregisterAndAwait", failure);

        assertThat(instance(start()).port()).isEqualTo(8080);
        assertThat(logs.with("not registered yet")).singleElement().asString().contains("address=127.0.0.1:8080");
    }

    @Test
    void aSlowRejectionByAConnectedServerStopsTheStart() {
        CompletableFuture<Object> withdrawn = new CompletableFuture<>();
        client.on("deregisterInstanceAsync", arguments -> {
                    withdrawn.complete(arguments[0]);
                    return CompletableFuture.completedFuture(null);
                })
                .on(
                        "registerInstanceAsync",
                        arguments -> CompletableFuture.failedFuture(new RegistryException(
                                arguments.length == 4 ? ErrorCode.UNREACHABLE : ErrorCode.FORBIDDEN, "as scripted")));

        assertThatThrownBy(this::start).hasStackTraceContaining("as scripted");
        assertThat(withdrawn).isCompletedWithValue("orders");
    }

    @Test
    void anApplicationStartsUnconnectedAndLogsALaterRejection() {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        client.on("registerInstance", arguments -> reached.join()).on("status", arguments -> StubClient.STARTING);

        assertThat(instance(start()).port()).isEqualTo(8080);

        reached.completeExceptionally(new RegistryException(ErrorCode.FORBIDDEN, "as scripted"));
        Applications.await(
                "logged", () -> !logs.with("ERROR registration rejected").isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anApplicationStartsWithAMock(boolean completedStages) {
        client.unstubbed(completedStages);

        assertThat(instance(contexts.start(client, "local.server.port=8080", "server.address=127.0.0.1"))
                        .port())
                .isEqualTo(8080);
    }

    @Test
    void aStatusThatThrowsDoesNotStopTheStart() {
        client.failing("status", ErrorCode.UNREACHABLE).failing("registerInstance", ErrorCode.UNREACHABLE);

        assertThat(instance(contexts.start(client, "local.server.port=8080", "server.address=127.0.0.1"))
                        .port())
                .isEqualTo(8080);
    }

    /** With the real client. Waiting for either timeout of a minute would exceed the limit of the test. */
    @ParameterizedTest
    @ValueSource(strings = {"{refusing}", "{silent}", "{refusing},{silent}"})
    @Timeout(50)
    @Tag("slow")
    void anUnreachableRegistryDelaysNeitherStartNorStop(String servers) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                RefusingPort refusing = new RefusingPort();
                ConfigurableApplicationContext context = contexts.start(
                        nothing -> {},
                        withAddress(
                                "registry.client.server-addr="
                                        + servers.replace("{silent}", "127.0.0.1:" + silent.getLocalPort())
                                                .replace("{refusing}", refusing.address()),
                                "registry.client.properties.nacos.server.grpc.port.offset=0",
                                "registry.client.properties.nacos.remote.client.grpc.timeout=60000",
                                "registry.registration.leave-timeout=60s"))) {
            assertThat(context.getBean(Registration.class).instance()).isNotNull();
            assertThat(context.getBean(NamingService.class).status().server()).isEmpty();
        }
    }

    /** The client refuses to wait for longer than a server does, and would not deregister either. */
    @Test
    void theLeaveTimeoutIsCappedAtAMinuteAndMustNotBeNegative() {
        Queue<Object> waits = new ConcurrentLinkedQueue<>();
        client.on("deregisterAndAwait", arguments -> {
            waits.add(arguments[3]);
            return Departure.UNCERTAIN;
        });

        start("registry.registration.leave-timeout=2m").close();

        assertThat(waits).containsExactly(Duration.ofSeconds(60));
        assertThatThrownBy(() -> start("registry.registration.leave-timeout=-1s"))
                .hasStackTraceContaining("registry.registration.leave-timeout: PT-1S (expected: 0 or more)");
    }

    @ParameterizedTest
    @CsvSource({
        "registry.registration.service, ${NOT_SET}",
        "registry.registration.service, orders-$(LANE)",
        "registry.registration.service, {{name}}",
        "registry.registration.service, $NOT_SET",
        "registry.registration.service, %NOT_SET%",
        "spring.application.name, ${NOT_SET}",
        "spring.application.name, @project.artifactId@",
        "registry.registration.group, ${NOT_SET}",
        "registry.registration.cluster, ${NOT_SET}",
        "registry.registration.ip, ${NOT_SET}",
        "registry.client.group, ${NOT_SET}",
        "registry.client.namespace, ${NOT_SET}",
        "registry.client.properties.namespace, ${NOT_SET}"
    })
    void anUnresolvedPlaceholderFailsTheStartByName(String property, String value) {
        assertThatThrownBy(() -> start(property + "=" + value))
                .hasStackTraceContaining(property + ": " + value + " (expected: no unresolved placeholder");
    }

    @Test
    void aPlaceholderWithAValueOrInAnApplicationThatDoesNotRegisterIsNoMistake() {
        assertThat(start("registry.registration.service=${NOT_SET:stock}")
                        .getBean(Registration.class)
                        .service())
                .isEqualTo("stock");
        assertThat(contexts.start(client, "registry.registration.ip=${NOT_SET}")
                        .getBean(Registration.class)
                        .instance())
                .isNull();
    }

    @Test
    void anEmptyClusterIsTheDefaultOne() {
        assertThat(instance(start("registry.registration.cluster=")).cluster()).isEqualTo("DEFAULT");
    }

    @Test
    void aSpecificServerAddressIsRegisteredAndLogged() {
        ConfigurableApplicationContext context =
                contexts.start(client, "local.server.port=8080", "server.address=127.0.0.7");

        assertThat(instance(context).ip()).isEqualTo("127.0.0.7");
        assertThat(logs.with("registered"))
                .containsExactly("INFO registered: service=orders group=DEFAULT_GROUP address=127.0.0.7:8080");
    }

    /** Spring Cloud Alibaba's consumers make their URIs as {@link DefaultServiceInstance} does. */
    @Test
    void anIpv6AddressIsRegisteredInAFormThatFitsAUri() {
        String ip = instance(contexts.start(client, "local.server.port=8080", "server.address=2001:db8::7"))
                .ip();

        assertThat(new DefaultServiceInstance("", "orders", ip, 8080, false).getUri())
                .hasHost("[2001:db8:0:0:0:0:0:7]")
                .hasPort(8080);
    }

    /** Address literals are only parsed; nothing is sent. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.1 | http://127.0.0.1:8848, [::1]:8848 | true
            127.0.0.1 | 203.0.113.1:8848 | false
            203.0.113.7 | 203.0.113.1 | true
            """)
    void aLoopbackAddressSuitsOnlyARegistryOnThisMachine(String bound, String servers, boolean suits)
            throws IOException {
        assertThat(OwnAddress.suits(InetAddress.getByName(bound), servers)).isEqualTo(suits);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/shop", "shop", "/shop/"})
    void theActuatorIsBelowTheBasePathOfWebFlux(String path) {
        assertThat(instance(start("spring.webflux.base-path=" + path)).metadata())
                .isEqualTo(Map.of("management.context-path", "/shop/actuator"));
    }

    @Test
    void customizersEditTheMetadataInTheirOrder() {
        ConfigurableApplicationContext context = contexts.start(
                Contexts.with(client).andThen(own -> own.register(Customizers.class)),
                withAddress("registry.registration.metadata.zone=a"));

        assertThat(instance(context).metadata()).isEqualTo(Map.of("zone", "abc"));
    }
}
