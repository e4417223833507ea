package io.registry.server.core.persistent;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.config.ConfigBytes;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What was deleted a moment ago can be restored, however many namespaces have come and gone. Every write of these tests checks
 * the promises of the section "History" in {@code docs/reference/configuration.md}, and those of
 * {@link HistoryShares}.
 *
 * <p>{@code -Dtests.history.seeds} sets the number of random mixes in the long test.
 */
@Tag("configuration")
class DeletedEntriesTest {

    private static final long MEMORY = 600_000;
    private static final int FIRST_SEEDS = 6;
    private static final String OWN = "G";
    private static final HistoryRules LATEST = HistoryRules.CURRENT;

    /** What a version counts beside its text, rounded up. */
    private static final int OVERHEAD = 1_000;

    /** A write of people, with the size of its version. */
    private record Write(long versionId, ConfigKey key, long bytes) {}

    private record Deletion(long versionId, String text) {}

    private final PersistentStore store = new PersistentStore();
    private final PersistentStore otherMember = new PersistentStore();
    private final List<Write> writes = new ArrayList<>();

    /** People's entries that are deleted now, whether or not they can be restored. */
    private final Map<ConfigKey, Deletion> deleted = new LinkedHashMap<>();

    private HistoryRules rules = LATEST;
    private long now;
    private int previews;

    /** The previews take more than half of the history, or much less. The edits fill the rest. */
    @ParameterizedTest
    @CsvSource({"40, 4, 1", "400, 1, 1", "10, 4, 50", "0, 0, 50"})
    void anAccidentCanBeTakenBackAfterManyEdits(int earlierPreviews, int entriesOfEach, int teams) {
        List<ConfigKey> lost = entries("prod", "orders", 15);
        lost.forEach(key -> publish(key, 3_000));
        for (int i = 0; i < earlierPreviews; i++) {
            preview(entriesOfEach, 1_000, true);
        }
        edit(teams, 200);

        lost.forEach(this::delete);
        edit(teams, 200);

        lost.forEach(this::restore);
    }

    @Test
    void aLargeTextIsNotEvictedByItsOwnDeletion() {
        ConfigKey small = own("prod", "small");
        ConfigKey large = own("prod", "large");
        publish(large, 70_000);
        for (int i = 0; i < 300; i++) {
            preview(1, 1_000, true);
        }
        publish(small, 10_000);
        delete(small);

        delete(large);

        restore(large);
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 8", "100, 1, 8", "0, 8, 1"})
    void busyNamespacesDoNotPushOutTheDeletionsOfAnother(int earlierPreviews, int busy, int entries) {
        for (int i = 0; i < earlierPreviews; i++) {
            preview(2, 1_000, true);
        }
        List<ConfigKey> lost = entries("prod", "orders", entries);
        lost.forEach(key -> publish(key, 3_000));
        lost.forEach(this::delete);

        for (int i = 0; i < 400; i++) {
            ConfigKey key = own("busy" + i % busy, "build" + i);
            publish(key, 3_000);
            delete(key);
        }

        lost.forEach(this::restore);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void thePreviewsThatEndedFirstAreEvictedFirst(int entriesOfEach) {
        for (int i = 0; i < 300 / entriesOfEach; i++) {
            preview(entriesOfEach, 3_000, true);
        }

        assertThat(history().keys("preview0")).hasSizeLessThan(Math.max(1, entriesOfEach - 1));
        assertThat(history().keys("preview" + (previews - 5))).hasSize(entriesOfEach);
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
        everyMixKeepsThePromises(seed);
    }

    /** Every second cluster is upgraded from level 12 on the way. The other member loads a snapshot now and then. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void everyMixKeepsThePromises(long seed) throws IOException {
        Random random = new Random(seed * 7_919);
        List<Runnable> activities = activities(random);
        while (now < 2_500) {
            rules = seed % 2 == 1 && now < 800 ? HistoryRules.LEVEL_12 : LATEST;
            activities.get(random.nextInt(activities.size())).run();
            if (random.nextInt(30) == 0) {
                ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
                StateCodec.write(otherMember.state(), snapshot);
                otherMember.restore(StateCodec.read(new ByteArrayInputStream(snapshot.toByteArray())));
            }
        }

        assertThat(otherMember.state()).isEqualTo(store.state());
        assertThat(history().lastId())
                .as("the history was full")
                .isGreaterThan(history().size());
    }

    /** Draws an organisation: its sizes, and what it does how often. An activity is in the list once for each chance. */
    private List<Runnable> activities(Random random) {
        int teams = 1 << random.nextInt(8);
        int busy = 1 << random.nextInt(4);
        int entriesMax = 1 << random.nextInt(6);
        int length = 200 << random.nextInt(6);
        List<Runnable> kinds = List.of(
                // A preview comes and goes.
                () -> preview(1 + random.nextInt(entriesMax), length(random, length), true),
                // A preview or an import leaves its entries behind.
                () -> preview(1 + random.nextInt(entriesMax), length(random, length), false),
                // A pipeline keeps creating and deleting entries.
                () -> entries("busy" + random.nextInt(busy), "build" + now, 5).forEach(key -> {
                    publish(key, length(random, length));
                    delete(key);
                }),
                // A team edits its entries.
                () -> entries("team" + random.nextInt(teams), "app", 1 + random.nextInt(entriesMax))
                        .forEach(key -> publish(key, length(random, length))),
                // A team deletes them by mistake.
                () -> entries("team" + random.nextInt(teams), "app", 1 + random.nextInt(entriesMax))
                        .forEach(this::delete),
                // Somebody restores an entry.
                () -> deleted.keySet().stream()
                        .filter(key -> !history().versions(key).isEmpty())
                        .skip(random.nextInt(30))
                        .findFirst()
                        .ifPresent(this::restore),
                // Dubbo is deployed.
                () -> deploy("team" + random.nextInt(teams), length(random, 5_000)));
        List<Runnable> activities = new ArrayList<>(List.of(kinds.get(0), kinds.get(3), kinds.get(4)));
        for (Runnable kind : kinds) {
            for (int chances = (1 << random.nextInt(6)) / 2; chances > 0; chances--) {
                activities.add(kind);
            }
        }
        return activities;
    }

    private static int length(Random random, int usual) {
        return 10 + random.nextInt(random.nextInt(40) == 0 ? 70_000 : usual);
    }

    private void preview(int entries, int length, boolean cleanedUp) {
        List<ConfigKey> keys = entries("preview" + previews++, "app", entries);
        keys.forEach(key -> publish(key, length));
        if (cleanedUp) {
            keys.forEach(this::delete);
        }
    }

    private void edit(int teams, int times) {
        for (int i = 0; i < times; i++) {
            publish(own("team" + i % teams, "app" + i / teams % 10), 3_000);
        }
    }

    private void deploy(String namespace, int length) {
        for (int i = 0; i < 4; i++) {
            publish(new ConfigKey(namespace, "dubbo", "com.example.Stock" + i + ":::provider:shop"), length);
        }
        publish(new ConfigKey(namespace, "mapping", "com.example.Stock0"), 20);
        publish(new ConfigKey(namespace, String.format("%032x", now), "shop"), length);
    }

    private void publish(ConfigKey key, int length) {
        String text = now + "x".repeat(length);
        deleted.remove(key);
        ConfigEdit edit = new ConfigEdit(text, Long.toString(now), null, "", null, "", null, null);
        apply(key, text, new ConfigCommand.PublishConfig(key, edit, Precondition.ANY, context()));
    }

    private void delete(ConfigKey key) {
        ConfigEntry entry = store.state().configuration().get(key);
        if (entry != null) {
            deleted.put(key, new Deletion(history().lastId() + 1, entry.text()));
            apply(key, entry.text(), new ConfigCommand.DeleteConfig(key, context()));
        }
    }

    private void restore(ConfigKey key) {
        Deletion deletion = Objects.requireNonNull(deleted.remove(key));
        apply(
                key,
                deletion.text(),
                new ConfigCommand.RollBackConfig(key, deletion.versionId(), Precondition.ANY, context()));
        assertThat(store.state().configuration().get(key))
                .as("the restored entry %s", key)
                .isNotNull()
                .extracting(ConfigEntry::text)
                .isEqualTo(deletion.text());
    }

    private void apply(ConfigKey key, String text, PersistentCommand command) {
        ConfigHistory before = history();
        ConfigEntry replaced = store.state().configuration().get(key);
        Write write =
                new Write(before.lastId() + 1, key, OVERHEAD + (replaced == null ? text : replaced.text()).length());
        List<Write> candidates = new ArrayList<>(List.of(write));
        before.after(0).forEach(each -> candidates.add(new Write(each.id(), each.key(), ConfigBytes.version(each))));
        if (isOwn(write)) {
            writes.add(write);
        }

        assertThat(store.apply(command).result()).as("a write of %s", key).isEqualTo(CommandResult.DONE);
        otherMember.apply(command);

        assertThat(history().bytes()).isLessThanOrEqualTo(MEMORY);
        for (Write each : candidates) {
            ConfigVersion kept = history().version(each.versionId());
            if ((kept == null) != (otherMember.state().history().version(each.versionId()) == null)) {
                throw new AssertionError("only one member has evicted " + each);
            }
            if (kept == null && isOwn(each) && rules == LATEST) {
                assertMayBeEvicted(each, candidates);
            }
        }
    }

    /** Checks the eviction of one of people's versions, given all that were in the history. */
    private void assertMayBeEvicted(Write evicted, List<Write> all) {
        String namespace = evicted.key().namespace();
        Deletion deletion = deleted.get(evicted.key());
        assertThat(sum(bytesByNamespace(all, DeletedEntriesTest::isOwn)))
                .as("people can use seven eighths, but lost %s", evicted)
                .isGreaterThan(MEMORY * 7 / 8);
        if (deletion == null) {
            Map<String, Long> living = bytesByNamespace(all, each -> isOwn(each) && !isDeleted(each));
            // A namespace has two shares for its living entries.
            assertThat(living.get(namespace))
                    .as("living entries can use three eighths, and a small history stays, but lost %s", evicted)
                    .isGreaterThan(MEMORY * 3 / 8 / (2L * living.size()));
            assertThat(sum(living)).as("living entries lost %s", evicted).isGreaterThan(MEMORY * 3 / 8);
        } else if (deletion.versionId() == evicted.versionId()) {
            Map<String, Long> since =
                    bytesByNamespace(writes, each -> isDeleted(each) && each.versionId() >= deletion.versionId());
            long counted = since.values().stream()
                    .mapToLong(bytes -> Math.min(bytes, MEMORY / 8))
                    .sum();
            assertThat(since.getOrDefault(namespace, 0L) > MEMORY / 8 || counted > MEMORY / 4)
                    .as("%s cannot be restored, although only this was deleted since: %s", evicted.key(), since)
                    .isTrue();
            Map<String, Long> shares = bytesByNamespace(all, this::isDeleted);
            assertThat(shares.get(namespace))
                    .as("a namespace that has deleted far less than the others lost %s", evicted)
                    .isGreaterThan(MEMORY / 8 / shares.size());
        }
    }

    private static Map<String, Long> bytesByNamespace(List<Write> among, Predicate<Write> which) {
        Map<String, Long> bytes = new HashMap<>();
        among.stream().filter(which).forEach(each -> bytes.merge(each.key().namespace(), each.bytes(), Long::sum));
        return bytes;
    }

    private static long sum(Map<String, Long> bytes) {
        return bytes.values().stream().mapToLong(Long::longValue).sum();
    }

    private static boolean isOwn(Write write) {
        return write.key().group().equals(OWN);
    }

    private boolean isDeleted(Write write) {
        return deleted.containsKey(write.key());
    }

    private ConfigHistory history() {
        return store.state().history();
    }

    /** Only the memory bounds the versions of an entry. */
    private WriteContext context() {
        now++;
        return new WriteContext("alice", "127.0.0.1", now, now, Integer.MAX_VALUE, MEMORY, rules);
    }

    private static List<ConfigKey> entries(String namespace, String prefix, int count) {
        return LongStream.range(0, count)
                .mapToObj(i -> own(namespace, prefix + "-" + i))
                .toList();
    }

    private static ConfigKey own(String namespace, String dataId) {
        return new ConfigKey(namespace, OWN, dataId);
    }
}
