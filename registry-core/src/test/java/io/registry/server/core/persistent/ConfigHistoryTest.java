package io.registry.server.core.persistent;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.config.ConfigBytes;
import io.registry.server.core.model.config.ConfigChange;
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
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("configuration")
class ConfigHistoryTest {

    private static final long PLENTY = 1 << 30;

    private final PersistentStore store = new PersistentStore();
    private long now;
    private HistoryRules rules = HistoryRules.LEVEL_13;

    @ParameterizedTest
    @EnumSource(HistoryRules.class)
    @Tag("slow")
    void randomChangesKeepTheVersionsAndRewindsOfANaiveModel(HistoryRules chosen) throws IOException {
        for (int seed = 0; seed < 40; seed++) {
            Model model = new Model(seed, chosen);
            for (int step = 0; step < 150; step++) {
                model.step();
            }
            assertThat(roundTrip(model.real.state())).as("seed %s", seed).isEqualTo(model.real.state());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LEVEL_12", "LEVEL_13"})
    @Tag("slow")
    void deletionsInManyNamespacesKeepTheVersionsOfANaiveModel(HistoryRules chosen) {
        for (int seed = 0; seed < 6; seed++) {
            Model model = new Model(seed, chosen);
            for (int step = 0; step < 120; step++) {
                model.stepAmongManyNamespaces();
            }
        }
    }

    @Test
    void aFloodInOneNamespaceLeavesTheVersionsOfAnother() {
        ConfigKey edited = new ConfigKey("prod", "G", "edited");
        ConfigKey deleted = new ConfigKey("prod", "G", "deleted");
        publish(deleted, "the only copy", 100_000);
        store.apply(new ConfigCommand.DeleteConfig(deleted, context(100_000)));
        for (int i = 0; i < 10; i++) {
            publish(edited, i + "x".repeat(2_000), 100_000);
        }

        for (int i = 0; i < 900; i++) {
            publish(new ConfigKey("dev", "G", "e" + i % 500), i + "x".repeat(1_000), 100_000);
        }
        store.apply(new ConfigCommand.TrimHistory(0, 99_000, rules));

        assertThat(store.state().history().bytes()).isBetween(95_000L, 99_000L);
        assertThat(store.state().history().versions(edited)).hasSize(10);
        assertThat(store.state().history().versions(deleted)).hasSize(2);
    }

    @Test
    void aNamespaceGainsItsShareOfAFullHistory() {
        for (int i = 0; i < 300; i++) {
            publish(new ConfigKey("dev", "G", "e" + i % 100), i + "x".repeat(1_000), 100_000);
        }

        for (int i = 0; i < 20; i++) {
            publish("late", i + "x".repeat(1_000), 100_000);
        }

        assertThat(store.state().history().versions(key("late"))).hasSize(20);
    }

    @Test
    void newEntriesDoNotPushOutTheEarlierTextsOfTheirNamespace() {
        for (int i = 0; i < 10; i++) {
            publish("edited", i + "x".repeat(2_000), 100_000);
        }

        for (int i = 0; i < 500; i++) {
            publish("imported" + i, "x".repeat(1_000), 100_000);
        }

        assertThat(store.state().history().versions(key("edited"))).hasSize(10);
        assertThat(store.state().history().versions(key("imported499"))).hasSize(1);
    }

    @Test
    void aRewindDoesNotTrustAClockThatWasAhead() {
        long day = 86_400_000;
        publish("changed", "ancient", PLENTY);
        publish("untouched", "one", PLENTY);
        now += day;
        for (String dataId : List.of("changed", "created", "left")) {
            publish(dataId, "early", PLENTY);
        }
        now -= day;
        publish("changed", "good", PLENTY);
        publish("created", "good", PLENTY);
        long good = now;
        publish("changed", "bad", PLENTY);
        publish("untouched", "two", PLENTY);

        Rewind soon = plan(good);
        assertThat(soon.incomplete()).containsExactly(key("changed"), key("created"), key("left"));
        assertThat(soon.steps()).extracting(Rewind.Step::key).containsExactly(key("untouched"));
        assertThat(store.state().history().versions(key("changed")).get(0).atMillis())
                .isEqualTo(good + 1);
        assertThat(Objects.requireNonNull(store.state().configuration().get(key("changed")))
                        .changedMillis())
                .isGreaterThan(day);

        now += 2 * day;
        assertThat(plan(good).incomplete()).containsExactly(key("changed"), key("created"));
    }

    @Test
    void aSmallSkewCostsARewindOnlyTheTimeBetweenTheClocks() {
        publish("a", "one", PLENTY);
        now = 120;
        publish("a", "two", PLENTY);
        now = 100;
        publish("a", "three", PLENTY);

        assertThat(plan(50).isComplete()).isTrue();
        assertThat(plan(50).steps()).hasSize(1);
        assertThat(plan(110).incomplete()).containsExactly(key("a"));
        assertThat(plan(130).isComplete()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(HistoryRules.class)
    void aHotOrHugeEntryPaysWithItsOwnVersions(HistoryRules chosen) {
        rules = chosen;
        for (int i = 0; i < 60; i++) {
            publish("quiet" + i % 20, "text " + i, 100_000);
        }
        for (int i = 0; i < 200; i++) {
            publish("hot", i + "x".repeat(3_000), 100_000);
            publish("huge", i + "x".repeat(i % 2 == 0 ? 30_000 : 150_000), 100_000);
        }

        for (int i = 0; i < 20; i++) {
            assertThat(store.state().history().versions(key("quiet" + i))).hasSize(3);
        }
        assertThat(store.state().history().versions(key("hot"))).isNotEmpty();
    }

    @Test
    void versionsDoNotCountAgainstTheLimitOfTheState() {
        publish("a", "one", PLENTY);
        long bytes = store.bytes();
        publish("a", "two", PLENTY);

        assertThat(store.bytes()).isEqualTo(bytes);
        assertThat(store.growth(new ConfigCommand.DeleteConfig(key("a"), context(PLENTY))))
                .isEqualTo(-bytes);
    }

    @Test
    void aSnapshotDoesNotDoubleSharedTexts() throws IOException {
        publish("a", "one", PLENTY);
        publish("a", "two", PLENTY);
        store.apply(new ConfigCommand.RollBackConfig(key("a"), 1, new Precondition.Md5("two"), context(PLENTY)));

        PersistentState read = roundTrip(store.state());

        var text = Objects.requireNonNull(read.configuration().get(key("a"))).content();
        assertThat(read.history().versions(key("a")).subList(1, 3))
                .allSatisfy(version -> assertThat(version.entry().content()).isSameAs(text));
    }

    @Test
    void aChangeWithoutAVersionMakesEarlierTimesIncomplete() {
        publish("a", "one", PLENTY);
        publish("b", "one", PLENTY);
        store.apply(new ConfigCommand.RemoveConfig(key("a")));
        publish("b", "two", PLENTY);

        assertThat(plan(now - 1).isComplete()).isFalse();
        assertThat(plan(now).isComplete()).isTrue();
    }

    @Test
    void aRewindFailsWholeIfItsPlanHasChanged() {
        publish("a", "one", PLENTY);
        publish("a", "two", PLENTY);
        String token = plan(1).token();
        publish("a", "three", PLENTY);
        PersistentState before = store.state();

        assertThat(store.apply(new ConfigCommand.RewindNamespace("", 1, token, context(PLENTY)))
                        .result())
                .isEqualTo(CommandResult.CONFLICT);
        assertThat(store.state()).isSameAs(before);
    }

    /** The bound is that of a heap of 1 GB. */
    @Test
    @Tag("long")
    void twentyThousandEntriesChangedTenTimesStayWithinTheBound() {
        long bound = 128 << 20;
        for (int i = 0; i < 11 * 20_000; i++) {
            String text = (i + "x".repeat(4_096)).substring(0, 4_096);
            ConfigEdit edit = new ConfigEdit(text, String.format("%032x", i), "yaml", "", "shop", "", null, null);
            // Decoded, so that versions share no more strings than in a server.
            store.apply(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(new ConfigCommand.PublishConfig(
                    key("entry-" + i % 20_000), edit, Precondition.ANY, context(bound))))));
        }
        int versions = store.state().history().size();
        long counted = store.state().history().bytes();
        long with = usedHeap();
        store.apply(new ConfigCommand.TrimHistory(0, 0, HistoryRules.LEVEL_3));
        long measured = with - usedHeap();

        System.out.println("versions=" + versions + " heap=" + (with >> 20) + "MB bytes per version: counted="
                + counted / versions + " measured=" + measured / versions);
        assertThat(counted).isBetween(bound * 99 / 100, bound);
        assertThat(measured).isLessThan(bound * 11 / 10);
        assertThat(store.state().configuration()).hasSize(20_000);
    }

    /** The serial collector leaves dead objects in three of four runs. */
    private static long usedHeap() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            Runtime runtime = Runtime.getRuntime();
            least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
        }
        return least;
    }

    private void publish(String dataId, String text, long bytesMax) {
        publish(key(dataId), text, bytesMax);
    }

    private void publish(ConfigKey key, String text, long bytesMax) {
        store.apply(new ConfigCommand.PublishConfig(key, edit(text), Precondition.ANY, context(bytesMax)));
    }

    private Rewind plan(long atMillis) {
        return Rewind.plan(store.state(), "", atMillis, now, rules);
    }

    private WriteContext context(long bytesMax) {
        now++;
        return new WriteContext("alice", "127.0.0.1", now, now, 30, bytesMax, rules);
    }

    private static ConfigKey key(String dataId) {
        return new ConfigKey("", "G", dataId);
    }

    /** A short text is its own MD5. */
    private static ConfigEdit edit(String text) {
        return new ConfigEdit(text, text.substring(0, Math.min(32, text.length())), null, "", null, "", null, null);
    }

    private static PersistentState roundTrip(PersistentState state) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateCodec.write(state, out);
        return StateCodec.read(new ByteArrayInputStream(out.toByteArray()));
    }

    /** Remembers every change, and finds what gives way by scanning. Under the older rules, its clock jumps back and forth. */
    private static final class Model {

        private record Change(
                long id,
                ConfigKey key,
                @Nullable String before,
                @Nullable String after,
                long at) {
            String kept() {
                return Objects.requireNonNull(before == null ? after : before);
            }

            long bytes() {
                ConfigEntry entry = edit(kept()).applyTo(null, new WriteContext("", "", 0, 0, 0, 0));
                return ConfigBytes.version(
                        new ConfigVersion(id, key, ConfigVersion.Change.UPDATED, entry, "", "", at, ""));
            }
        }

        final PersistentStore real = new PersistentStore();
        private final List<Change> all = new ArrayList<>();
        private final List<Change> kept = new ArrayList<>();
        private final Map<ConfigKey, String> texts = new HashMap<>();
        private final int seed;
        private final HistoryRules rules;
        private final Random random;
        private long clock = 100;

        Model(int seed, HistoryRules rules) {
            this.rules = rules;
            this.seed = seed;
            this.random = new Random(seed);
        }

        void step() {
            clock += 3;
            long bytesMax = seed % 2 == 0 ? PLENTY : 8_000 + random.nextInt(12_000);
            WriteContext context = new WriteContext(
                    "",
                    "",
                    clock - random.nextInt(seed % 4 < 2 || rules != HistoryRules.LEVEL_3 ? 1 : 20),
                    clock,
                    seed % 3 == 0 ? 1_000 : 5,
                    bytesMax,
                    rules);
            String namespace = random.nextInt(4) == 0 ? "public2" : "";
            ConfigKey key = switch (random.nextInt(7)) {
                case 0 -> new ConfigKey(namespace, "dubbo", "demo.E" + random.nextInt(2) + ":::provider:a");
                case 1 -> new ConfigKey(namespace, "mapping", "demo.E" + random.nextInt(2));
                default -> new ConfigKey(namespace, "G", "e" + random.nextInt(5));
            };
            switch (random.nextInt(12)) {
                case 0, 1 -> {
                    real.apply(new ConfigCommand.DeleteConfig(key, context));
                    change(key, null, context);
                }
                case 2 -> rollBack(context);
                case 3, 4 -> rewind(clock - random.nextInt(120), context);
                case 5 -> trim(clock - 100, bytesMax);
                default -> {
                    String text = random.nextInt(3) + "x".repeat(random.nextInt(8) == 0 ? 2_500 : 0);
                    real.apply(new ConfigCommand.PublishConfig(key, edit(text), Precondition.ANY, context));
                    change(key, text, context);
                }
            }
            compare();
        }

        void stepAmongManyNamespaces() {
            clock += 3;
            WriteContext context = new WriteContext("", "", clock, clock, 5, 50_000, rules);
            ConfigKey key = new ConfigKey("n" + random.nextInt(1 + random.nextInt(40)), "G", "e" + random.nextInt(4));
            String text = clock + "x".repeat(random.nextInt(4) == 0 ? random.nextInt(6_000) : 0);
            real.apply(new ConfigCommand.PublishConfig(key, edit(text), Precondition.ANY, context));
            change(key, text, context);
            if (random.nextInt(10) < 4 + seed % 6) {
                real.apply(new ConfigCommand.DeleteConfig(key, context));
                change(key, null, context);
            }
            compare();
        }

        private void rollBack(WriteContext context) {
            if (!all.isEmpty()) {
                Change to = all.get(random.nextInt(all.size()));
                CommandResult result = real.apply(
                                new ConfigCommand.RollBackConfig(to.key, to.id, Precondition.ANY, context))
                        .result();
                assertThat(result).isEqualTo(kept.contains(to) ? CommandResult.DONE : CommandResult.ABSENT);
                if (kept.contains(to)) {
                    change(to.key, to.kept(), context);
                }
            }
        }

        private void rewind(long to, WriteContext context) {
            Map<ConfigKey, String> then = new TreeMap<>();
            all.stream()
                    .filter(change -> change.at <= to)
                    .forEach(change -> then.compute(change.key, (key, old) -> change.after));
            Rewind plan = Rewind.plan(real.state(), "", to, context.atMillis(), rules);
            if (kept.size() == all.size() && !all.isEmpty() && to >= all.get(0).at) {
                assertThat(plan.isComplete()).as("seed %s", seed).isTrue();
            }
            PersistentChange told = real.apply(new ConfigCommand.RewindNamespace("", to, plan.token(), context))
                    .change();
            assertThat(told.configs().stream().map(ConfigChange::key))
                    .containsExactlyElementsOf(
                            plan.steps().stream().map(Rewind.Step::key).toList());
            plan.steps()
                    .forEach(step -> change(
                            step.key(),
                            step.target() == null ? null : step.target().text(),
                            context));
            for (int i = 0; i < 5 && plan.deletionsKnown(); i++) {
                ConfigKey key = key("e" + i);
                if (!plan.incomplete().contains(key)) {
                    assertThat(texts.get(key)).as("seed %s, %s", seed, key).isEqualTo(then.get(key));
                }
            }
        }

        private void trim(long before, long bytesMax) {
            real.apply(new ConfigCommand.TrimHistory(before, bytesMax, rules));
            for (Change change : List.copyOf(kept)) {
                if (change.at < before && of(change.key).size() > 3) {
                    kept.remove(change);
                }
            }
            fit(bytesMax, null);
        }

        private void change(ConfigKey key, @Nullable String text, WriteContext context) {
            String before = texts.get(key);
            if (Objects.equals(before, text)) {
                return;
            }
            long earlier = all.stream()
                    .filter(change -> change.key.equals(key))
                    .mapToLong(Change::at)
                    .max()
                    .orElse(0);
            if (before == null && of(key).isEmpty()) {
                // Any deletion that is forgotten may have been this entry's.
                earlier = all.stream()
                        .filter(change -> change.after == null
                                && !kept.contains(change)
                                && change.key.namespace().equals(key.namespace()))
                        .mapToLong(Change::at)
                        .max()
                        .orElse(0);
            }
            texts.compute(key, (unused, old) -> text);
            Change change = new Change(all.size() + 1, key, before, text, Math.max(earlier, context.atMillis()));
            all.add(change);
            kept.add(change);
            while (of(key).size() > context.versionsMax()
                    || rules == HistoryRules.LEVEL_3
                            && bytes(kept) > context.bytesMax()
                            && bytes(of(key)) > context.bytesMax() / 4) {
                kept.remove(of(key).get(0));
            }
            fit(context.bytesMax(), key);
        }

        private void fit(long bytesMax, @Nullable ConfigKey changed) {
            while (bytes(kept) > bytesMax) {
                kept.remove(
                        rules == HistoryRules.LEVEL_3
                                ? victim(kept, bytesMax / Math.max(4, texts.size()))
                                : victimInLargestShare(changed, bytesMax));
            }
        }

        private Change victimInLargestShare(@Nullable ConfigKey changed, long bytesMax) {
            List<Change> share = List.of();
            for (Change each : firstToPay(bytesMax)) {
                List<Change> same = shareOf(each);
                share = bytes(same) > bytes(share) && !isProtected(same, bytesMax) ? same : share;
            }
            if (share.isEmpty()) {
                return oldestDeletedOutsideSmallShares();
            }
            List<Change> own =
                    share.stream().filter(each -> each.key.equals(changed)).toList();
            long entries = share.stream().map(Change::key).distinct().count();
            boolean spared = hasKinds() && own.size() == 1 && bytes(kept) - bytes(share) + bytes(own) <= bytesMax;
            spared |= own.size() == 1 && isProtected(own, bytesMax);
            return !spared && bytes(own) > bytes(share) / 4
                    ? own.get(0)
                    : victim(share, bytes(share) / Math.max(4, entries));
        }

        private List<Change> shareOf(Change change) {
            return ofKind(kind(change)).stream()
                    .filter(other -> other.key.namespace().equals(change.key.namespace()))
                    .toList();
        }

        private boolean isProtected(List<Change> ofOneKind, long bytesMax) {
            return rules.isAtLeast(HistoryRules.LEVEL_13)
                    && kind(ofOneKind.get(0)).equals("deleted")
                    && bytes(ofOneKind) <= bytesMax / 8;
        }

        private Change oldestDeletedOutsideSmallShares() {
            List<Change> deleted = ofKind("deleted");
            long namespaces = deleted.stream()
                    .map(each -> each.key.namespace())
                    .distinct()
                    .count();
            long small = Long.highestOneBit(bytes(deleted) / namespaces / 2);
            return deleted.stream()
                    .filter(each -> bytes(shareOf(each)) >= small)
                    .findFirst()
                    .orElseThrow();
        }

        private boolean hasKinds() {
            return rules.isAtLeast(HistoryRules.LEVEL_12);
        }

        private List<Change> firstToPay(long bytesMax) {
            for (String kind : List.of("dubbo", "mapping", "deleted")) {
                if (bytes(ofKind(kind)) > bytesMax / (kind.equals("deleted") ? 2 : 16)) {
                    return ofKind(kind);
                }
            }
            return kept;
        }

        private List<Change> ofKind(String kind) {
            return kept.stream().filter(each -> kind(each).equals(kind)).toList();
        }

        private String kind(Change change) {
            if (hasKinds() && !change.key.group().equals("G")) {
                return change.key.group();
            }
            if (hasKinds() && !texts.containsKey(change.key)) {
                return "deleted";
            }
            return change.before == null && of(change.key).size() == 1 ? "created" : "changed";
        }

        private Change victim(List<Change> among, long part) {
            Change victim = among.get(0);
            long largest = part;
            for (Change each : among) {
                if (of(each.key).size() > 1 && bytes(of(each.key)) > largest) {
                    largest = bytes(of(each.key));
                    victim = each;
                }
            }
            return victim;
        }

        private void compare() {
            ConfigHistory history = real.state().history();
            Map<ConfigKey, String> stored = new HashMap<>();
            real.state().configuration().forEach((key, entry) -> stored.put(key, entry.text()));
            assertThat(stored).as("seed %s", seed).isEqualTo(texts);
            assertThat(history.size()).as("seed %s", seed).isEqualTo(kept.size());
            assertThat(history.bytes()).isEqualTo(bytes(kept));
            assertThat(kept).as("seed %s", seed).allMatch(change -> {
                ConfigVersion version = history.version(change.id);
                return version != null
                        && version.entry().text().equals(change.kept())
                        && version.atMillis() == change.at;
            });
        }

        private List<Change> of(ConfigKey key) {
            return kept.stream().filter(change -> change.key.equals(key)).toList();
        }

        private static long bytes(List<Change> changes) {
            return changes.stream().mapToLong(Change::bytes).sum();
        }
    }
}
