package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.persistent.Staleness;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.storage.NodeIdentity;
import io.registry.server.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters of one name, secret and list of addresses, one after the other. */
@Tag("raft")
@Tag("slow")
class ClusterIdentityTest {

    @TempDir
    Path directory;

    @Test
    void theIdOutlastsRestartsAndReplacedMembers() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            String id = awaitOneId(nodes);

            nodes.get(0).stop();
            nodes.get(0).launch();
            assertThat(nodes.get(0).log().membership().clusterId())
                    .as("before the log is open")
                    .isEqualTo(id);
            // As an older member does when it restores the backup of another cluster.
            nodes.get(1).fixture().insist(ClusterIdentity.commit("of another cluster"));
            Await.until(
                    "set back",
                    SOON,
                    () -> nodes.get(1).fixture().state().switches().containsValue(id));
            nodes.get(2).wipe();
            nodes.get(2).launch();

            assertThat(awaitOneId(nodes)).isEqualTo(id);
            assertThat(nodes)
                    .allSatisfy(node -> assertThat(node.log().foreignNodes()).isEmpty());
        }
    }

    @ParameterizedTest(name = "the old disk has a cluster id: {0}")
    @ValueSource(booleans = {true, false})
    void aMemberWithTheDiskOfAnEarlierClusterIsRefusedAndChangesNothing(boolean identified) throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            String earlierId = awaitOneId(nodes);
            Node host = nodes.get(2);
            ClusterMember earlier = host.member;
            host.fixture().insist(LogFixture.put(1));
            nodes.forEach(Node::stop);
            Path oldDisk = Files.move(host.data, directory.resolve("old"));
            // Its list of members must seem newer than that of the next cluster.
            MembersFile file = new MembersFile(oldDisk.resolve("raft"));
            file.write(new KnownMembers(1_000, file.read().members(), false, identified ? earlierId : ""));
            for (Node node : nodes) {
                node.wipe();
            }
            group.start();
            assertThat(awaitOneId(nodes)).isNotEqualTo(earlierId);
            List<Node> others = nodes.subList(0, 2);
            List<ClusterMember> members = host.log().membership().members();

            host.wipe();
            Files.move(oldDisk, host.data);
            host.member = earlier;
            host.launch();
            host.awaitStarted();

            assertThat(host.log().staleness().state()).isEqualTo(Staleness.State.SUPERSEDED);
            assertThat(host.log().foreignNodes())
                    .containsExactlyInAnyOrder(
                            others.get(0).member.http(), others.get(1).member.http());
            assertThat(host.fixture().accepts(LogFixture.put(2))).isFalse();

            // Without a leader, a member asks every address for the list of members.
            others.get(0).stop();
            others.get(0).launch();
            others.get(0).awaitStarted();
            others.get(0).fixture().insist(LogFixture.put(3));
            for (Node other : others) {
                Await.until("named", SOON, () -> other.log().foreignNodes().equals(List.of(earlier.http())));
                assertThat(other.log().membership().members()).isEqualTo(members);
                assertThat(other.log().staleness().isBehind()).isFalse();
            }
            assertThat(others.get(0)
                            .fixture()
                            .state()
                            .service(LogFixture.SERVICE)
                            .instances())
                    .containsOnlyKeys("10.0.0.1:3");

            host.wipe();
            host.member = new ClusterMember(NodeIdentity.newId(), earlier.http(), earlier.cluster(), earlier.raft());
            host.launch();
            host.awaitStarted();
            host.fixture().insist(LogFixture.put(4));
            for (Node other : others) {
                Await.until(
                        "no longer named",
                        SOON,
                        () -> other.log().foreignNodes().isEmpty());
            }
        }
    }

    @Test
    void aMemberOfAnotherClusterIsNotAdded() throws IOException {
        try (GroupFixture one = new GroupFixture(directory.resolve("one"), 1, 0);
                GroupFixture another = new GroupFixture(directory.resolve("another"), 1, 0)) {
            Node member = one.start().get(0);
            Node foreignNode = another.start().get(0);
            awaitOneId(List.of(member));
            awaitOneId(List.of(foreignNode));

            assertThatThrownBy(() -> member.log().changes().add(foreignNode.member.http()))
                    .hasMessageContaining("which belongs to another cluster (expected: a node with a new data");
            assertThat(foreignNode.log().staleness().isBehind()).isFalse();
        }
    }

    private static String awaitOneId(List<Node> nodes) {
        Await.until("every member has an id", SOON, () -> !ids(nodes).contains(""));
        assertThat(ids(nodes)).hasSize(1);
        return ids(nodes).iterator().next();
    }

    private static Set<String> ids(List<Node> nodes) {
        return nodes.stream().map(node -> node.log().membership().clusterId()).collect(Collectors.toSet());
    }
}
