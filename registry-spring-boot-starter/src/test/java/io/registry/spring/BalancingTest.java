package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.registry.api.model.Instance;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import reactor.core.publisher.Mono;

/** Which instances Spring Cloud LoadBalancer chooses. The port of each is its place in the list, from 1. */
@Tag("spring")
class BalancingTest {

    @RegisterExtension
    final Contexts contexts = new Contexts();

    private final StubClient client = new StubClient();

    @LoadBalancerClients(defaultConfiguration = OwnBalancerBeans.class)
    static class OwnBalancer {}

    static class OwnBalancerBeans {
        /** Even under the name of Spring's. */
        @Bean
        RoundRobinLoadBalancer reactorServiceInstanceLoadBalancer(
                ObjectProvider<ServiceInstanceListSupplier> instances) {
            return new RoundRobinLoadBalancer(instances, "stock");
        }
    }

    @LoadBalancerClient(name = "stock", configuration = OwnSupplierBeans.class)
    static class OwnSupplier {}

    static class OwnSupplierBeans {
        @Bean
        ServiceInstanceListSupplier instances(ConfigurableApplicationContext context) {
            return ServiceInstanceListSupplier.builder().withDiscoveryClient().build(context);
        }
    }

    private ConfigurableApplicationContext start(Class<?> own, String... settings) {
        return contexts.start(
                Contexts.with(client).andThen(context -> context.register(own, LoadBalancerAutoConfiguration.class)),
                settings);
    }

    private ConfigurableApplicationContext start(String... settings) {
        return start(Object.class, settings);
    }

    private void list(Instance... instances) {
        List<Instance> all = List.of(instances);
        client.on("getAllInstances", arguments -> all).on("selectInstances", arguments -> all);
    }

    private static Instance instance(int port, double weight, String zone) {
        return Instance.builder("127.0.0.2", port)
                .weight(weight)
                .metadata(Map.of("zone", zone))
                .build();
    }

    private void weigh(double first, double second) {
        list(instance(1, first, "east"), instance(2, second, "east"));
    }

    private static Stream<ServiceInstance> choices(
            ConfigurableApplicationContext context, String service, Request<?> request) {
        var balancer = Objects.requireNonNull(
                context.getBean(LoadBalancerClientFactory.class).getInstance(service));
        return Stream.generate(() -> Objects.requireNonNull(
                Objects.requireNonNull(Mono.from(balancer.choose(request)).block())
                        .getServer()));
    }

    /** Returns the percentage of calls that go to a port. Its standard deviation is 0.5 at most. */
    static double share(ConfigurableApplicationContext context, String service, int port) {
        return choices(context, service, new DefaultRequest<>())
                        .limit(10_000)
                        .filter(chosen -> chosen.getPort() == port)
                        .count()
                / 100.0;
    }

    @Test
    @Tag("slow")
    void theShareFollowsEachStepOfAWarmUp() {
        ConfigurableApplicationContext context = start();

        for (double weight : List.of(0.1, 0.28, 0.64)) {
            weigh(1, weight);
            assertThat(share(context, "stock", 2)).isCloseTo(100 * weight / (1 + weight), within(3.0));
        }
        weigh(1, 1);

        assertThat(choices(context, "stock", new DefaultRequest<>())
                        .limit(6)
                        .map(ServiceInstance::getPort)
                        .toList())
                .isIn(List.of(1, 2, 1, 2, 1, 2), List.of(2, 1, 2, 1, 2, 1));
    }

    @Test
    void aRetryAvoidsTheInstanceThatFailedHoweverHeavy() {
        weigh(10_000, 0.000_001);
        ConfigurableApplicationContext context = start("spring.cloud.loadbalancer.retry.enabled=true");
        ServiceInstance failed =
                choices(context, "stock", new DefaultRequest<>()).findFirst().orElseThrow();

        assertThat(failed.getPort()).isEqualTo(1);
        // As in a warm-up.
        weigh(9_000, 0.000_001);
        assertThat(choices(context, "stock", new DefaultRequest<>(new RetryableRequestContext(failed)))
                        .limit(20))
                .allMatch(chosen -> chosen.getPort() == 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRetryOfTheGatewayAvoidsItTooUnlessThatIsTurnedOff(boolean avoid) {
        weigh(10_000, 0.000_001);
        ConfigurableApplicationContext context =
                start("spring.cloud.loadbalancer.retry.avoid-previous-instance=" + avoid);
        ServiceInstance failed =
                choices(context, "stock", new DefaultRequest<>()).findFirst().orElseThrow();
        Request<?> retry = new DefaultRequest<>(new RequestDataContext(new RequestData(
                MockServerHttpRequest.get("/").build(),
                Map.of(ServerWebExchangeUtils.GATEWAY_LOADBALANCER_RESPONSE_ATTR, new DefaultResponse(failed)))));

        assertThat(choices(context, "stock", retry).limit(20)).allMatch(chosen -> chosen.getPort() == (avoid ? 2 : 1));

        list(instance(1, 1, "east"));
        assertThat(choices(context, "stock", retry).limit(1)).allMatch(chosen -> chosen.getPort() == 1);
    }

    @Test
    void weightsCountAmongWhatAFilterOfSpringsLeaves() {
        list(instance(1, 3, "east"), instance(2, 1, "east"), instance(3, 100, "west"));

        ConfigurableApplicationContext context = start(
                "spring.cloud.loadbalancer.configurations=zone-preference", "spring.cloud.loadbalancer.zone=east");

        assertThat(share(context, "stock", 1)).isCloseTo(75, within(3.0));
    }

    @Test
    void springsOwnWeightingIsNotAppliedTwice() {
        weigh(3, 1);

        assertThat(share(start("spring.cloud.loadbalancer.configurations=weighted"), "stock", 1))
                .isEqualTo(75);
    }

    @ParameterizedTest
    @ValueSource(classes = {OwnBalancer.class, OwnSupplier.class})
    void theApplicationsOwnBeansWin(Class<?> own) {
        weigh(3, 1);

        assertThat(share(start(own), "stock", 1)).isEqualTo(50);
    }
}
