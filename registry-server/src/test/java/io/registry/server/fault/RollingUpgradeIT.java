package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.compat.ReleasedServer;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.fault.NodeCalls.Answer;
import io.registry.server.net.MemberHosts;
import io.registry.server.net.PeerSecret;
import io.registry.server.raft.port.ForeignNodes;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.raft.port.RaftPortClient;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import io.registry.server.testkit.network.LoopbackNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members of the last release, in a cluster below the baseline level, are upgraded one after another, all downgraded,
 * upgraded again and finalized, under {@link Writers} and {@link WatchedLists}, and with a {@link FullHistory}. At each
 * stage, all members take writes of every kind. Nothing acknowledged is lost, no login ends, no list is short, and the
 * members agree on the versions. The first upgrade raises the level to the baseline, where it stays until the end, although
 * a member is emptied.
 */
@Tag("restarts")
@Tag("long")
class RollingUpgradeIT {

    private static final String FINALIZE = "/v3/admin/core/cluster/upgrade/finalize";
    private static final String EMPTYING = "emptying";
    private static final String ENTRY = "/v3/admin/cs/config";
    private static final String SERVICE = "partly-drained";
    private static final String SERVING = "10.6.0.1:8080";
    private static final String DRAINED_IP = "10.6.0.2";
    private static final String PASSWORD = "a password from before the upgrade";
    private static final Duration SETTLED = Duration.ofSeconds(60);

    /** The last release runs at this level until the upgrade to it is finalized. */
    private static final int UNFINALIZED = FeatureLevel.BASELINE - 1;

    private final NodeCalls calls = new NodeCalls();
    private final List<String> logins = new ArrayList<>();

    @Test
    void nothingIsLostAndNoListIsShort(@TempDir Path directory) throws IOException, InterruptedException {
        Path released = ReleasedServer.startScript(ReleasedVersion.latest());
        List<TestServer> upgraded = new ArrayList<>();
        try (TestCluster cluster = TestCluster.forkOn(
                new LoopbackNetwork(Ports::free),
                3,
                node -> {
                    upgraded.add(node);
                    return node.startedBy(released);
                },
                FullHistory.SETTING)) {
            List<String> members =
                    cluster.nodes().stream().map(TestServer::address).toList();
            try (WatchedLists lists = new WatchedLists(cluster);
                    LightClient provider = new LightClient(members, 1, (service, addresses) -> {});
                    Writers writers = new Writers(1, members)) {
                List<TestServer> old = List.copyOf(cluster.nodes());
                writers.awaitWrite(members.get(0));
                commitLevel(UNFINALIZED, cluster.leader());
                // The account comes first, because a member may refuse it while it hashes the passwords of the writers.
                drainAndCreateAccount(members.get(0));
                FullHistory history = new FullHistory(members);
                history.fill();
                writers.besideRelease();
                writers.start();
                writers.awaitAllKinds();
                provider.publish(SERVICE, Set.of(SERVING, DRAINED_IP + ":8080"));
                assertDrainAndAccount(members, writers);
                history.evictAndCompare();
                assertLevel(UNFINALIZED, members);

                BiConsumer<String, TestServer> roll = (step, successor) -> {
                    TestServer running = cluster.node(members.indexOf(successor.address()));
                    lists.during(step + " of " + running.address() + ", see " + running.logFile(), () -> {
                        running.stop();
                        if (step.equals(EMPTYING)) {
                            running.deleteData();
                        }
                        cluster.replace(running, successor);
                        successor.restart();
                    });
                    writers.awaitAllKinds();
                    assertDrainAndAccount(members, writers);
                    assertLoginsHold(cluster);
                    history.evictAndCompare();
                    assertLevel(FeatureLevel.BASELINE, members);
                    System.out.println(step + " of " + running.address() + ": " + writers.summary());
                };

                roll.accept("upgrade", upgraded.get(0));
                Answer early = calls.exchange(members.get(0), SETTLED, "POST", FINALIZE);
                assertThat(early.status()).as(early.body()).isEqualTo(409);
                awaitListeners(members);
                assertCopyIsKept(cluster.node(0), cluster.node(1));
                assertCopyIsKept(cluster.node(1), cluster.node(0));
                applyFolder(members.get(0), directory.resolve("folder"));
                upgraded.subList(1, 3).forEach(member -> roll.accept("upgrade", member));
                roll.accept(EMPTYING, upgraded.get(0));

                assertBackupIsRead(released, members.get(0), directory.resolve("saved"));

                old.forEach(member -> roll.accept("downgrade", member));
                upgraded.forEach(member -> roll.accept("second upgrade", member));
                call(members.get(1), "POST", FINALIZE);

                Await.until(
                        "a cluster id on every member",
                        SETTLED,
                        () -> upgraded.stream()
                                .noneMatch(member ->
                                        DataDirectories.clusterId(member).isEmpty()));
                assertThat(upgraded.stream().map(DataDirectories::clusterId).distinct())
                        .hasSize(1);
                assertThat(upgraded).noneMatch(member -> member.log().contains("another cluster"));

                // What both versions have written to the log must load again.
                lists.during("restart after the upgrade", () -> {
                    cluster.node(0).stop();
                    cluster.node(0).restart();
                });
                writers.awaitAllKinds();
                assertDrainAndAccount(members, writers);
                assertLoginsHold(cluster);
                call(
                        members.get(0),
                        "PUT",
                        ENTRY + "/gray",
                        gray("grayName", "all", "percent", 100, "content", "gray"));
                assertLevel(FeatureLevel.SUPPORTED, members);
                assertServed("gray", members, writers);
                history.evictAndCompare();
                writers.readFinalState();
                writers.compareVersions();
                System.out.println("at the end: " + writers.summary());
                assertThat(writers.violations()).isEmpty();
                lists.assertComplete();
            }
        }
    }

    /** Stands for a cluster whose earlier upgrades were never finalized. No route sets the level, so this acts as a member. */
    private static void commitLevel(int level, TestServer leader) throws IOException {
        ClusterMember self = new ClusterMember(new NodeId("test"), "127.0.0.1:1", "127.0.0.1:1", "127.0.0.1:1");
        try (RaftPortClient client = new RaftPortClient(
                new InetSocketAddress(leader.host(), leader.port() - 1_000),
                new MemberHosts(Runnable::run, InetAddress::getByName),
                new PeerSecret("registry", "a secret of the tests"),
                null,
                new ForeignNodes(self, () -> KnownMembers.NOTHING, System::nanoTime))) {
            byte[] entries = RaftPortMessages.encodeEntries(List.of(CommandCodec.encode(FeatureLevel.commit(level))));
            assertThat(RaftPortMessages.outcomes(
                            client.callOnce(RaftPortMessages.PROPOSE, () -> entries, (int) SETTLED.toMillis())))
                    .extracting(RaftPortMessages.Outcome::code)
                    .containsExactly("");
        }
    }

    /** Every member accepts the logins that any member has issued, at any stage so far. */
    private void assertLoginsHold(TestCluster cluster) {
        for (TestServer member : cluster.nodes()) {
            logins.add(member.http().anonymous().login("nacos", Administrator.PASSWORD));
        }
        for (TestServer member : cluster.nodes()) {
            logins.forEach(
                    login -> member.http().bearer(login).get("/v3/auth/key").expect(200));
        }
    }

    private void assertLevel(int level, List<String> members) {
        for (String member : members) {
            assertThat(call(member, "GET", "/actuator/prometheus")
                            .body()
                            .lines()
                            .filter(line -> line.startsWith("registry_feature_level")))
                    .singleElement()
                    .asString()
                    .endsWith(" " + level + ".0");
        }
    }

    /** The release's command reads every record of its download. */
    private static void assertBackupIsRead(Path released, String member, Path file)
            throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(
                        "sh", released.toString(), "backup", "--server=" + member, file.toString())
                .redirectErrorStream(true);
        command.environment().put(ServerOptions.ADMIN_PASSWORD, Administrator.PASSWORD);
        Process backup = command.start();
        String output = new String(backup.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(backup.waitFor()).as(output).isZero();
        assertThat(output).contains("configuration entries");
    }

    private void awaitListeners(List<String> members) {
        // A member that misses the call's deadline counts as unreachable once; one that cannot read it, always.
        for (String member : members) {
            Await.until(
                    "both versions tell " + member + " their listeners",
                    SETTLED,
                    () -> !call(member, "GET", ENTRY + "/listeners", gray())
                            .body()
                            .contains("unreachable"));
        }
    }

    /** Behind a load balancer, a client polls one version with the content of a lost entry, and reads from the other. */
    private static void assertCopyIsKept(TestServer polled, TestServer read) {
        String configs = "/v1/cs/configs";
        Object[] entry = {"group", "LOST", "dataId", Unique.name("copy")};
        String line = String.join("\u0002", entry[3].toString(), "LOST", ConfigOperator.md5("limit=5")) + "\u0001";

        polled.http()
                .header("Long-Pulling-Timeout", "30000")
                .header("Long-Pulling-Timeout-No-Hangup", "true")
                .post(configs + "/listener", "Listening-Configs", line)
                .expect(200);

        Await.until(
                "the other version refuses the read",
                SETTLED,
                () -> read.http().get(configs, entry).statusCode() == 409);
        polled.http().delete(configs, entry).expect(200);
        for (TestServer member : List.of(polled, read)) {
            Await.until(
                    "the deletion ends the loss",
                    SETTLED,
                    () -> member.http().get(configs, entry).statusCode() == 404);
        }
    }

    /** The wait must hear the released members too. */
    private static void applyFolder(String member, Path folder) throws IOException {
        Files.createDirectory(folder);
        Files.writeString(folder.resolve("a"), "a");
        Files.writeString(folder.resolve("b"), "b");
        Shell shell = new Shell(Map.of(ServerOptions.SERVER, member, ServerOptions.PASSWORD, Administrator.PASSWORD));

        assertThat(shell.ok("config apply --wait --group=FOLDER", folder)).contains("2 created");
    }

    private void assertServed(String text, List<String> members, Writers writers) {
        for (String member : members) {
            writers.awaitWrite(member);
            assertThat(call(member, "GET", "/v1/cs/configs", gray()).body()).isEqualTo(text);
        }
    }

    /** Returns the parameters that name the entry for gray releases, and more. */
    private static Object[] gray(Object... more) {
        return Stream.concat(Stream.of("groupName", "G", "dataId", "gray"), Stream.of(more))
                .toArray();
    }

    private void drainAndCreateAccount(String member) {
        call(member, "PUT", "/v3/admin/ns/drain", "ip", DRAINED_IP);
        call(member, "POST", "/v3/auth/user", "username", "shop", "password", PASSWORD);
        call(member, "POST", "/v3/auth/role", "username", "shop", "role", "apps");
        call(member, "POST", "/v3/auth/permission", "role", "apps", "resource", "public:*:*", "action", "rw");
    }

    private void assertDrainAndAccount(List<String> members, Writers writers) {
        for (String member : members) {
            writers.awaitWrite(member);
            Await.until(
                    member + " lists " + SERVICE,
                    SETTLED,
                    () -> !calls.shown(member, SERVICE).isEmpty());
            assertThat(calls.shown(member, SERVICE)).containsExactly(SERVING);
            // A member turns logins away while it hashes the passwords of the writers.
            Await.until("a login at " + member, SETTLED, () -> {
                Answer login = calls.exchange(
                        member, SETTLED, "POST", "/v3/auth/user/login", "username", "shop", "password", PASSWORD);
                assertThat(login.body()).containsAnyOf("\"username\":\"shop\"", "too many logins are in progress");
                return login.status() == 200;
            });
            assertThat(call(
                                    member,
                                    "GET",
                                    "/v3/auth/permission",
                                    "role",
                                    "apps",
                                    "resource",
                                    "public:*:*",
                                    "action",
                                    "rw")
                            .data()
                            .asBoolean())
                    .as("the permission at " + member)
                    .isTrue();
        }
    }

    private Answer call(String member, String method, String path, Object... parameters) {
        Answer answer = calls.exchange(member, SETTLED, method, path, parameters);
        assertThat(answer.status())
                .as("%s %s at %s: %s", method, path, member, answer.body())
                .isEqualTo(200);
        return answer;
    }
}
