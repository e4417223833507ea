package io.registry.server.core.persistent;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.config.ConfigBytes;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * People can take their changes back, whatever Dubbo writes and whatever was deleted.
 *
 * <p>{@code -Dtests.history.seeds} sets the number of random mixes in the long test.
 */
@Tag("configuration")
class HistoryKindsTest {

    private static final long BOUND = 500_000;
    private static final int FIRST_SEEDS = 6;
    private static final String OWN = "G";
    private static final HistoryRules LATEST = HistoryRules.CURRENT;

    private final PersistentStore store = new PersistentStore();
    private HistoryRules rules = LATEST;
    private long now;

    /** One version of each of 400 definitions is four times what the history holds. */
    @ParameterizedTest
    @ValueSource(ints = {40, 400})
    void redeploymentsLeaveTheVersionsOfPeopleAndARewindComplete(int definitions) {
        List<ConfigKey> edited = List.of(
                own("", "small"),
                own("", "large"),
                new ConfigKey("", "dubbo", "dubbo.properties"),
                new ConfigKey("", "dubbo", "com.example.Stock::.condition-router"));
        ConfigKey deleted = own("", "deleted");
        edited.forEach(key -> publish(key, key.dataId().equals("large") ? 100_000 : 1_000));
        publish(deleted, 5_000);
        long good = now;
        edited.forEach(key -> publish(key, 10));
        delete(deleted);
        publish(mapping("", 1), 10);

        for (int i = 0; i < 5 * definitions; i++) {
            publish(definition("", i % definitions), i % 10 == 0 ? 27_500 : 2_500);
        }

        assertThat(edited).allMatch(key -> history().versions(key).size() == 2);
        assertThat(history().versions(deleted)).hasSize(2);
        assertThat(history().versions(mapping("", 1))).hasSize(1);
        assertThat(history().bytes()).isBetween(BOUND - 30_000, BOUND);
        Rewind plan = rewind(good);
        assertThat(plan.isComplete()).isTrue();
        assertThat(store.apply(new ConfigCommand.RewindNamespace("", good, plan.token(), context()))
                        .result())
                .isEqualTo(CommandResult.DONE);
        assertThat(text(deleted)).hasSize(5_000);
        assertThat(text(own("", "large"))).hasSize(100_000);
    }

    @Test
    void forgottenDeletionsOfDefinitionsLeaveARewindCompleteButThoseOfMappingsDoNot() {
        publish(own("", "first"), 10);
        long then = now;
        for (int i = 0; i < 200; i++) {
            publish(definition("", i), 5_000);
            delete(definition("", i));
        }
        assertThat(history().versions(definition("", 0))).isEmpty();
        assertThat(rewind(then).isComplete()).isTrue();

        for (int i = 0; i < 200; i++) {
            publish(mapping("", i), 5_000);
            delete(mapping("", i));
        }

        assertThat(rewind(then).deletionsKnown()).isFalse();
    }

    @Test
    void aDeletedTextOutlastsRedeploymentsAndTheRemovalOfThousandsOfRevisions() {
        for (int i = 0; i < 200; i++) {
            publish(own("", "preview" + i), 3_000);
            delete(own("", "preview" + i));
        }
        for (int i = 0; i < 3_000; i++) {
            publish(revision("", i), 1_000);
        }
        ConfigKey deleted = own("", "deleted");
        publish(deleted, 150_000);
        delete(deleted);
        long deletion = history().lastId();

        for (int i = 0; i < 3_000; i++) {
            delete(revision("", i));
            publish(definition("", i % 100), 5_000);
        }

        store.apply(new ConfigCommand.RollBackConfig(deleted, deletion, Precondition.ANY, context()));
        assertThat(text(deleted)).hasSize(150_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 250})
    void deletedEntriesMakeRoomForLivingOnes(int namespaces) {
        for (int i = 0; i < 250; i++) {
            ConfigKey preview = own(i % namespaces == 0 ? "" : "preview" + i, "preview" + i);
            publish(preview, 3_000);
            delete(preview);
        }

        for (int i = 0; i < 50; i++) {
            publish(own("", "living" + i % 5), 3_000);
        }

        assertThat(history().all().filter(version -> version.key().dataId().startsWith("living")))
                .hasSize(50);
    }

    @Test
    void aHistoryFullOfChangesStillHasRoomForADeletedTextAndAMapping() {
        for (int i = 0; i < 300; i++) {
            publish(own("", "living" + i % 50), 3_000);
        }

        publish(mapping("", 1), 10);
        delete(mapping("", 1));
        delete(own("", "living0"));
        for (int i = 0; i < 300; i++) {
            publish(own("", "other" + i % 50), 3_000);
        }

        assertThat(history().versions(mapping("", 1))).hasSize(2);
        assertThat(history().versions(own("", "living0"))).isNotEmpty();
    }

    @Test
    void theLastChangeOfALargeTextCanBeTakenBackIfItsShareCanHoldIt() {
        for (int i = 0; i < 300; i++) {
            publish(own("", "living" + i % 50), 3_000);
        }

        publish(own("", "large"), 200_000);
        publish(own("", "large"), 10);

        assertThat(history().versions(own("", "large")))
                .extracting(ConfigVersion::change)
                .containsExactly(ConfigVersion.Change.UPDATED);
    }

    static LongStream seeds() {
        return LongStream.range(0, FIRST_SEEDS);
    }

    static LongStream furtherSeeds() {
        return LongStream.range(FIRST_SEEDS, Long.getLong("tests.history.seeds", 30));
    }

    @ParameterizedTest
    @MethodSource("furtherSeeds")
    @Tag("long")
    void furtherMixesKeepThemToo(long seed) throws IOException {
        everyMixKeepsThePromisesAndASnapshotEvictsAlike(seed);
    }

    /**
     * A cluster is upgraded twice, and commands with the older and the newer rules mix while it is finalized. A second member
     * loads a snapshot now and then.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void everyMixKeepsThePromisesAndASnapshotEvictsAlike(long seed) throws IOException {
        Mix mix = new Mix(new Random(seed * 7_919));
        PersistentStore loaded = new PersistentStore();
        for (int step = 0; step < 1_000; step++) {
            int seen = step + mix.random.nextInt(50);
            rules = seen < 300 ? HistoryRules.LEVEL_5 : seen < 600 ? HistoryRules.LEVEL_12 : LATEST;
            Function<WriteContext, PersistentCommand> change = mix.change(step);
            PersistentCommand command = change.apply(context(BOUND));
            PersistentStore unbounded = new PersistentStore();
            unbounded.restore(store.state());
            unbounded.apply(change.apply(context(Long.MAX_VALUE)));
            long lastId = history().lastId();

            store.apply(command);
            loaded.apply(command);

            assertThat(history().bytes()).isLessThanOrEqualTo(BOUND);
            assertThat(ids(loaded.state().history())).as("step %s", step).isEqualTo(ids(history()));
            if (rules != HistoryRules.LEVEL_5) {
                assertPromises(unbounded.state().history(), lastId, mix.namespaces);
            }
            if (mix.random.nextInt(100) == 0) {
                loaded.restore(snapshot(loaded.state()));
            }
            now++;
        }
        assertThat(loaded.state()).isEqualTo(store.state());
        assertThat(history().lastId()).isGreaterThan(history().size());
    }

    /** Compares the history with the one that the last command would have left without a bound. */
    private void assertPromises(ConfigHistory whole, long lastIdBefore, int namespaces) {
        List<ConfigVersion> dropped = whole.all()
                .filter(version -> history().version(version.id()) == null)
                .toList();
        if (dropped.isEmpty()) {
            return;
        }
        Predicate<ConfigVersion> isOwn = version -> version.key().group().equals(OWN);
        Predicate<ConfigVersion> isLiving =
                isOwn.and(version -> !store.state().texts(version.key()).isAbsent());
        if (bytes(whole, isOwn) <= BOUND * 7 / 8) {
            assertThat(dropped).as("Dubbo takes nothing from people").noneMatch(isOwn);
        }
        // The deletion of an entry with a gray release is two changes, and the entry still lives after the first.
        if (whole.lastId() == lastIdBefore + 1) {
            if (bytes(whole, isOwn.and(version -> !endsDeleted(whole, version.key()))) <= BOUND * 3 / 8) {
                assertThat(dropped).as("nothing is taken from living entries").noneMatch(isLiving);
            }
            assertThat(dropped)
                    .as("no more goes than is needed")
                    .anyMatch(version -> history().bytes() + ConfigBytes.version(version) > BOUND);
            assertThat(dropped)
                    .as("the last change can be taken back")
                    .noneMatch(isOwn.and(version ->
                            version.id() == whole.lastId() && ConfigBytes.version(version) <= BOUND / 10 / namespaces));
        }
    }

    private static boolean endsDeleted(ConfigHistory history, ConfigKey key) {
        ConfigVersion newest = history.versions(key).get(0);
        return newest.change() == ConfigVersion.Change.DELETED && newest.gray() == null;
    }

    private static long bytes(ConfigHistory history, Predicate<ConfigVersion> which) {
        return history.all().filter(which).mapToLong(ConfigBytes::version).sum();
    }

    private static List<Long> ids(ConfigHistory history) {
        List<Long> ids = new ArrayList<>();
        history.after(0).forEach(version -> ids.add(version.id()));
        return ids;
    }

    private static PersistentState snapshot(PersistentState state) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateCodec.write(state, out);
        return StateCodec.read(new ByteArrayInputStream(out.toByteArray()));
    }

    private ConfigHistory history() {
        return store.state().history();
    }

    private String text(ConfigKey key) {
        ConfigEntry entry = store.state().configuration().get(key);
        return Objects.requireNonNull(entry, () -> key + " is absent").text();
    }

    private Rewind rewind(long atMillis) {
        return Rewind.plan(store.state(), "", atMillis, now, rules);
    }

    private void publish(ConfigKey key, int length) {
        store.apply(new ConfigCommand.PublishConfig(key, edit(now, length), Precondition.ANY, context()));
    }

    private void delete(ConfigKey key) {
        store.apply(new ConfigCommand.DeleteConfig(key, context()));
    }

    private WriteContext context() {
        now++;
        return context(BOUND);
    }

    private WriteContext context(long bytesMax) {
        return new WriteContext("alice", "127.0.0.1", now, now, 30, bytesMax, rules);
    }

    private static ConfigEdit edit(long mark, int length) {
        String text = (mark + "x".repeat(length)).substring(0, length);
        return new ConfigEdit(text, Long.toString(mark), null, "", null, "", null, null);
    }

    private static ConfigKey own(String namespace, String dataId) {
        return new ConfigKey(namespace, OWN, dataId);
    }

    private static ConfigKey definition(String namespace, int number) {
        return new ConfigKey(namespace, "dubbo", "com.example.Stock" + number + ":::provider:shop");
    }

    private static ConfigKey mapping(String namespace, int number) {
        return new ConfigKey(namespace, "mapping", "com.example.Stock" + number);
    }

    private static ConfigKey revision(String namespace, int number) {
        return new ConfigKey(namespace, String.format("%032x", number), "shop");
    }

    /** A workload whose namespaces, kinds, sizes and rate of deletions are drawn once. */
    private static final class Mix {
        final Random random;
        final int namespaces;
        private final int entries;
        private final int ownPercent;
        private final int deletionPercent;
        private final int ownLength;
        private final int generatedLength;

        Mix(Random random) {
            this.random = random;
            namespaces = 1 << random.nextInt(5);
            entries = 4 << random.nextInt(6);
            ownPercent = 2 + random.nextInt(90);
            deletionPercent = random.nextInt(60);
            ownLength = 500 << random.nextInt(6);
            generatedLength = 2_000 << random.nextInt(4);
        }

        private ConfigKey key() {
            String namespace = "n" + random.nextInt(1 + random.nextInt(namespaces));
            int number = random.nextInt(1 + entries / namespaces);
            if (random.nextInt(100) < ownPercent) {
                return own(namespace, "e" + number);
            }
            return switch (random.nextInt(5)) {
                case 0 -> mapping(namespace, number);
                case 1 -> revision(namespace, number);
                default -> definition(namespace, number);
            };
        }

        /** Returns the next change, for any context. */
        Function<WriteContext, PersistentCommand> change(long mark) {
            ConfigKey key = key();
            if (random.nextInt(100) < deletionPercent) {
                return context -> new ConfigCommand.DeleteConfig(key, context);
            }
            int usual = key.group().equals(OWN) ? ownLength : generatedLength;
            ConfigEdit edit = edit(mark, 10 + random.nextInt(random.nextInt(20) == 0 ? 20 * usual : usual));
            if (random.nextInt(20) == 0) {
                GrayRule rule = new GrayRule("half", GrayRule.Kind.PERCENT, "50");
                return context ->
                        new ConfigCommand.PublishGray(key, rule.name(), rule, edit, Precondition.ANY, context);
            }
            return context -> new ConfigCommand.PublishConfig(key, edit, Precondition.ANY, context);
        }
    }
}
