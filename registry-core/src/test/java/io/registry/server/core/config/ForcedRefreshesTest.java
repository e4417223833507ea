package io.registry.server.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.ManualTime;
import io.registry.server.core.UnkeptLog;
import io.registry.server.core.config.ChangeSet.Item;
import io.registry.server.core.config.ConfigOperator.Copy;
import io.registry.server.core.config.Rollbacks.RefreshPlan;
import io.registry.server.core.config.Rollbacks.Transition;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.persistent.BoundedLog;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What one member serves after a write that forces a refresh, and which writes do that. */
class ForcedRefreshesTest {

    private static final ConfigKey KEY = new ConfigKey("", "G", "a.yaml");
    private static final Origin ALICE = Origin.of(Origin.Protocol.HTTP, "127.0.0.7");
    private static final GrayClient NACOS = new GrayClient("127.0.0.1", Map.of(), "Nacos-Java-Client:v2.5.1");
    private static final GrayClient CANARY = new GrayClient("127.0.0.2", Map.of(), "Nacos-Java-Client:v2.5.1");
    private static final GrayClient POLL = new GrayClient("127.0.0.1", Map.of(), "");
    private static final GrayClient OURS = new GrayClient("127.0.0.1", Map.of(), "Registry-Java-Client:v2.1.0");

    private final ManualTime time = new ManualTime();
    private final RegistryLoop loop = new RegistryLoop(time, 1_000);
    private final PersistentStore store = new PersistentStore();
    private final List<PersistentChange> applied = new ArrayList<>();
    private final List<String> outdated = new ArrayList<>();
    private long lastId;
    private final ConfigOperator configuration = new ConfigOperator(
            store,
            new BoundedLog(new UnkeptLog(loop, store, this::applied, () -> true), store, 1 << 26, () -> false),
            time::wallMillis,
            () -> ++lastId,
            () -> true,
            new ConfigLimits(1 << 20, 10_000, new ConfigLimits.History(30, Duration.ofHours(1), 1 << 26)),
            TextCheck.NONE,
            null);
    private final Rollbacks rollbacks = new Rollbacks(store, configuration);

    private void applied(PersistentChange change) {
        applied.add(change);
        configuration.refreshes().begin(change.refreshes(), loop, (key, md5s) -> outdated.addAll(md5s));
    }

    @Test
    void aListenerGetsTheInterimContentForTenSecondsAndNothingStoresIt() {
        put(KEY, "a: 1");
        put(KEY, "a: bad");

        rollBack(KEY);

        assertThat(due(KEY, NACOS, "a: bad")).isEqualTo("\na: 1");
        assertThat(configuration.compare(KEY, NACOS, md5("\na: 1"))).isEqualTo(Copy.CURRENT);
        assertThat(due(KEY, NACOS, "a: 1")).as("a client that has just started").isEqualTo("a: 1");
        assertThat(due(KEY, OURS, "a: bad")).isEqualTo("a: 1");
        assertThat(store.state().history().versions(KEY))
                .map(each -> each.entry().text())
                .containsExactly("a: bad", "a: 1", "a: 1");
        assertThat(applied.get(applied.size() - 1).asRestored().refreshes())
                .as("a replay")
                .isEmpty();

        time.advance(ForcedRefreshes.DURATION.minusMillis(1));
        assertThat(outdated).isEmpty();
        time.advance(Duration.ofMillis(1));

        assertThat(outdated).containsExactly(md5("\na: 1"));
        assertThat(configuration.compare(KEY, NACOS, md5("\na: 1"))).isEqualTo(Copy.STALE);
        assertThat(due(KEY, NACOS, "\na: 1")).isEqualTo("a: 1");
    }

    @Test
    void aLaterContentEndsItButALaterDescriptionDoesNot() {
        put(KEY, "a: 1");
        put(KEY, "a: bad");
        rollBack(KEY);

        await(configuration.describe(ALICE, KEY, "about", null, ""));
        assertThat(due(KEY, NACOS, "a: bad")).isEqualTo("\na: 1");

        put(KEY, "a: 2");
        assertThat(due(KEY, NACOS, "\na: 1")).isEqualTo("a: 2");
    }

    @Test
    void aRepetitionReachesTheListenersThatHaveIgnoredTheContent() {
        put(KEY, "a: 1");

        rollBack(KEY);

        assertThat(store.state().history().versions(KEY)).hasSize(1);
        assertThat(outdated).containsExactly(md5("a: 1"));
        assertThat(configuration.compare(KEY, NACOS, md5("a: 1"))).isEqualTo(Copy.STALE);
        assertThat(List.of("a: 1", "\na: 1"))
                .allMatch(held -> configuration.compare(KEY, POLL, md5(held)) == Copy.CURRENT);
    }

    @Test
    void theStopOfAReleaseReachesOnlyItsClientsAndARollbackOnlyTheOthers() {
        put(KEY, "a: 1");
        put(KEY, "a: 2");
        release();

        rollBack(KEY);
        assertThat(List.of(due(KEY, NACOS, "a: 2"), due(KEY, CANARY, ""))).containsExactly("\na: 1", "a: gray");

        await(configuration.gray().stop(ALICE, KEY, "canary", Precondition.ANY, "", ForcedRefresh.ALL));
        assertThat(outdated).containsExactly(md5("\na: 1"));
        assertThat(List.of(due(KEY, NACOS, "\na: 1"), due(KEY, CANARY, "a: gray")))
                .containsExactly("a: 1", "\na: 1");
    }

    @Test
    void eachDeletionHasAPlaceholderOfItsOwnAlsoForTheClientsOfAReleaseButNotOnAGuess() {
        put(KEY, "a: 1");
        release();
        write(Item.delete(KEY, Precondition.ANY), ForcedRefresh.ALL);
        String first = due(KEY, NACOS, "a: 1");

        assertThat(List.of(first, due(KEY, CANARY, "a: gray")))
                .allMatch(each -> each.matches("registry-rollback: \\d+"));
        assertThat(due(KEY, NACOS, "")).isEmpty();
        assertThat(configuration.get(KEY)).isNull();

        put(KEY, "a: 1");
        write(Item.delete(KEY, Precondition.ANY), ForcedRefresh.ALL);
        assertThat(due(KEY, NACOS, "a: 1")).startsWith("registry-rollback").isNotEqualTo(first);

        time.advance(ForcedRefreshes.DURATION);
        put(KEY, "a: 1");
        write(Item.delete(KEY, Precondition.ANY), ForcedRefresh.CONTENTS);
        assertThat(due(KEY, NACOS, "a: 1")).isEmpty();
    }

    /** A bar stands for a line end. */
    @ParameterizedTest
    @CsvSource({
        "pool.xml, <a/>, <a/>|",
        "pool.json, {}, |{}",
        "pool, #note|pool:|  size: 1, |#note|pool:|  size: 1",
        "com.example.pool, pool.size=1, |pool.size=1",
        "pool, <a/>, <a/>|",
        "pool, c2VjcmV0MQ==,",
        "pool, http://partner,",
        "pool.toml, pool.size = 1,"
    })
    void aFormatGetsAnEmptyLineWhereThatIsSafeAndElseAWarning(String dataId, String good, @Nullable String interim) {
        ConfigKey key = new ConfigKey("", "G", dataId);
        put(key, good.replace('|', '\n'));
        put(key, "<bad/>");

        rollBack(key);

        assertThat(due(key, NACOS, "<bad/>").replace('\n', '|')).isEqualTo(interim == null ? good : interim);
        List<Transition> back = List.of(new Transition(key, null, configuration.get(key)));
        assertThat(rollbacks.refresh(Heal.ALWAYS, back, keys -> any -> true).warning() != null)
                .isEqualTo(interim == null);
        assertThat(rollbacks.refresh(Heal.ALWAYS, back, keys -> any -> false))
                .isEqualTo(new RefreshPlan(ForcedRefresh.ALL, null));
    }

    @Test
    void aRetryingClientForcesARefreshOnlyForAContentFromTheHistory() {
        put(KEY, "a: 1");
        ConfigEntry good = configuration.get(KEY);
        put(KEY, "a: new");
        List<Transition> back = List.of(new Transition(KEY, null, good));
        List<Transition> forward = List.of(new Transition(KEY, null, configuration.get(KEY)));

        assertThat(List.of(
                        rollbacks.refresh(Heal.RETRYING, back, keys -> any -> true),
                        rollbacks.refresh(Heal.RETRYING, back, keys -> any -> false),
                        rollbacks.refresh(Heal.RETRYING, forward, keys -> any -> true)))
                .map(RefreshPlan::refresh)
                .containsExactly(ForcedRefresh.CONTENTS, ForcedRefresh.NONE, ForcedRefresh.NONE);
    }

    @Test
    void untilTheUpgradeIsFinalizedAWayBackOnlyWarns() {
        store.apply(FeatureLevel.commit(FeatureLevel.VERSION_2_0));
        put(KEY, "a: 1");

        RefreshPlan plan = rollbacks.refresh(
                Heal.ALWAYS, List.of(new Transition(KEY, null, configuration.get(KEY))), keys -> any -> true);

        assertThat(plan.refresh()).isEqualTo(ForcedRefresh.NONE);
        assertThat(Objects.requireNonNull(plan.warning()).fault()).contains("not-healed", "not-finalized");
    }

    @Test
    void theRefusalToUndoALargeRewindNamesTheRewindThatTakesItBack() {
        store.apply(FeatureLevel.commit(FeatureLevel.SUPPORTED));
        put(KEY, "a: 1");
        long before = time.wallMillis();
        for (int i = 0; i <= ChangeSet.ENTRIES_MAX; i++) {
            put(new ConfigKey("", "G", "e" + i), "x");
        }
        time.advance(Duration.ofSeconds(1));
        HistoryOperator history = configuration.history();
        String id = Objects.requireNonNull(await(history.rewind(ALICE, "", before, null, false, ForcedRefresh.ALL))
                .changeSetId());
        long justBefore = time.wallMillis() - 1;

        assertThatThrownBy(() -> rollbacks.undo(id, history.changeSet("public", id), ""))
                .hasMessageContainingAll("2501 entries", "2500", "atMillis=" + justBefore);

        await(history.rewind(ALICE, "", justBefore, null, false, ForcedRefresh.ALL));
        assertThat(configuration.all()).hasSize(ChangeSet.ENTRIES_MAX + 2);
    }

    /** Returns the content that is due to the holder of another. The empty string stands for none. */
    private String due(ConfigKey key, GrayClient client, String held) {
        ConfigTexts.Served served = configuration
                .refreshes()
                .due(key, client, held.isEmpty() ? "" : md5(held), configuration.serve(key, client));
        return served == null ? "" : served.entry().text();
    }

    private static String md5(String content) {
        return ConfigOperator.md5(content);
    }

    private static Draft draft(String content) {
        return new Draft(content, null, "", null, null, null);
    }

    private void put(ConfigKey key, String content) {
        time.advance(Duration.ofMillis(1));
        await(configuration.publish(ALICE, key, draft(content), Precondition.ANY));
    }

    private void release() {
        GrayRule rule = GrayRules.of("canary", GrayRule.Kind.ADDRESSES, CANARY.address());
        await(configuration.gray().publish(ALICE, KEY, rule, draft("a: gray"), Precondition.ANY));
    }

    private void rollBack(ConfigKey key) {
        write(
                Item.restore(
                        Precondition.ANY,
                        Objects.requireNonNull(configuration.history().newest(key))),
                ForcedRefresh.ALL);
    }

    private void write(Item item, ForcedRefresh refresh) {
        ChangeSets sets = configuration.changeSets();
        assertThat(await(sets.apply(sets.check(ALICE, new ChangeSet(List.of(item), ""))
                                .forcing(refresh)))
                        .isRefused())
                .isFalse();
    }

    private static <T extends @Nullable Object> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
