package io.registry.server.core.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.ManualTime;
import io.registry.server.core.UnkeptLog;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.Losses;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.LossCommand;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.StateCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** States the rule for lost entries, with applications that keep their copies as nacos-client does. */
class LossPropertiesTest {

    private static final Origin OPERATOR = Origin.of(Origin.Protocol.HTTP, "127.0.0.7");
    private static final List<ConfigKey> KEYS =
            IntStream.range(0, 6).mapToObj(i -> key("entry-" + i)).toList();
    private static final GrayRule CANARY = GrayRules.of("canary", GrayRule.Kind.ADDRESSES, "127.0.0.9");
    private static final Duration RECOVERED = RecoveryTimer.RECOVERY.plusMinutes(1);
    private static final int KEPT = 100;

    private final ManualTime time = new ManualTime();
    private final RegistryLoop loop = new RegistryLoop(time, 1_000);
    private final Application shop = new Application("127.0.0.1");
    private final Application canary = new Application("127.0.0.9");
    private long lastId;

    static LongStream seeds() {
        return LongStream.range(0, 60);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aClusterThatLosesNothingReportsNoLossAndTakesEveryDeletionToStoppedApplications(long seed) throws IOException {
        Random random = new Random(seed);
        boolean upgraded = random.nextBoolean();
        Cluster cluster = new Cluster(
                upgraded ? FeatureLevel.VERSION_2_0 : FeatureLevel.SUPPORTED, upgraded || random.nextBoolean());
        for (int round = 0; round < 12; round++) {
            cluster.work(random, 8);
            switch (random.nextInt(4)) {
                case 0 -> cluster.store.apply(FeatureLevel.commit(FeatureLevel.SUPPORTED));
                case 1 -> cluster.restart();
                case 2 -> time.advance(RECOVERED);
                default -> cluster.disconnect();
            }
            cluster.work(random, 8);
            cluster.connect(shop, canary);

            assertThat(cluster.lost()).isEmpty();
            cluster.assertCurrent(shop, canary);
            cluster.disconnect();
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aLaterBackupBringsNoDeletedEntryBack(long seed) {
        Random random = new Random(seed);
        Cluster old = new Cluster(FeatureLevel.SUPPORTED, true).connect(shop, canary);
        old.work(random, 20);
        old.disconnect();
        List<ConfigKey> deleted =
                KEYS.stream().filter(key -> random.nextBoolean()).toList();
        deleted.forEach(old::delete);

        Cluster moved = new Cluster(FeatureLevel.SUPPORTED, true);
        moved.restore(old.store.state());
        moved.connect(shop, canary);

        assertThat(moved.lost()).isEmpty();
        moved.assertCurrent(shop, canary);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void afterAWipeNoCopyIsErasedUntilTheRepair(long seed) throws IOException {
        Random random = new Random(seed);
        Cluster old = new Cluster(FeatureLevel.SUPPORTED, true).connect(shop);
        old.work(random, 20);
        Map<ConfigKey, String> copies = Map.copyOf(shop.copies);
        Cluster empty = new Cluster(FeatureLevel.SUPPORTED, true);
        // An empty cluster waits for its applications, however long they take.
        time.advance(RECOVERED.multipliedBy(random.nextInt(3)));
        empty.connect(shop);

        for (int round = 0; round < 4; round++) {
            empty.disconnect();
            time.advance(RECOVERED.multipliedBy(random.nextInt(2)));
            empty.restart();
            for (ConfigKey key : KEYS) {
                empty.release(key, "for the canary");
                empty.stopRelease(key);
                shop.read(empty, key);
            }
            empty.connect(shop);
            assertThat(shop.copies).isEqualTo(copies);
            assertThat(empty.lost()).isEqualTo(copies.keySet());
        }

        empty.repair(random, copies);
        assertThat(empty.lost()).isEmpty();
        empty.assertCurrent(shop);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anEditThatTheBackupLacksStaysWithItsApplicationUntilTheRepair(long seed) {
        Random random = new Random(seed);
        Cluster old = new Cluster(FeatureLevel.SUPPORTED, true).connect(shop);
        KEYS.subList(0, 4).forEach(key -> old.publish(key, "first"));
        PersistentState backup = old.store.state();
        Map<ConfigKey, String> saved = Map.copyOf(shop.copies);
        for (int i = 0; i < 6; i++) {
            old.publish(KEYS.get(random.nextInt(KEYS.size())), random.nextBoolean() ? "first" : "later " + i);
        }
        Map<ConfigKey, String> copies = Map.copyOf(shop.copies);
        Cluster fresh = new Cluster(FeatureLevel.SUPPORTED, true);
        if (random.nextBoolean()) {
            // The cluster has not awaited the restore.
            fresh.connect(shop);
            time.advance(RECOVERED.multipliedBy(random.nextInt(2)));
        }

        fresh.restore(backup);
        fresh.connect(shop);
        time.advance(RECOVERED);
        fresh.connect(shop);

        assertThat(shop.copies).isEqualTo(copies);
        Map<ConfigKey, String> edited = new HashMap<>(copies);
        edited.entrySet().removeAll(saved.entrySet());
        assertThat(fresh.lost()).isEqualTo(edited.keySet());
        fresh.repair(random, edited);
        assertThat(fresh.lost()).isEmpty();
        fresh.assertCurrent(shop);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void writesAfterARestoreReachApplicationsThatReturnLater(long seed) {
        Random random = new Random(seed);
        Cluster old = new Cluster(FeatureLevel.SUPPORTED, true).connect(shop, canary);
        old.work(random, 20);
        Cluster fresh = new Cluster(FeatureLevel.SUPPORTED, true);
        fresh.restore(old.store.state());

        for (int round = 0; round < 4; round++) {
            fresh.work(random, 5);
            fresh.connect(shop, canary);
            assertThat(fresh.lost()).isEmpty();
            fresh.assertCurrent(shop, canary);
            fresh.disconnect();
        }
    }

    @Test
    void aLossFromBeforeAnUpgradeIsStoredOnceThatIsFinalized() throws IOException {
        shop.copies.put(KEYS.get(0), "the last copy");
        Cluster cluster = new Cluster(FeatureLevel.VERSION_2_0, true).connect(shop);
        time.advance(RECOVERED);
        shop.read(cluster, KEYS.get(0));
        assertThat(cluster.store.state().losses()).as("which 2.0.0 cannot read").isEqualTo(Losses.INITIAL);

        cluster.store.apply(FeatureLevel.commit(FeatureLevel.SUPPORTED));
        time.advance(RECOVERED);
        cluster.restart();
        shop.read(cluster, KEYS.get(0));

        assertThat(shop.copies).containsValue("the last copy");
        assertThat(cluster.lost()).containsExactly(KEYS.get(0));
    }

    @Test
    void anImportWithAHistoryRepairsALostEntry() {
        KEYS.subList(0, 2).forEach(key -> shop.copies.put(key, "first"));
        Cluster cluster = new Cluster(FeatureLevel.SUPPORTED, true).connect(shop);
        var past = List.of(new ConfigOperator.PastVersion(ConfigVersion.Change.CREATED, draft("first"), "", "", 1));

        await(cluster.operator.createWithHistory(OPERATOR, KEYS.get(0), draft("first"), past));
        await(cluster.operator.createWithHistory(OPERATOR, KEYS.get(1), draft("second"), past));

        assertThat(cluster.lost()).isEmpty();
        cluster.assertCurrent(shop);
    }

    @Test
    void aNewerBackupRepairsWhatItHasAndADescriptionRepairsNothing() {
        Cluster old = new Cluster(FeatureLevel.SUPPORTED, true).connect(shop);
        old.publish(KEYS.get(0), "revoked");
        PersistentState backup = old.store.state();
        old.publish(KEYS.get(0), "rotated");
        old.publish(KEYS.get(1), "later");
        Cluster fresh = new Cluster(FeatureLevel.SUPPORTED, true);
        fresh.restore(backup);
        fresh.connect(shop);
        ConfigEntry later = requireNonNull(old.operator.get(KEYS.get(1)));

        // By now the cluster takes the backup for its own, and begins no recovery.
        await(fresh.log.propose(new ConfigCommand.PutConfig(KEYS.get(1), later, Precondition.ANY)));
        await(fresh.operator.describe(OPERATOR, KEYS.get(0), "ask the shop's team", null, ""));

        assertThat(fresh.connect(shop).lost()).containsExactly(KEYS.get(0));
        assertThat(shop.copies).containsEntry(KEYS.get(0), "rotated");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop", "change", "describe"})
    void aWriteThatIsNotMeantForAnApplicationTakesNoLaterEditFromIt(String write) {
        ConfigKey key = KEYS.get(0);
        Cluster old = new Cluster(FeatureLevel.SUPPORTED, true).connect(shop);
        old.publish(key, "old");
        old.release(key, "promoted");
        PersistentState backup = old.store.state();
        old.stopRelease(key);
        old.publish(key, "promoted");
        Cluster fresh = new Cluster(FeatureLevel.SUPPORTED, true);
        fresh.restore(backup);
        time.advance(Duration.ofSeconds(1));

        switch (write) {
            case "stop" -> fresh.stopRelease(key);
            case "change" -> fresh.release(key, "another");
            default -> await(fresh.operator.describe(OPERATOR, key, "ask the shop's team", null, ""));
        }

        assertThat(fresh.connect(shop).lost()).containsExactly(key);
        assertThat(shop.copies).containsEntry(key, "promoted");
    }

    @Test
    void aReleaseAfterARestoreReachesItsClientsAlsoIfOthersReportALossFirst() {
        ConfigKey key = KEYS.get(0);
        Cluster old = new Cluster(FeatureLevel.SUPPORTED, true).connect(shop, canary);
        old.publish(key, "old");
        PersistentState backup = old.store.state();
        old.publish(key, "later");
        Cluster fresh = new Cluster(FeatureLevel.SUPPORTED, true);
        fresh.restore(backup);
        fresh.release(key, "for the canary");
        time.advance(Duration.ofSeconds(1));

        fresh.connect(shop, canary);

        assertThat(shop.copies).containsEntry(key, "later");
        assertThat(canary.copies).containsEntry(key, "for the canary");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theStopOfAReleaseAfterARestoreReachesAClientThatReturnsLater(boolean hasHistory) {
        ConfigKey key = KEYS.get(0);
        Cluster cluster = new Cluster(FeatureLevel.SUPPORTED, hasHistory).connect(canary);
        cluster.publish(key, "good");
        time.advance(Duration.ofSeconds(1));
        await(cluster.log.propose(new LossCommand.BeginRecovery(time.wallMillis())));
        cluster.release(key, "bad");
        cluster.disconnect();

        cluster.stopRelease(key);

        assertThat(cluster.connect(canary).lost()).isEmpty();
        assertThat(canary.copies).containsEntry(key, "good");
    }

    @Test
    void aProviderFindsNoLostMappingAndItsConsumersKeepTheirs() {
        ConfigKey mapping = new ConfigKey("", "mapping", "com.example.shop.Stock");
        ConfigOperator operator = new Cluster(FeatureLevel.SUPPORTED, true).operator;

        assertThat(operator.compare(mapping, shop.claims, ConfigOperator.md5("stock")))
                .isEqualTo(ConfigOperator.Copy.LOST);
        assertThat(operator.lost().refusal(mapping)).isNull();
    }

    @Test
    void afterTheRecoveryAnAbsentEntryIsSimplyAbsent() {
        Cluster cluster = new Cluster(FeatureLevel.SUPPORTED, true);
        cluster.publish(KEYS.get(0), "in use");
        time.advance(RECOVERED);
        shop.copies.put(KEYS.get(1), "from another server");

        cluster.connect(shop);

        assertThat(cluster.lost()).isEmpty();
        cluster.assertCurrent(shop);
    }

    @Test
    void anEmptyContentMarksNothing() {
        shop.copies.put(KEYS.get(0), "");

        assertThat(new Cluster(FeatureLevel.SUPPORTED, true).connect(shop).lost())
                .isEmpty();
    }

    @Test
    void marksAndDeletionsAreBoundedAndStillCount() {
        Cluster cluster = new Cluster(FeatureLevel.SUPPORTED, false);
        List<ConfigKey> many = IntStream.rangeClosed(0, Losses.ENTRIES_MAX)
                .mapToObj(i -> key("many-" + i))
                .toList();
        String md5 = ConfigOperator.md5("copy");

        assertThat(many).allMatch(key -> cluster.operator.compare(key, shop.claims, md5) == ConfigOperator.Copy.LOST);
        assertThat(cluster.operator.lost().count()).isEqualTo(Losses.ENTRIES_MAX);

        many.forEach(cluster::delete);

        assertThat(many).allMatch(key -> cluster.operator.compare(key, shop.claims, md5) == ConfigOperator.Copy.STALE);
        assertThat(cluster.store.state().losses()).isEqualTo(Losses.INITIAL.recovered());
    }

    private static ConfigKey key(String dataId) {
        return new ConfigKey("", "G", dataId);
    }

    private static Draft draft(String content) {
        return new Draft(content, null, "", null, null, null);
    }

    private static void await(CompletionStage<?> write) {
        var unused = write.toCompletableFuture().join();
    }

    /** Listens to all entries. A refused read leaves its copy alone, and "not found" erases it. */
    private static final class Application {
        final GrayClient claims;
        final Map<ConfigKey, String> copies = new HashMap<>();

        Application(String address) {
            claims = new GrayClient(address, Map.of(), "");
        }

        String md5(ConfigKey key) {
            String copy = copies.get(key);
            return copy == null ? "" : ConfigOperator.md5(copy);
        }

        void read(Cluster cluster, ConfigKey key) {
            ConfigTexts.Served served = cluster.store.state().texts(key).pick(claims);
            if (served != null) {
                copies.put(key, served.entry().text());
            } else if (cluster.operator.lost().refusal(key) == null) {
                copies.remove(key);
            }
        }
    }

    private final class Cluster {
        final PersistentStore store = new PersistentStore();
        final PersistentLog log = new UnkeptLog(loop, store, this::notifyListeners, () -> true);
        final List<Application> listeners = new ArrayList<>();
        final boolean hasHistory;
        ConfigOperator operator;

        Cluster(int level, boolean hasHistory) {
            this.hasHistory = hasHistory;
            store.apply(FeatureLevel.commit(level));
            operator = started();
        }

        private ConfigOperator started() {
            ConfigOperator member = new ConfigOperator(
                    store,
                    log,
                    time::wallMillis,
                    () -> ++lastId,
                    () -> true,
                    new ConfigLimits(
                            1 << 20,
                            KEPT,
                            new ConfigLimits.History(hasHistory ? KEPT : 0, Duration.ofDays(1), 1 << 24)),
                    TextCheck.NONE,
                    null);
            new RecoveryTimer(loop, member).start();
            return member;
        }

        void restart() throws IOException {
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            StateCodec.write(store.state(), snapshot);
            PersistentState loaded = StateCodec.read(new ByteArrayInputStream(snapshot.toByteArray()));
            assertThat(store.restore(loaded)).isEmpty();
            operator = started();
        }

        void restore(PersistentState backup) {
            time.advance(Duration.ofSeconds(1));
            await(log.propose(new LossCommand.BeginRecovery(time.wallMillis())));
            backup.portable()
                    .records()
                    .forEachOrdered(record -> record.commands().forEachOrdered(command -> await(log.propose(command))));
            await(log.propose(new LossCommand.BeginRecovery(time.wallMillis())));
        }

        Cluster connect(Application... applications) {
            disconnect();
            for (Application each : applications) {
                listeners.add(each);
                KEYS.stream()
                        .filter(key -> operator.compare(key, each.claims, each.md5(key)) == ConfigOperator.Copy.STALE)
                        .forEach(key -> each.read(this, key));
            }
            return this;
        }

        void disconnect() {
            listeners.clear();
        }

        private void notifyListeners(PersistentChange applied) {
            for (ConfigChange change : applied.configs()) {
                listeners.stream()
                        .filter(each -> change.textChanged() && change.reaches(each.claims, each.md5(change.key())))
                        .forEach(each -> each.read(this, change.key()));
            }
        }

        /** Each content is one of few, so that earlier ones return. */
        void work(Random random, int writes) {
            for (int i = 0; i < writes; i++) {
                time.advance(Duration.ofSeconds(1));
                ConfigKey key = KEYS.get(random.nextInt(KEYS.size()));
                switch (random.nextInt(6)) {
                    case 0 -> delete(key);
                    case 1 -> release(key, "gray " + random.nextInt(2));
                    case 2 -> stopRelease(key);
                    default -> publish(key, "content " + random.nextInt(3));
                }
            }
        }

        /** Publishes what the application has or what is stored, deletes, or accepts the loss. */
        void repair(Random random, Map<ConfigKey, String> copies) {
            if (random.nextInt(3) == 0) {
                await(operator.lost().accept());
                return;
            }
            copies.forEach((key, copy) -> {
                switch (random.nextInt(3)) {
                    case 0 -> publish(key, copy);
                    case 1 -> publish(key, "first");
                    default -> delete(key);
                }
            });
        }

        void publish(ConfigKey key, String content) {
            await(operator.publish(OPERATOR, key, draft(content), Precondition.ANY));
        }

        void delete(ConfigKey key) {
            await(operator.remove(OPERATOR, key));
        }

        void release(ConfigKey key, String content) {
            await(operator.gray().publish(OPERATOR, key, CANARY, draft(content), Precondition.ANY));
        }

        void stopRelease(ConfigKey key) {
            if (!store.state().gray().of(key).isEmpty()) {
                await(operator.gray().stop(OPERATOR, key, CANARY.name(), Precondition.ANY, "", ForcedRefresh.NONE));
            }
        }

        Set<ConfigKey> lost() {
            return operator.lost().list().map(LostEntries.Lost::key).collect(Collectors.toSet());
        }

        void assertCurrent(Application... applications) {
            for (Application each : applications) {
                assertThat(KEYS)
                        .allSatisfy(key -> assertThat(each.md5(key))
                                .as("%s at %s", key, each.claims.address())
                                .isEqualTo(store.state().texts(key).md5(each.claims)));
            }
        }
    }
}
