package io.registry.server.core.persistent;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.Golden;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.account.VerifyingKey;
import io.registry.server.core.model.config.ConfigBytes;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Losses;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.model.naming.CheckRule;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Entry.CommandCase;
import io.registry.server.schema.PersistentProto.Record.ContentCase;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Pins Raft log entries and snapshots. Fields of one type have different values, so that a swap is detected. */
class PersistentFormatTest {
    private static final ServiceKey SERVICE = new ServiceKey("dev", "shop", "orders");
    private static final InstanceKey INSTANCE = new InstanceKey("127.0.1.1", 8080, "east");
    private static final OverrideTarget ADDRESS = OverrideTarget.address("127.0.1.2", 81);
    private static final Map<String, String> PAIRS = new TreeMap<>(Map.of("a", "", "zone", "日本")).descendingMap();
    private static final Permission PERMISSION = new Permission("reader", "dev:*:*", "r");
    private static final ConfigKey CONFIG = new ConfigKey("dev", "shop", "app.yaml");

    private static final WriteContext CONTEXT = new WriteContext("alice", "127.0.1.3", 23, -24, 25, 26_000);

    static final List<PersistentCommand> TOMBSTONE = List.of(
            FeatureLevel.commit(FeatureLevel.VERSION_2_0),
            new ConfigCommand.DeleteConfig(new ConfigKey("dev", "shop", "gone.yaml"), CONTEXT));
    private static final PersistentCommand PUBLISH = new ConfigCommand.PublishConfig(
            CONFIG,
            new ConfigEdit("a: c", "md5-2", "yaml", "key", "app", "caller", "größer", List.of("x", "y")),
            new Precondition.Md5OrAbsent("md5"),
            CONTEXT);

    private static final PersistentCommand MARK =
            new AdminCommand.SetImportMarks(List.of(new ImportMark("user a", "b:1", "c")));

    /** These build the state of the pinned snapshot. */
    private static final List<PersistentCommand> WRITES = List.of(
            new NamingCommand.PutInstance(
                    SERVICE,
                    new Instance("id", "127.0.1.1", 8080, 2.5, false, true, false, "east", PAIRS, "shop@@orders")),
            new NamingCommand.SetHealth(SERVICE, "127.0.1.1", 8080, true),
            new NamingCommand.PutService(
                    SERVICE, new ServiceMetadata(true, 0.3f, PAIRS, new Selector("label", "a = b"))),
            new NamingCommand.PutCluster(
                    SERVICE,
                    true,
                    "east",
                    new ClusterConfig(82, true, new HealthCheck(HealthCheck.Type.HTTP, "/up", "a:b", 204), PAIRS)),
            new NamingCommand.PutOverride(SERVICE, ADDRESS, new InstanceOverride(0.0, false, PAIRS, 11, 12)),
            new NamingCommand.PatchOverride(
                    SERVICE, OverrideTarget.WHOLE_SERVICE, new InstancePatch(3.0, true, Map.of()), 13),
            new NamingCommand.MergeMetadata(SERVICE, List.of(INSTANCE), PAIRS, true, 14),
            new AdminCommand.PutNamespace(new Namespace("dev", "Development", "größer")),
            new AdminCommand.SetSwitch("pushEnabled", "false"),
            new AccountCommand.FoundAccess("nacos", "hash-1", new SigningKey("k1", "b25l", 15, 99)),
            new AccountCommand.PutUser("alice", "hash-2", ""),
            new AccountCommand.BindRole("reader", "alice"),
            new AccountCommand.Grant(PERMISSION),
            new AccountCommand.RotateKeys(new SigningKey("k2", "dHdv", 16, 0), 17),
            new ConfigCommand.PutConfig(
                    CONFIG,
                    new ConfigEntry("a: b", "md5", "yaml", "key", "app", 18, 19, -20),
                    new Precondition.Md5OrAbsent("old-md5")));

    /** The sample of a new command belongs here, where it does not change the pinned snapshot. */
    private static final List<PersistentCommand> OTHERS = List.of(
            new NamingCommand.RemoveInstance(SERVICE, "127.0.1.1", 8080),
            new NamingCommand.RemoveService(SERVICE),
            new NamingCommand.DropOverrides(SERVICE, List.of(ADDRESS, OverrideTarget.incarnation(INSTANCE))),
            new NamingCommand.EndOverrides(SERVICE, List.of(new NamingCommand.Ended(ADDRESS, 11))),
            new AdminCommand.RemoveNamespace("dev"),
            new AccountCommand.RemoveUser("alice"),
            new AccountCommand.UnbindRole("reader", "alice"),
            new AccountCommand.Revoke(PERMISSION),
            new ConfigCommand.RemoveConfig(CONFIG),
            PUBLISH,
            MARK,
            new AdminCommand.ClearImportMarks(),
            new ConfigCommand.DeleteConfig(CONFIG, CONTEXT),
            new ConfigCommand.DescribeConfig(CONFIG, "", List.of(), CONTEXT),
            new ConfigCommand.RollBackConfig(CONFIG, 27, Precondition.ABSENT, CONTEXT),
            new ConfigCommand.RewindNamespace("dev", 28, "token", CONTEXT),
            new ConfigCommand.TrimHistory(29, 30, HistoryRules.LEVEL_3),
            new ConfigCommand.RestoreVersion(new ConfigVersion(
                    31,
                    CONFIG,
                    ConfigVersion.Change.DELETED,
                    new ConfigEntry("a: b", "md5", "yaml", "key", "app", 32, 33, 34, "größer", List.of("x", "y"), 35),
                    "alice",
                    "127.0.1.3",
                    36,
                    "")),
            new ConfigCommand.PurgeHistory(CONFIG, 37),
            new TrafficCommand.PutDrain(new Drain(
                    "d", List.of(new Drain.Address("a", 80), new Drain.Address("b", Drain.Address.ALL_PORTS)), 21)),
            new TrafficCommand.RemoveDrain("d"),
            new TrafficCommand.ExpireDrains(22),
            new AdminCommand.CreateNamespace(new Namespace("a", "b", "c")),
            new AdminCommand.UpdateNamespace(new Namespace("a", "b", "c")),
            new NamingCommand.CreateService(SERVICE, ServiceMetadata.plain(true)),
            new NamingCommand.UpdateService(SERVICE, ServiceMetadata.plain(true)));

    private static final List<PersistentCommand> ACCOUNTS = List.of(
            new AccountCommand.PutExternalUser("ldap/a", "!b", new Account.External("ldap", "c", List.of("d"))),
            new AccountCommand.DefineRole("e"),
            new AccountCommand.CreateToken(new ApiToken("f", "ldap/a", "g", "h", true, 1, 2, 3, "")),
            new AccountCommand.RecordTokenUse(List.of(new ApiToken.Use("f", 4))),
            new AccountCommand.RevokeToken("i"),
            new AccountCommand.DeleteRole("j"),
            new AccountCommand.DeleteUser("k"),
            new AccountCommand.DemoteUser("l"));

    private static final GrayRule CANARY = new GrayRule("canary", GrayRule.Kind.LABELS, "a=b,c");
    private static final List<PersistentCommand> GRAY = List.of(
            new ConfigCommand.RestoreGray(
                    CONFIG,
                    new GrayRelease(
                            new GrayRule("beta", GrayRule.Kind.ADDRESSES, "127.0.1.0/24"),
                            new ConfigEntry("d", "e", "yaml", "f", "g", 1, 2, 3))),
            new ConfigCommand.PublishGray(
                    CONFIG,
                    "canary",
                    CANARY,
                    new ConfigEdit("h", "i", null, "j", null, "", null, null),
                    new Precondition.Md5OrAbsent("k"),
                    CONTEXT),
            new ConfigCommand.PromoteGray(CONFIG, "canary", "i", Precondition.ABSENT, CONTEXT),
            new ConfigCommand.StopGray(CONFIG, "other", new Precondition.Md5OrAbsent("l"), CONTEXT));

    private static final List<PersistentCommand> TRAFFIC = List.of(
            new TrafficCommand.PutZone(new Zone("east", List.of("127.0.1.0/24", "fd00::/8"))),
            new TrafficCommand.PutTrafficRule(Traffic.defaultOf("dev"), new TrafficRule(true, 3, 40, 50)),
            new TrafficCommand.RemoveZone("west"),
            new TrafficCommand.RemoveTrafficRule(SERVICE));

    private static final List<PersistentCommand> CHECKS = List.of(
            new CheckCommand.PutCheckRule(Traffic.defaultOf("dev"), CheckRule.http("/ready", 8081)),
            new CheckCommand.RemoveCheckRule(SERVICE));

    private static final List<PersistentCommand> LOSSES = List.of(
            new LossCommand.AcceptLosses(),
            new LossCommand.BeginRecovery(38),
            new LossCommand.MarkLost(Map.of(new ConfigKey("dev", "shop", "lost.yaml"), new Losses.Mark(39, "md5"))),
            new LossCommand.EndRecovery(40));

    private static final PersistentCommand REVOKE_JWTS = new AccountCommand.RevokeJwts("m", 5);
    private static final PersistentCommand ACCEPT_KEY = new AccountCommand.AcceptKey(new VerifyingKey("n", "o", 6, 7));

    private static final PersistentCommand CHANGE_SET = new ConfigCommand.ChangeConfigs(
            List.of(
                    new ConfigStep(CONFIG, -1L, new ConfigEdit("a", "b", null, "c", null, "", null, null), 2, 0),
                    new ConfigStep(new ConfigKey("dev", "shop", "d"), null, null, 3, 4)),
            CONTEXT);

    static Stream<PersistentCommand> samples() {
        return Stream.of(
                        WRITES,
                        OTHERS,
                        ACCOUNTS,
                        GRAY,
                        TRAFFIC,
                        CHECKS,
                        LOSSES,
                        List.of(REVOKE_JWTS, ACCEPT_KEY, CHANGE_SET))
                .flatMap(List::stream);
    }

    @Test
    void everyCommandHasASample() {
        assertThat(samples().<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrderElementsOf(RandomCommands.kinds());
    }

    @Test
    void everyCommandKeepsItsLevel() {
        assertThat(samples())
                .allMatch(command -> command.featureLevel()
                        == (CHECKS.contains(command) || LOSSES.contains(command) ? 15 : FeatureLevel.BASELINE));
        assertThat(new ConfigCommand.PublishGray(CONFIG, "x".repeat(65), null, null, Precondition.ANY, CONTEXT)
                        .featureLevel())
                .isEqualTo(15);
    }

    @Test
    void everyCommandOfTheSchemaHasASample() throws IOException {
        var unused = EnumSet.allOf(CommandCase.class);
        for (PersistentCommand command : samples().toList()) {
            unused.remove(PersistentProto.Entry.parseFrom(CommandCodec.encode(command))
                    .getCommandCase());
        }

        assertThat(unused).containsExactly(CommandCase.COMMAND_NOT_SET);
    }

    /** The end of a gray release (15) stands between the releases (14) of its entry and those of the next. */
    @Test
    void aSnapshotHasEveryRecordOfTheSchemaInItsOrder() throws IOException {
        PersistentStore store = new PersistentStore();
        Stream.of(GRAY, WRITES, ACCOUNTS, TRAFFIC, CHECKS, LOSSES, List.of(REVOKE_JWTS, ACCEPT_KEY))
                .flatMap(List::stream)
                .forEach(store::apply);
        store.apply(MARK);
        TOMBSTONE.forEach(store::apply);
        store.apply(new TrafficCommand.PutDrain(new Drain("d", List.of(new Drain.Address("a", 80)), 21)));
        store.apply(new ConfigCommand.RestoreGray(
                new ConfigKey("dev", "shop", "next.yaml"),
                store.state().gray().of(CONFIG).all().get(0)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateCodec.write(store.state(), out);

        var in = new ByteArrayInputStream(out.toByteArray());
        in.skipNBytes(2 * Integer.BYTES);
        List<ContentCase> fields = new ArrayList<>();
        while (in.available() > Long.BYTES) {
            fields.add(PersistentProto.Record.parseDelimitedFrom(in).getContentCase());
        }

        assertThat(fields)
                .contains(ContentCase.values())
                .extracting(ContentCase::getNumber)
                .startsWith(
                        1, 2, 3, 3, 4, 4, 4, 12, 12, 13, 5, 6, 6, 7, 14, 15, 14, 8, 9, 9, 9, 10, 11, 16, 17, 18, 19);
        PersistentStore loaded = new PersistentStore();
        loaded.restore(StateCodec.read(new ByteArrayInputStream(out.toByteArray())));
        assertThat(loaded.state()).isEqualTo(store.state());
        assertThat(loaded.bytes()).isEqualTo(store.bytes());
    }

    @Test
    void aTombstoneKeepsItsBytesAndNeedsItsLevel() throws IOException {
        PersistentStore store = new PersistentStore();
        store.apply(FeatureLevel.commit(13));
        store.apply(TOMBSTONE.get(1));
        assertThat(ConfigStorage.TOMBSTONES.records(store.state())).isEmpty();

        TOMBSTONE.forEach(store::apply);

        Golden.verified(
                "record.Tombstone",
                ConfigStorage.TOMBSTONES
                        .records(store.state())
                        .findFirst()
                        .orElseThrow()
                        .encode()
                        .toByteArray());
    }

    @Test
    void aRecoveryAndItsMarksKeepTheirBytes() throws IOException {
        PersistentStore store = new PersistentStore();
        store.apply(FeatureLevel.commit(FeatureLevel.VERSION_2_1));
        LOSSES.forEach(store::apply);
        store.apply(TOMBSTONE.get(1));

        for (RecordKind<?, ?> kind : List.of(LossStorage.RECOVERY, LossStorage.MARKS)) {
            Golden.verified(
                    "record." + kind.field(),
                    kind.records(store.state())
                            .findFirst()
                            .orElseThrow()
                            .encode()
                            .toByteArray());
        }
        assertThat(ConfigStorage.TOMBSTONES.records(store.state())).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("samples")
    void aLogEntryKeepsItsBytes(PersistentCommand command) throws IOException {
        byte[] bytes = Golden.verified("command." + command.getClass().getSimpleName(), CommandCodec.encode(command));

        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
    }

    @Test
    void aSecondExpiryKeepsItsBytesAndNeedsItsLevel() throws IOException {
        var command = new NamingCommand.PutOverride(
                SERVICE, ADDRESS, new InstanceOverride(0.0, false, PAIRS, 11, 12, InstanceOverride.NEVER));
        byte[] bytes = Golden.verified("command.PutOverride.twoExpiries", CommandCodec.encode(command));

        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
        assertThat(command.featureLevel()).isEqualTo(15);
    }

    @Test
    void aConditionalDeletionKeepsItsBytes() throws IOException {
        var command = new ConfigCommand.DeleteConfig(CONFIG, new Precondition.Md5OrAbsent("md5"), CONTEXT);
        byte[] bytes = Golden.verified("command.DeleteConfigIf", CommandCodec.encode(command));

        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
    }

    @Test
    void theRulesOfLevelFiveKeepTheirBytes() throws IOException {
        WriteContext context = new WriteContext("alice", "127.0.1.3", 23, -24, 25, 26_000, HistoryRules.LEVEL_5);
        for (PersistentCommand command : List.of(
                new ConfigCommand.DeleteConfig(CONFIG, context),
                new ConfigCommand.TrimHistory(29, 30, HistoryRules.LEVEL_5))) {
            byte[] bytes = Golden.verified(
                    "command." + command.getClass().getSimpleName() + ".level5", CommandCodec.encode(command));

            assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
        }
    }

    @ParameterizedTest
    @CsvSource({"12, LEVEL_12", "13, LEVEL_13"})
    void laterRulesKeepTheirBytes(int level, HistoryRules rules) throws IOException {
        WriteContext context = new WriteContext("alice", "127.0.1.3", 23, -24, 25, 26_000, rules, "why");
        for (PersistentCommand command : List.of(
                new ConfigCommand.DeleteConfig(CONFIG, context), new ConfigCommand.TrimHistory(29, 30, rules))) {
            byte[] bytes = Golden.verified(
                    "command." + command.getClass().getSimpleName() + ".level" + level, CommandCodec.encode(command));

            assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
        }
    }

    @ParameterizedTest
    @CsvSource({"CONTENTS", "ALL"})
    void aForcedRefreshKeepsItsBytesAndItsLevel(ForcedRefresh refresh) throws IOException {
        var command = new ConfigCommand.RewindNamespace("dev", 28, "token", CONTEXT.forcing(refresh));
        byte[] bytes = Golden.verified("command.RewindNamespace.refresh" + refresh, CommandCodec.encode(command));

        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
        assertThat(command.featureLevel()).isEqualTo(15);
    }

    @Test
    void anActionKeepsItsBytesAndItsLevel() throws IOException {
        var delete = new ConfigCommand.DeleteConfig(CONFIG, CONTEXT.doing(WriteAction.UNDO));
        PersistentStore store = new PersistentStore();
        store.apply(PUBLISH);
        store.apply(delete);
        var restore = new ConfigCommand.RestoreVersion(
                store.state().history().versions(CONFIG).get(0));
        var widen = new ConfigCommand.PublishGray(
                CONFIG, "canary", null, null, Precondition.ANY, CONTEXT.doing(WriteAction.WIDEN));

        for (PersistentCommand command : List.of(delete, restore, widen)) {
            byte[] bytes = Golden.verified(
                    "command." + command.getClass().getSimpleName() + ".action", CommandCodec.encode(command));

            assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
            assertThat(command.featureLevel()).isEqualTo(15);
        }
        assertThat(List.of(WriteAction.values()))
                .map(WriteAction::externalName)
                .startsWith("none", "restore", "undo", "rewind", "import", "clone", "promote", "stop", "widen");
    }

    @Test
    void aMessageKeepsItsBytesAndItsSize() throws IOException {
        var delete = new ConfigCommand.DeleteConfig(
                CONFIG, new WriteContext("bob", "", 40, 41, 2, 9_000, HistoryRules.LEVEL_5, "why"));
        PersistentStore store = new PersistentStore();
        store.apply(PUBLISH);
        store.apply(delete);
        var restore = new ConfigCommand.RestoreVersion(
                store.state().history().versions(CONFIG).get(0));

        for (PersistentCommand command : List.of(delete, restore)) {
            byte[] bytes = Golden.verified(
                    "command." + command.getClass().getSimpleName() + ".level7", CommandCodec.encode(command));

            assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
        }
        assertThat(ConfigBytes.version(restore.version())).isEqualTo(1040);
    }

    @Test
    void aVersionOfAChangeSetKeepsItsBytesAndItsSize() throws IOException {
        PersistentStore store = new PersistentStore();
        store.apply(FeatureLevel.commit(FeatureLevel.VERSION_2_0));
        store.apply(PUBLISH);
        store.apply(new ConfigCommand.ChangeConfigs(
                List.of(new ConfigStep(CONFIG, CONTEXT.writeId(), null, 1, 0)),
                new WriteContext("bob", "", 40, 41, 2, 9_000, HistoryRules.LEVEL_13)));
        var restore = new ConfigCommand.RestoreVersion(
                store.state().history().versions(CONFIG).get(0));

        byte[] bytes = Golden.verified("command.RestoreVersion.level14", CommandCodec.encode(restore));

        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(restore);
        assertThat(ConfigBytes.version(restore.version())).isEqualTo(1117);
    }

    @Test
    void aSnapshotKeepsItsBytes() throws IOException {
        PersistentStore store = new PersistentStore();
        WRITES.forEach(store::apply);
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        StateCodec.write(store.state(), out);

        byte[] bytes = Golden.verified("snapshot.persistent", out.toByteArray());
        assertThat(StateCodec.read(new ByteArrayInputStream(bytes))).isEqualTo(store.state());
    }

    /** A log is replayed by later servers, so the size of versions and the token of a plan are part of the format. */
    @Test
    void aHistoryKeepsItsBytesItsSizeAndItsTokens() throws IOException {
        PersistentStore store = new PersistentStore();
        store.apply(PUBLISH);
        store.apply(new ConfigCommand.DeleteConfig(CONFIG, new WriteContext("bob", "127.0.1.4", 40, 41, 2, 9_000)));
        store.apply(new ConfigCommand.RollBackConfig(
                CONFIG, 2, Precondition.ANY, new WriteContext("", "", 42, 43, 1, 9_000)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateCodec.write(store.state(), out);

        byte[] bytes = Golden.verified("snapshot.history", out.toByteArray());

        assertThat(StateCodec.read(new ByteArrayInputStream(bytes))).isEqualTo(store.state());
        assertThat(store.state().history().bytes() + " "
                        + Rewind.plan(store.state(), "dev", 41, 44, HistoryRules.LEVEL_3)
                                .token())
                .isEqualTo("986 b56048fb3dbb5acb4dfaea6e8657a321");
    }

    @Test
    void tokensRolesAndExternalUsersKeepTheirBytes() throws IOException {
        PersistentStore store = new PersistentStore();
        ACCOUNTS.forEach(store::apply);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateCodec.write(store.state(), out);

        byte[] bytes = Golden.verified("snapshot.accounts", out.toByteArray());

        assertThat(StateCodec.read(new ByteArrayInputStream(bytes))).isEqualTo(store.state());
    }

    @Test
    void anAliasKeepsItsBytesAndItsLevel() throws IOException {
        var command = new AccountCommand.PutExternalUser(
                "ldap/a", "!b", new Account.External("ldap", "c", List.of("d"), List.of(), 0, "e"));
        byte[] bytes = Golden.verified("command.PutExternalUser.level15", CommandCodec.encode(command));

        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
        assertThat(command.featureLevel()).isEqualTo(15);
    }

    @Test
    void grayReleasesKeepTheirBytesAndTheirSize() throws IOException {
        PersistentStore store = new PersistentStore();
        GRAY.forEach(store::apply);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateCodec.write(store.state(), out);

        byte[] bytes = Golden.verified("snapshot.gray", out.toByteArray());

        assertThat(StateCodec.read(new ByteArrayInputStream(bytes))).isEqualTo(store.state());
        assertThat(store.state().history().bytes()).isEqualTo(3788);
    }

    @Test
    void theDrainOfAnAreaKeepsItsBytes() throws IOException {
        var drain = new TrafficCommand.PutDrain(new Drain("d", List.of(), 1, "127.0.1.0/24", "east"));

        byte[] bytes = Golden.verified("command.PutDrain.level10", CommandCodec.encode(drain));

        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(drain);
    }

    @Test
    void importMarksKeepTheirBytes() throws IOException {
        PersistentStore store = new PersistentStore();
        store.apply(MARK);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateCodec.write(store.state(), out);

        byte[] bytes = Golden.verified("snapshot.importMarks", out.toByteArray());

        assertThat(StateCodec.read(new ByteArrayInputStream(bytes))).isEqualTo(store.state());
    }

    @Test
    void zonesAndRulesKeepTheirBytes() throws IOException {
        PersistentStore store = new PersistentStore();
        TRAFFIC.forEach(store::apply);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateCodec.write(store.state(), out);

        byte[] bytes = Golden.verified("snapshot.traffic", out.toByteArray());

        assertThat(StateCodec.read(new ByteArrayInputStream(bytes))).isEqualTo(store.state());
    }
}
