package io.registry.server.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestCertificates;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import io.registry.server.testkit.network.Place;
import io.registry.testing.Loopback;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** A clone of a running member does not start, while a member that has moved joins. */
@Tag("replication")
@Tag("slow")
class ClonedMemberTest {

    private static final Duration WAIT = Duration.ofSeconds(90);
    private static final String SECRET = "--registry.cluster.secret=a secret of the tests";
    private static final int RAFT = -1000;

    private final List<TestServer> others = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        others.forEach(TestServer::close);
    }

    @Test
    void aCloneDoesNotStartAndTheOriginalGoesOnServing() throws IOException {
        try (TestCluster cluster = TestCluster.start(3)) {
            TestServer original = cluster.node(2);
            Path disk = diskOf(original);

            assertRefused(cloneOf(disk, cluster, Ports.free()), original);
            // With the original's settings, which name the original's address.
            assertRefused(
                    cloneOf(disk, cluster, Ports.free(), "--registry.cluster.advertise=" + original.address()),
                    original);
            // Only the other members know where the original is now.
            original.stop();
            TestServer moved = cluster.move(original);
            moved.restart();
            assertMember(moved, cluster);
            assertRefused(cloneOf(disk, cluster, original.port()), moved);

            assertMember(moved, cluster);
        }
    }

    /** The clone has {@code registry.data-dir-moved} at each start, as if it had been left in the settings. */
    @Test
    @Tag("long")
    void aRefusedCloneStaysRefusedUntilTheMemberIsReallyMoved() throws IOException {
        try (TestCluster cluster = TestCluster.start(3)) {
            TestServer original = cluster.node(2);
            TestServer clone = cloneOf(diskOf(original), cluster, Ports.free());
            assertRefused(clone, original);

            original.stop();
            assertThatThrownBy(clone::restart).hasMessageContaining("server failed to start");
            assertThat(lastRefusal(clone))
                    .contains("is a clone of the data directory of " + original.address(), "copy its data directory");
            original.restart();
            assertMember(original, cluster);

            original.stop();
            FileSystemUtils.deleteRecursively(clone.dataDirectory());
            FileSystemUtils.copyRecursively(original.dataDirectory(), clone.dataDirectory());
            cluster.replace(original, clone);
            clone.restart();
            assertMember(clone, cluster);
        }
    }

    /** On another host with the same ports, it also has the member's Raft address, like a server that replaces it. */
    @Test
    void aNewServerThatAdvertisesARunningMemberEndsAndCanBeAddedWithItsOwnAddress() {
        String host = "127.0.0.2";
        Loopback.assume(host);
        try (TestCluster cluster = TestCluster.start(2)) {
            TestServer member = cluster.node(1);
            String members = "--registry.cluster.members=" + cluster.addresses();
            TestServer added = TestServer.prepared(
                    false,
                    new Place(host, member.port(), List.of(), List.of("--server.address=" + host)),
                    List.of(SECRET, members, "--registry.cluster.advertise=" + member.address()));
            others.add(added);

            assertThatThrownBy(added::restart).hasMessageContaining("server failed to start");

            assertThat(lastRefusal(added))
                    .contains("registry.cluster.advertise: " + member.address() + ", where another server runs");
            assertMember(member, cluster);

            TestServer corrected = added.with(SECRET, members + "," + added.address());
            others.add(corrected);
            corrected.launch();
            Await.until(
                    "it is added",
                    WAIT,
                    () -> member.http()
                                    .post("/v3/admin/core/cluster/member", "address", corrected.address())
                                    .statusCode()
                            == 200);
            corrected.awaitReady();
            assertMember(corrected, cluster);
        }
    }

    @Test
    @Tag("long")
    void aCloneDoesNotStartWithTls() throws IOException {
        TestCertificates certificates = TestCertificates.in(directory);
        TestCertificates.Pair pair = certificates.issue("member");
        assertOriginalStays(
                "--registry.tls.cluster=required",
                "--registry.tls.certificate=" + pair.certificate(),
                "--registry.tls.private-key=" + pair.key(),
                "--registry.tls.trust-certificate=" + certificates.authority());
    }

    @Test
    @Tag("long")
    void aCloneDoesNotStartWithReplicationOverHttp() throws IOException {
        assertOriginalStays("--registry.distro.transport=http");
    }

    private void assertOriginalStays(String... options) throws IOException {
        try (TestCluster cluster = TestCluster.start(2, options)) {
            TestServer original = cluster.node(1);

            assertRefused(cloneOf(diskOf(original), cluster, Ports.free(), options), original);

            assertMember(original, cluster);
        }
    }

    @Test
    @Tag("long")
    void aMemberMovesWhateverIsAtItsFormerAddress() throws IOException {
        try (TestCluster cluster = TestCluster.start(3)) {
            TestServer first = cluster.node(2);
            first.stop();
            // It accepts connections, and never answers.
            try (ServerSocket silent = new ServerSocket(first.port() + RAFT, 50, InetAddress.getLoopbackAddress())) {
                cluster.move(first).restart();
                assertMember(cluster.node(2), cluster);
                assertThat(silent.isClosed()).isFalse();
            }
            // A program with another protocol, and then another member.
            for (int port : List.of(cluster.node(0).port(), cluster.node(0).port() + RAFT)) {
                TestServer before = cluster.node(2);
                before.stop();
                try (CutProxy successor =
                        CutProxy.publishing(before.port() + RAFT, new InetSocketAddress(before.host(), port))) {
                    cluster.move(before).restart();
                    assertMember(cluster.node(2), cluster);
                    assertThat(successor.answeredBytes()).isPositive();
                }
            }
        }
    }

    @Test
    @Tag("long")
    void aMemberMovesAlthoughAnotherClusterHasItsFormerAddress() {
        try (TestCluster cluster = TestCluster.start(3);
                TestCluster foreign = TestCluster.start(2)) {
            TestServer before = cluster.node(2);
            before.stop();
            var foreignPort =
                    new InetSocketAddress(before.host(), foreign.node(0).port() + RAFT);
            try (CutProxy successor = CutProxy.publishing(before.port() + RAFT, foreignPort)) {
                cluster.move(before).restart();

                assertMember(cluster.node(2), cluster);
                assertThat(successor.answeredBytes()).isPositive();
            }
        }
    }

    @Test
    void aMemberWhoseFormerAddressLeadsToItselfJoins() {
        try (TestCluster cluster = TestCluster.start(3)) {
            TestServer before = cluster.node(2);
            String name = "localhost:" + before.port();
            before.stop();
            TestServer named = cluster.changed(
                    before,
                    "--registry.cluster.advertise=" + name,
                    "--registry.cluster.members=" + cluster.addresses().replace(before.address(), name));
            cluster.replace(before, named);

            named.restart();

            Await.until("the new name", WAIT, () -> members(cluster.node(0)).contains(name));
            assertReplicates(named, cluster);
        }
    }

    /** Returns a copy of a member's data directory, and lets the member run on. */
    private Path diskOf(TestServer member) throws IOException {
        member.stop();
        Path disk = directory.resolve("disk");
        FileSystemUtils.copyRecursively(member.dataDirectory(), disk);
        member.restart();
        return disk;
    }

    /** A block-level copy keeps the inode by which other copies are detected, so that check is turned off. */
    private TestServer cloneOf(Path disk, TestCluster cluster, int port, String... options) throws IOException {
        List<String> all = new ArrayList<>(List.of(options));
        all.add(SECRET);
        all.add("--registry.data-dir-moved=true");
        all.add("--registry.cluster.members=" + cluster.addresses() + ",127.0.0.1:" + port);
        TestServer clone = TestServer.prepared(false, Place.onLoopback(port), all);
        others.add(clone);
        Files.createDirectories(clone.dataDirectory());
        FileSystemUtils.copyRecursively(disk, clone.dataDirectory());
        return clone;
    }

    private static void assertRefused(TestServer clone, TestServer original) {
        assertThatThrownBy(clone::restart).hasMessageContaining("server failed to start");
        assertThat(clone.log().lines().filter(line -> line.contains("not started")))
                .singleElement()
                .asString()
                .contains("already runs at " + original.address(), "clone")
                .containsAnyOf("at " + clone.address(), "Raft port at 127.0.0.1:" + (clone.port() + RAFT));
    }

    private static String lastRefusal(TestServer server) {
        return server.log().lines().filter(line -> line.contains("not started")).reduce("", (earlier, later) -> later);
    }

    private static void assertMember(TestServer node, TestCluster cluster) {
        for (TestServer each : cluster.nodes()) {
            Await.until(
                    node.address() + " among the members",
                    WAIT,
                    () -> members(each).contains(node.address()));
        }
        assertReplicates(node, cluster);
    }

    private static String members(TestServer node) {
        return node.http().get("/v3/admin/core/cluster/member").ok();
    }

    private static void assertReplicates(TestServer node, TestCluster cluster) {
        String name = Unique.name("orders");
        Await.until(
                "a write",
                WAIT,
                () -> node.http()
                                .post("/v1/cs/configs", "dataId", name, "group", "G", "content", "a=1")
                                .statusCode()
                        == 200);
        for (TestServer each : cluster.nodes()) {
            Await.until("the instance on " + each.address(), WAIT, Duration.ofMillis(200), () -> {
                node.http().post("/v1/ns/instance", "serviceName", name, "ip", "127.0.0.9", "port", "80");
                return each.http()
                        .get("/v1/ns/instance/list", "serviceName", name)
                        .body()
                        .contains("127.0.0.9");
            });
        }
        assertThat(node.isReady()).isTrue();
    }
}
