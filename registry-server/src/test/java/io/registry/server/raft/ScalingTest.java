package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MemberLookup;
import io.registry.server.raft.port.RaftPortClient;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.storage.NodeIdentity;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.FileSearch;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.SteadyWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Raft logs that start and stop as the pods of a StatefulSet do. {@code KubernetesIT} has whole servers. */
@Tag("raft")
@Tag("slow")
class ScalingTest {

    private record Pod(NodeIdentity identity, LogFixture fixture) {}

    private static final Executor OWN_THREAD = task -> new Thread(task).start();

    private final List<Integer> ports =
            Stream.generate(Ports::free).limit(9).sorted().toList();
    private final Map<Integer, Pod> pods = new ConcurrentHashMap<>();
    private volatile int replicas;
    private int writes;

    @TempDir
    private Path volumes;

    @AfterEach
    void stopAll() {
        pods.keySet().forEach(this::kill);
    }

    @Test
    void halfOfTheMembersLeaveAtOnceAndReturnOnTheirVolumes() throws IOException {
        scale(3);
        try (SteadyWriter writer = LogFixture.writer(() -> pod(0).fixture())) {
            scale(6);
            awaitMembers(6);
            Path backup = Files.writeString(volumes.resolve("3/backup"), "not the node's");

            scale(3);
            awaitMembers(3);

            scale(4);
            awaitMembers(4);
            assertThat(backup).exists();

            List<ClusterMember> before = members(0);
            terminate(3);
            start(3);
            awaitMembers(4);
            assertThat(members(0)).as("after a restart").isEqualTo(before);
            writer.check(pods.values().stream()
                    .<Predicate<String>>map(pod -> pod.fixture()::has)
                    .toList());
        }
    }

    @Test
    void aPodThatTheMajorityNeedsStopsOnlyWhenTheMissingOneIsBack() {
        scale(3);
        kill(0);
        awaitSilent();

        CompletableFuture<Void> stopped = askToStop(2).get(0);

        awaitWaiting(2);
        pod(1).fixture().insist(LogFixture.put(++writes));
        assertThat(stopped).isNotDone();
        start(0);
        hurryUntil("the stop", stopped::isDone);
        awaitMembers(3);
    }

    @Test
    @Tag("long")
    void ofTwoPodsThatAreAskedAtOnceOneWaitsUntilTheWholeClusterStops() {
        scale(3);

        List<CompletableFuture<Void>> stopped = askToStop(1, 2);

        hurryUntil("a stop", () -> pods.size() < 3);
        int left = pods.containsKey(1) ? 1 : 2;
        awaitSilent();
        awaitWaiting(left);
        awaitMembers(3);
        terminate(0);
        hurryUntil("the other stop", () -> stopped.stream().allMatch(CompletableFuture::isDone));
    }

    @Test
    @Tag("long")
    void theLastOfFivePodsWaitsWhileTwoOfTheFirstAreDown() {
        scale(5);
        kill(0);
        kill(1);
        awaitSilent();

        CompletableFuture<Void> stopped = askToStop(4).get(0);

        awaitWaiting(4);
        start(0);
        hurryUntil("the stop", stopped::isDone);
        awaitMembers(4);
    }

    /** As after {@code force-new-cluster}. */
    @Test
    void theOnlyMemberStops() {
        scale(1);
        awaitMembers(1);

        terminate(0);
    }

    @Test
    @Tag("long")
    void aPodWithoutAMajorityStops() {
        scale(3);
        kill(0);
        kill(1);
        Await.until("they are missed", SOON, () -> log(2).member().followers().isEmpty());

        terminate(2);
    }

    @Test
    @Tag("long")
    void nineBecomeThreeWhileOneOfThoseIsDownAndAnotherPodLeads() throws IOException {
        scale(9);
        if (!log(8).leads()) {
            leader().log.member().transferLeadership(List.of(pod(8).identity().id()));
        }
        kill(1);

        scale(3);

        awaitMembers(3);
    }

    @Test
    @Tag("long")
    void podsThatStopOneAfterAnotherKeepTheMajority() {
        scale(7);

        for (int ordinal : List.of(3, 6, 4, 5)) {
            terminate(ordinal);
            awaitSilent();
        }

        awaitMembers(3);
    }

    @Test
    @Tag("long")
    void aMemberThatWasDownLearnsOfItsRemovalAndJoinsAtItsNextStart() {
        scale(5);
        kill(4);
        awaitSilent();
        scale(3);
        awaitMembers(3);

        scale(4);
        replicas = 5;
        launch(4);
        assertThat(pod(4).fixture().started)
                .failsWithin(SOON)
                .withThrowableThat()
                .withMessageContaining("was removed");
        kill(4);
        start(4);

        awaitMembers(5);
    }

    @Test
    @Tag("long")
    void theLeaderRemovesASilentMemberOnlyIfItsPodIsGone() {
        scale(5);
        kill(3);
        kill(4);
        replicas = 4;

        Await.until("a removal", SOON, () -> {
            pods.values()
                    .forEach(pod -> pod.fixture().skippedNanos.addAndGet(ScaleDown.VANISHED_AFTER.toNanos() / 100));
            return members(0).size() < 5;
        });

        start(3);
        awaitMembers(4);
    }

    @Test
    @Tag("long")
    void aClusterThatStopsAsAWholeKeepsItsMembers() {
        scale(5);
        List<ClusterMember> before = members(0);

        scale(0);
        scale(5);

        awaitMembers(5);
        assertThat(members(0)).isEqualTo(before);
    }

    @Test
    void podsThatStopInTurnKeepTheirStateUntilTheyHaveRejoined() throws IOException {
        stopFiveInTurn();

        launch(2);
        launch(3);

        assertThat(FileSearch.holding("orders", volumes.resolve("3/removed"))).isNotEmpty();
        start(1);
        assertThat(pod(3).fixture().started).succeedsWithin(SOON);
        assertThat(pod(3).fixture().instances()).isEqualTo(writes);
        Await.until("the former state is deleted", SOON, () -> !Files.exists(volumes.resolve("3/removed")));
    }

    @Test
    @Tag("long")
    void theStateOfARemovedPodOutlastsTheLossOfAllOtherVolumes() throws IOException {
        stopFiveInTurn();
        for (String lost : List.of("0", "1", "2", "4")) {
            FileUtils.deleteFully(volumes.resolve(lost));
        }
        start(0, 1, 2, 3, 4);
        Await.until(
                "a new cluster", SOON, () -> !log(3).membership().clusterId().isEmpty());
        pod(3).fixture().insist(LogFixture.text("new", 1, 1));
        stopAll();

        Path aside = Files.move(volumes.resolve("3/removed"), volumes.resolve("aside"));
        try (NodeIdentity identity = NodeIdentity.inspect(aside)) {
            var id = NodeIdentity.newId();
            ForcedCluster.read(aside.resolve("raft"), identity.id()).force(id, System.currentTimeMillis());
            identity.replaceId(id);
        }
        FileUtils.deleteFully(volumes.resolve("3"));
        Files.move(aside, volumes.resolve("3"));
        start(3);

        assertThat(pod(3).fixture().instances()).isEqualTo(writes);
    }

    private void stopFiveInTurn() {
        scale(5);
        awaitMembers(5);
        Await.until("a cluster id", SOON, () -> !log(3).membership().clusterId().isEmpty());
        terminate(4);
        awaitSilent();
        terminate(3);
        Await.until(
                "three members",
                SOON,
                () -> pods.keySet().stream().allMatch(each -> members(each).size() == 3));
        terminate(2);
        // Their hosts do not wait for as long as they would.
        IntStream.of(1, 0).forEach(this::kill);
    }

    private void scale(int wanted) {
        int before = replicas;
        terminate(IntStream.range(wanted, before).filter(pods::containsKey).toArray());
        replicas = wanted;
        start(IntStream.range(before, wanted).toArray());
    }

    private void start(int... ordinals) {
        IntStream.of(ordinals).forEach(this::launch);
        IntStream.of(ordinals)
                .forEach(each -> assertThat(pod(each).fixture().started).succeedsWithin(SOON));
    }

    private void terminate(int... ordinals) {
        assertThat(CompletableFuture.allOf(askToStop(ordinals).toArray(CompletableFuture<?>[]::new)))
                .succeedsWithin(SOON);
    }

    private List<CompletableFuture<Void>> askToStop(int... ordinals) {
        IntStream.of(ordinals).forEach(each -> log(each).announceStop());
        return IntStream.of(ordinals)
                .mapToObj(each -> CompletableFuture.runAsync(log(each)::awaitDispensable, OWN_THREAD)
                        .thenCompose(free -> log(each).leaveIfScaledDown())
                        .thenRunAsync(() -> kill(each), OWN_THREAD))
                .toList();
    }

    /** Lets the time of the pods pass quickly. */
    private void hurryUntil(String what, BooleanSupplier condition) {
        Await.until(what, SOON, Duration.ofMillis(100), () -> {
            pods.values()
                    .forEach(pod -> pod.fixture().skippedNanos.addAndGet(MajorityGuard.SETTLED_AFTER.toNanos() / 20));
            return condition.getAsBoolean();
        });
    }

    private void awaitWaiting(int ordinal) {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(ordinal));
        Await.until("pod " + ordinal + " puts off its stop", SOON, () -> {
            try (RaftPortClient client = new RaftPortClient(
                    address, GroupFixture.HOSTS, GroupFixture.SECRET, null, GroupFixture.blankNode())) {
                return RaftPortMessages.status(client.call(RaftPortMessages.STATUS, new byte[0], (int) SOON.toMillis()))
                        .waiting();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Also checks that the cluster takes a write, and that each pod has all earlier ones. */
    private void awaitMembers(int count) {
        pod(0).fixture().insist(LogFixture.put(++writes));
        pods.forEach((ordinal, pod) -> {
            Await.until(
                    "all writes on pod " + ordinal, SOON, () -> pod.fixture().instances() == writes);
            assertThat(members(ordinal)).map(ClusterMember::http).containsExactlyInAnyOrderElementsOf(addresses(count));
        });
    }

    /** Waits until a leader hears the running pods, and no others. */
    private void awaitSilent() {
        Await.until(
                "stopped pods are missed",
                SOON,
                () -> pods.keySet().stream()
                        .anyMatch(each -> log(each).member().followers().size() == pods.size() - 1));
    }

    private void launch(int ordinal) {
        Path data = volumes.resolve(String.valueOf(ordinal));
        String address = addresses(ordinal + 1).get(ordinal);
        var listen = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(ordinal));
        var group = new GroupConfig(new HeadlessService(), 0, listen, GroupFixture.SECRET, null, true);
        try {
            RemovedMember.reset(data, id -> new ClusterMember(id, address, address, address));
            NodeIdentity identity = NodeIdentity.take(data, false, 0);
            var self = new ClusterMember(identity.id(), address, address, address);
            var config = new RaftConfig(data.resolve("raft"), "test", self, 0, 20_000, group);
            pods.put(ordinal, new Pod(identity, LogFixture.launch(config, identity)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void kill(int ordinal) {
        Pod pod = pod(ordinal);
        pods.remove(ordinal);
        pod.fixture().close();
        try {
            pod.identity().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Pod pod(int ordinal) {
        return Objects.requireNonNull(pods.get(ordinal));
    }

    private RaftLog log(int ordinal) {
        return pod(ordinal).fixture().log;
    }

    private LogFixture leader() {
        return pods.values().stream()
                .map(Pod::fixture)
                .filter(each -> each.log.leads())
                .findFirst()
                .orElseThrow();
    }

    private List<ClusterMember> members(int ordinal) {
        return log(ordinal).membership().members();
    }

    private List<String> addresses(int count) {
        return ports.stream().limit(count).map(port -> "127.0.0.1:" + port).toList();
    }

    private final class HeadlessService implements MemberLookup {

        @Override
        public List<String> addresses() {
            return ScalingTest.this.addresses(replicas);
        }

        @Override
        public int foundingSize() {
            return replicas;
        }

        @Override
        public String describe() {
            return "the headless service";
        }
    }
}
