package io.registry.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Guide;
import io.registry.server.testkit.containers.Namespace;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes the pods' template on a real node while a pod is down, without Helm's checks, and mends it as the manual says. */
@Tag("containers")
@Tag("long")
class BrokenPodIT {

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void anUpdateWaitsForTheBrokenPodAndTheClusterStillStopsAsAWhole() {
        try (Namespace namespace = Namespace.create("broken")) {
            namespace.install("{}");
            try (Release release = new Release(namespace, "http")) {
                release.add(Workload.ofNacosClients(namespace, "nacos", release.clientAddresses(3)));
                release.check(3);
                release.kill("registry-0");
                release.awaitRecovery();

                namespace.run("kubectl set resources statefulset/registry --limits=memory=1100Mi");
                namespace.await(
                        "the last pod puts off its stop",
                        () -> namespace.run("kubectl logs registry-2").contains("asked to stop, but serving on"));
                release.awaitWrites();

                release.change(Guide.section("kubernetes.md", "## Updates").line("kubectl delete pod"), 3);
                assertThat(release.ofPods("spec.containers[0].resources.limits.memory"))
                        .containsOnly("1100Mi");
            }

            namespace.run("kubectl scale statefulset/registry --replicas=0");
            namespace.await(
                    "no member waits for another",
                    () -> namespace
                            .run("kubectl get pods --selector=app=registry -o name")
                            .isEmpty());
            namespace.run("kubectl scale statefulset/registry --replicas=3");
            namespace.run("kubectl wait statefulset/registry --for=jsonpath={.status.readyReplicas}=3 --timeout=8m");
        }
    }
}
