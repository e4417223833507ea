package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Applications on Spring Cloud Alibaba find each other through the server. */
@Tag("clients")
@Tag("long")
@ParameterizedClass
@CsvSource({"4.0.0, 2025.1.0, 2025.1.0.0", "3.2.9, 2023.0.3, 2023.0.3.3"})
class SpringCloudIT {

    private static final Duration SOON = Duration.ofSeconds(15);

    private final ForeignApplication application;

    SpringCloudIT(String boot, String cloud, String alibaba) {
        application = new SpringRelease(boot, cloud, alibaba)
                .compile("spring", "com.alibaba.cloud:spring-cloud-starter-alibaba-nacos-config");
    }

    @Test
    void consumerCallsProvidersByNameAndFollowsChanges() {
        try (TestServer server = TestServer.start("--registry.access.clients=open");
                DrivenProcess first = startProvider(server);
                DrivenProcess consumer = startConsumer(server)) {
            String atFirst = first.call("where").get(0);
            awaitInstances(consumer, atFirst);
            assertThat(consumer.call("call", "greeter")).containsExactly(atFirst);

            try (DrivenProcess second = startProvider(server)) {
                String atSecond = second.call("where").get(0);
                awaitInstances(consumer, atFirst, atSecond);
                first.call("stop");
                awaitInstances(consumer, atSecond);
                assertThat(consumer.call("call", "greeter")).containsExactly(atSecond);
                second.kill();
            }
            awaitInstances(consumer);
        }
    }

    /** One address is enough for both; a change needs no restart. */
    @Test
    void settingsComeFromTheSameAddressAndFollowTheirChanges() {
        try (TestServer server = TestServer.start("--registry.access.clients=open")) {
            publish(server, "greeting=hello");
            try (DrivenProcess application = startProvider(server)) {
                assertThat(application.call("greeting")).containsExactly("hello");

                publish(server, "greeting=welcome");

                Await.until(
                        "the new setting",
                        SOON,
                        () -> application.call("greeting").equals(List.of("welcome")));
                assertThat(application.printed()).doesNotContain("ERROR");
            }
        }
    }

    private static void publish(TestServer server, String text) {
        assertThat(server.http()
                        .post("/v1/cs/configs?dataId=greeter.properties&group=DEFAULT_GROUP", "content", text)
                        .body())
                .isEqualTo("true");
    }

    private DrivenProcess startProvider(TestServer server) {
        return application.start(
                "provider.Provider",
                "--spring.application.name=greeter",
                "--spring.cloud.nacos.server-addr=" + server.address(),
                "--spring.config.import=optional:nacos:greeter.properties",
                "--spring.cloud.nacos.discovery.ip=127.0.0.1",
                // Makes each list large enough for compression.
                "--spring.cloud.nacos.discovery.metadata.pad=" + "x".repeat(900),
                "--server.address=127.0.0.1",
                "--server.port=0");
    }

    private DrivenProcess startConsumer(TestServer server) {
        return application.start(
                "consumer.Consumer",
                "--spring.application.name=asker",
                "--spring.cloud.nacos.server-addr=" + server.address(),
                "--spring.config.import=optional:nacos:asker.properties",
                "--spring.cloud.loadbalancer.cache.enabled=false",
                "--spring.main.web-application-type=none");
    }

    private static void awaitInstances(DrivenProcess consumer, String... expected) {
        List<String> sorted = Stream.of(expected).sorted().toList();
        Await.until(
                "the consumer finds " + sorted,
                SOON,
                () -> consumer.call("instances", "greeter").equals(sorted));
    }
}
