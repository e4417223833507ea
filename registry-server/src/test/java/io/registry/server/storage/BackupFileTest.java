package io.registry.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.FakeLog;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.ClusterSwitches;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.core.persistent.LossCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.RandomCommands;
import io.registry.server.core.persistent.RecordKind.StoredRecord;
import io.registry.server.core.persistent.Rewind;
import io.registry.server.core.persistent.StateCodec;
import io.registry.server.core.persistent.TrafficCommand;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The file of a backup, and what comes of it in a store. */
@Tag("storage")
class BackupFileTest {

    private static final String IN_USE =
            "confirmed: false (expected: true). The cluster is in use, and the restore would: ";

    private static final Duration LOGIN_LIFE = Duration.ofHours(5);
    private static final BackupSource ORIGIN = new BackupSource(1_700_000_000_000L, "orders größer", "node-1");

    @TempDir
    private Path directory;

    @Test
    @Tag("slow")
    void aRestoredStoreIsAsTheOneThatWasSaved() throws IOException {
        PersistentState state = applied(1, 5_000).state();
        BackupFile file = check(bytes(state));
        PersistentStore store = new PersistentStore();

        restore(file, store, Long.MAX_VALUE);

        assertThat(file.source()).isEqualTo(ORIGIN);
        assertThat(file.counts().services()).isEqualTo(state.services().size()).isGreaterThan(100);
        assertThat(file.counts().overrides()).isPositive();
        assertThat(file.counts().namespaces()).isEqualTo(state.namespaces().size());
        assertThat(file.counts().switches())
                .isEqualTo(state.portable().switches().size());
        assertThat(file.counts().users()).isEqualTo(state.accounts().users().size());
        assertThat(file.counts().heapBytes())
                .isEqualTo(store.state()
                        .portable()
                        .records()
                        .mapToLong(StoredRecord::bytes)
                        .sum());
        assertThat(state.accounts().keys()).isNotEmpty();
        assertThat(store.state().portable()).isEqualTo(state.portable());
        assertThat(bytes(store.state())).isEqualTo(bytes(state.portable()));
    }

    @Test
    void aRestoreDoesNotBringBackARetiredAdministrator() throws IOException {
        SigningKey key = new SigningKey("k", "b25l", 1, 0);
        for (PersistentCommand retirement :
                List.of(new AccountCommand.DemoteUser("nacos"), new AccountCommand.DeleteUser("nacos"))) {
            PersistentStore saved = new PersistentStore();
            List.of(
                            new AccountCommand.FoundAccess("nacos", "shared", key),
                            new AccountCommand.PutUser("ann", "hash", null),
                            new AccountCommand.BindRole("ROLE_ADMIN", "ann"),
                            new AccountCommand.CreateToken(new ApiToken("id", "ann", "ci", "hash", true, 1, 2, 3, "")),
                            retirement)
                    .forEach(saved::apply);
            PersistentStore store = new PersistentStore();
            store.apply(new AccountCommand.FoundAccess("nacos", "new", key));

            restore(check(bytes(saved.state())), store, Long.MAX_VALUE);

            assertThat(store.state().accounts()).isEqualTo(saved.state().accounts());
        }
    }

    @Test
    void aRestoredHistoryReplacesThePresentOneAndAdmitsItsGap() throws IOException {
        ConfigKey key = new ConfigKey("", "G", "a");
        PersistentState saved = edited(key, 20).state();
        PersistentStore store = edited(new ConfigKey("", "G", "gone"), 2);
        store.apply(new ConfigCommand.DeleteConfig(
                new ConfigKey("", "G", "gone"), new WriteContext("", "", 9, 9, 30, 1 << 20)));

        restorer(new ShortLog(store, Long.MAX_VALUE), store, 1 << 30).run(check(bytes(saved)), false, true);

        assertThat(store.state().history().size()).isEqualTo(20);
        assertThat(store.state().history().versions(key))
                .isEqualTo(saved.history().versions(key));
        assertThat(Rewind.plan(saved, "", 5, 99, HistoryRules.LEVEL_5).isComplete())
                .isTrue();
        assertThat(Rewind.plan(store.state(), "", 5, 99, HistoryRules.LEVEL_5).isComplete())
                .isFalse();
        assertThat(Rewind.plan(store.state(), "", 5, 99, HistoryRules.LEVEL_5).steps())
                .isEqualTo(Rewind.plan(saved, "", 5, 99, HistoryRules.LEVEL_5).steps());
    }

    @Test
    void aHistoryAboveTheBoundIsRestoredWithItsNewestVersions() throws IOException {
        ConfigKey key = new ConfigKey("", "G", "a");
        PersistentState saved = edited(key, 20).state();
        PersistentStore store = new PersistentStore();

        restorer(new ShortLog(store, Long.MAX_VALUE), store, saved.history().bytes() / 2)
                .run(check(bytes(saved)), false, false);

        List<ConfigVersion> kept = store.state().history().versions(key);
        assertThat(kept)
                .hasSizeBetween(9, 11)
                .isEqualTo(saved.history().versions(key).subList(0, kept.size()));
    }

    @Test
    void aRestoredHistoryEvictsAsTheOneThatWasSaved() throws IOException {
        PersistentStore saved = new PersistentStore();
        IntStream.range(0, 300).mapToObj(BackupFileTest::churn).forEach(saved::apply);
        PersistentStore restored = new PersistentStore();
        restore(check(bytes(saved.state())), restored, Long.MAX_VALUE);
        assertThat(saved.state().history().size()).isBetween(20, 150);

        for (int step = 300; step < 600; step++) {
            saved.apply(churn(step));
            restored.apply(churn(step));

            assertThat(restored.state().history().all())
                    .as("step %s", step)
                    .containsExactlyElementsOf(saved.state().history().all().toList());
        }
    }

    /** People edit entries, Dubbo rewrites its definitions, and previews come and go, in a history of 64 KB. */
    private static PersistentCommand churn(int step) {
        WriteContext context = new WriteContext("ann", "", step + 1, step + 1, 30, 64 << 10, HistoryRules.CURRENT);
        ConfigKey key = switch (step % 4) {
            case 0 -> new ConfigKey("", "G", "edited-" + step % 5);
            case 1 -> new ConfigKey("", "dubbo", "com.example.Stock" + step % 7 + ":::provider:shop");
            default -> new ConfigKey("preview-" + step / 12, "G", "app-" + step / 4);
        };
        ConfigEdit edit =
                new ConfigEdit("x".repeat(200 + step % 9 * 150), "md5-" + step, null, "", null, "", null, null);
        return step % 4 == 3
                ? new ConfigCommand.DeleteConfig(key, context)
                : new ConfigCommand.PublishConfig(key, edit, Precondition.ANY, context);
    }

    @Test
    void aDescriptionOrTagThatTheBackupLacksIsNotOverwritten() throws IOException {
        ConfigKey key = new ConfigKey("", "G", "a");
        for (ConfigEdit later : List.of(
                new ConfigEdit("text 1", "md5-1", null, "", null, "", "newer", null),
                new ConfigEdit("text 1", "md5-1", null, "", null, "", null, List.of("tag", "newer")))) {
            PersistentStore store = edited(key, 1);
            BackupFile file = check(bytes(store.state()));
            store.apply(new ConfigCommand.PublishConfig(
                    key, later, Precondition.ANY, new WriteContext("", "", 9, 9, 30, 1 << 20)));
            PersistentState before = store.state();

            assertThatThrownBy(() -> restore(file, store, Long.MAX_VALUE))
                    .hasMessageContaining("not all of them from this backup");
            assertThat(store.state()).isSameAs(before);
        }
    }

    private static PersistentStore edited(ConfigKey key, int times) {
        PersistentStore store = new PersistentStore();
        for (int i = 1; i <= times; i++) {
            ConfigEdit edit = new ConfigEdit("text " + i, "md5-" + i, null, "", null, "", "about", List.of("tag"));
            store.apply(new ConfigCommand.PublishConfig(
                    key, edit, Precondition.ANY, new WriteContext("ann", "127.0.0.1", i, i, 30, 1 << 20)));
        }
        return store;
    }

    /** Chinese takes three bytes in a file and two in memory; Latin-1 two and one. */
    @ParameterizedTest
    @CsvSource({"x, 40", "配, 25", "ü, 25", "ü, 75"})
    @Tag("slow")
    void aFullStateWithAFullHistoryIsWithinTheLimitOfItsOwnServer(String character, int percent) throws IOException {
        long heap = 4 << 20;
        RestoreLimit limit = RestoreLimit.of(heap, heap * percent / 100);

        BackupFile file = filled(character.repeat(20_000), heap, percent);

        assertThat(Files.size(file.path())).isBetween(heap / 4, limit.fileBytes());
        assertThat(limit.admits(Files.size(file.path()), file.counts())).isTrue();
        assertThat(limit.stateBytes()).isLessThan(heap);
    }

    /** One Chinese character doubles a text in memory, but not in the file. */
    @ParameterizedTest
    @CsvSource({"x, 20, true", "x, 45, false", "配, 45, true"})
    void aStateBeyondTheServersLimitMustBeSmallInTheFile(String first, int percent, boolean admitted)
            throws IOException {
        long heap = 4 << 20;

        BackupFile file = filled(first + "x".repeat(20_000), heap, percent);

        assertThat(RestoreLimit.of(heap, heap / 10).admits(Files.size(file.path()), file.counts()))
                .isEqualTo(admitted);
    }

    private BackupFile filled(String text, long heap, int percent) throws IOException {
        PersistentStore store = new PersistentStore();
        for (int i = 0; store.bytes() < heap * percent / 100; i++) {
            ConfigEdit edit = new ConfigEdit(text, "md5", null, "", null, "", null, null);
            store.apply(new ConfigCommand.PublishConfig(
                    new ConfigKey("", "G", "e" + i),
                    edit,
                    Precondition.ANY,
                    new WriteContext("", "", i, i, 30, heap / 8)));
        }
        return saved(store.state());
    }

    @Test
    void aRestoreKeepsFewLargeGrayReleasesInFlight() throws IOException {
        PersistentStore source = new PersistentStore();
        ConfigEntry large = new ConfigEntry("x".repeat(1 << 20), "md5", "text", "", "", 1, 1, 1);
        for (int i = 0; i < 5; i++) {
            source.apply(new ConfigCommand.RestoreGray(
                    new ConfigKey("", "G", "a"),
                    new GrayRelease(new GrayRule("r" + i, GrayRule.Kind.PERCENT, "5"), large)));
        }
        PersistentStore store = new PersistentStore();
        List<Integer> inFlight = new ArrayList<>();
        AtomicInteger pending = new AtomicInteger();
        PersistentLog log = new ShortLog(store, Long.MAX_VALUE) {
            @Override
            public CompletionStage<CommandResult> propose(PersistentCommand command) {
                CompletionStage<CommandResult> result = super.propose(command);
                inFlight.add(pending.incrementAndGet());
                return new CompletableFuture<>() {
                    @Override
                    public CompletableFuture<CommandResult> toCompletableFuture() {
                        pending.decrementAndGet();
                        return result.toCompletableFuture();
                    }
                };
            }
        };

        restorer(log, store, 1 << 30).run(saved(source.state()), false, false);

        assertThat(store.state().portable()).isEqualTo(source.state());
        assertThat(inFlight).containsOnly(1, 2);
    }

    @Test
    void predictedLengthEqualsTheFileLength() throws IOException {
        PersistentState state = applied(2, 500).state();

        assertThat(BackupFile.length(ORIGIN, BackupFile.stateBytes(state))).isEqualTo(bytes(state).length);
        assertThat(BackupFile.length(ORIGIN, BackupFile.stateBytes(PersistentState.EMPTY)))
                .isEqualTo(bytes(PersistentState.EMPTY).length);
    }

    @Test
    void emptyStateCanBeBackedUp() throws IOException {
        assertThat(check(bytes(PersistentState.EMPTY)).counts())
                .isEqualTo(new BackupCounts(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void everyLossOfTheEndIsFound() throws IOException {
        byte[] whole = bytes(applied(3, 20).state());
        for (int length = 0; length < whole.length; length++) {
            assertRefused(Arrays.copyOf(whole, length), length + " of " + whole.length);
        }
        assertRefused(Arrays.copyOf(whole, whole.length + 1), "one byte more");
    }

    @Test
    void everyFlippedBitIsFound() throws IOException {
        byte[] whole = bytes(applied(3, 20).state());
        for (int at = 0; at < whole.length; at++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= (byte) (1 << (at % 8));
            assertRefused(damaged, "byte " + at);
        }
    }

    @Test
    void aRefusalNamesTheFileAndTheRule() throws IOException {
        byte[] whole = bytes(applied(3, 20).state());
        byte[] newer = whole.clone();
        newer[11] = BackupFile.VERSION + 1;
        byte[] damaged = whole.clone();
        damaged[whole.length / 2] ^= 1;

        assertThatThrownBy(() -> check("hello, world".getBytes(StandardCharsets.UTF_8)))
                .hasMessage("f: not a backup (expected: a file that backup has written)");
        assertThatThrownBy(() -> check(newer))
                .hasMessage("f: version 2 (expected: 1..1; a newer server has written it)");
        assertThatThrownBy(() -> check(Arrays.copyOf(whole, whole.length - 1)))
                .hasMessage("f: length " + (whole.length - 1) + " (expected: " + whole.length + "; it is cut off)");
        assertThatThrownBy(() -> check(damaged)).hasMessage("f: damaged (expected: content that fits its checksum)");
    }

    @Test
    void anUnfinishedRestoreIsRepeatedWithTheSameFile() throws IOException {
        PersistentState state = applied(4, 1_000).state().portable();
        BackupFile file = check(bytes(state));
        PersistentStore store = new PersistentStore();

        assertThatThrownBy(() -> restore(file, store, 20))
                .isInstanceOf(RegistryException.class)
                .hasMessage("restore unfinished, 20 of " + file.counts().changes()
                        + " changes made: gone (repeat it with the same file)");
        assertThat(store.state().portable()).isNotEqualTo(state);
        restore(file, store, Long.MAX_VALUE);

        assertThat(store.state().portable()).isEqualTo(state);
    }

    @Test
    void restoreOverForeignDataFailsAndChangesNothing() throws IOException {
        BackupFile file = check(bytes(applied(5, 300).state()));
        PersistentStore store = new PersistentStore();
        store.apply(new AdminCommand.PutNamespace(new Namespace("not in it", "n", "")));
        PersistentState before = store.state();

        assertThatThrownBy(() -> restore(file, store, Long.MAX_VALUE))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.ILLEGAL_STATE))
                .hasMessageStartingWith(
                        "persistent state: 0 services, 1 namespaces, 0 switches, 0 configuration entries, not all of them from")
                .hasMessageEndingWith("In the way: namespace not in it");

        assertThat(store.state()).isSameAs(before);
    }

    @Test
    void anInterruptedRestoreLeavesThePasswordOfTheAdministrator() throws IOException {
        BackupFile file = saved(accounts("old").state());
        for (int taken = 0; taken < file.counts().changes(); taken++) {
            PersistentStore store = founded("new");
            int committed = taken;

            assertThatThrownBy(() -> restore(file, store, committed)).hasMessageContaining("repeat it");
            assertThat(store.state().accounts().passwordHash("nacos")).isEqualTo("new");

            restore(file, store, Long.MAX_VALUE);
            assertThat(store.state().portable())
                    .isEqualTo(accounts("old").state().portable());
        }
    }

    @Test
    void aNewClusterLacksDataUntilTheLastCommandOfItsRestore() throws IOException {
        BackupFile file = saved(accounts("old").state());
        for (int taken = 0; taken <= file.counts().changes(); taken++) {
            PersistentStore store = founded("new");
            int committed = taken;

            assertThatThrownBy(() -> restorer(new ShortLog(store, committed + 1L), store, 1 << 30)
                            .run(file, true, false))
                    .hasMessageContaining("repeat it");
            assertThat(RestoreMark.lacksData(store.state())).isTrue();

            restore(file, store, Long.MAX_VALUE);
            assertThat(RestoreMark.lacksData(store.state())).isFalse();
        }
    }

    @Test
    void aConfirmedRestoreIsRepeatedWithoutAQuestionAndItsClusterNeverLacksData() throws IOException {
        BackupFile file = saved(accounts("old").state());
        PersistentStore store = accounts("changed");

        assertThatThrownBy(
                        () -> restorer(new ShortLog(store, 2), store, 1 << 30).run(file, false, true))
                .hasMessageContaining("repeat it");
        assertThat(RestoreMark.lacksData(store.state())).isFalse();
        restore(file, store, Long.MAX_VALUE);

        assertThat(store.state().accounts().passwordHash("nacos")).isEqualTo("old");
    }

    @Test
    void aFinishedRestoreIsRepeatedWithoutAQuestionOnlyUntilSomethingChanges() throws IOException {
        BackupFile file = saved(accounts("old").state());
        PersistentStore store = founded("new");
        restore(file, store, Long.MAX_VALUE);

        restore(file, store, Long.MAX_VALUE);
        store.apply(new AccountCommand.DeleteUser("zoe"));

        assertThatThrownBy(() -> restore(file, store, Long.MAX_VALUE))
                .hasMessageStartingWith(IN_USE + "bring back user zoe");
    }

    @Test
    void anUnfinishedRestoreIntoAClusterThatServesIsAskedAboutAgainAfterAnHour() throws IOException {
        BackupFile file = saved(accounts("old").state());
        PersistentStore store = founded("new");
        assertThatThrownBy(() -> restore(file, store, 1)).hasMessageContaining("repeat it");

        assertThatThrownBy(() -> new Restore(
                                new ShortLog(store, 0), store, 1 << 30, LOGIN_LIFE, "member"::equals, () -> 3_600_001)
                        .run(file, false, false))
                .hasMessageStartingWith(IN_USE);
    }

    @Test
    void theQuestionNamesAReturningRoleAndTheEndOfTheFirstAdministrator() throws IOException {
        PersistentStore source = accounts("old");
        source.apply(new AccountCommand.BindRole("ROLE_ADMIN", "zoe"));
        source.apply(new AccountCommand.DeleteUser("nacos"));

        assertThatThrownBy(() -> restore(saved(source.state()), accounts("again"), Long.MAX_VALUE))
                .hasMessage(IN_USE + "bring back role ROLE_ADMIN of zoe; delete the user nacos");
    }

    @Test
    void anEmptyBackupEndsAWaitOnlyAfterAConfirmation() throws IOException {
        BackupFile empty = saved(founded("old").state());
        PersistentStore store = founded("new");
        Restore restore = restorer(new ShortLog(store, Long.MAX_VALUE), store, 1 << 30);

        assertThatThrownBy(() -> restore.run(empty, true, false)).hasMessageContaining("The backup is empty");
        assertThat(RestoreMark.lacksData(store.state())).isTrue();
        restore.run(empty, true, true);

        assertThat(RestoreMark.lacksData(store.state())).isFalse();
    }

    /** Such a cluster may have thousands of ephemeral instances. */
    @Test
    void aClusterWithoutDataIsAskedBeforeItsOwnBackupRevivesSomething() throws IOException {
        PersistentStore source = founded("same");
        source.apply(new TrafficCommand.PutDrain(new Drain("d", List.of(new Drain.Address("a", 1)), 2)));
        BackupFile ofFormerMember = saved(source.state());

        assertThatThrownBy(() -> restore(ofFormerMember, founded("same"), Long.MAX_VALUE))
                .hasMessage(IN_USE + "bring back drain d");
        PersistentStore store = founded("changed");
        assertThatThrownBy(() -> new Restore(new ShortLog(store, 0), store, 1 << 30, LOGIN_LIFE, "n"::equals, () -> 1)
                        .run(ofFormerMember, false, false))
                .hasMessage(IN_USE + "bring back the former password of nacos; bring back drain d");
    }

    @Test
    void aRestoreWhoseOutcomeDiffersFromTheFileFails() throws IOException {
        BackupFile file = saved(accounts("old").state());
        PersistentStore store = founded("new");
        PersistentLog losing = new ShortLog(store, Long.MAX_VALUE) {
            @Override
            public CompletionStage<CommandResult> propose(PersistentCommand command) {
                return command instanceof AccountCommand.Grant
                        ? CompletableFuture.completedFuture(CommandResult.DONE)
                        : super.propose(command);
            }
        };

        assertThatThrownBy(() -> restorer(losing, store, 1 << 30).run(file, false, false))
                .hasMessageContaining("1 items differ from the file, such as permission of role reader");
    }

    @Test
    void theFeatureLevelIsNeitherSavedNorAnObstacle() throws IOException {
        PersistentStore source = accounts("old");
        source.apply(FeatureLevel.commit(2));
        PersistentStore store = founded("new");
        store.apply(FeatureLevel.commit(1));

        BackupFile file = saved(source.state());
        restore(file, store, Long.MAX_VALUE);

        assertThat(file.counts().switches()).isZero();
        assertThat(FeatureLevel.of(store.state())).isEqualTo(1);
    }

    @Test
    void theClusterIdIsNeitherSavedNorAnObstacle() throws IOException {
        PersistentStore source = accounts("old");
        source.apply(new AdminCommand.SetSwitch(ClusterSwitches.CLUSTER_ID, "first-cluster"));
        PersistentStore store = founded("new");
        store.apply(new AdminCommand.SetSwitch(ClusterSwitches.CLUSTER_ID, "second-cluster"));

        restore(saved(source.state()), store, Long.MAX_VALUE);

        assertThat(bytes(source.state())).isEqualTo(bytes(accounts("old").state()));
        assertThat(store.state().switches().minus(ClusterSwitches.LAST_RESTORE))
                .containsExactly(Map.entry(ClusterSwitches.CLUSTER_ID, "second-cluster"));
    }

    /** A member that does not know the switch takes it for data. */
    @Test
    void aClusterIdInTheBackupOfAnOlderMemberIsSkipped() throws IOException {
        PersistentStore source = new PersistentStore();
        source.apply(new AdminCommand.SetSwitch(ClusterSwitches.CLUSTER_ID, "first-cluster"));
        source.apply(new AdminCommand.SetSwitch("pushEnabled", "false"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        byte[] empty = bytes(PersistentState.EMPTY);
        out.write(empty, 0, (int) check(empty).stateOffset() - Long.BYTES);
        new DataOutputStream(out).writeLong(StateCodec.size(source.state()));
        StateCodec.write(source.state(), out);
        out.write(Hashing.sha256().hashBytes(out.toByteArray()).asBytes());
        BackupFile file = check(out.toByteArray());
        PersistentStore store = new PersistentStore();
        store.apply(new AdminCommand.SetSwitch(ClusterSwitches.CLUSTER_ID, "second-cluster"));

        restore(file, store, Long.MAX_VALUE);

        assertThat(file.counts().switches()).isEqualTo(1);
        assertThat(store.state().switches().minus(ClusterSwitches.LAST_RESTORE))
                .isEqualTo(Map.of(ClusterSwitches.CLUSTER_ID, "second-cluster", "pushEnabled", "false"));
    }

    private BackupFile saved(PersistentState state) throws IOException {
        Path file = directory.resolve("saved");
        try (OutputStream out = Files.newOutputStream(file)) {
            BackupFile.write(new BackupSource(1, "c", "n"), state, BackupFile.stateBytes(state), out);
        }
        return BackupFile.check(file, "saved");
    }

    private static PersistentStore founded(String hash) {
        PersistentStore store = new PersistentStore();
        store.apply(new AccountCommand.FoundAccess("nacos", hash, new SigningKey("k", "b25l", 1, 0)));
        return store;
    }

    private static PersistentStore accounts(String administratorHash) {
        PersistentStore store = founded(administratorHash);
        store.apply(new AccountCommand.PutUser("zoe", "hash", ""));
        store.apply(new AccountCommand.BindRole("reader", "zoe"));
        store.apply(new AccountCommand.Grant(new Permission("reader", "dev:*:*", "r")));
        return store;
    }

    private void assertRefused(byte[] bytes, String what) {
        assertThatThrownBy(() -> check(bytes)).as(what).isInstanceOf(UnusableBackupException.class);
    }

    private BackupFile check(byte[] bytes) throws IOException {
        return BackupFile.check(Files.write(directory.resolve("f"), bytes), "f");
    }

    private static byte[] bytes(PersistentState state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BackupFile.write(ORIGIN, state, BackupFile.stateBytes(state), bytes);
        return bytes.toByteArray();
    }

    private static PersistentStore applied(long seed, int commands) {
        RandomCommands random = new RandomCommands(seed);
        PersistentStore store = new PersistentStore();
        for (int i = 0; i < commands; i++) {
            PersistentCommand command = random.next();
            // A restore does not bring these keys back as they were; see RestoredLoginsTest.
            if (!(command instanceof AccountCommand.AcceptKey)) {
                store.apply(command);
            }
        }
        store.apply(new TrafficCommand.PutDrain(new Drain("d", List.of(new Drain.Address("a", 1)), 2)));
        store.apply(new AdminCommand.SetImportMarks(List.of(new ImportMark("user alice", "a:1", "f"))));
        // A random role hardly ever has both users and permissions.
        store.apply(new AccountCommand.PutUser("alice", "hash", null));
        store.apply(new AccountCommand.BindRole("reader", "alice"));
        store.apply(new AccountCommand.Grant(new Permission("reader", "dev:*:*", "r")));
        return store;
    }

    private static void restore(BackupFile file, PersistentStore store, long taken) throws IOException {
        // The first command only marks the restore as begun.
        restorer(new ShortLog(store, Math.min(taken, Long.MAX_VALUE - 1) + 1), store, 1 << 30)
                .run(file, false, false);
    }

    private static Restore restorer(PersistentLog log, PersistentStore store, long historyBytesMax) {
        return new Restore(log, store, historyBytesMax, LOGIN_LIFE, "member"::equals, () -> 1);
    }

    /** A log that loses its leader after a number of changes. It drops the keys for logins; see {@link RestoredLoginsTest}. */
    private static class ShortLog implements FakeLog {

        private final PersistentStore store;
        private long left;

        ShortLog(PersistentStore store, long taken) {
            this.store = store;
            this.left = taken;
        }

        @Override
        public CompletionStage<CommandResult> propose(PersistentCommand command) {
            if (command instanceof AccountCommand.AcceptKey || command instanceof LossCommand) {
                return CompletableFuture.completedFuture(CommandResult.DONE);
            }
            if (left-- <= 0) {
                return CompletableFuture.failedFuture(new RegistryException(ErrorCode.NO_LEADER, "gone"));
            }
            return CompletableFuture.completedFuture(store.apply(command).result());
        }
    }
}
