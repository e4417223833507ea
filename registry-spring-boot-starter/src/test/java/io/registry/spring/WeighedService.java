package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lets a test see whether an application in another process balances by weight. */
@RestController
class WeighedService {

    static final String NAME = "weighed";

    private final LoadBalancerClient balancer;

    WeighedService(LoadBalancerClient balancer) {
        this.balancer = balancer;
    }

    @GetMapping("/chosen")
    String chosen() {
        return Stream.generate(
                        () -> Objects.requireNonNull(balancer.choose(NAME)).getPort())
                .limit(10)
                .distinct()
                .toList()
                .toString();
    }

    /** Runs in the test. */
    static final class Check {

        private Check() {}

        static void assertOnlyTheHeavyInstanceIsChosen(NamingService naming, String port) {
            naming.batchRegisterInstance(
                    NAME,
                    "",
                    List.of(
                            Instance.builder("127.0.0.2", 1).weight(0.000_001).build(),
                            Instance.builder("127.0.0.2", 2).weight(10_000).build()));
            Applications.await(
                    "a choice", () -> Applications.get(port, "/chosen").startsWith("200"));
            assertThat(Applications.get(port, "/chosen")).isEqualTo("200 [2]");
        }
    }
}
