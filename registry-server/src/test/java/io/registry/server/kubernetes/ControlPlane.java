package io.registry.server.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Program;
import io.registry.server.testkit.network.NamespaceNetwork;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A real etcd, API server and controller manager in a network namespace of their own. The Kubernetes namespace
 * {@code default} enforces the Pod Security level {@code restricted}. Logs stay in {@code target/kubernetes}.
 */
final class ControlPlane implements AutoCloseable {

    static final Duration SOON = Duration.ofMinutes(2);

    /** Has {@code helm} and {@code kubectl} set up, and a copy of {@code docker/}. */
    final Host host;

    private final NamespaceNetwork network;
    private final String token = UUID.randomUUID().toString();
    private final URI api;

    private ControlPlane(NamespaceNetwork network) throws IOException {
        this.network = network;
        Path runs = Files.createDirectories(Path.of("target/kubernetes").toAbsolutePath());
        this.host = new Host(network.add(), Files.createTempDirectory(runs, "run"));
        this.api = URI.create("https://" + host.place().host() + ":6443/api/v1/namespaces/default/");
    }

    /** Skips the test without the programs, or without the right to make namespaces. */
    static ControlPlane assume() throws IOException {
        Stream.of("etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "helm", "openssl")
                .forEach(Program::assume);
        NamespaceNetwork network;
        try {
            network = NamespaceNetwork.open();
        } catch (IllegalStateException e) {
            return abort(e.toString());
        }
        try {
            ControlPlane plane = new ControlPlane(network);
            plane.start();
            return plane;
        } catch (IOException | RuntimeException | Error e) {
            network.close();
            throw e;
        }
    }

    private void start() {
        String address = host.place().host();
        host.write("tokens.csv", token + ",admin,1,system:masters");
        host.write(".kube/config", """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "https://%s:6443", certificate-authority: ../certs/apiserver.crt}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                current-context: test
                """.formatted(address, token));
        host.run("chmod 600 .kube/config; openssl ecparam -genkey -name prime256v1 -noout -out accounts.key");
        host.run("cp -R '" + Path.of("../docker").toAbsolutePath() + "' .");
        launch("etcd", "--data-dir=etcd", "--unsafe-no-fsync");
        launch(
                "kube-apiserver",
                "--etcd-servers=http://127.0.0.1:2379",
                "--bind-address=" + address,
                "--advertise-address=" + address,
                "--cert-dir=certs",
                "--token-auth-file=tokens.csv",
                "--service-account-issuer=test",
                "--service-account-key-file=accounts.key",
                "--service-account-signing-key-file=accounts.key");
        await("/readyz");
        launch(
                "kube-controller-manager",
                "--kubeconfig=.kube/config",
                "--secure-port=0",
                "--leader-elect=false",
                "--controllers=statefulset,serviceaccount,endpointslice");
        await("serviceaccounts/default");
        host.run(
                "kubectl label namespace default pod-security.kubernetes.io/enforce=restricted pod-security.kubernetes.io/warn=restricted");
    }

    private void launch(String... command) {
        host.start(command[0], List.of(command));
    }

    /** Returns another network namespace, which reaches this one. */
    Host addHost() {
        return new Host(network.add(), host.directory());
    }

    /** Waits until an object exists. */
    void await(String path) {
        Await.until(path + "; see " + host.directory(), SOON, () -> at(path).succeeds(""));
    }

    /** A relative path is one of the core API in the namespace. */
    JsonNode get(String path) {
        return json(at(path).get(""));
    }

    void send(String method, String path, String body) {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        json(at(path).body(type, body).exchange(method, ""));
    }

    private static JsonNode json(Response response) {
        assertThat(response.statusCode()).as("%s", response).isBetween(200, 299);
        return response.json();
    }

    String secret(String name, String key) {
        return new String(
                Base64.getDecoder()
                        .decode(get("secrets/" + name)
                                .requiredAt("/data/" + key)
                                .asString()),
                UTF_8);
    }

    void setReady(String pod, boolean ready) {
        send("PATCH", "pods/" + pod + "/status", """
                {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}]}}
                """.formatted(ready ? "True" : "False", Instant.now()));
    }

    private Http at(String path) {
        return Http.at(api.resolve(path).toString()).bearer(token).timeout(SOON);
    }

    /** Also ends all processes in the namespaces. */
    @Override
    public void close() {
        network.close();
    }
}
