package io.registry.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.client.NamingFactory;
import io.registry.junit.RegistryExtension;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.Health;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

/** Applications with the real client, whose registry is cut off or rejects them. */
class FaultsIT {

    @RegisterExtension
    static final RegistryExtension SERVER = RegistryExtension.create("--registry.limits.metadata=256");

    @RegisterExtension
    final Contexts contexts = new Contexts();

    private final Applications applications = new Applications(SERVER.serverAddr());

    @AfterEach
    void stopAll() {
        SERVER.mend();
        applications.stopAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpc", "http"})
    void healthStaysUpAndServicesAreListedThroughAnOutage(String transport) {
        ConfigurableApplicationContext context = applications.start(
                "--registry.client.properties.registry.transport=" + transport,
                "--registry.registration.leave-timeout=0s",
                "--management.endpoint.health.show-details=always");
        String port = Applications.port(context);
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
        Applications.await("listed", () -> discovery.getServices().contains(applications.service));

        SERVER.cut();

        if (transport.equals("grpc")) {
            Applications.await(
                    "noticed",
                    () -> Applications.get(port, "/actuator/health/registry").contains("\"status\":\"DEGRADED\""));
        }
        assertThat(Applications.get(port, "/actuator/health"))
                .startsWith("200 ")
                .doesNotContain("DOWN");
        assertThat(discovery.getServices()).contains(applications.service);

        SERVER.mend();
        try (NamingService other = NamingFactory.createNamingService(patientClient())) {
            String newer = "newer-" + transport;
            other.registerInstance(newer, "127.0.0.2", 80);
            Applications.await("the newer one", () -> discovery.getServices().contains(newer));
        }
    }

    @Test
    void theDiskCacheAnswersTheFirstLookupAndListing() {
        Properties patient = patientClient();
        String cache = patient.getProperty("registry.cache-directory");
        try (NamingService earlier = NamingFactory.createNamingService(patient)) {
            earlier.registerInstance("cached", "127.0.0.2", 80);
            Applications.await("found", () -> !earlier.getAllInstances("cached").isEmpty());
            Path file = Path.of(
                    cache,
                    "public",
                    "registries",
                    URLEncoder.encode(SERVER.serverAddr(), UTF_8),
                    "DEFAULT_GROUP%40%40cached");
            Applications.await("written", () -> file.toFile().length() > 0);
            SERVER.cut();
        }

        DiscoveryClient discovery = contexts.start(
                        nothing -> {},
                        "registry.client.server-addr=" + SERVER.serverAddr(),
                        "registry.client.properties.registry.cache-directory=" + cache,
                        "registry.client.properties.namingLoadCacheAtStart=true")
                .getBean(DiscoveryClient.class);

        assertThat(discovery.getInstances("cached")).hasSize(1);
        assertThat(discovery.getServices()).containsExactly("cached");
    }

    @Test
    void aRejectionAfterTheStartStaysVisible() {
        SERVER.cut();
        ConfigurableApplicationContext context = contexts.start(
                nothing -> {},
                "registry.client.server-addr=" + SERVER.serverAddr(),
                // The rejection arrives after the start has stopped waiting, but before the request times out.
                "registry.client.properties.registry.request-timeout=60000",
                "registry.registration.ip=127.0.0.1",
                "registry.registration.port=8080",
                "registry.registration.metadata.large=" + "x".repeat(300));

        SERVER.mend();

        Applications.await("refused", () -> health(context).getDetails().containsKey("refused"));
        assertThat(health(context).getStatus().getCode()).isEqualTo("DEGRADED");
        assertThat(health(context).getDetails()).containsEntry("registered", "0 of 1");
    }

    private static Properties patientClient() {
        Properties properties = SERVER.clientProperties();
        properties.setProperty("registry.request-timeout", "60000");
        return properties;
    }

    private static Health health(ConfigurableApplicationContext context) {
        return Objects.requireNonNull(
                context.getBean(RegistryHealthIndicator.class).health());
    }
}
