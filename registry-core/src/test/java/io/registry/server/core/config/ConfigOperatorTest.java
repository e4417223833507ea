package io.registry.server.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.ManualTime;
import io.registry.server.core.UnkeptLog;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.TwoWrites;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Rewind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigOperatorTest {

    private static final ConfigKey KEY = new ConfigKey("", "G", "a");
    private static final Origin ALICE =
            Origin.of(Origin.Protocol.GRPC, "127.0.0.7").as("alice");

    private final ManualTime time = new ManualTime();
    private final RegistryLoop loop = new RegistryLoop(time, 1_000);
    private final PersistentStore store = new PersistentStore();
    private final List<PersistentChange> applied = new ArrayList<>();
    private long lastId = -100;
    private final PersistentLog log = new UnkeptLog(loop, store, applied::add, () -> true);
    private final ConfigOperator configuration = operator(log);
    private final HistoryOperator history = configuration.history();

    @Test
    void publishKeepsOmittedFields() {
        publish(new Draft("a: 1", "YML", "", "shop", "about", List.of("x")), "");
        long id = entry().id();
        await(configuration.publish(ALICE, KEY, text("a: 2"), Precondition.ANY, "caller"));

        assertThat(List.of(entry().type(), entry().application(), entry().description(), entry().tags()))
                .containsExactly("yaml", "shop", "about", List.of("x"));
        assertThat(entry().id()).isEqualTo(id).isPositive();
        assertThat(configuration.keysOf(Set.of(id)).get(id)).isEqualTo(KEY);
        assertThat(history.versions(KEY))
                .extracting(version -> version.change() + " " + version.user() + " " + version.address())
                .containsExactly("UPDATED alice 127.0.0.7", "CREATED alice 127.0.0.7");
    }

    @Test
    void anIdenticalPublicationChangesNothingButMustMeetItsCondition() {
        publish(text("one"), "");
        PersistentState before = store.state();
        time.advance(Duration.ofSeconds(1));

        publish(text("one"), "");
        publish(text("one"), entry().md5());

        assertThatThrownBy(() -> publish(text("one"), "other")).hasMessageContaining(WriteChecks.CAS_FAILED);
        assertThat(store.state()).isSameAs(before);
    }

    /** A write is a text, or - for a deletion, with 1 or 2 before it if it is part of a rollback. P is a placeholder. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "30 | good bad 1padded 2good         | UPDATED bad, UPDATED good, CREATED good",
                "30 | good 1P1 1P2 2-                | DELETED good, CREATED good",
                "30 | good 1P1 -                     | DELETED good, CREATED good",
                "30 | good - 1padded 2good later     | UPDATED good, CREATED good, DELETED good, CREATED good",
                "30 | good bad 1padded later         | UPDATED padded, UPDATED bad, UPDATED good, CREATED good",
                "2  | good bad 1padded 2good later   | UPDATED good"
            })
    void theTwoWritesOfARollbackAreOneChange(int kept, String writes, String changes) {
        write(member(FeatureLevel.VERSION_2_0, kept, 0), writes);

        assertThat(history.versions(KEY))
                .extracting(version -> version.change() + " " + version.entry().text())
                .containsExactly(changes.split(", "));
        for (ConfigVersion write : store.state().history().versions(KEY)) {
            assertThat(history.version(write.id()))
                    .isIn(kept == 2 ? Arrays.asList(null, history.versions(KEY).get(0)) : history.versions(KEY));
        }
        assertThat(history.deleted(""))
                .allMatch(version -> version.entry().text().equals("good"));
    }

    @Test
    void aRestoredEntryGoesBackToItsExactText() {
        write(configuration, "good - 1padded 2good later");

        rollBack(configuration, history.versions(KEY).get(1), Precondition.ANY);

        assertThat(entry().text()).isEqualTo("good");
    }

    @Test
    void aRollbackEncryptsATextFromBeforeTheEncryption() {
        ConfigKey key = new ConfigKey("", "G", "cipher-aes-a");
        await(configuration.publish(ALICE, key, text("secret"), Precondition.ANY));
        ConfigOperator encrypting = operator(log, new Reversing());
        await(encrypting.publish(ALICE, key, text("later"), Precondition.ANY));

        rollBack(encrypting, history.versions(key).get(0), Precondition.ANY);

        assertThat(Objects.requireNonNull(configuration.get(key)).text()).isEqualTo("terces");
    }

    @Test
    void aRewindEncryptsATextFromBeforeTheEncryption() {
        store.apply(FeatureLevel.commit(FeatureLevel.SUPPORTED));
        ConfigKey key = new ConfigKey("", "G", "cipher-aes-a");
        ConfigKey added = new ConfigKey("", "G", "added");
        await(configuration.publish(ALICE, key, text("secret"), Precondition.ANY));
        publish(text("good"), "");
        long then = entry().changedMillis();
        time.advance(Duration.ofSeconds(1));
        ConfigOperator encrypting = operator(log, new Reversing());
        List.of(key, KEY, added)
                .forEach(each -> await(encrypting.publish(ALICE, each, text("later"), Precondition.ANY)));

        await(encrypting.history().rewind(ALICE, "", then, null, true, ForcedRefresh.NONE));

        assertThat(configuration.all().values()).map(ConfigEntry::text).containsExactly("good", "terces");
    }

    private static final class Reversing implements TextCipher {
        @Override
        public String newDataKey() {
            return "key";
        }

        @Override
        public boolean isDataKey(String dataKey) {
            return dataKey.equals("key");
        }

        @Override
        public String encrypt(String dataKey, String text) {
            return new StringBuilder(text).reverse().toString();
        }

        @Override
        public @Nullable String decrypt(String dataKey, String text) {
            return isDataKey(dataKey) ? encrypt(dataKey, text) : null;
        }
    }

    @Test
    void aRewindStoresNoInterimTextAndSparesDubbosEntries() {
        ConfigOperator member = member(FeatureLevel.VERSION_2_0, 30, 0);
        write(member, "good 1P1");
        long between = time.wallMillis();
        write(member, "2-");
        await(member.publish(
                ALICE, new ConfigKey("", "mapping", "com.example.Orders"), text("orders"), Precondition.ANY));

        await(member.history().rewind(ALICE, "", between, null, true, ForcedRefresh.NONE));

        assertThat(entry().text()).isEqualTo("good");
        assertThat(member.all()).hasSize(2);

        write(member(FeatureLevel.VERSION_2_0, 1, 0), "1P2 2-");
        assertThat(history.preview("", between).incomplete()).containsExactly(KEY);
    }

    private void write(ConfigOperator member, String writes) {
        for (String write : writes.split(" ", -1)) {
            time.advance(Duration.ofSeconds(1));
            String text = write.replaceFirst("^[12]", "");
            String message = text.equals(write) ? "" : write.startsWith("1") ? TwoWrites.FIRST : TwoWrites.SECOND;
            Draft draft = new Draft(text.replace("P", "registry-rollback: "), null, "", null, null, null, message);
            await(
                    text.equals("-")
                            ? member.remove(ALICE, KEY, Precondition.ANY, message)
                            : member.publish(ALICE, KEY, draft, Precondition.ANY));
        }
    }

    @Test
    void aDeletedEntryComesBackWhole() {
        publish(new Draft("{}", "json", "", "shop", "about", List.of("x")), "");
        ConfigEntry before = entry();
        await(configuration.remove(ALICE, KEY));
        long version = history.deleted("").get(0).id();

        assertThatThrownBy(() -> history.restorable(new ConfigKey("other", "G", "a"), version))
                .hasMessageContaining("version: " + version);
        assertThat(rollBack(configuration, history.restorable(KEY, version), Precondition.of(before))
                        .isRefused())
                .isTrue();
        rollBack(configuration, history.restorable(KEY, version), Precondition.ABSENT);

        assertThat(entry()).usingRecursiveComparison().ignoringFields("writeId").isEqualTo(before);
        assertThat(history.deleted("")).isEmpty();
    }

    @Test
    void aRewindNeedsConsentIfItsHistoryIsIncomplete() {
        long before = time.wallMillis() - 1;
        publish(text("one"), "");

        assertThatThrownBy(() -> await(history.rewind(ALICE, "", before, null, false, ForcedRefresh.NONE)))
                .hasMessageContaining("incomplete");
        assertThatThrownBy(() -> await(history.rewind(ALICE, "", before, "old", true, ForcedRefresh.NONE)))
                .hasMessageContaining("token: old");
        assertThat(await(history.rewind(
                                ALICE, "", before, history.preview("", before).token(), true, ForcedRefresh.NONE))
                        .plan()
                        .steps())
                .extracting(Rewind.Step::action)
                .containsExactly(Rewind.Action.DELETE);
        assertThat(configuration.get(KEY)).isNull();
    }

    @Test
    void oldVersionsExpireWithOneCommandExceptTheLastThree() {
        for (int i = 0; i < 6; i++) {
            publish(text("text " + i), "");
        }
        applied.clear();
        new HistoryExpiry(loop, history, () -> CompletableFuture.completedFuture(time.wallMillis())).start();

        time.advance(Duration.ofMinutes(59));
        assertThat(applied).isEmpty();
        time.advance(Duration.ofHours(2));

        assertThat(applied).hasSize(1);
        assertThat(history.versions(KEY)).extracting(ConfigVersion::id).containsExactly(6L, 5L, 4L);
    }

    @Test
    void aLeaderWhoseClockIsAheadLetsNoVersionExpireEarly() {
        for (int i = 0; i < 6; i++) {
            publish(text("text " + i), "");
        }
        long ahead = Duration.ofHours(2).toMillis();
        new HistoryExpiry(loop, history, () -> CompletableFuture.completedFuture(time.wallMillis() - ahead)).start();

        time.advance(Duration.ofMinutes(179));
        assertThat(history.versions(KEY)).hasSize(6);
        time.advance(Duration.ofMinutes(3));
        assertThat(history.versions(KEY)).hasSize(3);
    }

    @Test
    void aTextThatIsTooLongIsInvalidAndNotWorthARetry() {
        for (String text : List.of("x".repeat((2 << 20) + 1), "\1".repeat(2 << 20))) {
            assertThatThrownBy(() -> publish(text(text), ""))
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_PARAMETER));
        }
    }

    @Test
    void aRemovalCompares() {
        publish(text("one"), "");

        assertThatThrownBy(() -> await(configuration.remove(ALICE, KEY, Precondition.ofCasMd5("other"), "")))
                .hasMessageContaining(WriteChecks.CAS_FAILED);
        await(configuration.remove(ALICE, KEY, Precondition.ofCasMd5(entry().md5()), ""));

        assertThat(configuration.get(KEY)).isNull();
    }

    @Test
    void aRemovalComparesAgainWhenItIsApplied() {
        publish(text("one"), "");
        PersistentCommand removal = new ConfigCommand.DeleteConfig(
                KEY, new Precondition.Md5OrAbsent(entry().md5()), history.context(ALICE));
        publish(text("two"), "");

        assertThat(store.apply(removal).result()).isEqualTo(CommandResult.CONFLICT);
        assertThat(entry().text()).isEqualTo("two");
    }

    @Test
    void grayReleasesCountAsEntriesButAFullStoreStillChangesAndPromotesThem() {
        GrayOperator gray = configuration.gray();
        await(configuration.publish(ALICE, KEY, text("plain"), Precondition.ANY));
        for (int i = 1; i < 10; i++) {
            await(gray.publish(ALICE, KEY, percent("r" + i), text("gray"), Precondition.ANY));
        }
        ConfigKey other = new ConfigKey("", "G", "b");
        String full = "configuration entries: 10 and 1 more (expected: at most 10)";

        assertThatThrownBy(() -> await(gray.publish(ALICE, KEY, percent("more"), text("x"), Precondition.ANY)))
                .hasMessage(full);
        assertThatThrownBy(() -> await(configuration.publish(ALICE, other, text("x"), Precondition.ANY)))
                .hasMessage(full);
        assertThatThrownBy(() -> await(
                        gray.publish(ALICE, KEY, percent("r1"), text("x".repeat((2 << 20) + 1)), Precondition.ANY)))
                .hasMessageContainingAll("content: ", "at most " + (2 << 20));

        await(gray.publish(ALICE, KEY, percent("r1"), text("changed"), Precondition.ANY));
        await(gray.promote(ALICE, KEY, "r1", Precondition.ANY, Precondition.ANY, ""));
        await(configuration.publish(ALICE, other, text("x"), Precondition.ANY));
        assertThat(entry().text()).isEqualTo("changed");
    }

    @ParameterizedTest
    @CsvSource({"13, 30", "14, 30", "14, 1", "14, 0"})
    void aPromotionKeepsALaterEditWhateverTheClocksAndTheHistory(int level, int versions) {
        ConfigOperator behind = member(level, versions, 0);
        GrayOperator ahead = member(level, versions, 60_000).gray();
        await(behind.publish(ALICE, KEY, text("old"), Precondition.ANY));
        await(ahead.publish(ALICE, KEY, percent("r"), text("gray"), Precondition.ANY));
        await(behind.publish(ALICE, KEY, text("edited"), Precondition.ANY));
        await(ahead.publish(ALICE, KEY, percent("r"), text("gray again"), Precondition.ANY));

        assertThatThrownBy(() -> await(ahead.promote(ALICE, KEY, "r", Precondition.ANY, Precondition.ANY, "")))
                .hasMessageContainingAll("edited after the release began", "casMd5");
        assertThat(entry().text()).isEqualTo("edited");

        await(ahead.promote(ALICE, KEY, "r", Precondition.ANY, new Precondition.Md5(entry().md5()), ""));
        assertThat(entry().text()).isEqualTo("gray again");

        // The base text is now dated ahead of this member's clock.
        await(behind.gray().publish(ALICE, KEY, percent("r"), text("next"), Precondition.ANY));
        await(behind.gray().promote(ALICE, KEY, "r", Precondition.ANY, Precondition.ANY, ""));
        assertThat(entry().text()).isEqualTo("next");
    }

    @Test
    void anEditThatWasTakenBackStopsNoPromotionButANewEntryDoes() {
        GrayOperator gray = configuration.gray();
        await(gray.publish(ALICE, KEY, percent("early"), text("early"), Precondition.ANY));
        publish(text("old"), "");
        await(gray.publish(ALICE, KEY, percent("late"), text("late"), Precondition.ANY));
        publish(text("mistake"), "");
        publish(text("old"), "");

        assertThatThrownBy(() -> await(gray.promote(ALICE, KEY, "early", Precondition.ANY, Precondition.ANY, "")))
                .hasMessageContaining("edited after");
        await(gray.promote(ALICE, KEY, "late", Precondition.ANY, Precondition.ANY, ""));
        assertThat(entry().text()).isEqualTo("late");
    }

    @Test
    void aReleaseGoesOnAfterAStopUnlessItHasAnotherTextOrWasPromoted() {
        GrayOperator gray = configuration.gray();
        publish(text("old"), "");
        await(gray.publish(ALICE, KEY, percent("r"), text("gray"), Precondition.ANY));
        publish(text("hotfix"), "");
        await(gray.stop(ALICE, KEY, "r", Precondition.ANY, "", ForcedRefresh.NONE));
        await(gray.publish(ALICE, KEY, percent("r"), text("gray"), Precondition.ANY));

        assertThatThrownBy(() -> await(gray.promote(ALICE, KEY, "r", Precondition.ANY, Precondition.ANY, "")))
                .hasMessageContaining("edited after");

        await(gray.stop(ALICE, KEY, "r", Precondition.ANY, "", ForcedRefresh.NONE));
        await(gray.publish(ALICE, KEY, percent("r"), text("merged"), Precondition.ANY));
        await(gray.promote(ALICE, KEY, "r", Precondition.ANY, Precondition.ANY, ""));
        publish(text("later"), "");
        await(gray.publish(ALICE, KEY, percent("r"), text("merged"), Precondition.ANY));
        await(gray.promote(ALICE, KEY, "r", Precondition.ANY, Precondition.ANY, ""));
        assertThat(entry().text()).isEqualTo("merged");
    }

    private ConfigOperator member(int level, int versions, long aheadMillis) {
        store.apply(FeatureLevel.commit(level));
        return new ConfigOperator(
                store,
                log,
                () -> time.wallMillis() + aheadMillis,
                () -> ++lastId,
                () -> true,
                new ConfigLimits(2 << 20, 10, new ConfigLimits.History(versions, Duration.ofHours(1), 1 << 20)),
                TextCheck.NONE,
                null);
    }

    private ChangeSet.Result rollBack(ConfigOperator member, ConfigVersion version, Precondition condition) {
        ChangeSet set = new ChangeSet(List.of(ChangeSet.Item.restore(condition, version)), "");
        return await(member.changeSets().apply(member.changeSets().check(ALICE, set)));
    }

    private static GrayRule percent(String name) {
        return GrayRules.of(name, GrayRule.Kind.PERCENT, "5");
    }

    private ConfigOperator operator(PersistentLog through) {
        return operator(through, null);
    }

    private ConfigOperator operator(PersistentLog through, @Nullable TextCipher cipher) {
        return new ConfigOperator(
                store,
                through,
                time::wallMillis,
                () -> ++lastId,
                () -> true,
                new ConfigLimits(2 << 20, 10, new ConfigLimits.History(30, Duration.ofHours(1), 1 << 20)),
                TextCheck.NONE,
                cipher);
    }

    private static Draft text(String text) {
        return new Draft(text, null, "", null, null, null);
    }

    private void publish(Draft draft, String replaces) {
        await(configuration.publish(ALICE, KEY, draft, Precondition.ofCasMd5(replaces)));
    }

    private ConfigEntry entry() {
        return Objects.requireNonNull(configuration.get(KEY));
    }

    private static <T extends @Nullable Object> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
