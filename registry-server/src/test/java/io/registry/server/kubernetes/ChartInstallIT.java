package io.registry.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.containers.Docker;
import io.registry.server.testkit.containers.Namespace;
import io.registry.server.testkit.containers.Terminal;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * What a real API server says to the chart under Pod Security {@code restricted}. The pods get no volumes, so none runs,
 * and the test says which are ready.
 */
@Tag("containers")
@Tag("long")
class ChartInstallIT {

    @AutoClose
    private static Namespace namespace;

    private static Terminal host;

    @BeforeAll
    static void start() {
        namespace = Namespace.create("admission");
        host = namespace.terminal();
    }

    @Test
    void thePlainManifestIsAdmittedAndRequiresALogin() {
        host.run("kubectl apply --validate=strict --warnings-as-errors -f docker/kubernetes.yaml");

        assertThat(pod("registry-2").at("/spec/containers/0/env").toString())
                .contains("{\"name\":\"REGISTRY_ACCESS_MODE\",\"value\":\"required\"}");
    }

    @Test
    void theValuesOfAPlatformAreAdmittedAndThePodGetsNoToken() {
        host.write("platform.yaml", """
                commonLabels: {team: shop}
                podLabels: {tier: base}
                serviceAccount: {create: true, annotations: {role: none}}
                podSecurityContext: {runAsUser: 20000}
                schedulerName: packing
                tolerations: [{key: base, operator: Exists}]
                tls: {secret: pem}
                dns: {port: 8600, namespaces: [public]}
                eureka: {port: 8761}
                networkPolicy: {enabled: true, clients: [{namespaceSelector: {}}]}
                ingress: {enabled: true, className: edge, hosts: [registry.example.com], tls: [{secretName: edge}]}
                """);

        String made = host.run(
                "helm template shop docker/chart -f platform.yaml | kubectl create --validate=strict --warnings-as-errors -o name -f -");

        assertThat(host.run("kubectl get -l team=shop -o name sa,secret,cm,svc,sts,pdb,ing,netpol")
                        .lines())
                .hasSize(9)
                .containsExactlyInAnyOrderElementsOf(made.lines().toList());
        JsonNode pod = pod("shop-0");
        assertThat(pod.at("/metadata/labels").propertyNames()).contains("team", "tier");
        assertThat(pod.at("/spec/serviceAccountName").asString()).isEqualTo("shop");
        assertThat(pod.at("/spec/schedulerName").asString()).isEqualTo("packing");
        assertThat(pod.at("/spec/containers/0/securityContext/readOnlyRootFilesystem")
                        .asBoolean())
                .isTrue();
        assertThat(pod.findValuesAsString("mountPath")).containsExactly("/data", "/tls", "/tmp");
    }

    @Test
    void refusesAScaleDownThatLeavesNoMajority() {
        host.run("helm install five docker/chart --set replicas=5");
        ready("five-2", "five-3", "five-4");

        assertRefused("five --set replicas=1", "between a standalone server and a cluster");
        assertRefused("five --set replicas=3", "with 1 of those pods ready (expected: at least 2, a majority)");

        ready("five-0");
        host.run("helm upgrade five docker/chart --set replicas=3");
    }

    @Test
    void upgradesTheReleasedChartWithItsValuesAndRollsBack() {
        Terminal.Result archive = host.attempt("git -C '" + Docker.REPOSITORY
                + "' archive --prefix=released/ " + ReleasedVersion.latest().commit()
                + " docker/chart docs/alerts.yml >released.tar");
        assumeTrue(archive.status() == 0, archive.errors());
        host.write(
                "old.yaml",
                "{replicas: 5, volumes: [{name: tmp, emptyDir: {}}], volumeMounts: [{name: tmp, mountPath: /tmp}]}");
        host.run("tar -xf released.tar; helm install old released/docker/chart -f old.yaml");
        String password = namespace.secret("old", "admin-password");
        String secret = namespace.secret("old", "cluster-secret");

        assertThat(host.run("helm upgrade old docker/chart --reuse-values 2>&1"))
                .doesNotContain("PodSecurity");

        assertThat(namespace.secret("old", "admin-password")).isEqualTo(password);
        assertThat(namespace.secret("old", "cluster-secret")).isEqualTo(secret);
        host.run("helm rollback old");
    }

    @Test
    void refusesAnImageThatWouldStopAPodWhichTheMajorityNeeds() {
        host.run("helm install three docker/chart");
        ready("three-1", "three-2");

        assertRefused("three --set image=registry.invalid/other", "three-0: not ready, so the majority needs three-2");

        host.run("helm upgrade three docker/chart --set image=registry.invalid/other --set updateStrategy=OnDelete");
        assertThat(pod("three-2").at("/spec/containers/0/image").asString()).endsWith("/registry-server");
        ready("three-0");
        host.run("helm upgrade three docker/chart --reuse-values --set updateStrategy=RollingUpdate");
    }

    private static void assertRefused(String upgrade, String message) {
        Terminal.Result result = host.attempt("helm upgrade --reuse-values " + upgrade + " docker/chart");

        assertThat(result.errors()).contains(message);
        assertThat(result.status()).isNotZero();
    }

    private static void ready(String... pods) {
        for (String pod : pods) {
            await(pod);
            host.run("""
                    kubectl patch pod %s --subresource=status --type=merge \\
                        --patch='{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}'
                    """.formatted(pod));
        }
    }

    private static JsonNode pod(String name) {
        await(name);
        return namespace.get("pod/" + name);
    }

    private static void await(String pod) {
        host.run("kubectl wait --for=create --timeout=3m pod/" + pod);
    }
}
