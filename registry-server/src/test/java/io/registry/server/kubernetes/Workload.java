package io.registry.server.kubernetes;

import io.registry.server.compat.NewestNacosClient;
import io.registry.server.testkit.containers.Namespace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** A pod of {@link Applications}, and what its log says. */
final class Workload {

    /** The secret with the certificate of the members, whose authority the clients of https addresses trust. */
    static final String TLS_SECRET = "registry-tls";

    private static final Pattern CLOSED_BY_NACOS_CLIENT = Pattern.compile(
            "nacos\\.shaded\\.io\\.grpc\\.StatusRuntimeException: UNAVAILABLE: Channel shutdown(Now)? invoked");

    private final Namespace namespace;
    private final String pod;
    private final Map<String, Integer> linesSeen = new HashMap<>();

    private Workload(Namespace namespace, String pod) {
        this.namespace = namespace;
        this.pod = pod;
    }

    static Workload ofNacosClients(Namespace namespace, String pod, String addresses) {
        return start(namespace, pod, addresses, NacosApplications.class.getName(), NewestNacosClient.classPath());
    }

    static Workload ofOwnClients(Namespace namespace, String pod, String addresses) {
        return start(namespace, pod, addresses, SdkApplications.class.getName(), System.getProperty("java.class.path"));
    }

    private static Workload start(Namespace namespace, String pod, String addresses, String main, String classPath) {
        ObjectNode spec =
                namespace.javaPod(pod, classPath, main, pod, addresses, namespace.secret("registry", "admin-password"));
        if (addresses.startsWith("https://")) {
            spec.withArray("/volumes")
                    .addObject()
                    .put("name", "tls")
                    .putObject("secret")
                    .put("secretName", TLS_SECRET);
            spec.withArray("/containers/0/volumeMounts")
                    .addObject()
                    .put("name", "tls")
                    .put("mountPath", "/tls");
            spec.withArray("/containers/0/args").add("/tls/ca.crt");
        }
        namespace.start(pod, spec);
        return new Workload(namespace, pod);
    }

    String pod() {
        return pod;
    }

    /** Returns what follows the prefix in the lines that no earlier call has returned. */
    List<String> newlyLogged(String prefix) {
        List<String> lines = logged(prefix);
        int seen = linesSeen.getOrDefault(prefix, 0);
        linesSeen.put(prefix, lines.size());
        return lines.subList(seen, lines.size());
    }

    /**
     * Leaves out the calls that failed by nacos-client's known fault. When it moves, it closes its old connection just before it
     * switches to the new one, and a call can use up its retries in between.
     *
     * @param failures what follows {@link Applications#FAILED}
     */
    Stream<String> withoutFaultsOfNacosClient(List<String> failures) {
        List<String> log = failures.isEmpty() ? List.of() : logged("");
        return failures.stream().filter(failure -> {
            String ofEntry = "[publish-single] error, dataId=" + failure.substring(failure.indexOf(' ') + 1) + ",";
            return Stream.concat(Stream.of(failure), log.stream().filter(line -> line.contains(ofEntry)))
                    .noneMatch(CLOSED_BY_NACOS_CLIENT.asPredicate());
        });
    }

    private List<String> logged(String prefix) {
        return namespace
                .run("kubectl logs " + pod)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    /** Waits until all subscribers of each have an instance that is registered from now on. */
    static void awaitNewInstances(List<Workload> workloads) {
        List<Integer> before = new ArrayList<>();
        workloads.forEach(each -> before.add(each.logged(Applications.COMPLETE).size()));
        for (Workload each : workloads) {
            int rounds = before.get(workloads.indexOf(each)) + 2;
            each.namespace.await(
                    "a new instance at all subscribers of " + each.pod,
                    () -> each.logged(Applications.COMPLETE).size() >= rounds);
        }
    }

    /** Waits for a further acknowledged write, and returns the ids of all so far. */
    List<String> awaitWrite() {
        int before = logged(Applications.WRITTEN).size();
        namespace.await(
                "an acknowledged write of " + pod,
                () -> logged(Applications.WRITTEN).size() > before);
        return logged(Applications.WRITTEN);
    }
}
