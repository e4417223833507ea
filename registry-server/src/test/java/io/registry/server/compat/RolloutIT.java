package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.containers.Namespace;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Follows {@code docs/deploy.md} on a real node: {@code kubectl rollout restart} replaces the providers of Spring Cloud
 * Alibaba and Dubbo while they are being called. It runs alone, because its starting applications would leave the members
 * of other tests too little CPU to answer in time.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("alone")
@Tag("containers")
@Tag("long")
class RolloutIT {

    /** So many calls go to the old pods before a restart, and to the new ones after it. */
    private static final int CALLS = 100;

    @AutoClose
    private Namespace namespace;

    private DeployedProvider spring;
    private DeployedProvider dubbo;

    @BeforeAll
    void install() {
        namespace = Namespace.create("rollout");
        namespace.install("{}");
        spring = DeployedProvider.ofSpring(namespace, "spring", SpringFramework.compile());
        dubbo = DeployedProvider.ofDubbo(namespace, "dubbo", DubboFramework.compile());
    }

    @AfterEach
    void deleteApplications() {
        spring.delete();
        dubbo.delete();
    }

    @Test
    void currentFrameworksFailNoCallWithoutAHook() {
        List<String> additions = List.of(DeployGuide.rollingUpdate());
        spring.create(additions);
        dubbo.create(additions);

        restartWhileCalled("without a hook");
    }

    @Test
    void theHookFailsNoCall() {
        createToken();
        List<String> additions = List.of(DeployGuide.rollingUpdate(), DeployGuide.hook());
        // Its own wait of ten seconds would hide a hook that ends too early.
        spring.withProviderArgument("--spring.cloud.nacos.discovery.graceful-shutdown-wait-time=0")
                .create(additions);
        dubbo.create(additions);

        restartWhileCalled("with the hook");

        assertThat(namespace.run("kubectl get events --field-selector=reason=FailedPreStopHook"))
                .isEmpty();
    }

    /** The token has only the permissions that the guide names. */
    private void createToken() {
        namespace.run("""
                auth="http://$(kubectl get service registry -o 'jsonpath={.spec.clusterIP}'):8848/nacos/v3/auth"
                post() { curl -sS --fail-with-body -u 'nacos:%s' "$auth/$1" -d "$2"; }
                post user 'username=deployer&password=deployer'
                post role 'username=deployer&role=deployer'
                post permission 'role=deployer&resource=*:*:naming/*&action=operate,discover'
                token=$(kubectl exec registry-0 -- bin/registry token create drain --owner deployer)
                kubectl create secret generic registry-drain --from-literal=token="$token"
                """.formatted(namespace.secret("registry", "admin-password")));
    }

    private void restartWhileCalled(String how) {
        spring.awaitRollout();
        dubbo.awaitRollout();
        List<String> oldSpringPods = spring.pods();
        List<String> oldDubboPods = dubbo.pods();
        try (SteadyCalls toSpring = spring.startCalls();
                SteadyCalls toDubbo = dubbo.startCalls()) {
            toSpring.awaitCount(CALLS);
            toDubbo.awaitCount(CALLS);

            namespace.run("kubectl rollout restart deployment/spring deployment/dubbo");
            spring.awaitRollout();
            dubbo.awaitRollout();

            toSpring.awaitCount(toSpring.count() + CALLS);
            toDubbo.awaitCount(toDubbo.count() + CALLS);
            System.out.printf("Spring Cloud Alibaba %s: %s%n", how, toSpring.summary());
            System.out.printf("Dubbo %s: %s%n", how, toDubbo.summary());
            toSpring.assertNoFailure();
            toDubbo.assertNoFailure();
        }
        assertThat(spring.pods()).doesNotContainAnyElementsOf(oldSpringPods);
        assertThat(dubbo.pods()).doesNotContainAnyElementsOf(oldDubboPods);
    }
}
