package io.registry.server.storage;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import io.registry.distro.SavedRecord;
import io.registry.distro.model.NodeId;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.command.HeartbeatResult;
import io.registry.server.testkit.ReleasedData;
import io.registry.server.testkit.ReleasedVersion;
import io.registry.server.testkit.SavedInstances;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WarmRestartTest {

    private static final Duration LEASE = Duration.ofSeconds(60);
    private static final Duration TOO_LONG = Duration.ofMinutes(61);

    @TempDir
    private Path directory;

    private final ServiceKey orders = service("orders");

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 60})
    void aRestartedNodeShowsItsInstancesUntilTheLeaseEnds(int outageMinutes) throws IOException {
        CoreFixture before = new CoreFixture();
        register(before.connect("old"), before, 80);
        keeper(before).writeNow();

        CoreFixture after = new CoreFixture();
        after.time.advance(Duration.ofMinutes(outageMinutes));
        after.start(keeper(after).load());
        assertThat(after.shown(orders)).containsExactly("10.0.0.1:80");
        after.time.advance(LEASE.minusMillis(1));
        assertThat(after.shown(orders)).containsExactly("10.0.0.1:80");
        after.time.advance(Duration.ofMillis(2));

        assertThat(after.shown(orders)).isEmpty();
    }

    /** A real server would ignore the file for its age. The virtual clock is earlier than the release. */
    @Test
    void theCompressedSnapshotOfAReleaseIsShown() throws IOException {
        ReleasedData.unpack(ReleasedVersion.V1_6_0, directory);
        assertThat(SavedInstances.areCompressed(directory)).isTrue();

        CoreFixture core = new CoreFixture();
        core.start(keeper(core).load());

        assertThat(core.shown(service("saved"))).containsExactly("127.0.1.9:80");
    }

    @Test
    void aNodeThatIsKilledAfterTwoQuietHoursShowsItsInstances() throws IOException {
        CoreFixture before = new CoreFixture();
        WarmRestart keeper = keeper(before);
        before.witness = keeper;
        register(before.connect("old"), before, 80);

        before.time.advance(Duration.ofHours(2));
        CoreFixture after = new CoreFixture();
        after.time.advance(Duration.ofHours(2));
        after.start(keeper(after).load());

        assertThat(after.shown(orders)).containsExactly("10.0.0.1:80");
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 30})
    void aCrashLoopUsesUpTheLease(int lifeSeconds) throws IOException {
        idleNode();

        for (int served = 0; served <= LEASE.toSeconds(); served += lifeSeconds) {
            CoreFixture core = new CoreFixture();
            WarmRestart keeper = keeper(core);
            core.witness = keeper;
            core.start(keeper.load());

            assertThat(core.shown(orders)).as("after %d s", served).hasSize(served < LEASE.toSeconds() ? 1 : 0);
            core.time.advance(Duration.ofSeconds(lifeSeconds));
        }
    }

    @Test
    void aNodeThatStopsBeforeItHasRestoredKeepsItsSnapshot() throws IOException {
        idleNode();
        CoreFixture waiting = new CoreFixture();
        WarmRestart keeper = keeper(waiting);
        keeper.load();

        waiting.time.advance(Duration.ofSeconds(20));
        keeper.writeNow();

        assertThat(loadAt(LEASE)).hasSize(1);
    }

    @Test
    void aSnapshotThatWasPassedOverIsReplaced() throws IOException {
        idleNode();
        CoreFixture member = new CoreFixture();
        keeper(member).load();

        member.start(List.of());
        member.time.advance(Duration.ofSeconds(10));

        assertThat(loadAt(LEASE)).isEmpty();
    }

    @Test
    void anIdleNodeDoesNotRewriteItsSnapshot() throws IOException {
        CoreFixture core = idleNode();
        byte[] first = Files.readAllBytes(directory.resolve("ephemeral.snapshot"));

        core.time.advance(Duration.ofHours(1));

        assertThat(directory.resolve("ephemeral.snapshot")).hasBinaryContent(first);
    }

    @Test
    void aRenewedSnapshotExpiresAnHourAfterTheNodeDied() throws IOException {
        idleNode().time.advance(Duration.ofHours(1));

        assertThat(loadAt(Duration.ofHours(2).plusSeconds(15))).hasSize(1);
        assertThat(loadAt(Duration.ofHours(2).plus(LEASE))).isEmpty();
    }

    @Test
    void aRenewalDoesNotReviveAnOlderSnapshot() throws IOException {
        CoreFixture core = idleNode();
        Path file = directory.resolve("ephemeral.snapshot");
        byte[] older = Files.readAllBytes(file);
        register(core.connect("second"), core, 81);
        core.time.advance(Duration.ofHours(1));

        Files.write(file, older);

        assertThat(loadAt(TOO_LONG)).isEmpty();
    }

    @Test
    void restoredInstancesThatAreSavedAgainKeepTheTimeOfTheirFirstSnapshot() throws IOException {
        CoreFixture first = new CoreFixture();
        first.start(List.of());
        register(first.connect("old"), first, 80);
        keeper(first).writeNow();
        CoreFixture second = new CoreFixture();
        second.time.advance(Duration.ofMinutes(10));
        WarmRestart keeper = keeper(second);
        second.distro.start(List.of(new NodeId("n1")), keeper.load(), keeper.savedMillis());

        keeper.writeNow();

        WarmRestart third = keeper(second);
        assertThat(third.load()).hasSize(1);
        assertThat(third.savedMillis()).isEqualTo(first.time.wallMillis());
    }

    @Test
    void theRenewalOfAnOlderVersionDatesTheSnapshotByTheWallClock() throws IOException {
        CoreFixture core = idleNode();
        core.time.advance(Duration.ofMinutes(10));
        Path renewal = directory.resolve("ephemeral.snapshot.renewed");
        Files.write(renewal, Arrays.copyOf(Files.readAllBytes(renewal), 2 * Long.BYTES));
        WarmRestart keeper = keeper(core);

        assertThat(keeper.load()).hasSize(1);
        assertThat(core.time.wallMillis() - keeper.savedMillis()).isBetween(0L, LEASE.toMillis() / 2);
    }

    @Test
    void aDamagedRenewalIsIgnored() throws IOException {
        idleNode();
        Files.write(directory.resolve("ephemeral.snapshot.renewed"), new byte[3]);

        assertThat(loadAt(Duration.ofSeconds(30))).hasSize(1);
    }

    @Test
    void anIdleNodeRewritesASnapshotThatWasTruncated() throws IOException {
        CoreFixture core = idleNode();
        Files.write(directory.resolve("ephemeral.snapshot"), new byte[3]);

        core.time.advance(LEASE);

        assertThat(loadAt(LEASE.plusSeconds(15))).hasSize(1);
    }

    @Test
    void aLargeSnapshotIsRewrittenLessOften() throws IOException {
        CoreFixture core = new CoreFixture();
        Duration interval = Duration.ofMillis(1);
        core.witness = new WarmRestart(directory, interval, LEASE, core.loop, core.time, core.distro, Runnable::run);
        // About 60 KB before compression, which is worth 15 of these intervals.
        for (int port = 1; port <= 50; port++) {
            var large = instance("10.0.0.1", port).with(1, true, Map.of("text", "x".repeat(1000)));
            core.operators
                    .connections()
                    .register(CoreFixture.CALLER, core.connect("old" + port).client, orders, large)
                    .toCompletableFuture()
                    .join();
        }
        core.time.advance(interval);
        register(core.connect("new"), core, 80);

        core.time.advance(interval.multipliedBy(8));
        assertThat(keeper(core).load()).hasSize(50);
        core.time.advance(interval.multipliedBy(12));
        assertThat(keeper(core).load()).hasSize(51);
    }

    /** Returns a node that has saved one instance and is 15 s old. */
    private CoreFixture idleNode() {
        CoreFixture core = new CoreFixture();
        core.witness = keeper(core);
        register(core.connect("old"), core, 80);
        core.time.advance(Duration.ofSeconds(15));
        return core;
    }

    private Collection<SavedRecord<ClientData>> loadAt(Duration time) throws IOException {
        CoreFixture core = new CoreFixture();
        core.time.advance(time);
        return keeper(core).load();
    }

    @Test
    void aClientThatComesBackTakesOverAndStays() throws IOException {
        CoreFixture before = new CoreFixture();
        register(before.connect("old"), before, 80);
        keeper(before).writeNow();
        CoreFixture after = new CoreFixture();
        after.start(keeper(after).load());

        register(after.connect("new"), after, 80);
        assertThat(after.shown(orders)).containsExactly("10.0.0.1:80");
        after.time.advance(LEASE.plusSeconds(1));

        assertThat(after.shown(orders)).containsExactly("10.0.0.1:80");
    }

    @Test
    void aClientThatComesBackAndDeregistersIsGoneAtOnce() throws IOException {
        CoreFixture before = new CoreFixture();
        register(before.connect("old"), before, 80);
        keeper(before).writeNow();
        CoreFixture after = new CoreFixture();
        after.start(keeper(after).load());

        CoreFixture.Receiver client = after.connect("new");
        register(client, after, 80);
        after.operators
                .connections()
                .deregister(CoreFixture.CALLER, client.client, orders)
                .toCompletableFuture()
                .join();

        assertThat(after.shown(orders)).isEmpty();
    }

    @Test
    void aBeatOfAnInstanceThatWasKeptKeepsItAndAsksItToRegister() throws IOException {
        CoreFixture before = new CoreFixture();
        before.operators
                .instances()
                .register(CoreFixture.CALLER, orders, instance("10.0.0.1", 80))
                .toCompletableFuture()
                .join();
        keeper(before).writeNow();
        CoreFixture after = new CoreFixture();
        after.start(keeper(after).load());

        HeartbeatResult answer = after.operators
                .instances()
                .beat(CoreFixture.CALLER, orders, "10.0.0.1", 80, null)
                .toCompletableFuture()
                .join();

        assertThat(answer.code()).isEqualTo(HeartbeatResult.NOT_FOUND);
        assertThat(after.shown(orders)).containsExactly("10.0.0.1:80");
    }

    @Test
    void aDamagedFileIsSetAsideAndTheStartGoesOn() throws IOException {
        CoreFixture before = new CoreFixture();
        register(before.connect("old"), before, 80);
        keeper(before).writeNow();
        Path file = directory.resolve("ephemeral.snapshot");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);

        CoreFixture after = new CoreFixture();
        after.start(keeper(after).load());

        assertThat(after.shown(orders)).isEmpty();
        assertThat(directory.resolve("ephemeral.snapshot.damaged")).exists();
        assertThat(file).doesNotExist();
    }

    @Test
    void aFileThatIsCutOffAnywhereIsSetAside() throws IOException {
        CoreFixture before = new CoreFixture();
        register(before.connect("old"), before, 80);
        keeper(before).writeNow();
        Path file = directory.resolve("ephemeral.snapshot");
        byte[] whole = Files.readAllBytes(file);
        for (int length = 0; length < whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            CoreFixture after = new CoreFixture();
            after.start(keeper(after).load());

            assertThat(after.shown(orders)).isEmpty();
            assertThat(file).doesNotExist();
        }
    }

    @Test
    void aFileOlderThanAnHourIsPassedOver() throws IOException {
        CoreFixture before = new CoreFixture();
        register(before.connect("old"), before, 80);
        keeper(before).writeNow();
        CoreFixture after = new CoreFixture();
        after.time.advance(TOO_LONG);

        after.start(keeper(after).load());

        assertThat(after.shown(orders)).isEmpty();
    }

    @Test
    void aFileThatIsTooOldIsNotRead() throws IOException {
        CoreFixture before = new CoreFixture();
        register(before.connect("old"), before, 80);
        keeper(before).writeNow();
        Path file = directory.resolve("ephemeral.snapshot");
        try (RandomAccessFile larger = new RandomAccessFile(file.toFile(), "rw")) {
            // More than an array can hold; the file system keeps no zeros.
            larger.setLength(3L << 30);
        }
        CoreFixture after = new CoreFixture();
        after.time.advance(TOO_LONG);

        assertThat(keeper(after).load()).isEmpty();
        assertThat(file).exists();
    }

    private WarmRestart keeper(CoreFixture core) {
        return new WarmRestart(
                directory, Duration.ofSeconds(10), LEASE, core.loop, core.time, core.distro, Runnable::run);
    }

    private void register(CoreFixture.Receiver client, CoreFixture core, int port) {
        core.operators
                .connections()
                .register(CoreFixture.CALLER, client.client, orders, instance("10.0.0.1", port))
                .toCompletableFuture()
                .join();
    }
}
