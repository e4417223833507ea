package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.TrafficCommand;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortServer;
import io.registry.server.raft.port.Refusal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restarts")
@Tag("slow")
class ClusterLevelTest {

    private static final PersistentCommand DRAIN = new TrafficCommand.PutDrain(
            new Drain("d", List.of(new Drain.Address("127.0.0.8", 80)), InstanceOverride.NEVER));

    private static final PersistentCommand LATEST = new ConfigCommand.RestoreGray(
            new ConfigKey("dev", "shop", "a.yaml"),
            new GrayRelease(
                    new GrayRule("灰度", GrayRule.Kind.PERCENT, "5"),
                    new ConfigEntry("d", "e", "yaml", "f", "g", 1, 2, 3)));

    @TempDir
    Path directory;

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void close() {
        threads.shutdownNow();
    }

    @Test
    void aMemberThatRestartsWhileAnotherIsDownNeedsNoConfirmation() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            nodes.get(2).stop();
            nodes.get(1).stop();
            nodes.get(1).launch();
            nodes.get(1).awaitStarted();

            assertThat(nodes.get(1).fixture().propose(DRAIN)).isEqualTo(CommandResult.DONE);
            assertThat(nodes.get(1).log().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);
        }
    }

    @Test
    void anUpgradedClusterKeepsItsLevelUntilAllMembersConfirmTheFinalization() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            LogFixture leader = nodes.get(0).fixture();
            leader.insist(FeatureLevel.commit(FeatureLevel.BASELINE));
            Node old = nodes.get(2);
            old.wipe();
            assertThatThrownBy(() -> finalizeUpgrade(leader))
                    .hasMessageContaining("member " + old.member.http() + " does not answer");
            try (RaftPortServer port = olderServer(old, FeatureLevel.BASELINE, KnownMembers.NOTHING)) {
                port.open(old.listen());
                assertThatThrownBy(() -> finalizeUpgrade(leader))
                        .hasMessageContaining("member " + old.member.http() + " supports feature level 14,");
            }

            old.launch();
            old.awaitStarted();
            old.fixture().insist(DRAIN);
            assertThatThrownBy(() -> old.fixture().propose(LATEST))
                    .hasMessageContainingAll("needs feature level 15", "registry upgrade finalize");

            assertThat(finalizeUpgrade(nodes.get(1).fixture())).isEqualTo(FeatureLevel.SUPPORTED);
            assertThat(old.fixture().propose(LATEST)).isEqualTo(CommandResult.DONE);
        }
    }

    @Test
    void aLowerLevelRisesToTheBaselineUnlessAMemberIsBelowIt() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            Node old = nodes.get(2);
            old.stop();
            try (RaftPortServer port = olderServer(old, 13, KnownMembers.NOTHING)) {
                port.open(old.listen());
                nodes.get(0).fixture().insist(FeatureLevel.commit(13));
                nodes.get(1).stop();
                nodes.get(1).launch();

                String refusal = "member " + old.member.http() + " supports feature level 13";
                assertThat(nodes.get(1).fixture().started)
                        .failsWithin(GroupFixture.SOON)
                        .withThrowableThat()
                        .withMessageContainingAll(refusal, "upgrade all members to 2.0.0 first");
                assertThatThrownBy(() -> nodes.get(0).fixture().propose(DRAIN)).hasMessageContaining(refusal);
                assertThat(nodes.get(0).log().featureLevel()).isEqualTo(13);
            }
            old.launch();
            old.awaitStarted();

            old.fixture().insist(DRAIN);

            assertThat(old.log().featureLevel()).isEqualTo(FeatureLevel.BASELINE);
        }
    }

    @Test
    void anOlderServerInThePlaceOfAMemberLowersNothing() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            Node old = nodes.get(2);
            old.stop();
            try (RaftPortServer port = olderServer(old, FeatureLevel.BASELINE, KnownMembers.NOTHING)) {
                port.open(old.listen());
                nodes.get(1).stop();
                nodes.get(1).launch();
                nodes.get(1).awaitStarted();

                nodes.get(1).fixture().insist(DRAIN);
                assertThat(nodes.get(1).log().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);
            }
        }
    }

    @Test
    void aServerBelowTheCommittedLevelIsNotAdded() throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 1, 0)) {
            Node only = group.start().get(0);
            Node old = group.add();
            try (RaftPortServer port =
                    olderServer(old, FeatureLevel.BASELINE, new KnownMembers(0, List.of(only.member), false))) {
                port.open(old.listen());

                assertThatThrownBy(() -> only.log().changes().add(old.member.http()))
                        .hasMessageContaining("a server of feature level 14 (expected: at least the cluster's, "
                                + FeatureLevel.SUPPORTED);
            }
        }
    }

    private static int finalizeUpgrade(LogFixture member) {
        return member.log.finalizeUpgrade().toCompletableFuture().join();
    }

    /** Supports a level, and stores nothing. */
    private RaftPortServer olderServer(Node node, int level, KnownMembers known) throws IOException {
        return new RaftPortServer(
                GroupFixture.SECRET,
                null,
                GroupFixture.blankNode(),
                (kind, request) -> switch (kind) {
                    case RaftPortMessages.HELLO ->
                        RaftPortMessages.encode(new RaftPortMessages.Hello(node.member, known, 0, List.of()));
                    case RaftPortMessages.STATUS ->
                        RaftPortMessages.encode(new RaftPortMessages.Status(
                                level, true, Long.MAX_VALUE, false, false, false, List.of()));
                    case RaftPortMessages.COMMIT_INDEX ->
                        RaftPortMessages.encodeOutcomes(List.of(RaftPortMessages.Outcome.refused(Refusal.noLeader())));
                    default -> throw new IOException("request type: " + kind);
                },
                threads,
                System::nanoTime);
    }
}
