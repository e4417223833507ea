package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Unchanged clients of Eureka find the applications of Nacos's clients, and are found by them. */
@ExtendWith(SharedServer.class)
@Tag("clients")
class EurekaClientsIT {

    private static final Duration SOON = Duration.ofSeconds(45);
    private static final String STARTER = "org.springframework.cloud:spring-cloud-starter-netflix-eureka-client";

    /** Keys and values that a careless list would pass on to the parser of every client. */
    private static final String ODD_METADATA = """
            "@class":"java.lang.Nothing","a b/<c>":"\\u0001&","eureka.status":"SIDEWAYS","eureka.port":"many",\
            "preserved.heart.beat.timeout":"999999999999999","preserved.ip.delete.timeout":"999999999999999"\
            """;

    private final TestServer server;
    private final String namespace = Unique.name("eureka");

    EurekaClientsIT(TestServer server) {
        this.server = server;
    }

    @Test
    void springCloudNetflixAndSpringCloudAlibabaCallEachOther() {
        callEachOther(new SpringRelease("4.0.0", "2025.1.0", "2025.1.0.0"));
    }

    /** Spring Cloud Netflix 3.1 and 4.3. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"2.7.18, 2021.0.9, 2021.0.6.2", "3.5.0, 2025.0.0, 2025.0.0.0"})
    void olderSpringCloudReleasesCallEachOther(String boot, String cloud, String alibaba) {
        callEachOther(new SpringRelease(boot, cloud, alibaba));
    }

    @Test
    @Tag("long")
    void nodesClientRegistersFollowsDeltasAndLeaves() {
        String instance = "/eureka/apps/NODE-SHOP/localhost";
        String service = Unique.name("Stock");
        Path directory = NpmPackages.install("eureka-js-client", "4.5.0");
        try (DrivenProcess node =
                DrivenProcess.start(directory, List.of("node", "eureka.js", String.valueOf(server.port())))) {
            assertThat(status("GET", instance)).isEqualTo(200);

            status("POST", "/v1/ns/instance?ip=127.0.0.7&port=80&serviceName=" + service);
            awaitAnswer(node, List.of("127.0.0.7"), "instances", service);
            status("DELETE", "/v1/ns/instance?ip=127.0.0.7&port=80&serviceName=" + service);
            awaitAnswer(node, List.of(), "instances", service);
            assertThat(node.printed().lines())
                    .noneMatch(line -> line.toLowerCase(Locale.ROOT).contains("eureka"));

            assertThat(status("DELETE", instance)).isEqualTo(200);
            Await.until("it registers again", SOON, () -> status("GET", instance) == 200);

            node.call("stop");
            assertThat(status("GET", instance)).isEqualTo(404);
        }
    }

    /** Each service also has a secure instance in another zone, at which nothing listens. */
    private void callEachOther(SpringRelease release) {
        String eureka = "/eureka/ns/" + namespace + "/DEFAULT_GROUP";
        String instance = eureka + "/apps/ORDERS/orders-1";
        try (DrivenProcess shop = release.compile("eureka", STARTER).start("shop.Shop")) {
            registerFarInstances(eureka);
            start(
                    shop,
                    "Stock",
                    "--eureka.client.enabled=false",
                    "--spring.cloud.nacos.server-addr=" + server.address(),
                    "--spring.cloud.nacos.discovery.namespace=" + namespace,
                    "--spring.cloud.nacos.discovery.ip=127.0.0.1",
                    "--spring.cloud.nacos.discovery.metadata.zone=near");
            start(
                    shop,
                    "Orders",
                    "--spring.cloud.nacos.discovery.enabled=false",
                    "--eureka.client.service-url.defaultZone=http://" + server.address() + eureka + "/",
                    "--eureka.client.registry-fetch-interval-seconds=1",
                    "--eureka.instance.lease-renewal-interval-in-seconds=1",
                    "--eureka.instance.instance-id=orders-1",
                    "--eureka.instance.hostname=127.0.0.1",
                    "--eureka.instance.metadata-map.zone=near");

            awaitAnswer(shop, List.of("far=https", "near=http"), "instances", "Orders", "STOCK");
            awaitAnswer(shop, List.of("far=https", "near=http"), "instances", "Stock", "Orders");
            for (int round = 0; round < 2; round++) {
                assertThat(shop.call("call", "Orders", "stock")).containsExactly("Stock");
                assertThat(shop.call("call", "Stock", "Orders")).containsExactly("Orders");
            }

            assertThat(status("DELETE", instance)).isEqualTo(200);
            Await.until("it registers again", SOON, () -> status("GET", instance) == 200);
            // On a busy machine the client may time out a task of one second, and then warns of the call that it
            // aborts.
            assertThat(shop.printed().lines().takeWhile(line -> !line.contains("TimedSupervisorTask")))
                    .noneMatch(line -> line.matches(".* (WARN|ERROR) .*(netflix|DiscoveryClient|Eureka).*"));

            shop.call("stop", "Orders");
            assertThat(status("GET", instance)).isEqualTo(404);
            awaitAnswer(shop, List.of("far=https"), "instances", "Stock", "Orders");
        }
    }

    private void registerFarInstances(String eureka) {
        String metadata = "{\"zone\":\"far\",\"secure\":\"true\"," + ODD_METADATA + "}";
        assertThat(status(
                        "POST",
                        "/v1/ns/instance?serviceName=Stock&ip=127.0.0.1&port=" + Ports.free() + "&namespaceId="
                                + namespace + "&metadata=" + URLEncoder.encode(metadata, StandardCharsets.UTF_8)))
                .isEqualTo(200);
        String registration = """
                {"instance":{"instanceId":"far","app":"ORDERS","vipAddress":"Orders","hostName":"127.0.0.1",
                "appGroupName":"SHOP","asgName":"orders-v1","sid":"s-1","countryId":49,
                "dataCenterInfo":{"name":"Amazon","metadata":{"instance-id":"i-1","availability-zone":"far"}},
                "securePort":{"$":%d,"@enabled":"true"},"leaseInfo":{"durationInSecs":3600},"metadata":%s}}
                """.formatted(Ports.free(), metadata);
        assertThat(status("POST", eureka + "/apps/ORDERS", registration)).isEqualTo(204);
    }

    private static void start(DrivenProcess shop, String name, String... settings) {
        Stream<String> common = Stream.of(
                "start",
                name,
                "--server.address=127.0.0.1",
                "--server.port=" + Ports.free(),
                "--spring.cloud.loadbalancer.cache.enabled=false",
                "--spring.cloud.loadbalancer.configurations=zone-preference",
                "--spring.cloud.loadbalancer.zone=near");
        shop.call(Stream.concat(common, Stream.of(settings)).toList());
    }

    private static void awaitAnswer(DrivenProcess process, List<String> expected, String... command) {
        Await.until(
                List.of(command) + " gives " + expected,
                SOON,
                () -> process.call(command).equals(expected));
    }

    private int status(String method, String path) {
        return status(method, path, "");
    }

    private int status(String method, String path, String json) {
        return server.http().anonymous().json(json).exchange(method, path).statusCode();
    }
}
