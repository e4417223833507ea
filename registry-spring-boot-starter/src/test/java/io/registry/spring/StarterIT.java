package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import io.registry.junit.RegistryExtension;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.ResponseEntity;
import org.springframework.web.client.RestClient;

/** Real applications with a web server that find each other by name. */
class StarterIT {

    private static final Duration SOON = Duration.ofSeconds(10);

    @RegisterExtension
    static final RegistryExtension SERVER = RegistryExtension.create();

    private final Applications applications = new Applications(SERVER.serverAddr());
    private final String service = applications.service;

    @AfterEach
    void stopAll() {
        applications.stopAll();
    }

    private ConfigurableApplicationContext start(String... arguments) {
        return applications.start(arguments);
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
        ConfigurableApplicationContext consumer = start("--registry.registration.enabled=false");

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
        assertThat(consumer.getBean(DiscoveryClient.class).getServices()).contains(service);
    }

    @Test
    void anIpv6AddressIsOneThatCanBeCalled() {
        start("--registry.registration.ip=2001:db8::7", "--registry.registration.port=7777");
        ConfigurableApplicationContext consumer = start("--registry.registration.enabled=false");

        assertThat(consumer.getBean(DiscoveryClient.class).getInstances(service))
                .extracting(found -> found.getUri().getHost() + " " + found.getUri())
                .containsExactly("[2001:db8::7] http://[2001:db8::7]:7777");
    }

    @Test
    void theReactiveClientFindsTheSame() {
        ConfigurableApplicationContext provider = start();
        ReactiveDiscoveryClient client =
                start("--registry.registration.enabled=false").getBean(ReactiveDiscoveryClient.class);

        assertThat(ports(Objects.requireNonNull(
                        client.getInstances(service).collectList().block(SOON))))
                .containsExactly(Applications.port(provider));
        assertThat(client.getServices().collectList().block(SOON)).contains(service);
    }

    @Test
    void aStoppingApplicationHasLeftWhenItsPortCloses() {
        ConfigurableApplicationContext first = start();
        ConfigurableApplicationContext second = start();
        DiscoveryClient client = start("--registry.registration.enabled=false").getBean(DiscoveryClient.class);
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
    void anApplicationStartsWithoutItsRegistryAndReportsIt() {
        ConfigurableApplicationContext alone = start("--registry.client.server-addr=127.0.0.1:1");

        RegistryHealthIndicator health = alone.getBean(RegistryHealthIndicator.class);
        assertThat(Objects.requireNonNull(health.health()).getStatus()).isEqualTo(Status.DOWN);
        assertThat(Objects.requireNonNull(health.health(true)).getDetails()).containsEntry("registered", "0 of 1");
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
    void switchedOffThereIsNoClient() {
        assertThat(start("--registry.client.enabled=false").getBeanNamesForType(NamingService.class))
                .isEmpty();
    }
}
