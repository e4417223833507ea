package io.registry.server.core.persistent;

import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.server.core.LateLog;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // every stage is complete when the call returns, or is not of interest
@Tag("storage")
class BoundedLogTest {

    private static final long BYTES_MAX = 100_000;
    private static final ConfigKey KEY = new ConfigKey("", "G", "a");
    private static final WriteContext CONTEXT = new WriteContext("", "", 1, 1, 30, BYTES_MAX, HistoryRules.LEVEL_5);

    private final PersistentStore store = new PersistentStore();
    private final LateLog log = new LateLog(store);
    private final BoundedLog bounded = new BoundedLog(log, store, BYTES_MAX, () -> false);

    @Test
    @Tag("slow")
    void predictedGrowthEqualsActualGrowth() {
        RandomCommands commands = new RandomCommands(7);
        PersistentStore measured = new PersistentStore();
        for (int i = 0; i < 3_000; i++) {
            PersistentCommand command = commands.next();
            long expected = store.bytes() + store.growth(command);
            store.apply(command);
            measured.restore(store.state());

            assertThat(store.bytes())
                    .as("%d: %s", i, command)
                    .isEqualTo(expected)
                    .isEqualTo(measured.bytes());
        }
        assertThat(store.bytes()).isPositive();
    }

    @Test
    void aFullStateTakesNothingThatMakesItLarger() {
        int described = 0;
        while (store.bytes() + 2_000 < BYTES_MAX) {
            bounded.propose(describe("s" + described++, 1_000));
        }

        assertThat(described).isBetween(50, 100);
        assertThatThrownBy(() -> bounded.propose(describe("one-more", 3_000)))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVER_LIMIT))
                .hasMessageMatching("bytes of persistent state: \\d+ and \\d+ more \\(expected: at most 100000, .*\\)");
        assertThat(store.state().services()).hasSize(described);
    }

    @Test
    void aFullStateKeepsATwentiethForOperatorsAndForEdits() {
        bounded.propose(publish("first", null));
        bounded.propose(new NamingCommand.PutInstance(service("db"), persistent(1, 0)));
        bounded.propose(describe("leak", 0));
        bounded.propose(describe("leak", (int) (BYTES_MAX - store.bytes())));
        assertThat(store.bytes()).isEqualTo(BYTES_MAX);
        ConfigEdit edit = new ConfigEdit("new", "new", null, "", null, "", null, null);

        assertThat(List.<PersistentCommand>of(
                        new ConfigCommand.PublishConfig(new ConfigKey("", "G", "b"), edit, Precondition.ANY, CONTEXT),
                        new NamingCommand.PutInstance(service("db"), persistent(2, 0)),
                        describe("other", 0),
                        new AdminCommand.CreateNamespace(new Namespace("dev", "", ""))))
                .allSatisfy(command ->
                        assertThatThrownBy(() -> bounded.propose(command)).hasMessageContaining("at most 100000"));
        assertThat(List.<PersistentCommand>of(
                        publish("x".repeat(1_000), null),
                        new NamingCommand.PutInstance(service("db"), persistent(1, 100)),
                        new TrafficCommand.PutDrain(new Drain("d", List.of(new Drain.Address("127.0.0.5", 80)), 0)),
                        new NamingCommand.PatchOverride(
                                service("orders"),
                                OverrideTarget.WHOLE_SERVICE,
                                new InstancePatch(null, false, null),
                                1),
                        new AccountCommand.PutUser("alice", "hash", "")))
                .allSatisfy(command -> assertThat(bounded.propose(command)).isCompletedWithValue(CommandResult.DONE));
        assertThatThrownBy(() -> bounded.propose(publish("x".repeat(5_000), null)))
                .isInstanceOf(RegistryException.class);
    }

    @Test
    void editsThatGrowLeaveRoomForDrainsOverridesAndAccounts() {
        List<IntFunction<PersistentCommand>> edits = List.of(
                length -> publish("x".repeat(length), null),
                length -> new NamingCommand.PutInstance(service("db"), persistent(1, length)),
                length -> new NamingCommand.UpdateService(
                        service("orders"),
                        new ServiceMetadata(true, 0, Map.of("k", "x".repeat(length)), Selector.NONE)));
        for (IntFunction<PersistentCommand> edit : edits) {
            PersistentStore full = new PersistentStore();
            BoundedLog limited = new BoundedLog(new LateLog(full), full, BYTES_MAX, () -> false);
            limited.propose(describe("orders", 0));
            limited.propose(edit.apply(1));

            assertThatThrownBy(() -> {
                        for (int length = 45_000; ; length += 25) {
                            limited.propose(edit.apply(length));
                        }
                    })
                    .hasMessageContaining("at most 102500, a share of the heap with the reserve for edits");

            assertThat(full.bytes()).isBetween(102_400L, 102_500L);
            assertThat(List.<PersistentCommand>of(
                            new TrafficCommand.PutDrain(new Drain("d", List.of(new Drain.Address("127.0.0.5", 80)), 0)),
                            new NamingCommand.PatchOverride(
                                    service("orders"),
                                    OverrideTarget.WHOLE_SERVICE,
                                    new InstancePatch(null, false, null),
                                    1),
                            new AccountCommand.PutUser("alice", "hash", "")))
                    .allSatisfy(
                            command -> assertThat(limited.propose(command)).isCompletedWithValue(CommandResult.DONE));
        }
    }

    @Test
    void metadataOfOverridesAreEditsButAnInstanceThatFailsItsCheckIsMarked() {
        bounded.propose(new NamingCommand.PutInstance(service("db"), persistent(1, 0)));
        log.propose(describe("leak", 0));
        log.propose(describe("leak", (int) (102_500 - store.bytes())));

        assertThatThrownBy(() -> bounded.propose(new NamingCommand.PatchOverride(
                        service("db"),
                        OverrideTarget.WHOLE_SERVICE,
                        new InstancePatch(null, null, Map.of("log", "x")),
                        1)))
                .hasMessageContaining("at most 102500");
        assertThat(bounded.propose(new NamingCommand.SetHealth(service("db"), "127.0.0.5", 1, false)))
                .isCompletedWithValue(CommandResult.DONE);
    }

    private static Instance persistent(int port, int length) {
        return new Instance("", "127.0.0.5", port, 1, true, true, false, "DEFAULT", Map.of("k", "x".repeat(length)));
    }

    @Test
    void aStateAboveTheBoundIsKeptAndMayBecomeSmaller() {
        for (int i = 0; i < 200; i++) {
            log.propose(describe("s" + i, 1_000));
        }
        assertThat(store.bytes()).isGreaterThan(2 * BYTES_MAX);

        bounded.propose(describe("s0", 1_000));
        bounded.propose(describe("s1", 10));
        bounded.propose(new NamingCommand.RemoveService(service("s2")));
        bounded.propose(new AccountCommand.RotateKeys(new SigningKey("k", "secret", 1, 0), 1));
        bounded.propose(new AdminCommand.SetSwitch("pushEnabled", "false"));

        assertThat(store.state().accounts().keys()).containsOnlyKeys("k");
        assertThat(store.state().switches()).containsOnlyKeys("pushEnabled");
        assertThat(store.state().services()).hasSize(199);
        assertThatThrownBy(() -> bounded.propose(describe("s1", 11))).isInstanceOf(RegistryException.class);
    }

    @Test
    void changesInFlightCount() {
        log.become(LateLog.Manner.WAITING);
        bounded.propose(describe("one", 60_000));

        assertThatThrownBy(() -> bounded.propose(describe("two", 60_000)))
                .hasMessageMatching("bytes of persistent state: 60\\d{3} and 60\\d{3} more .*");
        log.commit(0);
        bounded.propose(new NamingCommand.RemoveService(service("one")));
        log.commit(0);
        bounded.propose(describe("two", 60_000));
        log.commit(0);

        assertThat(store.state().services()).containsOnlyKeys(service("two"));
    }

    @Test
    void aCommandWithoutEffectStaysOutOfTheLog() {
        log.propose(publish("same", null));
        PersistentState before = store.state();
        log.become(LateLog.Manner.WAITING);

        Map.of(
                        publish("same", null),
                        CommandResult.DONE,
                        publish("other", "stale"),
                        CommandResult.CONFLICT,
                        new ConfigCommand.RollBackConfig(KEY, 1, Precondition.ANY, CONTEXT),
                        CommandResult.DONE,
                        new ConfigCommand.RollBackConfig(KEY, 7, Precondition.ANY, CONTEXT),
                        CommandResult.ABSENT,
                        new ConfigCommand.DeleteConfig(new ConfigKey("", "G", "none"), CONTEXT),
                        CommandResult.ABSENT,
                        new TrafficCommand.RemoveDrain("none"),
                        CommandResult.ABSENT)
                .forEach((command, result) -> {
                    var answer = bounded.propose(command);
                    assertThat(log.waiting()).singleElement().isInstanceOf(NamingCommand.DropOverrides.class);
                    log.commit(0);
                    assertThat(answer).as("%s", command).isCompletedWithValue(result);
                });

        assertThat(log.waiting()).isEmpty();
        assertThat(store.state()).isSameAs(before);
    }

    @Test
    void publishingThePresentTextUndoesAWriteWhoseOutcomeWasUnknown() {
        log.propose(publish("good", null));
        log.become(LateLog.Manner.REFUSED);
        bounded.propose(publish("bad", null));
        log.become(LateLog.Manner.WAITING);

        var answer = bounded.propose(publish("good", null));
        while (!log.waiting().isEmpty()) {
            log.commit(0);
        }

        assertThat(answer).isCompletedWithValue(CommandResult.DONE);
        assertThat(store.state().configuration().values())
                .extracting(ConfigEntry::text)
                .containsExactly("good");
    }

    private static PersistentCommand publish(String text, @Nullable String replaces) {
        return new ConfigCommand.PublishConfig(
                KEY,
                new ConfigEdit(text, text, null, "", null, "", null, null),
                Precondition.ofCasMd5(replaces),
                CONTEXT);
    }

    private static PersistentCommand describe(String name, int length) {
        Map<String, String> metadata = Map.of("k", "x".repeat(length));
        return new NamingCommand.PutService(service(name), new ServiceMetadata(true, 0, metadata, Selector.NONE));
    }
}
