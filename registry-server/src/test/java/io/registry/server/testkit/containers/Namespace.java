package io.registry.server.testkit.containers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.server.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A namespace on the node, which enforces the Pod Security level {@code restricted}. When it is closed, its events and
 * the logs of its pods stay in {@code target/kubernetes}.
 */
public final class Namespace implements AutoCloseable {

    /** The most that {@link #await} waits. */
    public static final Duration SOON = Duration.ofMinutes(3);

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final int REPLICAS_MAX = 5;

    private final KubernetesNode node;
    private final String name;
    private final Terminal terminal;

    private Namespace(KubernetesNode node, String name, Terminal terminal) {
        this.node = node;
        this.name = name;
        this.terminal = terminal;
    }

    /** Creates a namespace whose name begins with the prefix, or skips the test if there is no node. */
    public static Namespace create(String prefix) {
        KubernetesNode node = KubernetesNode.assume();
        try {
            Path runs = Files.createDirectories(Path.of("target/kubernetes").toAbsolutePath());
            String name = prefix + "-" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);
            Path directory = Files.createDirectory(runs.resolve(name));
            Namespace namespace = new Namespace(node, name, node.terminal(directory));
            namespace.run("""
                    cp -R '%s/docker' .
                    kubectl create namespace %2$s
                    kubectl label namespace %2$s pod-security.kubernetes.io/{enforce,warn}=restricted
                    kubectl config set-context --current --namespace=%2$s
                    kubectl wait --for=create serviceaccount/default --timeout=3m
                    """.formatted(Docker.REPOSITORY, name));
            return namespace;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String name() {
        return name;
    }

    /**
     * Returns a terminal in which {@code kubectl} and {@code helm} work on this namespace, and {@code curl} reaches the
     * addresses of pods and services. Its directory has a copy of {@code docker/}.
     */
    public Terminal terminal() {
        return terminal;
    }

    /** Runs a line in the {@link #terminal}, which must succeed, and returns its standard output. */
    public String run(String line) {
        return terminal.run(line);
    }

    /** Takes what follows {@code kubectl get}. */
    public JsonNode get(String what) {
        return JsonMapper.shared().readTree(run("kubectl get -o json " + what));
    }

    /** Takes YAML or JSON. */
    public void apply(String manifest) {
        run("kubectl apply -f - <<'END_OF_MANIFEST'\n" + manifest + "\nEND_OF_MANIFEST");
    }

    public String secret(String secret, String key) {
        return new String(
                Base64.getDecoder()
                        .decode(get("secret/" + secret)
                                .requiredAt("/data/" + key)
                                .asString()),
                UTF_8);
    }

    /** Waits for a condition that is too costly to check more than once a second. */
    public void await(String what, BooleanSupplier condition) {
        Await.until(what + "; see " + terminal.directory(), SOON, POLL, condition);
    }

    /** Installs the chart and the image of this build; see {@link #install(String, String, String)}. */
    public void install(String values) {
        install("docker/chart", node.serverImage(), values);
    }

    /**
     * Installs the release {@code registry}, with volumes for five members, and waits until all its pods are ready. They
     * differ from a user's only in that they need less CPU.
     *
     * @param image one that the node has
     * @param values further values, as YAML
     */
    public void install(String chart, String image, String values) {
        addDataVolumes();
        terminal.write("small.yaml", """
                resources: {requests: {cpu: 50m, memory: 256Mi}}
                javaOptions: -XX:MaxRAMPercentage=60 -XX:TieredStopAtLevel=1
                settings: {registry.access.bcrypt-cost: 4}
                """);
        terminal.write("values.yaml", values);
        run("helm install registry '%s' --set image=%s -f small.yaml -f values.yaml".formatted(chart, image));
        run("kubectl rollout status statefulset/registry --timeout=8m");
    }

    /** Replaces the members' volumes by empty ones, as a storage driver does after their claims were deleted. */
    public void replaceVolumes() {
        for (int i = 0; i < REPLICAS_MAX; i++) {
            String volume = name + "-data-registry-" + i;
            run("kubectl delete persistentvolume " + volume + "; rm -r '"
                    + node.volumes().resolve(volume) + "'");
        }
        addDataVolumes();
    }

    private void addDataVolumes() {
        for (int i = 0; i < REPLICAS_MAX; i++) {
            addVolume("data-registry-" + i);
        }
    }

    /**
     * Returns the specification of a pod that runs a Java program, for {@link #start} or the template of a Deployment.
     * The container has the server's image for its Java, shell and {@code curl}.
     *
     * @param program the name of the container, and of the volume with a copy of the class path; each only once
     * @param arguments those of {@code java} after the class path
     */
    public ObjectNode javaPod(String program, String classPath, String... arguments) {
        Path volume = addVolume(program);
        List<String> entries = new ArrayList<>();
        StringBuilder copies = new StringBuilder();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            // That of a test ends in a separator, which would stand for the whole module.
            if (entry.isEmpty()) {
                continue;
            }
            String copy = entries.size() + "-" + Path.of(entry).getFileName();
            copies.append("cp -RL '%s' '%s'\n".formatted(Path.of(entry).toAbsolutePath(), volume.resolve(copy)));
            entries.add("/program/" + copy);
        }
        run(copies + "chmod -R a+rX '" + volume + "'");
        apply("""
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: %s}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                """.formatted(program));
        ObjectNode spec = (ObjectNode)
                JsonMapper.shared().readTree("""
                {
                  "enableServiceLinks": false,
                  "securityContext": {"runAsNonRoot": true, "seccompProfile": {"type": "RuntimeDefault"}},
                  "volumes": [{"name": "program", "persistentVolumeClaim": {"claimName": "%1$s", "readOnly": true}}],
                  "containers": [{
                    "name": "%1$s",
                    "image": "%2$s",
                    "command": ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Duser.home=/tmp", "-cp", "%3$s"],
                    "workingDir": "/tmp",
                    "resources": {"requests": {"cpu": "50m"}},
                    "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}},
                    "volumeMounts": [{"name": "program", "mountPath": "/program"}]
                  }]
                }
                """.formatted(program, node.serverImage(), String.join(":", entries)));
        List.of(arguments).forEach(spec.withObject("/containers/0").putArray("args")::add);
        return spec;
    }

    /** Starts a pod that is never restarted, and waits until it runs. */
    public void start(String pod, ObjectNode spec) {
        apply("""
                {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "%s"}, "spec": %s}
                """.formatted(pod, spec.deepCopy().put("restartPolicy", "Never")));
        run("kubectl wait --for=condition=Ready --timeout=3m pod/" + pod);
    }

    /** Sends a signal, such as {@code SIGKILL}, to the first container of a pod. */
    public void signal(String pod, String signal) {
        String id = get("pod/" + pod)
                .requiredAt("/status/containerStatuses/0/containerID")
                .asString();
        run(node.ctr() + " tasks kill --signal " + signal + " " + id.replace("containerd://", ""));
    }

    /** A local volume gets the pod's {@code fsGroup}, as that of a storage driver does. */
    private Path addVolume(String claim) {
        String volume = name + "-" + claim;
        Path directory = node.volumes().resolve(volume);
        run("mkdir -p '" + directory + "'");
        apply("""
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: %s, labels: {namespace: %s}}
                spec:
                  claimRef: {namespace: %2$s, name: %s}
                  accessModes: [ReadWriteOnce]
                  capacity: {storage: 2Gi}
                  local: {path: "%s"}
                  nodeAffinity:
                    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
                """.formatted(volume, name, claim, directory));
        return directory;
    }

    /** Keeps the logs of the present pods, which go with a pod that is replaced. A file's name has the pod and its id. */
    public void saveLogs() {
        run("""
                kubectl get pods --no-headers -o custom-columns=:.metadata.name,:.metadata.uid | while read -r pod id; do
                    kubectl logs "$pod" &>"$pod-$id.log" || true
                done
                """);
    }

    /** The pods get no time to stop, so that they take no CPU from the next test. */
    @Override
    public void close() {
        saveLogs();
        run("""
                kubectl get events --sort-by=.lastTimestamp >events.log
                kubectl delete namespace %1$s --wait=false
                kubectl delete pods --all --grace-period=1 --wait=false
                kubectl delete persistentvolumes --selector=namespace=%1$s --wait=false
                """.formatted(name));
    }
}
