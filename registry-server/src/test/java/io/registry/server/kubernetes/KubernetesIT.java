package io.registry.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Guide;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.containers.KubernetesNode;
import io.registry.server.testkit.containers.Namespace;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.json.JsonMapper;

/**
 * Takes a release of the chart through its life on a real node, with a login and with TLS on all ports, under
 * nacos-client and this project's client. No subscriber may ever miss a living instance, and no member an acknowledged
 * write. The cluster may fail no call, except when a member is killed.
 */
@Tag("containers")
@Tag("long")
class KubernetesIT {

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aReleaseIsRestartedAndScaledUnderClients() {
        try (Namespace namespace = Namespace.create("life");
                Release release = install(namespace)) {
            release.add(Workload.ofNacosClients(namespace, "nacos", release.clientAddresses(3)));
            release.add(Workload.ofOwnClients(namespace, "own", release.clientAddresses(5)));
            release.check(3);

            List<String> ips = release.ofPods("status.podIP");
            List<String> ids = release.members(0, "id");
            release.change("helm upgrade registry docker/chart --reuse-values --set podAnnotations.rolled=once", 3);
            assertThat(release.ofPods("status.podIP")).doesNotContainAnyElementsOf(ips);
            ips = release.ofPods("status.podIP");

            release.change("helm upgrade registry docker/chart --reuse-values --set replicas=5 --wait", 5);
            namespace.await("clients on the new members", () -> hasClients(release, 3) && hasClients(release, 4));
            release.change("helm upgrade registry docker/chart --reuse-values --set replicas=3 --wait", 3);

            // The removed members find their old volumes.
            release.change("helm rollback registry", 5);
            assertThat(release.ofPods("status.podIP"))
                    .as("scaling restarts no pod")
                    .containsAll(ips);

            // Two of five would be no majority, so the members that stop must leave for writes to go on.
            release.kill("registry-1");
            release.awaitRecovery();
            namespace.run("kubectl scale statefulset/registry --replicas=3");
            release.awaitPods(3);
            release.change("kubectl delete pod registry-1", 3);
            assertThat(release.members(0, "id")).isEqualTo(ids);
        }
    }

    /** Runs the commands of the manual, with a login from before the loss. */
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aBackupLeavesAPodAndEntersANewRelease() {
        Guide guide = Guide.section("kubernetes.md", "## Backup and recovery");
        String curl = "kubectl exec registry-1 -- curl -sS --fail-with-body http://127.0.0.1:8848/nacos/v1/";
        try (Namespace namespace = Namespace.create("recovery")) {
            namespace.install("{}");
            String login = JsonMapper.shared()
                    .readTree(namespace.run(curl + "auth/login -d username=nacos -d password="
                            + namespace.secret("registry", "admin-password")))
                    .required("accessToken")
                    .asString();
            String entry = curl + "cs/configs -d group=G -d dataId=rules -d accessToken=" + login;
            namespace.run(entry + " -d content=saved");
            assertThat(namespace
                            .terminal()
                            .attempt(guide.line("kubectl exec registry-0 -- bin/registry backup"))
                            .errors())
                    .endsWith(", whole")
                    .doesNotContain("warning");
            namespace.run(guide.line("kubectl get secret"));

            namespace.run(guide.line("helm uninstall"));
            namespace.run(guide.line("kubectl delete pvc"));
            namespace.run("kubectl delete secret registry");
            namespace.replaceVolumes();
            namespace.run(guide.line("kubectl create secret"));
            namespace.run("IMAGE=" + KubernetesNode.assume().serverImage() + "; " + guide.line("helm install")
                    + " -f small.yaml");
            namespace.await(
                    "the member awaits its restore",
                    () -> namespace
                            .terminal()
                            .attempt("kubectl exec registry-0 -- bin/registry status")
                            .output()
                            .contains("awaits the restore"));
            assertThat(namespace
                            .get("statefulset/registry")
                            .at("/status/readyReplicas")
                            .asInt(0))
                    .isZero();
            assertThat(namespace.run(guide.line("kubectl exec -i registry-0 -- bin/registry restore")))
                    .endsWith("restored: -");
            namespace.run(guide.line("kubectl rollout status"));

            assertThat(namespace.run(entry + " --get")).isEqualTo("saved");
        }
    }

    private static Release install(Namespace namespace) {
        TestCertificates certificates = TestCertificates.in(namespace.terminal().directory());
        TestCertificates.Pair pair = certificates.issueFor("*." + Release.domain(namespace));
        namespace.run("cp '" + certificates.authority() + "' ca.crt");
        namespace.run(
                "kubectl create secret generic %s --from-file=tls.crt='%s' --from-file=tls.key='%s' --from-file=ca.crt"
                        .formatted(Workload.TLS_SECRET, pair.certificate(), pair.key()));
        namespace.install("tls: {secret: " + Workload.TLS_SECRET + "}");
        return new Release(namespace, "https");
    }

    private static boolean hasClients(Release release, int member) {
        return !release.data(member, "/v3/admin/core/loader/current").isEmpty();
    }
}
