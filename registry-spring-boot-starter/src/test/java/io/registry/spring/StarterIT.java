package io.registry.spring;

import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.MeterRegistry;
import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.ResponseEntity;
import org.springframework.web.client.RestClient;

/** Real applications with a web server that find each other by name. */
@Tag("spring")
class StarterIT {

    private static final Duration SOON = Duration.ofSeconds(60);

    @RegisterExtension
    final Contexts contexts = new Contexts();

    private final Applications applications = new Applications(SERVER.serverAddr());
    private final String service = applications.service;

    @AfterEach
    void stopAll() {
        SERVER.mend();
        applications.stopAll();
    }

    private ConfigurableApplicationContext start(String... arguments) {
        return applications.start(arguments);
    }

    private static final class Further extends DefaultServiceInstance
            implements org.springframework.cloud.client.serviceregistry.Registration {

        Further(String service, int port) {
            super(null, service, "127.0.0.2", port, true);
        }
    }

    /** Starts a context without a web server. */
    private ConfigurableApplicationContext light() {
        return contexts.start(nothing -> {}, "registry.client.server-addr=" + SERVER.serverAddr());
    }

    private static List<String> ports(List<ServiceInstance> instances) {
        return instances.stream()
                .map(instance -> Integer.toString(instance.getPort()))
                .sorted()
                .toList();
    }

    @Test
    void anApplicationIsFoundByNameAndCalledOnThePortOfItsWebServer() {
        ConfigurableApplicationContext provider = start("--registry.registration.metadata.zone=z1");
        ConfigurableApplicationContext consumer = light();

        List<ServiceInstance> found = consumer.getBean(DiscoveryClient.class).getInstances(service);

        assertThat(ports(found)).containsExactly(Applications.port(provider));
        assertThat(found.get(0).getMetadata()).containsEntry("zone", "z1").containsEntry("registry.cluster", "DEFAULT");
        ResponseEntity<String> answer = RestClient.create()
                .get()
                .uri(found.get(0).getUri() + "/port")
                .retrieve()
                .toEntity(String.class);
        assertThat(answer.getStatusCode().value() + " " + answer.getBody())
                .isEqualTo("200 " + Applications.port(provider));
        Applications.await(
                "listed",
                () -> consumer.getBean(DiscoveryClient.class).getServices().contains(service));
    }

    @Test
    void anIpv6AddressIsOneThatCanBeCalled() {
        start("--registry.registration.ip=2001:db8::7", "--registry.registration.port=7777");
        ConfigurableApplicationContext consumer = light();

        assertThat(consumer.getBean(DiscoveryClient.class).getInstances(service))
                .extracting(found -> found.getUri().getHost() + " " + found.getUri())
                .containsExactly("[2001:db8::7] http://[2001:db8::7]:7777");
    }

    @Test
    void theReactiveClientFindsTheSame() {
        ConfigurableApplicationContext provider = start();
        ReactiveDiscoveryClient client = light().getBean(ReactiveDiscoveryClient.class);

        assertThat(ports(Objects.requireNonNull(
                        client.getInstances(service).collectList().block(SOON))))
                .containsExactly(Applications.port(provider));
        Applications.await("listed", () -> client.getServices().toStream().anyMatch(service::equals));
    }

    @Test
    void aStoppingApplicationHasLeftWhenItsPortCloses() {
        ConfigurableApplicationContext first = start("--registry.registration.leave-timeout=60s");
        ConfigurableApplicationContext second = start();
        DiscoveryClient client = light().getBean(DiscoveryClient.class);
        Applications.await("two", () -> client.getInstances(service).size() == 2);

        first.close();

        // No waiting here: the stop has waited.
        assertThat(ports(client.getInstances(service))).containsExactly(Applications.port(second));
    }

    @Test
    void theSettingsOfTheRegistrationArrive() {
        start(
                "--registry.registration.service=other-" + service,
                "--registry.registration.group=G7",
                "--registry.registration.cluster=c7",
                "--registry.registration.port=7777",
                "--registry.registration.weight=2.5");

        try (NamingService naming =
                RegistryClient.builder().serverAddr(SERVER.serverAddr()).build()) {
            Instance instance =
                    naming.getAllInstances("other-" + service, "G7", false).get(0);
            assertThat(instance.port()).isEqualTo(7777);
            assertThat(instance.cluster()).isEqualTo("c7");
            assertThat(instance.weight()).isEqualTo(2.5);
        }
    }

    @Test
    void healthReportsWhatIsRegistered() {
        RegistryHealthIndicator health = start().getBean(RegistryHealthIndicator.class);

        assertThat(Objects.requireNonNull(health.health()).getStatus()).isEqualTo(Status.UP);
        assertThat(Objects.requireNonNull(health.health(true)).getDetails()).containsEntry("registered", "1 of 1");
    }

    @Test
    void metersOfTheClientAreBoundToTheMeterRegistry() {
        MeterRegistry meters = start().getBean(MeterRegistry.class);

        assertThat(meters.get("registry.client.connected").gauge().value()).isEqualTo(1);
        assertThat(meters.get("registry.client.registrations.acknowledged")
                        .gauge()
                        .value())
                .isEqualTo(1);
    }

    @Test
    void anApplicationStartsWithoutItsRegistryAndReportsIt() throws IOException {
        try (RefusingPort registry = new RefusingPort();
                ConfigurableApplicationContext alone = start(
                        "--registry.client.server-addr=" + registry.address(),
                        "--registry.client.properties.registry.grpc-port-offset=0",
                        "--management.endpoint.health.show-details=always")) {
            assertThat(Applications.get(Applications.port(alone), "/actuator/health"))
                    .startsWith("200 ")
                    .contains("discoveryComposite", "reactiveDiscoveryClients", "DEGRADED", "0 of 1")
                    .doesNotContain("DOWN");
        }
    }

    /** {@code OutageIT} covers gRPC, where the client knows that it is disconnected. */
    @Test
    void servicesAreListedThroughAnOutageOverHttp() {
        NamingService other = light().getBean(NamingService.class);
        other.registerInstance(service, "127.0.0.2", 80);
        DiscoveryClient discovery = contexts.start(
                        nothing -> {},
                        "registry.client.server-addr=" + SERVER.serverAddr(),
                        "registry.client.transport=http")
                .getBean(DiscoveryClient.class);
        Applications.await("listed", () -> discovery.getServices().contains(service));

        SERVER.cut();

        assertThatThrownBy(discovery::probe).isInstanceOf(RegistryException.class);
        assertThat(discovery.getServices()).contains(service);

        SERVER.mend();
        // The client repeats it if the call meets the old connection.
        var unused = other.registerInstanceAsync("newer-" + service, "DEFAULT_GROUP", Instance.of("127.0.0.2", 80));
        Applications.await("the newer one", () -> discovery.getServices().contains("newer-" + service));
    }

    @Test
    void aRejectionAfterTheStartStaysVisible() {
        SERVER.cut();
        RegistryHealthIndicator indicator = contexts.start(
                        nothing -> {},
                        "registry.client.server-addr=" + SERVER.serverAddr(),
                        // The rejection arrives after the start has stopped waiting, but before the request times out.
                        "registry.client.request-timeout=60s",
                        "registry.registration.ip=127.0.0.1",
                        "registry.registration.port=8080",
                        "registry.registration.leave-timeout=0s",
                        "registry.registration.metadata.large=" + "x".repeat(9000))
                .getBean(RegistryHealthIndicator.class);
        Supplier<Health> health = () -> Objects.requireNonNull(indicator.health());

        SERVER.mend();

        Applications.await("refused", () -> health.get().getDetails().containsKey("refused"));
        assertThat(health.get().getStatus().getCode()).isEqualTo("DEGRADED");
        assertThat(health.get().getDetails()).containsEntry("registered", "0 of 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpc", "http"})
    void theActuatorTakesTheApplicationOutOfService(String transport) {
        String port = Applications.port(start(
                "--management.endpoints.web.exposure.include=serviceregistry",
                "--registry.registration.leave-timeout=0s",
                "--registry.registration.linger=0s",
                "--registry.client.transport=" + transport));
        DiscoveryClient consumer = light().getBean(DiscoveryClient.class);
        String path = "/actuator/serviceregistry";
        Applications.await("there", () -> consumer.getInstances(service).size() == 1);
        assertThat(Applications.get(port, path)).isEqualTo("200 UP");

        assertThat(Applications.post(port, path, "{\"status\":\"OUT_OF_SERVICE\"}"))
                .startsWith("200");

        assertThat(Applications.get(port, path)).isEqualTo("200 OUT_OF_SERVICE");
        Applications.await("hidden", () -> consumer.getInstances(service).isEmpty());
        assertThat(Applications.post(port, path, "{\"status\":\"ASLEEP\"}")).startsWith("400");
        assertThat(Applications.post(port, path, "{\"status\":\"up\"}")).startsWith("200");
        Applications.await("back", () -> consumer.getInstances(service).size() == 1);
    }

    @Test
    @SuppressWarnings("unchecked")
    void theServiceRegistryTakesFurtherRegistrations() {
        ConfigurableApplicationContext context = light();
        ServiceRegistry<Further> registry = context.getBean(ServiceRegistry.class);
        DiscoveryClient consumer = context.getBean(DiscoveryClient.class);
        Further first = new Further(service, 7001);
        Further second = new Further(service, 7002);

        registry.register(first);
        registry.register(second);
        Applications.await("both", () -> consumer.getInstances(service).size() == 2);
        assertThat(consumer.getInstances(service)).allMatch(ServiceInstance::isSecure);

        registry.setStatus(first, "DOWN");
        registry.deregister(second);

        Applications.await("none", () -> consumer.getInstances(service).isEmpty());
        assertThat(registry.<String>getStatus(first)).isEqualTo("DOWN");
        assertThat(registry.<String>getStatus(second)).isEqualTo("UNKNOWN");
        assertThatThrownBy(() -> registry.setStatus(second, "UP")).hasMessageContaining("one that is registered");
    }

    @Test
    void anEndpointSuppliesTheServers() throws IOException {
        HttpServer endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext("/nacos/serverlist", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(SERVER.serverAddr().getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        endpoint.start();
        try {
            NamingService naming = contexts.start(
                            nothing -> {},
                            "registry.client.endpoint=127.0.0.1:"
                                    + endpoint.getAddress().getPort())
                    .getBean(NamingService.class);

            Applications.await("connected", () -> naming.status().server().equals(SERVER.serverAddr()));
        } finally {
            endpoint.stop(0);
        }
    }

    @Test
    void aLookupOfAnUnchangedListAllocatesUnderOneKilobyte() {
        ConfigurableApplicationContext context = light();
        context.getBean(NamingService.class)
                .batchRegisterInstance(
                        service,
                        "DEFAULT_GROUP",
                        IntStream.rangeClosed(1, 1000)
                                .mapToObj(port -> Instance.of("127.0.0.2", port))
                                .toList());
        DiscoveryClient blocking = context.getBean(DiscoveryClient.class);
        ReactiveDiscoveryClient reactive = context.getBean(ReactiveDiscoveryClient.class);
        Applications.await("all", () -> blocking.getInstances(service).size() == 1000);

        assertThat(bytesPerCall(() -> blocking.getInstances(service))).isLessThan(1000);
        assertThat(bytesPerCall(() -> reactive.getInstances(service).subscribe()))
                .isLessThan(1000);
        assertThat(reactive.getInstances(service).count().toFuture()).isCompletedWithValue(1000L);
    }

    /** The median leaves out class loading, and a list that the server happens to send again. */
    private static long bytesPerCall(Runnable call) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long[] bytes = new long[201];
        for (int i = 0; i < bytes.length; i++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            call.run();
            bytes[i] = threads.getCurrentThreadAllocatedBytes() - before;
        }
        Arrays.sort(bytes);
        return bytes[bytes.length / 2];
    }

    @Test
    void anApplicationWithoutAWebServerRegistersNothing() {
        assertThat(applications
                        .start(Applications.Application.class, WebApplicationType.NONE)
                        .getBean(Registration.class)
                        .instance())
                .isNull();
    }

    @Test
    void aRegistrationThatIsRefusedStopsTheStart() {
        assertThatThrownBy(() -> start("--registry.registration.weight=-1")).hasStackTraceContaining("weight");
    }

    @Test
    void aDisabledClientHasNoBean() {
        assertThat(start("--registry.client.enabled=false").getBeanNamesForType(NamingService.class))
                .isEmpty();
    }
}
