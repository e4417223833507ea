package io.registry.server.kubernetes;

import static io.registry.server.kubernetes.ControlPlane.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.linesOf;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.image.Image;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/**
 * Takes a release of the chart through its life, with TLS and login, on a real control plane and with processes from
 * the image. No subscriber may ever miss a living instance, and no member an acknowledged write.
 */
@Tag("delivery")
@Tag("long")
@Tag("alone")
class KubernetesIT {

    private static final String PEERS = "registry-peers." + ClusterDns.DOMAIN;
    private static final Duration ROLLOUT_MAX = Duration.ofMinutes(8);

    @AutoClose
    private static ControlPlane plane;

    private static Image image;

    @AutoClose
    private Kubelet kubelet;

    private String password = "";
    private int writes;

    @BeforeAll
    static void startControlPlane() throws IOException {
        Program.assume("dnsmasq");
        plane = ControlPlane.assume();
        image = Image.assume();
    }

    @BeforeEach
    void startKubelet() {
        kubelet = new Kubelet(plane, image);
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aReleaseIsUpdatedAndScaledUnderClients() {
        TestCertificates certificates = TestCertificates.in(plane.host.directory());
        install(certificates);
        startApplications(certificates.authority());
        check(3);

        List<String> ips = ips();
        List<String> ids = members("registry-0", "id");
        change("helm upgrade registry docker/chart --reuse-values --set podAnnotations.rolled=once", 3);
        assertThat(ips()).doesNotContainAnyElementsOf(ips);
        ips = ips();

        change("helm upgrade registry docker/chart --reuse-values --set replicas=5 --wait", 5);
        Await.until("clients on the new members", SOON, () -> hasClients("registry-3") && hasClients("registry-4"));
        change("helm upgrade registry docker/chart --reuse-values --set replicas=3 --wait", 3);

        // The removed members find their old volumes.
        change("helm rollback registry", 5);
        assertThat(ips()).as("scaling restarts no pod").containsAll(ips);

        // Two of five would be no majority.
        kubelet.pod("registry-1").crash();
        plane.host.run("kubectl scale statefulset/registry --replicas=3");
        Await.until("the surplus pods have ended", SOON, () -> kubelet.pods().size() == 3);
        write();
        change("kubectl delete pod registry-1", 3);
        assertThat(members("registry-0", "id")).isEqualTo(ids);
    }

    private void install(TestCertificates certificates) {
        TestCertificates.Pair pair = certificates.issueFor("*." + PEERS);
        plane.host.run(
                "kubectl create secret generic registry-tls --from-file=tls.crt='%s' --from-file=tls.key='%s' --from-file=ca.crt='%s'"
                        .formatted(pair.certificate(), pair.key(), certificates.authority()));
        // No memory limit applies here. The JVM's cache of addresses stands for that of CoreDNS.
        plane.host.write("values.yaml", """
                tls: {secret: registry-tls}
                javaOptions: -Xmx600m -XX:TieredStopAtLevel=1 -Dsun.net.inetaddr.ttl=30
                settings: {registry.access.bcrypt-cost: 4}
                """);
        rollOut("helm install registry docker/chart -f values.yaml");
        password = plane.host.run("kubectl get secret registry -o 'jsonpath={.data.admin-password}' | base64 -d");
    }

    /** They run beside the control plane, and find the pods through the cluster's DNS. */
    private void startApplications(Path authority) {
        plane.host.start(
                "applications",
                List.of(
                        "unshare",
                        "--mount",
                        "sh",
                        "-ec",
                        "mount --bind \"$0\" /etc/resolv.conf; exec \"$@\"",
                        kubelet.resolvConf().toString(),
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Applications.class.getName(),
                        "https://" + String.join(",https://", addresses(5)),
                        password,
                        authority.toString()));
    }

    private void change(String command, int replicas) {
        rollOut(command);
        check(replicas);
    }

    private void rollOut(String command) {
        System.out.println(Instant.now() + " " + command);
        Process rollout = plane.host.start(
                "commands", List.of("sh", "-exc", command + "; kubectl rollout status statefulset/registry"));
        Await.until(command, ROLLOUT_MAX, () -> {
            kubelet.check();
            return !rollout.isAlive();
        });
        assertThat(rollout.exitValue()).as("%s", logged("commands", "")).isZero();
    }

    private void check(int replicas) {
        Await.until(replicas + " pods", SOON, () -> kubelet.pods().size() == replicas);
        int before = logged("applications", Applications.COMPLETE).size();
        Await.until(
                "all subscribers see a new instance",
                SOON,
                () -> logged("applications", Applications.COMPLETE).size() > before + 1);
        assertThat(logged("applications", Applications.MISSING)).isEmpty();
        write();
        for (Pod pod : kubelet.pods()) {
            Await.until(
                    "all writes on " + pod.name,
                    SOON,
                    () -> IntStream.range(0, writes)
                            .allMatch(each -> http(pod.name).succeeds(entry(each))));
            assertThat(members(pod.name, "address")).containsExactlyInAnyOrderElementsOf(addresses(replicas));
        }
    }

    private void write() {
        http("registry-0").post(entry(writes++), "content", "text").ok();
    }

    private static String entry(int number) {
        return "/v1/cs/configs?group=shop&dataId=entry-" + number;
    }

    private List<String> members(String pod, String field) {
        return data(pod, "/v3/admin/core/cluster/member").findValuesAsString(field);
    }

    private boolean hasClients(String pod) {
        return !data(pod, "/v3/admin/core/loader/current").isEmpty();
    }

    private JsonNode data(String pod, String path) {
        return http(pod).get(path).data();
    }

    private Http http(String pod) {
        return Http.at("https://" + kubelet.pod(pod).ip + ":8848/nacos")
                .as("nacos", password)
                .timeout(SOON);
    }

    private List<String> ips() {
        return kubelet.pods().stream().map(pod -> pod.ip).toList();
    }

    private static List<String> addresses(int replicas) {
        return IntStream.range(0, replicas)
                .mapToObj(each -> "registry-" + each + "." + PEERS + ":8848")
                .toList();
    }

    private static List<String> logged(String program, String prefix) {
        return linesOf(plane.host.directory().resolve(program + ".log"), UTF_8).stream()
                .filter(line -> line.startsWith(prefix))
                .toList();
    }
}
