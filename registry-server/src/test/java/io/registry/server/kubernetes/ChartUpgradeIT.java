package io.registry.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.compat.ReleasedServer;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.containers.Docker;
import io.registry.server.testkit.containers.KubernetesNode;
import io.registry.server.testkit.containers.Namespace;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Upgrades the chart and the image of the last release on a real node, and rolls back. Clients of nacos-client, which use
 * the pods' names or the service, must see no short list, and no call that the cluster fails. It runs alone, because that
 * does not hold for members that other tests starve of CPU.
 */
@Tag("alone")
@Tag("containers")
@Tag("long")
class ChartUpgradeIT {

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void anUpgradeAndItsRollbackFailNoCall() {
        KubernetesNode node = KubernetesNode.assume();
        Path released = ReleasedServer.sources(ReleasedVersion.latest());
        String oldImage = node.load(Docker.serverImage(released));
        String newImage = node.serverImage();
        try (Namespace namespace = Namespace.create("upgrade")) {
            namespace.install(released.resolve("docker/chart").toString(), oldImage, "{}");
            try (Release release = new Release(namespace, "http")) {
                release.add(Workload.ofNacosClients(namespace, "by-pods", release.clientAddresses(3)));
                release.add(Workload.ofNacosClients(namespace, "by-service", "registry:8848"));
                release.check(3);
                List<String> ids = release.members(0, "id");

                release.change("helm upgrade registry docker/chart --reuse-values --set image=" + newImage, 3);
                assertThat(release.ofPods("status.containerStatuses[0].image")).containsOnly(newImage);

                release.change("helm rollback registry", 3);
                assertThat(release.ofPods("status.containerStatuses[0].image")).containsOnly(oldImage);
                assertThat(namespace.run("kubectl exec registry-0 -- bin/registry --version"))
                        .contains(ReleasedVersion.latest().toString());
                assertThat(release.members(0, "id")).isEqualTo(ids);
            }
        }
    }
}
