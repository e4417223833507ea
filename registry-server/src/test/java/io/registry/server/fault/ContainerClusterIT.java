package io.registry.server.fault;

import static io.registry.server.testkit.containers.ServerContainer.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.containers.Docker;
import io.registry.server.testkit.containers.ServerContainer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startables;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three nodes of the image that {@code docker/Dockerfile} makes, with a read-only root, on a Docker engine. It runs alone,
 * because the engine fails to pause a container whose threads get no CPU.
 */
@Tag("alone")
@Tag("containers")
@Tag("long")
class ContainerClusterIT {

    private static final Duration POLL = Duration.ofMillis(500);
    private static final List<ServerContainer> NODES = new ArrayList<>();

    @BeforeAll
    static void start() {
        String image = Docker.serverImage();
        for (int i = 1; i <= 3; i++) {
            NODES.add(new ServerContainer(image)
                    .withNetwork(Network.SHARED)
                    .withNetworkAliases("node" + i)
                    .withEnv("REGISTRY_CLUSTER_MEMBERS", "node1:8848,node2:8848,node3:8848")
                    .withEnv("REGISTRY_CLUSTER_ADVERTISE", "node" + i + ":8848")
                    .withEnv("REGISTRY_CLUSTER_SECRET", "a secret of the tests")
                    .withEnv("JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1")
                    .withEnv("REGISTRY_ACCESS_CLIENTS", "open")
                    .withEnv("REGISTRY_ACCESS_ADMIN_PASSWORD", Administrator.PASSWORD));
        }
        Startables.deepStart(NODES).join();
    }

    @AfterAll
    static void stop() {
        NODES.forEach(ServerContainer::stop);
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower"})
    void oneOfThreeContainersFreezesAndHasEverythingWhenItResumes(String role) {
        String before = "before-" + role;
        String meanwhile = "meanwhile-" + role;
        await("a first write", () -> write(NODES.get(0), before));
        awaitShown(before, NODES);
        List<ServerContainer> others = new ArrayList<>(NODES);
        ServerContainer frozen = others.remove((leader() + (role.equals("leader") ? 0 : 1)) % NODES.size());

        frozen.getDockerClient().pauseContainerCmd(frozen.getContainerId()).exec();
        try {
            await("a write that a majority takes", () -> write(others.get(0), meanwhile));
            awaitShown(meanwhile, others);
        } finally {
            frozen.getDockerClient()
                    .unpauseContainerCmd(frozen.getContainerId())
                    .exec();
        }

        awaitShown(meanwhile, List.of(frozen));
        for (ServerContainer node : NODES) {
            await(
                    "equal digests, seen from " + node.getNetworkAliases(),
                    () -> call(node, "GET", "/v3/admin/core/cluster/distro/service?compare=true&serviceName=" + before)
                            .contains("\"equal\":true"));
        }
    }

    @Test
    void noneOfThemRunsAsRoot() {
        NODES.forEach(node ->
                assertThat(node.getContainerInfo().getConfig().getUser()).isEqualTo("10001:10001"));
    }

    private static int leader() {
        List<Integer> leaders = new ArrayList<>();
        await("a leader", () -> {
            for (JsonNode member :
                    json(NODES.get(0), "/v3/admin/core/cluster/member").path("data")) {
                if (member.required("leader").asBoolean()) {
                    leaders.add(member.required("address").asString().charAt("node".length()) - '1');
                }
            }
            return !leaders.isEmpty();
        });
        return leaders.get(0);
    }

    private static boolean write(ServerContainer node, String service) {
        return call(node, "POST", "/v1/ns/instance?ip=127.0.0.7&port=80&ephemeral=false&serviceName=" + service)
                .equals("ok");
    }

    /** A member that has been frozen refuses lists until it has reloaded. */
    private static void awaitShown(String service, List<ServerContainer> nodes) {
        for (ServerContainer node : nodes) {
            await(
                    service + " on " + node.getNetworkAliases(),
                    () -> json(node, "/v1/ns/instance/list?serviceName=" + service)
                                    .path("hosts")
                                    .size()
                            == 1);
        }
    }

    private static JsonNode json(ServerContainer node, String path) {
        return JsonMapper.shared().readTree(call(node, "GET", path));
    }

    /** Returns the body of a good answer, or the empty text. */
    private static String call(ServerContainer node, String method, String path) {
        String login = "nacos:" + Administrator.PASSWORD;
        return node.exec("curl", "-fs", "-m", "10", "-u", login, "-X", method, "http://127.0.0.1:8848/nacos" + path)
                .getStdout();
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, SOON, POLL, condition);
    }
}
