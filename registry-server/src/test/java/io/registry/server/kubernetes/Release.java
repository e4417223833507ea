package io.registry.server.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.linesOf;

import io.registry.server.testkit.containers.Namespace;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An installed release of the chart, its clients, and what must hold after each change. */
final class Release implements AutoCloseable {

    private static final int SHOWN_MAX = 10;

    private final Namespace namespace;
    private final String scheme;
    private final String password;
    private final long watcher;
    private final List<Workload> workloads = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private String step = "the installation";
    private String killedPodId = "none";

    Release(Namespace namespace, String scheme) {
        this.namespace = namespace;
        this.scheme = scheme;
        this.password = namespace.run("kubectl get secret registry -o 'jsonpath={.data.admin-password}' | base64 -d");
        // A deleted pod takes its status with it, so this notes how each container has ended.
        this.watcher = Long.parseLong(namespace.run("""
                timeout 1h kubectl get pods --selector=app=registry --watch --no-headers \\
                    -o 'custom-columns=:.metadata.name,:.metadata.uid,:..restartCount,:..state.terminated.exitCode' &>pods.log &
                echo $!"""));
    }

    /** Returns the names of so many pods, as clients are given them. */
    String clientAddresses(int replicas) {
        return addresses(replicas).stream().map(each -> scheme + "://" + each).collect(Collectors.joining(","));
    }

    void add(Workload workload) {
        workloads.add(workload);
    }

    /** Runs the command, waits until the release has so many ready pods of its new template, and checks it. */
    void change(String command, int replicas) {
        namespace.saveLogs();
        step = command;
        System.out.println(Instant.now() + " " + command);
        namespace.run(command + "; kubectl rollout status statefulset/registry --timeout=8m");
        check(replicas);
    }

    /**
     * No call has failed, no list was short, and each member has all acknowledged writes and knows the others. The first
     * two fail the test only when the release is closed, so that it counts them for every step. A call that
     * {@linkplain Workload#withoutFaultsOfNacosClient nacos-client fails by itself} is only counted.
     */
    void check(int replicas) {
        awaitPods(replicas);
        Workload.awaitNewInstances(workloads);
        List<String> acknowledged = new ArrayList<>();
        for (Workload workload : workloads) {
            List<String> written = workload.awaitWrite();
            List<String> failed = workload.newlyLogged(Applications.FAILED);
            List<String> missing = workload.newlyLogged(Applications.MISSING);
            System.out.printf(
                    "%s %s: %d writes so far; %d failed calls and %d short lists in this step%n",
                    Instant.now(), workload.pod(), written.size(), failed.size(), missing.size());
            Stream.concat(
                            workload.withoutFaultsOfNacosClient(failed).limit(SHOWN_MAX),
                            missing.stream().limit(SHOWN_MAX))
                    .forEach(line -> faults.add(step + ": " + workload.pod() + ": " + line));
            acknowledged.addAll(written);
        }
        for (int member = 0; member < replicas; member++) {
            awaitEntries(member, acknowledged);
            assertThat(members(member, "address")).containsExactlyInAnyOrderElementsOf(addresses(replicas));
        }
        assertThat(linesOf(namespace.terminal().directory().resolve("pods.log").toFile(), UTF_8))
                .as("pod, id, restarts and status: no container restarts, or gets SIGKILL after its grace period")
                .isNotEmpty()
                .allMatch(line -> line.contains(killedPodId) || line.matches("\\S+ +\\S+ +(0|<none>) +(?!137)\\S+"));
    }

    void awaitPods(int replicas) {
        namespace.await(replicas + " pods", () -> ofPods("status.podIP").size() == replicas);
    }

    /**
     * Kills a member, which stays down until its pod is replaced: the kubelet finds no image to restart it from. It is
     * frozen first, so that it does not notice the SIGTERM that follows the change of its image.
     */
    void kill(String pod) {
        killedPodId = namespace.get("pod/" + pod).requiredAt("/metadata/uid").asString();
        namespace.signal(pod, "SIGSTOP");
        namespace.run("kubectl set image pod/" + pod + " registry=registry.invalid/absent");
        namespace.signal(pod, "SIGKILL");
    }

    /** Waits until calls succeed again. Those that have failed so far do not count, as after the crash of a leader. */
    void awaitRecovery() {
        Workload.awaitNewInstances(workloads);
        for (Workload workload : workloads) {
            workload.awaitWrite();
            System.out.println(workload.pod() + ": "
                    + workload.newlyLogged(Applications.FAILED).size() + " failed calls after the kill");
        }
    }

    void awaitWrites() {
        workloads.forEach(Workload::awaitWrite);
    }

    /** Returns a field of each pod. */
    List<String> ofPods(String field) {
        return namespace
                .run("kubectl get pods --selector=app=registry --no-headers -o 'custom-columns=:." + field + "'")
                .lines()
                .toList();
    }

    /** Returns a field of each member, as one of them knows it. */
    List<String> members(int asked, String field) {
        return data(asked, "/v3/admin/core/cluster/member").findValuesAsString(field);
    }

    /** Calls a member by its name, which {@code curl} cannot look up outside a pod. */
    JsonNode data(int member, String path) {
        String json = namespace.run("""
                ip=$(kubectl get pod registry-%d -o 'jsonpath={.status.podIP}')
                curl -sS --fail-with-body -m 60 -u 'nacos:%s' --cacert ca.crt --resolve "%s:$ip" '%s://%3$s/nacos%s'
                """.formatted(member, password, address(member), scheme, path));
        return JsonMapper.shared().readTree(json).required("data");
    }

    private void awaitEntries(int member, List<String> ids) {
        String path = "/v3/admin/cs/config/list?pageNo=1&pageSize=10000&groupName=" + Applications.GROUP;
        namespace.await(
                "all " + ids.size() + " acknowledged writes on registry-" + member,
                () -> Set.copyOf(data(member, path).findValuesAsString("dataId"))
                        .containsAll(ids));
    }

    private List<String> addresses(int replicas) {
        return IntStream.range(0, replicas).mapToObj(this::address).toList();
    }

    private String address(int member) {
        return "registry-" + member + "." + domain(namespace) + ":8848";
    }

    static String domain(Namespace namespace) {
        return "registry-peers." + namespace.name() + ".svc.cluster.local";
    }

    @Override
    public void close() {
        ProcessHandle.of(watcher).ifPresent(ProcessHandle::destroy);
        assertThat(faults)
                .as("the first failed calls and short lists of each step; see the logs in "
                        + namespace.terminal().directory())
                .isEmpty();
    }
}
