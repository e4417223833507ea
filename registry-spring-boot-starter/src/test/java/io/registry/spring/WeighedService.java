package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Lets a test see whether an application in another process balances by weight, and copes with a dead instance. */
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

    /** Calls the service, and returns whether an interceptor behind the balancer's has signed the attempt that arrived, and only that. */
    @GetMapping("/called")
    String called() {
        return Objects.requireNonNull(RestClient.builder()
                .requestInterceptor(new LoadBalancerInterceptor(balancer))
                .requestInterceptor((request, body, next) -> {
                    request.getHeaders().add("Signed-For", request.getURI().getAuthority());
                    return next.execute(request, body);
                })
                .build()
                .post()
                .uri("http://" + NAME + "/signed")
                .retrieve()
                .body(String.class));
    }

    @PostMapping("/signed")
    String signed(@RequestHeader("Host") String host, @RequestHeader("Signed-For") String signedFor) {
        return host.equals(signedFor) ? "signed" : "not signed";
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

        /** The application itself is the instance that works. */
        static void assertADeadInstanceFailsNoCallAndIsAvoided(NamingService naming, String port) throws IOException {
            try (RefusingPort dead = new RefusingPort()) {
                naming.batchRegisterInstance(
                        NAME,
                        "",
                        List.of(
                                Instance.builder("127.0.0.1", Integer.parseInt(port))
                                        .weight(0.000_001)
                                        .build(),
                                Instance.builder("127.0.0.1", dead.port())
                                        .weight(10_000)
                                        .build()));
                Applications.await(
                        "the new list", () -> Applications.get(port, "/chosen").equals("200 [" + dead.port() + "]"));

                Applications.await("it is avoided", () -> {
                    assertThat(Applications.get(port, "/called")).isEqualTo("200 signed");
                    return Applications.get(port, "/chosen").equals("200 [" + port + "]");
                });
            }
        }
    }
}
