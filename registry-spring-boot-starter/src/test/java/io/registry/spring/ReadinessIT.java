package io.registry.spring;

import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.boot.availability.AvailabilityChangeEvent.publish;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.NamingFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** When an application enters the registry, and when it leaves. */
@Tag("spring")
class ReadinessIT {

    private static final String FOLLOW = "registry.registration.follow-readiness";

    private static final Instance EDITED = Instance.builder("127.0.0.1", 8080)
            .weight(3)
            .metadata("leader", "true")
            .build();

    @RegisterExtension
    final Logs logs = new Logs();

    private final String service = "ready-" + UUID.randomUUID();

    private interface Runner {
        void run(ConfigurableApplicationContext context) throws InterruptedException;
    }

    private ConfigurableApplicationContext start(Runner runner, String... settings) {
        return builder(runner).run(Stream.of(settings).map(each -> "--" + each).toArray(String[]::new));
    }

    private SpringApplicationBuilder builder(Runner runner) {
        return new SpringApplicationBuilder(Contexts.Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.application.name=" + service,
                        "registry.client.server-addr=" + SERVER.serverAddr(),
                        "registry.registration.ip=127.0.0.1",
                        "registry.registration.port=8080")
                .initializers(context -> {
                    logs.attach();
                    context.getBeanFactory()
                            .registerSingleton("runner", (ApplicationRunner) arguments -> runner.run(context));
                });
    }

    private void awaitListed(ConfigurableApplicationContext context, boolean listed) {
        NamingService naming = context.getBean(NamingService.class);
        Applications.await(
                "listed: " + listed,
                () -> naming.status().healthy()
                        && naming.getAllInstances(service, false).stream().anyMatch(Instance::enabled) == listed);
    }

    @Test
    void itIsListedOnlyWhileItIsReady() {
        try (ConfigurableApplicationContext context = start(loading -> awaitListed(loading, false), FOLLOW + "=true")) {
            awaitListed(context, true);

            publish(context, REFUSING_TRAFFIC);
            publish(context, LivenessState.CORRECT);
            awaitListed(context, false);

            publish(context, ACCEPTING_TRAFFIC);
            awaitListed(context, true);

            context.stop();
            publish(context, REFUSING_TRAFFIC);
            publish(context, ACCEPTING_TRAFFIC);
            awaitListed(context, false);

            context.start();
            awaitListed(context, true);
            assertThat(logs.with(FOLLOW)).isEmpty();
        }
    }

    @Test
    void neitherStatusNorReadinessOverridesTheOther() {
        try (ConfigurableApplicationContext context = start(loading -> {}, FOLLOW + "=true")) {
            RegistryServiceRegistry registry = context.getBean(RegistryServiceRegistry.class);
            OwnInstance own = context.getBean(OwnInstance.class);

            publish(context, REFUSING_TRAFFIC);
            registry.setStatus(own, "UP");
            awaitListed(context, false);
            assertThat(registry.<String>getStatus(own)).isEqualTo("UNKNOWN");

            registry.setStatus(own, "DOWN");
            publish(context, ACCEPTING_TRAFFIC);
            awaitListed(context, false);
            assertThat(registry.<String>getStatus(own)).isEqualTo("DOWN");

            registry.setStatus(own, "UP");
            awaitListed(context, true);
        }
    }

    @Test
    void withoutTheActuatorItFollowsTheStateButOnlyOnceItHasBeenReady() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Runner unwatched = loading -> assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("registry-readiness") && !before.contains(thread));
        try (ConfigurableApplicationContext context = start(unwatched)) {
            NamingService naming = context.getBean(NamingService.class);
            naming.registerInstance(service, "127.0.0.1", 1);

            publish(context, REFUSING_TRAFFIC);
            Applications.await(
                    "sick", () -> naming.selectInstances(service, false).size() == 1);

            context.stop();
            publish(context, ACCEPTING_TRAFFIC);
            context.start();
            Applications.await(
                    "well", () -> naming.selectInstances(service, true).size() == 2);

            publish(context, REFUSING_TRAFFIC);
            Applications.await(
                    "sick again", () -> naming.selectInstances(service, false).size() == 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry.client.transport=grpc", "registry.client.transport=http", FOLLOW + "=true"})
    void whatTheApplicationRegistersItselfOutlastsChangesOfReadiness(String setting) {
        try (ConfigurableApplicationContext context = start(loading -> {}, setting)) {
            NamingService naming = context.getBean(NamingService.class);
            naming.registerInstance(service, "127.0.0.1", 1);
            naming.registerInstance(service, EDITED);

            publish(context, REFUSING_TRAFFIC);
            Applications.await("no calls", () -> own(naming).noneMatch(Instance::healthy));
            publish(context, ACCEPTING_TRAFFIC);
            Applications.await("calls", () -> own(naming).anyMatch(Instance::healthy));

            assertThat(own(naming)).singleElement().satisfies(listed -> {
                assertThat(listed.weight()).isEqualTo(EDITED.weight());
                assertThat(listed.metadata()).isEqualTo(EDITED.metadata());
            });
        }
    }

    @Test
    void anEditCuresNoSicknessAndRecoveryUndoesNoDeregistration() {
        try (ConfigurableApplicationContext context = start(loading -> {})) {
            NamingService naming = context.getBean(NamingService.class);
            naming.registerInstance(service, "127.0.0.1", 1);
            publish(context, REFUSING_TRAFFIC);
            Applications.await("sick", () -> own(naming).noneMatch(Instance::healthy));

            naming.registerInstance(service, EDITED);
            Applications.await(
                    "edited and sick", () -> own(naming).anyMatch(each -> each.weight() == 3 && !each.healthy()));

            naming.deregisterInstance(service, EDITED);
            publish(context, ACCEPTING_TRAFFIC);
            Applications.await("ready", () -> !logs.with("ready again").isEmpty());
            // It waits for the report, and the registration below for all earlier changes.
            publish(context, ACCEPTING_TRAFFIC);
            naming.registerInstance(service, "127.0.0.1", 1);
            assertThat(own(naming)).isEmpty();
        }
    }

    @Test
    void anApplicationWithANamingServiceOfItsOwnRecovers() {
        try (NamingService naming = NamingFactory.createNamingService(SERVER.serverAddr())) {
            Object decorator = Proxy.newProxyInstance(
                    NamingService.class.getClassLoader(),
                    new Class<?>[] {NamingService.class},
                    (proxy, method, arguments) -> method.getName().equals("getRegisteredInstance")
                            ? InvocationHandler.invokeDefault(proxy, method, arguments)
                            : method.invoke(naming, arguments));
            try (ConfigurableApplicationContext context = builder(loading -> {})
                    .initializers(starting -> starting.getBeanFactory().registerSingleton("naming", decorator))
                    .run()) {
                naming.registerInstance(service, "127.0.0.1", 1);

                publish(context, REFUSING_TRAFFIC);
                Applications.await("sick", () -> own(naming).noneMatch(Instance::healthy));
                publish(context, ACCEPTING_TRAFFIC);
                Applications.await("well", () -> own(naming).anyMatch(Instance::healthy));
            }
        }
    }

    private Stream<Instance> own(NamingService naming) {
        return naming.getAllInstances(service, false).stream().filter(each -> each.port() == EDITED.port());
    }

    @Test
    void aRejectedRegistrationStillFailsTheStart() {
        assertThatThrownBy(() -> start(loading -> {}, FOLLOW + "=true", "registry.registration.cluster=no cluster"))
                .hasStackTraceContaining("cluster");
    }

    @Test
    void byDefaultASlowRunnerIsListedAndWarnedOfOnce() {
        try (ConfigurableApplicationContext context = start(loading -> {
            awaitListed(loading, true);
            Thread.sleep(1_000);
        })) {
            publish(context, REFUSING_TRAFFIC);
            awaitListed(context, true);
            publish(context, ACCEPTING_TRAFFIC);

            assertThat(logs.with(FOLLOW)).singleElement().asString().startsWith("WARN " + service);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itLingersWithoutSubscribers(boolean follow) {
        try (ConfigurableApplicationContext context =
                start(loading -> {}, FOLLOW + "=" + follow, "registry.registration.linger=1s")) {
            awaitListed(context, true);
            // As a web application does when it closes.
            publish(context, REFUSING_TRAFFIC);
            long before = System.nanoTime();

            context.stop();

            assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
        }
    }
}
