package io.registry.spring;

import static io.registry.spring.Applications.await;
import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.boot.availability.AvailabilityChangeEvent.publish;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.client.RegistryClient;
import io.registry.junit.Registry;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.ReactiveHealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import reactor.core.publisher.Mono;

/** What an application with the actuator tells the registry of its health, and its startup probe of the registry. */
@Tag("spring")
class OwnHealthIT {

    private static final String GROUP = "--management.endpoint.health.group.readiness.include=";
    private static final String REQUIRE = "--registry.health.require-registration=true";
    private static final String WELL = "well";

    @RegisterExtension
    final Logs logs = new Logs();

    @TempDir
    Path cache;

    private Applications applications = new Applications(SERVER.serverAddr());

    static final class Indicator implements HealthIndicator {
        final AtomicInteger calls = new AtomicInteger();
        volatile Callable<Health> answer = () -> Health.up().build();

        @Override
        public Health health() {
            calls.incrementAndGet();
            try {
                return answer.call();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        void set(String status) {
            answer = () -> Health.status(status).withDetail("url", "a secret").build();
        }

        void awaitLooks(int looks) {
            int before = calls.get();
            await(looks + " looks", () -> calls.get() >= before + looks);
        }
    }

    @Import(Applications.Application.class)
    static class Indicators {
        final Indicator db = new Indicator();
        final Indicator mail = new Indicator();
        final Indicator queue = new Indicator();
        final Indicator replica = new Indicator();

        @Bean
        CompositeHealthContributor db() {
            return CompositeHealthContributor.fromMap(Map.of("main", db, "replica", replica));
        }

        @Bean
        HealthIndicator mail() {
            return mail;
        }

        @Bean
        ReactiveHealthIndicator queue() {
            return () -> Mono.fromCallable(queue::health);
        }
    }

    @AfterEach
    void stop() {
        applications.stopAll();
    }

    private ConfigurableApplicationContext start(String... arguments) {
        ConfigurableApplicationContext context =
                applications.start(Indicators.class, WebApplicationType.SERVLET, arguments);
        logs.attach();
        return context;
    }

    /** Returns a consumer that also registers an instance that serves. */
    private NamingService peer(String server) {
        NamingService naming = RegistryClient.builder()
                .serverAddr(server)
                .cacheDirectory(cache)
                .build();
        naming.registerInstance(applications.service, "127.0.0.1", 1);
        return naming;
    }

    private void awaitListed(NamingService peer, String reason) {
        await(
                "listed as " + reason,
                () -> peer.getAllInstances(applications.service).stream()
                        .anyMatch(each -> each.port() != 1 && reason.equals(reasonOf(each))));
    }

    private static String reasonOf(Instance listed) {
        return listed.healthy() ? WELL : listed.metadata().getOrDefault(PreservedMetadata.UNHEALTHY, "");
    }

    @Test
    void theInstanceFollowsOnlyWhatFailsItsProbe() {
        ConfigurableApplicationContext context =
                start(GROUP + "readinessState,db/main,queue,registry", "--registry.health.failure-status=DOWN");
        Indicators indicators = context.getBean(Indicators.class);
        try (NamingService peer = peer(SERVER.serverAddr())) {
            indicators.mail.set("DOWN");
            indicators.replica.set("DOWN");
            indicators.queue.set("DEGRADED");
            AtomicInteger looks = new AtomicInteger();
            indicators.db.answer = () -> (looks.incrementAndGet() == 1 ? Health.down() : Health.up()).build();
            await("three looks", () -> looks.get() >= 3);
            assertThat(logs.with("listed as")).isEmpty();
            assertThat(indicators.mail.calls).hasValue(0);

            indicators.db.set("DOWN");
            indicators.queue.set("DOWN");
            awaitListed(peer, "db, queue");
            assertThat(peer.getAllInstances(applications.service).toString()).doesNotContain("secret");

            RegistryServiceRegistry status = context.getBean(RegistryServiceRegistry.class);
            status.setStatus(context.getBean(OwnInstance.class), "UP");
            assertThat(peer.getAllInstances(applications.service, false)).anyMatch(each -> !each.healthy());

            indicators.db.set("UP");
            indicators.queue.set("UP");
            awaitListed(peer, WELL);

            context.close();
            assertThat(logs.with("failing=readinessState")).isEmpty();
        }
    }

    @Test
    void anIndicatorThatHangsOrThrowsHasFailedAndHoldsUpNothing() {
        ConfigurableApplicationContext context = start(GROUP + "db,mail");
        Indicators indicators = context.getBean(Indicators.class);
        CountDownLatch end = new CountDownLatch(1);
        try (NamingService peer = peer(SERVER.serverAddr())) {
            indicators.mail.answer = () -> {
                throw new IllegalStateException("a secret");
            };
            indicators.db.answer = () -> {
                end.await();
                return Health.up().build();
            };
            awaitListed(peer, "db, mail");

            context.close();
            assertThat(peer.getAllInstances(applications.service, false)).hasSize(1);
        } finally {
            end.countDown();
        }
    }

    @Test
    void theSwitchTurnsItOff() {
        ConfigurableApplicationContext off = start(GROUP + "db", "--registry.registration.report-health=false");
        publish(off, REFUSING_TRAFFIC);

        start(GROUP + "db").getBean(Indicators.class).db.awaitLooks(2);

        assertThat(off.getBean(Indicators.class).db.calls).hasValue(0);
        assertThat(logs.with("listed as")).isEmpty();
    }

    @Test
    @Tag("long")
    void theStartupProbeFailsUntilTheFirstRegistrationAndASicknessSurvivesARestart() {
        try (Registry registry = Registry.started()) {
            registry.stop();
            applications = new Applications("no wait");
            ConfigurableApplicationContext context = start(
                    REQUIRE,
                    "--registry.client.server-addr=" + registry.serverAddr(),
                    "--registry.client.cache.directory=" + cache.resolve("own"),
                    "--management.endpoint.health.show-details=always");
            String port = Applications.port(context);
            assertThat(Applications.get(port, "/actuator/health/startup"))
                    .startsWith("503 ")
                    .contains("\"cause\":\"no answer from [" + registry.serverAddr());

            registry.start();
            await(
                    "started",
                    () -> Applications.get(port, "/actuator/health/startup").startsWith("200 "));
            try (NamingService peer = peer(registry.serverAddr())) {
                publish(context, REFUSING_TRAFFIC);
                awaitListed(peer, "readinessState");
            }

            registry.stop();
            await(
                    "degraded",
                    () -> Applications.get(port, "/actuator/health/startup").contains("\"cause\""));
            assertThat(Applications.get(port, "/actuator/health/startup")).startsWith("200 ");

            registry.start();
            await("redone", () -> context.getBean(NamingService.class).status().healthy());
            try (NamingService peer = peer(registry.serverAddr())) {
                awaitListed(peer, "readinessState");
                publish(context, ACCEPTING_TRAFFIC);
                awaitListed(peer, WELL);
            }
        }
    }
}
