package io.registry.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.registry.server.testkit.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Renders the Helm chart. {@code DeploymentTest} holds the plain manifest against the server. */
@Tag("delivery")
@Tag("slow")
class ChartTest {

    private static final String CHART = "../docker/chart";

    @TempDir
    private Path directory;

    private record Run(int status, String out, String err) {

        List<Object> documents() {
            assertThat(status).as(err).isZero();
            return parse(out);
        }

        Object the(String kind) {
            return documents().stream()
                    .filter(each -> at(each, "kind").equals(kind))
                    .findFirst()
                    .orElseThrow();
        }

        Object service(String name) {
            return documents().stream()
                    .filter(each -> at(each, "kind").equals("Service")
                            && at(each, "metadata", "name").equals(name))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @BeforeAll
    static void needsHelm() {
        Program.assume("helm");
    }

    @Test
    void passesTheLinter() throws Exception {
        Run lint = run("helm", "lint", "--strict", CHART);

        assertThat(lint.status()).as(lint.out()).isZero();
    }

    /** A link would break in a copy of the chart. */
    @Test
    void hasItsOwnCopyOfTheAlertRules() {
        Path copy = Path.of(CHART, "alerts.yml");

        assertThat(Files.isSymbolicLink(copy)).isFalse();
        assertThat(copy)
                .as("run cp docs/alerts.yml docker/chart")
                .hasSameTextualContentAs(Path.of("../docs/alerts.yml"));
    }

    @Test
    void thePlainManifestIsCurrent() throws Exception {
        assertThat(run("sh", "../docker/render").documents())
                .as("run docker/render >docker/kubernetes.yaml")
                .containsExactlyInAnyOrderElementsOf(parse(Files.readString(Path.of("../docker/kubernetes.yaml"))));
    }

    @Test
    void scalingRestartsNoPod() throws Exception {
        assertThat(at(template("replicas: 5").the("StatefulSet"), "spec", "template"))
                .isEqualTo(at(template("replicas: 3").the("StatefulSet"), "spec", "template"));
    }

    @Test
    void oneReplicaIsAStandaloneServerWithAGeneratedPassword() throws Exception {
        Run run = template("{replicas: 1, tls: {secret: pem}}");

        assertThat(run.documents())
                .map(each -> at(each, "kind"))
                .containsExactlyInAnyOrder("Secret", "Service", "Service", "StatefulSet");
        assertThat(run.out())
                .contains("admin-password: ")
                .doesNotContain("REGISTRY_CLUSTER_", "REGISTRY_TLS_CLUSTER", "ca.crt");
    }

    @Test
    void aKeyForLoginsIsTakenFromTheSecretUnlessAVariableHasOne() throws Exception {
        Run run = template("replicas: 1");

        assertThat(run.out()).contains("key: token-keys, optional: true").doesNotContain("token-keys: ");
        assertThat(template("env: [{name: REGISTRY_ACCESS_TOKEN_KEYS, value: mine}]")
                        .out())
                .containsOnlyOnce("REGISTRY_ACCESS_TOKEN_KEYS")
                .doesNotContain("key: token-keys");
    }

    @Test
    void aKeyForLoginsIsKeptButNeverGenerated() throws Exception {
        assertThat(install("{}").out()).contains("admin-password: ").doesNotContain("token-keys: ");

        assertThat(install("{\"token-keys\": \"a2VwdA==\"}").out())
                .contains("REGISTRY_ACCESS_TOKEN_KEYS", "token-keys: \"a2VwdA==\"");
    }

    @Test
    void aKeyInAMountedFileIsNotOverridden() throws Exception {
        assertThat(template("ownTokenKeys: true").out())
                .contains("admin-password: ")
                .doesNotContain("REGISTRY_ACCESS_TOKEN_KEYS", "token-keys");
    }

    @Test
    void rendersEveryOption() throws Exception {
        Run run = template("""
                existingSecret: mine
                storage: {className: fast}
                tls: {secret: pem}
                dns: {port: 8600, namespaces: [public, shop]}
                eureka: {port: 8761}
                serviceMonitor: {enabled: true, endpoint: {interval: 15s, relabelings: [{action: keep}]}}
                alerts: {enabled: true, labels: {team: shop}}
                settings: {registry.limits.instances: 2000000, registry.access.metrics: open}
                env: [{name: TZ, value: UTC}]
                volumes: [{name: backups, emptyDir: {}}]
                volumeMounts: [{name: backups, mountPath: /backups}]
                nodeSelector: {disk: ssd}
                """);

        Object pod = at(run.the("StatefulSet"), "spec", "template", "spec");
        Object container = at(pod, "containers", 0);
        Object rules = parse(Files.readString(Path.of("../docs/alerts.yml"))).get(0);
        assertThat(at(run.the("PrometheusRule"), "spec")).isEqualTo(rules);
        assertThat(at(run.the("ServiceMonitor"), "spec", "endpoints", 0).toString())
                .contains("scheme=https", "interval=15s", "replacement=registry}, {action=keep}");
        assertThat(at(container, "args"))
                .isEqualTo(List.of("--registry.access.metrics=open", "--registry.limits.instances=2000000"));
        assertThat(at(container, "env").toString())
                .contains(
                        "{name=REGISTRY_DNS_PORT, value=8600}",
                        "{name=REGISTRY_DNS_NAMESPACES, value=public,shop}",
                        "{name=REGISTRY_EUREKA_PORT, value=8761}",
                        "{name=REGISTRY_TLS_CLUSTER, value=required}",
                        "{name=mine, key=cluster-secret}",
                        "{name=mine, key=cluster-second-secret, optional=true}",
                        "{name=TZ, value=UTC}");
        assertThat(at(container, "ports").toString()).contains("8600, protocol=UDP", "8600, protocol=TCP", "8761");
        assertThat(at(container, "readinessProbe", "httpGet", "scheme")).isEqualTo("HTTPS");
        assertThat(at(pod, "volumes", 1, "name")).isEqualTo(at(container, "volumeMounts", 2, "name"));
        assertThat(at(pod, "nodeSelector")).isEqualTo(Map.of("disk", "ssd"));
        assertThat(run.documents()).map(each -> at(each, "kind")).doesNotContain("Secret");
    }

    @Test
    void aTargetOfNotificationsTakesItsUrlFromASecret() throws Exception {
        Run run = template("""
                notifications:
                  on-call: {format: feishu, language: zh, existingSecret: robot, events: [config, services], include: ["*/G/*", a/b/c]}
                  audit: {format: json, existingSecret: hook}
                """);

        assertThat(at(run.the("StatefulSet"), "spec", "template", "spec", "containers", 0, "env")
                        .toString())
                .contains(
                        "{name=REGISTRY_NOTIFY_TARGETS, value=audit,on-call}",
                        "{name=REGISTRY_NOTIFY_ON_CALL_FORMAT, value=feishu}",
                        "{name=REGISTRY_NOTIFY_ON_CALL_URL, valueFrom={secretKeyRef={name=robot, key=url}}}",
                        "{name=robot, key=secret, optional=true}",
                        "{name=REGISTRY_NOTIFY_ON_CALL_LANGUAGE, value=zh}",
                        "{name=REGISTRY_NOTIFY_ON_CALL_EVENTS, value=config,services}",
                        "{name=REGISTRY_NOTIFY_ON_CALL_INCLUDE, value=*/G/*,a/b/c}",
                        "{name=hook, key=secret, optional=false}")
                .doesNotContain("_EXCLUDE", "AUDIT_EVENTS");
    }

    @Test
    void aPackagedCopyHasTheAlertRules() throws Exception {
        Path copy = directory.resolve("copy");
        assertThat(run("cp", "-R", CHART, copy.toString()).status()).isZero();
        assertThat(run("helm", "package", copy.toString(), "--version=9.9.9", "--destination=" + directory)
                        .err())
                .isEmpty();

        Run run = run("helm", "template", "shop", directory + "/registry-9.9.9.tgz", "--set=alerts.enabled=true");

        assertThat(at(run.the("PrometheusRule"), "spec").toString()).contains("registry_ready");
    }

    @Test
    void podsRunAsTheUserOfTheImage() throws Exception {
        Object context = at(template("{}").the("StatefulSet"), "spec", "template", "spec", "securityContext");

        assertThat(Files.readAllLines(Path.of("../docker/Dockerfile")))
                .contains("USER " + at(context, "runAsUser") + ":" + at(context, "runAsGroup"));
    }

    @Test
    void securityContextsChangeFieldByField() throws Exception {
        Run run = template("""
                podSecurityContext: {runAsUser: "", runAsGroup: null, fsGroup: 0}
                securityContext: {readOnlyRootFilesystem: false}
                """);

        Object pod = at(run.the("StatefulSet"), "spec", "template", "spec");
        assertThat(at(pod, "securityContext"))
                .hasToString("{fsGroup=0, runAsNonRoot=true, seccompProfile={type=RuntimeDefault}}");
        assertThat(at(pod, "containers", 0, "securityContext"))
                .hasToString(
                        "{allowPrivilegeEscalation=false, capabilities={drop=[ALL]}, readOnlyRootFilesystem=false}");
    }

    @Test
    void theNetworkPolicyKeepsClientsFromThePortsOfMembers() throws Exception {
        Run run = template("{networkPolicy: {enabled: true}, dns: {port: 8600, namespaces: [public]}}");

        assertThat(at(run.the("NetworkPolicy"), "spec", "ingress"))
                .isEqualTo(parse("""
                - from: [{podSelector: {matchLabels: {app: shop}}}]
                  ports: [{port: 8848}, {port: 7848}, {port: 9849}]
                - from: [{podSelector: {}}]
                  ports: [{port: 8848}, {port: 9848}, {port: 8600, protocol: UDP}, {port: 8600, protocol: TCP}]
                """).get(0));
    }

    @ParameterizedTest
    @CsvSource({"'', http", "'secret: pem', https", "'secret: pem, http: \"off\"', http"})
    void everyPortOfAServiceDeclaresItsProtocol(String tls, String scheme) throws Exception {
        Run run = template("{tls: {" + tls + "}, dns: {port: 8600, namespaces: [public]}, eureka: {port: 8761}}");

        assertThat(protocols(run.service("shop-peers")))
                .containsExactly("http=" + scheme, "grpc=tcp", "raft=tcp", "cluster=tcp");
        assertThat(protocols(run.service("shop")))
                .containsExactly("http=" + scheme, "grpc=tcp", "dns=udp", "dns-tcp=tcp", "eureka=" + scheme);
    }

    private static List<String> protocols(Object service) {
        return ((List<?>) at(service, "spec", "ports"))
                .stream()
                        .map(port -> at(port, "name") + "=" + at(port, "appProtocol"))
                        .toList();
    }

    @Test
    void azureProbesTheHttpPortsOverTcpUnlessTheValuesSayOtherwise() throws Exception {
        String probe = "service.beta.kubernetes.io/port_%d_health-probe_protocol";
        Run run = template("{eureka: {port: 8761}, service: {type: LoadBalancer, annotations: {team: shop, %s: http}}}"
                .formatted(probe.formatted(8761)));

        assertThat(at(run.service("shop"), "metadata", "annotations"))
                .isEqualTo(Map.of(probe.formatted(8848), "tcp", probe.formatted(8761), "http", "team", "shop"));
    }

    @Test
    void azureKeepsTheProbeThatIsChosenForTheWholeService() throws Exception {
        String probe = "service.beta.kubernetes.io/port_%d_health-probe_protocol";
        String whole = "service.beta.kubernetes.io/azure-load-balancer-health-probe-protocol";
        Run run = template("service: {type: LoadBalancer, annotations: {%s: http}}".formatted(whole));

        assertThat(at(run.service("shop"), "metadata", "annotations"))
                .isEqualTo(Map.of(whole, "http", probe.formatted(8848), "http", probe.formatted(9848), "http"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas: 2                                | replicas
            replicaCount: 3                            | replicaCount
            tls: {secret: pem, clientAuth: true}       | tls.clientAuth: true (expected:
            settings: {registry.access.tokenKeys: a}   | settings: registry.access.tokenKeys (expected: in env
            settings: {server.port: 80}                | settings: server.port (expected: not set
            settings: {registry.notify.ops.url: a}     | settings: registry.notify.ops.url (expected: in notifications
            notifications: {ops: {format: slack}}      | existingSecret
            settings: {registry.notfy.a.uri: "https://a/hush"} | settings: registry.notfy.a.uri (expected: no URL
            notifications: {a: {format: slack, existingSecret: "https://a/hush"}} | notifications.a.existingSecret: *** (expected: the name
            existingSecret: Hush+hush                  | existingSecret: *** (expected: the name
            podLabels: {app: mine}                     | podLabels: app (expected:
            ingress: {enabled: true}                   | ingress.hosts: not set
            dns: {port: 8600}                          | dns.namespaces: not set
            serviceMonitor: {enabled: true}            | metrics need a login
            """)
    void refusesValuesThatCannotWork(String values, String message) throws Exception {
        Run run = template(values);

        assertThat(run.status()).isNotZero();
        assertThat(run.err()).contains(message).doesNotContain("hush");
    }

    private Run template(String values) throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("values.yaml"), values);
        return run("helm", "template", "shop", CHART, "--values", file.toString());
    }

    /** Renders an installation in a namespace that has the Secret of the release, with the given data. */
    private Run install(String secretData) throws IOException, InterruptedException {
        JsonNode answers = new JsonMapper().readTree("""
                {"/version": {},
                 "/api": {"versions": ["v1"]},
                 "/apis": {"groups": [{"name": "apps", "versions": [{"groupVersion": "apps/v1", "version": "v1"}]}]},
                 "/api/v1": {"resources": [{"name": "secrets", "kind": "Secret", "namespaced": true},
                                           {"name": "services", "kind": "Service", "namespaced": true}]},
                 "/apis/apps/v1": {"resources": [{"name": "statefulsets", "kind": "StatefulSet", "namespaced": true}]},
                 "/api/v1/namespaces/default/secrets/shop": {"kind": "Secret", "apiVersion": "v1", "data": %s}}
                """.formatted(secretData));
        HttpServer api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext("/", exchange -> {
            JsonNode answer = answers.path(exchange.getRequestURI().getPath());
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(answer.isMissingNode() ? 404 : 200, 0);
            exchange.getResponseBody().write(answer.toString().getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        api.start();
        try {
            Run run = run(
                    "helm",
                    "template",
                    "shop",
                    CHART,
                    "--set=replicas=1",
                    "--disable-openapi-validation",
                    "--dry-run=server",
                    "--take-ownership",
                    "--namespace=default",
                    "--kubeconfig=" + Files.writeString(directory.resolve("kubeconfig"), ""),
                    "--kube-apiserver=http://127.0.0.1:" + api.getAddress().getPort());
            assertThat(run.status()).as(run.toString()).isZero();
            return run;
        } finally {
            api.stop(0);
        }
    }

    private Run run(String... command) throws IOException, InterruptedException {
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        int status = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start()
                .waitFor();
        return new Run(status, Files.readString(out), Files.readString(err));
    }

    private static List<Object> parse(String yaml) {
        List<Object> documents = new ArrayList<>();
        new Yaml(new SafeConstructor(new LoaderOptions())).loadAll(yaml).forEach(documents::add);
        documents.removeIf(Objects::isNull);
        return documents;
    }

    /** Follows names of fields and indexes of lists. */
    private static Object at(Object document, Object... path) {
        Object value = document;
        for (Object step : path) {
            value = Objects.requireNonNull(
                    step instanceof Integer index ? ((List<?>) value).get(index) : ((Map<?, ?>) value).get(step),
                    step.toString());
        }
        return value;
    }
}
