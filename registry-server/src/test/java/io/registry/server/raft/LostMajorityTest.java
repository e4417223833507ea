package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.SteadyWriter;
import io.registry.server.testkit.SteadyWriter.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("raft")
@Tag("slow")
class LostMajorityTest {

    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void aLeaderWithoutAMajorityStepsDownWhileWritesGoOn() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            Node leader = nodes.get(0);
            try (SteadyWriter writer = leader.writer()) {
                writer.await(Outcome.ACKNOWLEDGED);

                nodes.subList(1, 3).forEach(Node::stop);

                writer.await(Outcome.REFUSED);
                assertThat(leader.log().leads()).isFalse();
                RaftServer server = leader.log().member().server();
                DivisionInfo role = server.getDivision(
                                server.getGroupIds().iterator().next())
                        .getInfo();
                Await.until("it steps down", SOON, () -> !role.isLeader());
                assertThat(leader.log().leads()).isFalse();
                nodes.get(1).launch();
                GroupFixture.check(writer, leader, nodes.get(1));
            }
        }
    }

    @Test
    void nodesThatWereAllEmptiedOneAfterTheOtherFormANewCluster() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            for (Node lost : nodes.subList(1, 3)) {
                lost.wipe();
            }
            for (Node lost : nodes.subList(1, 3)) {
                lost.launch();
                Await.until("told the old list", SOON, () -> Files.exists(lost.data.resolve("cluster.properties")));
            }

            nodes.get(0).wipe();
            nodes.get(0).launch();

            nodes.forEach(Node::awaitStarted);
            nodes.get(1).fixture().insist(LogFixture.put(1));
        }
    }

    @Test
    void aNodeThatWaitedForTheLostClusterJoinsTheForcedOneWhileAnotherHostStaysDown() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            Node survivor = nodes.get(0);
            Node emptied = nodes.get(1);
            try (SteadyWriter writer = survivor.writer()) {
                writer.await(Outcome.ACKNOWLEDGED);
                nodes.get(2).stop();
                emptied.wipe();
                emptied.launch();
                Await.until(
                        "told the old list",
                        SOON,
                        () -> !emptied.log().membership().members().isEmpty());
                writer.await(Outcome.REFUSED);
                survivor.stop();
                force(survivor, "forced");
                survivor.launch();
                survivor.awaitStarted();

                Await.until(
                        "told the new list",
                        SOON,
                        () -> emptied.log().membership().members().equals(List.of(survivor.member)));
                survivor.log().changes().add(emptied.member.http());

                emptied.awaitStarted();
                emptied.fixture().insist(LogFixture.put(1));
                GroupFixture.check(writer, survivor, emptied);
            }
        }
    }

    @Test
    void anEmptiedNodeJoinsTheForcedClusterWhileALostMemberRunsWithItsOldData() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            // In the order in which an empty node asks them.
            List<Node> nodes = group.start().stream()
                    .sorted(Comparator.comparing(node -> node.member.http()))
                    .toList();
            Node returned = nodes.get(0);
            Node survivor = nodes.get(1);
            Node emptied = nodes.get(2);
            nodes.forEach(Node::stop);
            force(survivor, "forced");
            returned.launch();
            survivor.launch();
            survivor.awaitStarted();
            Await.until("it runs", SOON, () -> !survivor.log().foreignNodes().isEmpty());

            emptied.wipe();
            emptied.launch();
            Await.until(
                    "told a list",
                    SOON,
                    () -> !emptied.log().membership().members().isEmpty());

            assertThat(emptied.log().membership().members()).containsExactly(survivor.member);
            survivor.log().changes().add(emptied.member.http());
            emptied.awaitStarted();
        }
    }

    private static void force(Node survivor, String id) throws IOException {
        ClusterMember before = survivor.member;
        ForcedCluster.read(survivor.data.resolve("raft"), before.id())
                .force(new NodeId(id), System.currentTimeMillis());
        survivor.member = new ClusterMember(new NodeId(id), before.http(), before.cluster(), before.raft());
    }

    @Test
    void lostMembersThatReturnDoNotOverwriteTheSurvivor() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            Node survivor = nodes.get(2);
            survivor.fixture().insist(LogFixture.put(1));
            nodes.forEach(Node::stop);
            // The second run stands for one that repeats an interrupted first.
            ForcedCluster.read(survivor.data.resolve("raft"), survivor.member.id())
                    .force(new NodeId("interrupted"), System.currentTimeMillis());
            force(survivor, "forced");
            for (Node lost : nodes.subList(0, 2)) {
                lost.launch();
            }
            nodes.get(0).awaitStarted();
            nodes.get(0).fixture().insist(LogFixture.put(2));

            survivor.launch();
            survivor.awaitStarted();
            Await.until(
                    "they call it", SOON, () -> !survivor.log().foreignNodes().isEmpty());
            Await.until(
                    "they name it",
                    SOON,
                    () -> nodes.subList(0, 2).stream()
                            .anyMatch(lost -> lost.log().foreignNodes().contains(survivor.member.http())));
            survivor.fixture().insist(LogFixture.put(3));

            assertThat(survivor.fixture().state().service(LogFixture.SERVICE).instances())
                    .containsOnlyKeys("10.0.0.1:1", "10.0.0.1:3");
            assertThat(survivor.log().membership().members()).containsExactly(survivor.member);
        }
    }
}
