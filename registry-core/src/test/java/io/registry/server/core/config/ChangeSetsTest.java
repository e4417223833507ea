package io.registry.server.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.FakeLog;
import io.registry.server.core.config.BulkChange.Policy;
import io.registry.server.core.config.ChangeSet.Action;
import io.registry.server.core.config.ChangeSet.Item;
import io.registry.server.core.config.ChangeSet.Outcome;
import io.registry.server.core.config.ChangeSet.Result;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.ChangeSetMark;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.core.persistent.BoundedLog;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.StateCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Change sets on a log whose commits the test orders. {@code -Dsim.first} and {@code -Dsim.count} choose the seeds. */
class ChangeSetsTest {

    private static final Origin ALICE =
            Origin.of(Origin.Protocol.HTTP, "127.0.0.7").as("alice");
    private static final List<ConfigKey> KEYS =
            IntStream.range(0, 6).mapToObj(i -> new ConfigKey("", "G", "e" + i)).toList();
    private static final ConfigKey A = KEYS.get(0);
    private static final ConfigKey B = KEYS.get(1);

    @SuppressWarnings("ArrayRecordComponent")
    private record Proposal(byte[] entry, CompletableFuture<CommandResult> done) {}

    /** What a writer has asked for. A null text is a deletion. */
    private record Pending(
            List<Item> items, Map<ConfigKey, @Nullable String> texts, CompletableFuture<Result> result) {}

    private final PersistentStore store = new PersistentStore();
    private final List<Proposal> proposals = new ArrayList<>();
    private long lastId;

    private final PersistentLog log = new FakeLog() {
        @Override
        public CompletionStage<CommandResult> propose(PersistentCommand command) {
            proposals.add(new Proposal(CommandCodec.encode(command), new CompletableFuture<>()));
            return proposals.get(proposals.size() - 1).done();
        }
    };

    private final ConfigOperator configuration = operator(log, KEYS.size() + 1);
    private final ChangeSets sets = configuration.changeSets();

    ChangeSetsTest() {
        store.apply(FeatureLevel.commit(FeatureLevel.SUPPORTED));
    }

    static LongStream seeds() {
        long first = Long.getLong("sim.first", 1);
        return LongStream.range(first, first + Long.getLong("sim.count", 20));
    }

    /** Writers propose on states that are stale by the time of the commit. A restart replays the log after a snapshot. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aSetIsAllOrNothingUnderConcurrentWritersRestartsAndSnapshots(long seed) throws IOException {
        Random random = new Random(seed);
        Map<ConfigKey, @Nullable String> model = new HashMap<>();
        List<Pending> pending = new ArrayList<>();
        List<byte[]> sinceSnapshot = new ArrayList<>();
        byte[] snapshot = snapshot();
        List<Boolean> refusals = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            int choice = random.nextInt(20);
            if (choice == 0) {
                snapshot = snapshot();
                sinceSnapshot.clear();
            } else if (choice == 1) {
                PersistentState before = store.state();
                store.restore(StateCodec.read(new ByteArrayInputStream(snapshot)));
                sinceSnapshot.forEach(this::apply);
                assertThat(store.state()).isEqualTo(before);
            } else if (choice < 10 && pending.size() < 4 || pending.isEmpty()) {
                pending.add(propose(random, "text " + step));
            } else {
                int next = random.nextInt(pending.size());
                sinceSnapshot.add(proposals.get(next).entry());
                refusals.add(commit(proposals.remove(next), pending.remove(next), model));
            }
            for (ConfigKey key : KEYS) {
                assertThat(text(key)).as("%s at step %s", key, step).isEqualTo(model.get(key));
            }
        }
        assertThat(refusals).contains(true, false);
        assertThat(store.state().configuration().values()).map(ConfigEntry::id).doesNotHaveDuplicates();
    }

    private Pending propose(Random random, String text) {
        List<ConfigKey> keys = new ArrayList<>(KEYS);
        Collections.shuffle(keys, random);
        Map<ConfigKey, @Nullable String> texts = new HashMap<>();
        if (random.nextInt(4) == 0) {
            texts.put(keys.get(0), text);
            var single = configuration.publish(ALICE, keys.get(0), draft(text), Precondition.ANY);
            return new Pending(
                    List.of(),
                    texts,
                    single.thenApply(done -> new Result(null, List.of())).toCompletableFuture());
        }
        List<Item> items = new ArrayList<>();
        for (ConfigKey key : keys.subList(0, 2 + random.nextInt(3))) {
            List<ConfigVersion> versions = store.state().history().versions(key);
            int kind = random.nextInt(4);
            if (kind == 0) {
                items.add(Item.delete(key, Precondition.ofExpectedMd5(md5(key))));
                texts.put(key, null);
            } else if (kind == 1 && !versions.isEmpty()) {
                ConfigVersion version = versions.get(random.nextInt(versions.size()));
                items.add(Item.restore(Precondition.ofExpectedMd5(md5(key)), version));
                texts.put(key, version.entry().text());
            } else {
                items.add(Item.put(key, Precondition.ofExpectedMd5(md5(key)), draft(text)));
                texts.put(key, text);
            }
        }
        return new Pending(items, texts, start(items).toCompletableFuture());
    }

    /** Returns whether the write was refused. */
    private boolean commit(Proposal proposal, Pending write, Map<ConfigKey, @Nullable String> model) {
        List<ConfigKey> stale = write.items().stream()
                .filter(item -> !Precondition.ofExpectedMd5(md5(item.key())).equals(item.condition()))
                .map(Item::key)
                .toList();
        List<ConfigKey> altered = write.texts().keySet().stream()
                .filter(key -> !Objects.equals(model.get(key), write.texts().get(key)))
                .toList();
        PersistentState before = store.state();
        PersistentStore.Applied applied = apply(proposal.entry());
        proposal.done().complete(applied.result());
        Result result = write.result().join();
        if (result.isRefused()) {
            assertThat(store.state()).isSameAs(before);
            assertThat(result.outcomes().stream().filter(each -> each.action() == Action.CONFLICT))
                    .map(Outcome::key)
                    .containsAll(stale);
            return true;
        }
        assertThat(stale).isEmpty();
        model.putAll(write.texts());
        assertThat(applied.change().configs()).map(ConfigChange::key).containsAll(altered);
        if (!write.items().isEmpty()) {
            assertThat(result.outcomes().stream().filter(Outcome::changes))
                    .map(Outcome::key)
                    .containsExactlyInAnyOrderElementsOf(altered);
            String id = Objects.requireNonNullElse(result.id(), "none");
            assertThat(store.state().history().ofChangeSet(id))
                    .allMatch(version -> new ChangeSetMark(id, altered.size()).equals(version.changeSet()))
                    .map(ConfigVersion::key)
                    .containsExactlyInAnyOrderElementsOf(altered);
        }
        return false;
    }

    @Test
    void aVersionThatTheHistoryHasDroppedIsRestoredWhole() {
        write(Item.put(A, Precondition.ABSENT, new Draft("{}", "json", "", "shop", "about", List.of("x"))));
        ConfigVersion first = store.state().history().versions(A).get(0);
        for (int i = 0; i < 3; i++) {
            write(Item.put(A, Precondition.ofExpectedMd5(md5(A)), new Draft("a: " + i, "yaml", "", "", "", List.of())));
        }
        assertThat(store.state().history().version(first.id())).isNull();

        write(Item.restore(Precondition.ofExpectedMd5(md5(A)), first));

        assertThat(first.entry().hasContentOf(Objects.requireNonNull(configuration.get(A))))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"14, NONE, NONE", "15, REWIND, RESTORE"})
    void anActionIsRecordedOnceTheUpgradeIsFinalized(int level, WriteAction rewind, WriteAction restore) {
        store.apply(FeatureLevel.commit(level));
        write(Item.put(A, Precondition.ABSENT, draft("a")));

        committed(configuration.history().rewind(ALICE, "", 0, null, true, ForcedRefresh.NONE));
        write(Item.restore(
                Precondition.ABSENT, store.state().history().versions(A).get(0)));

        assertThat(store.state().history().versions(A))
                .map(ConfigVersion::action)
                .containsExactly(restore, rewind, WriteAction.NONE);
    }

    @Test
    void theVersionsOfARewindFormAChangeSet() {
        write(Item.put(A, Precondition.ABSENT, draft("a")), Item.put(B, Precondition.ABSENT, draft("b")));

        committed(configuration.history().rewind(ALICE, "", 0, null, true, ForcedRefresh.NONE));

        ChangeSetMark mark = store.state().history().versions(A).get(0).changeSet();
        assertThat(store.state()
                        .history()
                        .ofChangeSet(Objects.requireNonNull(mark).id()))
                .map(version -> version.change() + " " + version.key().dataId())
                .containsExactly("DELETED e0", "DELETED e1");
    }

    @Test
    void theBoundsOfTheStoreApplyToTheSetAsAWhole() {
        write(Item.put(A, Precondition.ABSENT, draft("a")));
        ChangeSets small =
                operator(new BoundedLog(log, store, 10_000, () -> false), 1).changeSets();
        Item large = Item.put(B, Precondition.ABSENT, draft("b".repeat(20_000)));

        assertThatThrownBy(() -> small.check(ALICE, new ChangeSet(List.of(large), "")))
                .hasMessageContaining("configuration entries: 1 and 1 more");
        var renamed = small.check(
                ALICE, new ChangeSet(List.of(large, Item.delete(A, Precondition.ofExpectedMd5(md5(A)))), ""));
        assertThatThrownBy(() -> small.checkRoom(renamed)).hasMessageContaining("bytes of persistent state");
        assertThatThrownBy(() -> committed(small.apply(renamed))).hasMessageContaining("bytes of persistent state");
        assertThatThrownBy(() -> start(KEYS.stream()
                        .map(key -> Item.put(key, Precondition.ANY, draft("\u00e9".repeat(500_000))))
                        .toList()))
                .hasMessageContaining("texts of 6000000 bytes (expected: at most 5242880");
        assertThat(proposals).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"OVERWRITE, 2, 0, 0, mine, mine", "SKIP, 1, 0, 1, theirs, mine", "ABORT, 0, 1, 1, theirs,"})
    void anImportPlansAgainAfterAConflict(
            Policy policy, int stored, int failed, int skipped, String a, @Nullable String b) {
        BulkChange change = bulk(set -> {
            if (set == 1) {
                write(Item.put(A, Precondition.ABSENT, draft("theirs")));
            }
        });

        var result = change.store(drafts(List.of(A, B), "mine"), policy, null);

        assertThat(List.of(
                        result.stored(),
                        result.failed().size(),
                        result.skipped().size()))
                .containsExactly(stored, failed, skipped);
        assertThat(text(A)).isEqualTo(a);
        assertThat(text(B)).isEqualTo(b);
    }

    @Test
    void anImportGivesUpOnAnEntryThatKeepsChangingAndSaysHowFarItGot() {
        BulkChange change = bulk(set -> write(Item.put(KEYS.get(5), Precondition.ANY, draft("v" + set))));

        assertThatThrownBy(() -> change.store(drafts(KEYS, "x".repeat(1 << 20)), Policy.OVERWRITE, null))
                .hasMessageContainingAll(
                        "at least 4 of 6 entries written", KEYS.get(5).toString());
        assertThat(text(KEYS.get(4))).isNull();
    }

    @Test
    void aRemovalTakesOneSetForEachNamespaceAndOutlastsAConflict() {
        ConfigKey other = new ConfigKey("other", "G", "e0");
        write(Item.put(A, Precondition.ANY, draft("a")), Item.put(B, Precondition.ANY, draft("b")));
        write(Item.put(other, Precondition.ANY, draft("c")));

        bulk(set -> {
                    if (set == 1) {
                        write(Item.put(other, Precondition.ANY, draft("edited")));
                    }
                })
                .remove(List.of(A, other, B), "tidy");

        assertThat(store.state().configuration()).isEmpty();
        assertThat(List.of(A, B, other))
                .map(key -> Objects.requireNonNull(
                                configuration.history().versions(key).get(0).changeSet())
                        .entries())
                .containsExactly(2, 2, 1);
    }

    /** {@code meanwhile} runs between the check and the write of each set, with its number. */
    private BulkChange bulk(IntConsumer meanwhile) {
        AtomicInteger count = new AtomicInteger();
        return new BulkChange(configuration, ALICE, set -> {
            ChangeSets.Checked checked = sets.check(ALICE, set);
            if (checked.result().isRefused()) {
                return checked.result();
            }
            meanwhile.accept(count.incrementAndGet());
            return committed(sets.apply(checked));
        });
    }

    private static Map<ConfigKey, Draft> drafts(List<ConfigKey> keys, String text) {
        Map<ConfigKey, Draft> drafts = new LinkedHashMap<>();
        keys.forEach(key -> drafts.put(key, draft(text)));
        return drafts;
    }

    private ConfigOperator operator(PersistentLog through, int entriesMax) {
        return new ConfigOperator(
                store,
                through,
                () -> 1_000 + lastId,
                () -> ++lastId,
                () -> true,
                new ConfigLimits(2 << 20, entriesMax, new ConfigLimits.History(3, Duration.ofHours(1), 1 << 20)),
                TextCheck.NONE,
                null);
    }

    private CompletionStage<Result> start(List<Item> items) {
        return sets.apply(sets.check(ALICE, new ChangeSet(items, "")));
    }

    private Result write(Item... items) {
        return committed(start(List.of(items)));
    }

    private <T> T committed(CompletionStage<T> write) {
        Proposal proposal = proposals.remove(0);
        proposal.done().complete(apply(proposal.entry()).result());
        return write.toCompletableFuture().join();
    }

    private PersistentStore.Applied apply(byte[] entry) {
        return store.apply(CommandCodec.decode(ByteBuffer.wrap(entry)));
    }

    private byte[] snapshot() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateCodec.write(store.state(), out);
        return out.toByteArray();
    }

    private @Nullable String text(ConfigKey key) {
        ConfigEntry entry = configuration.get(key);
        return entry == null ? null : entry.text();
    }

    private String md5(ConfigKey key) {
        ConfigEntry entry = configuration.get(key);
        return entry == null ? "" : entry.md5();
    }

    private static Draft draft(String text) {
        return new Draft(text, null, "", null, null, null);
    }
}
