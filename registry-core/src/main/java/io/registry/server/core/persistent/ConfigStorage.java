package io.registry.server.core.persistent;

import static io.registry.server.core.persistent.CommandKind.command;

import io.registry.server.codec.DecodeException;
import io.registry.server.codec.Messages;
import io.registry.server.core.model.config.ChangeSetMark;
import io.registry.server.core.model.config.ConfigBytes;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayReleases;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.HistoryMarks;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.ConfigCommand.ChangeConfigs;
import io.registry.server.core.persistent.ConfigCommand.DeleteConfig;
import io.registry.server.core.persistent.ConfigCommand.DescribeConfig;
import io.registry.server.core.persistent.ConfigCommand.PromoteGray;
import io.registry.server.core.persistent.ConfigCommand.PublishConfig;
import io.registry.server.core.persistent.ConfigCommand.PublishGray;
import io.registry.server.core.persistent.ConfigCommand.PurgeHistory;
import io.registry.server.core.persistent.ConfigCommand.PutConfig;
import io.registry.server.core.persistent.ConfigCommand.RemoveConfig;
import io.registry.server.core.persistent.ConfigCommand.RestoreGray;
import io.registry.server.core.persistent.ConfigCommand.RestoreVersion;
import io.registry.server.core.persistent.ConfigCommand.RewindNamespace;
import io.registry.server.core.persistent.ConfigCommand.RollBackConfig;
import io.registry.server.core.persistent.ConfigCommand.StopGray;
import io.registry.server.core.persistent.ConfigCommand.TrimHistory;
import io.registry.server.core.persistent.RecordKind.StoredRecord;
import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Entry.CommandCase;
import io.registry.server.schema.PersistentProto.Record.ContentCase;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * Describes how configuration entries, their history and their gray releases are stored:
 * as records in snapshots and backups, and as commands in the log.
 */
public final class ConfigStorage {

    public static final RecordKind<ConfigKey, ConfigEntry> ENTRIES = RecordKind.encoded(
                    ContentCase.CONFIG,
                    in -> Map.entry(
                            fromMessage(in.getConfig().getKey()),
                            fromMessage(in.getConfig().getEntry())),
                    (out, key, entry) ->
                            out.getConfigBuilder().setKey(toMessage(key)).setEntry(toMessage(entry)))
            .inMap(PersistentState::configuration, (state, entries) -> state.configuration = entries)
            .sized(ConfigBytes::config)
            .restoredBy((key, entry) -> Stream.of(new PutConfig(key, entry, Precondition.ANY)))
            .replacesIf((saved, present) -> present.md5().equals(saved.md5())
                    && (present.description().isEmpty() || present.description().equals(saved.description()))
                    && saved.tags().containsAll(present.tags()))
            .verifiedAs(
                    (key, entry) -> "entry " + key,
                    (saved, present) -> present != null
                            && present.writeId() == saved.writeId()
                            && present.md5().equals(saved.md5()));

    public static final RecordKind<ConfigKey, GrayRelease> GRAY_RELEASES = RecordKind.encoded(
                    ContentCase.GRAY_RELEASE,
                    in -> Map.entry(fromMessage(in.getGrayRelease().getKey()), fromMessage(in.getGrayRelease())),
                    (out, key, release) -> out.setGrayRelease(toMessage(key, release)))
            .listedBy(state -> state.gray().byEntry().entrySet().stream()
                    .flatMap(each -> grayRecords(each.getKey(), each.getValue())))
            .foundBy((state, key, release) -> state.gray().of(key).named(release.name()))
            .loadedBy(state -> (key, release) ->
                    state.gray = state.gray.with(key, state.gray.of(key).with(release)))
            .sized(ConfigBytes::grayRelease)
            .restoredBy((key, release) -> Stream.of(new RestoreGray(key, release)))
            .verifiedAs((key, release) -> "gray release of " + key);

    /** When a release ended. This follows the remaining releases of its entry, so {@link #GRAY_RELEASES} lists it. */
    static final RecordKind<ConfigKey, Long> GRAY_ENDS = RecordKind.encoded(
                    ContentCase.GRAY_END,
                    in -> Map.entry(
                            fromMessage(in.getGrayEnd().getKey()),
                            in.getGrayEnd().getAtMillis()),
                    (out, key, at) ->
                            out.getGrayEndBuilder().setKey(toMessage(key)).setAtMillis(at))
            .loadedBy(state -> (key, at) ->
                    state.gray = state.gray.with(key, state.gray.of(key).changedAt(at)));

    /** They have no size here, because the history has its own bound. That bound may drop some during a restore. */
    public static final RecordKind<Long, ConfigVersion> VERSIONS = RecordKind.encoded(
                    ContentCase.VERSION,
                    in -> Map.entry(in.getVersion().getId(), fromMessage(in.getVersion())),
                    (out, id, version) -> out.setVersion(toMessage(version)))
            .listedBy(state -> state.history().all().map(each -> ConfigStorage.VERSIONS.record(each.id(), each)))
            .foundBy((state, id, version) -> state.history().version(id))
            .loadedBy(VersionLoader::new)
            .restoredBy((id, version) -> Stream.of(new RestoreVersion(version)))
            .verifiedAs(
                    (id, version) -> "version of " + version.key(),
                    (saved, present) -> present == null || present.equals(saved));

    /** There is at most one such record, so its key is empty. */
    static final RecordKind<String, HistoryMarks> HISTORY_MARKS = RecordKind.encoded(
                    ContentCase.HISTORY,
                    in -> Map.entry("", fromMessage(in.getHistory())),
                    (out, key, marks) -> out.setHistory(toMessage(marks)))
            .listedBy(state -> Stream.of(state.history().marks())
                    .filter(marks -> !marks.equals(HistoryMarks.NONE))
                    .map(marks -> ConfigStorage.HISTORY_MARKS.record("", marks)))
            .loadedBy(state -> (key, marks) -> state.history = state.history.with(marks));

    /** They have no size here, because their number is bounded. */
    static final RecordKind<Long, Long> TOMBSTONES = RecordKind.encoded(
                    ContentCase.TOMBSTONE,
                    in -> Map.entry(
                            in.getTombstone().getNumber(), in.getTombstone().getDigest()),
                    (out, number, digest) ->
                            out.getTombstoneBuilder().setNumber(number).setDigest(digest))
            .listedBy(state -> state.deletions().digests().entrySet().stream()
                    .map(each -> ConfigStorage.TOMBSTONES.record(each.getKey(), each.getValue())))
            .loadedBy(state -> (number, digest) -> state.deletions = state.deletions.with(number, digest));

    static final List<CommandKind> COMMANDS = List.of(
            command(PutConfig.class, CommandCase.PUT_CONFIG)
                    .written((put, out) -> {
                        var message = out.getPutConfigBuilder()
                                .setKey(toMessage(put.key()))
                                .setEntry(toMessage(put.entry()));
                        write(put.condition(), message::setReplaces);
                    })
                    .read(in -> {
                        var put = in.getPutConfig();
                        return new PutConfig(
                                fromMessage(put.getKey()),
                                fromMessage(put.getEntry()),
                                cas(put.hasReplaces(), put.getReplaces()));
                    }),
            command(RemoveConfig.class, CommandCase.REMOVE_CONFIG)
                    .written((remove, out) -> out.getRemoveConfigBuilder().setKey(toMessage(remove.key())))
                    .read(in ->
                            new RemoveConfig(fromMessage(in.getRemoveConfig().getKey()))),
            command(PublishConfig.class, CommandCase.PUBLISH_CONFIG)
                    .written((publish, out) -> {
                        var message = out.getPublishConfigBuilder()
                                .setKey(toMessage(publish.key()))
                                .setEdit(toMessage(publish.edit()))
                                .setStamp(toMessage(publish.context()));
                        write(publish.condition(), message::setReplaces);
                    })
                    .read(in -> {
                        var publish = in.getPublishConfig();
                        return new PublishConfig(
                                fromMessage(publish.getKey()),
                                fromMessage(publish.getEdit()),
                                cas(publish.hasReplaces(), publish.getReplaces()),
                                fromMessage(publish.getStamp()));
                    }),
            command(DescribeConfig.class, CommandCase.DESCRIBE_CONFIG)
                    .written((describe, out) -> {
                        var message = out.getDescribeConfigBuilder()
                                .setKey(toMessage(describe.key()))
                                .setStamp(toMessage(describe.context()));
                        if (describe.description() != null) {
                            message.setDescription(describe.description());
                        }
                        if (describe.tags() != null) {
                            message.getTagsBuilder().addAllTags(describe.tags());
                        }
                    })
                    .read(in -> {
                        var describe = in.getDescribeConfig();
                        return new DescribeConfig(
                                fromMessage(describe.getKey()),
                                describe.hasDescription() ? describe.getDescription() : null,
                                describe.hasTags()
                                        ? List.copyOf(describe.getTags().getTagsList())
                                        : null,
                                fromMessage(describe.getStamp()));
                    }),
            command(DeleteConfig.class, CommandCase.DELETE_CONFIG)
                    .written((delete, out) -> {
                        var message = out.getDeleteConfigBuilder()
                                .setKey(toMessage(delete.key()))
                                .setStamp(toMessage(delete.context()));
                        write(delete.condition(), message::setExpectedMd5);
                    })
                    .read(in -> {
                        var delete = in.getDeleteConfig();
                        return new DeleteConfig(
                                fromMessage(delete.getKey()),
                                cas(delete.hasExpectedMd5(), delete.getExpectedMd5()),
                                fromMessage(delete.getStamp()));
                    }),
            command(RollBackConfig.class, CommandCase.ROLL_BACK_CONFIG)
                    .written((back, out) -> {
                        var message = out.getRollBackConfigBuilder()
                                .setKey(toMessage(back.key()))
                                .setVersionId(back.versionId())
                                .setStamp(toMessage(back.context()));
                        write(back.condition(), message::setExpectedMd5);
                    })
                    .read(in -> {
                        var back = in.getRollBackConfig();
                        return new RollBackConfig(
                                fromMessage(back.getKey()),
                                back.getVersionId(),
                                Precondition.ofExpectedMd5(back.hasExpectedMd5() ? back.getExpectedMd5() : null),
                                fromMessage(back.getStamp()));
                    }),
            command(RewindNamespace.class, CommandCase.REWIND_NAMESPACE)
                    .written((rewind, out) -> out.getRewindNamespaceBuilder()
                            .setNamespace(rewind.namespace())
                            .setToMillis(rewind.toMillis())
                            .setToken(rewind.token())
                            .setStamp(toMessage(rewind.context())))
                    .read(in -> {
                        var rewind = in.getRewindNamespace();
                        return new RewindNamespace(
                                rewind.getNamespace(),
                                rewind.getToMillis(),
                                rewind.getToken(),
                                fromMessage(rewind.getStamp()));
                    }),
            command(ChangeConfigs.class, CommandCase.CHANGE_CONFIGS)
                    .written((change, out) -> {
                        var message = out.getChangeConfigsBuilder().setStamp(toMessage(change.context()));
                        change.steps().forEach(step -> message.addSteps(toMessage(step)));
                    })
                    .read(in -> new ChangeConfigs(
                            in.getChangeConfigs().getStepsList().stream()
                                    .map(ConfigStorage::fromMessage)
                                    .toList(),
                            fromMessage(in.getChangeConfigs().getStamp()))),
            command(TrimHistory.class, CommandCase.TRIM_HISTORY)
                    .written((trim, out) -> out.getTrimHistoryBuilder()
                            .setBeforeMillis(trim.beforeMillis())
                            .setBytesMax(trim.bytesMax())
                            .setRules(toMessage(trim.rules())))
                    .read(in -> {
                        var trim = in.getTrimHistory();
                        return new TrimHistory(trim.getBeforeMillis(), trim.getBytesMax(), rules(trim.getRules()));
                    }),
            command(PurgeHistory.class, CommandCase.PURGE_HISTORY)
                    .written((purge, out) -> out.getPurgeHistoryBuilder()
                            .setKey(toMessage(purge.key()))
                            .setWriteId(purge.writeId()))
                    .read(in -> new PurgeHistory(
                            fromMessage(in.getPurgeHistory().getKey()),
                            in.getPurgeHistory().getWriteId())),
            command(RestoreVersion.class, CommandCase.RESTORE_VERSION)
                    .written((restore, out) -> out.setRestoreVersion(toMessage(restore.version())))
                    .read(in -> new RestoreVersion(fromMessage(in.getRestoreVersion()))),
            command(PublishGray.class, CommandCase.PUBLISH_GRAY)
                    .written((publish, out) -> {
                        var message = out.getPublishGrayBuilder()
                                .setKey(toMessage(publish.key()))
                                .setName(publish.name())
                                .setStamp(toMessage(publish.context()));
                        if (publish.rule() != null) {
                            message.setRule(toMessage(publish.rule()));
                        }
                        if (publish.edit() != null) {
                            message.setEdit(toMessage(publish.edit()));
                        }
                        write(publish.condition(), message::setReplaces);
                    })
                    .read(in -> {
                        var publish = in.getPublishGray();
                        return new PublishGray(
                                fromMessage(publish.getKey()),
                                publish.getName(),
                                publish.hasRule() ? fromMessage(publish.getRule()) : null,
                                publish.hasEdit() ? fromMessage(publish.getEdit()) : null,
                                cas(publish.hasReplaces(), publish.getReplaces()),
                                fromMessage(publish.getStamp()));
                    }),
            command(StopGray.class, CommandCase.STOP_GRAY)
                    .written((stop, out) -> {
                        var message = out.getStopGrayBuilder()
                                .setKey(toMessage(stop.key()))
                                .setName(stop.name())
                                .setStamp(toMessage(stop.context()));
                        write(stop.condition(), message::setGrayMd5);
                    })
                    .read(in -> {
                        var stop = in.getStopGray();
                        return new StopGray(
                                fromMessage(stop.getKey()),
                                stop.getName(),
                                cas(stop.hasGrayMd5(), stop.getGrayMd5()),
                                fromMessage(stop.getStamp()));
                    }),
            command(PromoteGray.class, CommandCase.PROMOTE_GRAY)
                    .written((promote, out) -> {
                        var message = out.getPromoteGrayBuilder()
                                .setKey(toMessage(promote.key()))
                                .setName(promote.name())
                                .setGrayMd5(promote.grayMd5())
                                .setStamp(toMessage(promote.context()));
                        write(promote.condition(), message::setPlainMd5);
                    })
                    .read(in -> {
                        var promote = in.getPromoteGray();
                        return new PromoteGray(
                                fromMessage(promote.getKey()),
                                promote.getName(),
                                promote.getGrayMd5(),
                                Precondition.ofExpectedMd5(promote.hasPlainMd5() ? promote.getPlainMd5() : null),
                                fromMessage(promote.getStamp()));
                    }),
            command(RestoreGray.class, CommandCase.RESTORE_GRAY)
                    .written((restore, out) -> out.setRestoreGray(toMessage(restore.key(), restore.release())))
                    .read(in -> new RestoreGray(
                            fromMessage(in.getRestoreGray().getKey()), fromMessage(in.getRestoreGray()))));

    /** The index is the stored number: only append. */
    private static final List<ConfigVersion.Change> CHANGES =
            List.of(ConfigVersion.Change.CREATED, ConfigVersion.Change.UPDATED, ConfigVersion.Change.DELETED);

    private static final List<GrayRule.Kind> GRAY_KINDS =
            List.of(GrayRule.Kind.ADDRESSES, GrayRule.Kind.LABELS, GrayRule.Kind.PERCENT);
    private static final List<HistoryRules> RULES =
            List.of(HistoryRules.LEVEL_3, HistoryRules.LEVEL_5, HistoryRules.LEVEL_12, HistoryRules.LEVEL_13);
    private static final List<ForcedRefresh> REFRESHES =
            List.of(ForcedRefresh.NONE, ForcedRefresh.CONTENTS, ForcedRefresh.ALL);
    private static final List<WriteAction> ACTIONS = List.of(WriteAction.values());

    private ConfigStorage() {}

    private static Stream<StoredRecord<?, ?>> grayRecords(ConfigKey key, GrayReleases releases) {
        Stream<StoredRecord<?, ?>> running = releases.all().stream().map(each -> GRAY_RELEASES.record(key, each));
        return releases.changedMillis() == releases.portable().changedMillis()
                ? running
                : Stream.concat(running, Stream.of(GRAY_ENDS.record(key, releases.changedMillis())));
    }

    /** A condition is an optional MD5, which is empty for an absent entry. */
    private static void write(Precondition condition, Consumer<String> field) {
        if (condition instanceof Precondition.Md5 exact) {
            field.accept(exact.md5());
        } else if (condition instanceof Precondition.Md5OrAbsent cas) {
            field.accept(cas.md5());
        } else if (condition instanceof Precondition.Absent) {
            field.accept("");
        }
    }

    private static Precondition.Cas cas(boolean stored, String md5) {
        return !stored ? Precondition.ANY : md5.isEmpty() ? Precondition.ABSENT : new Precondition.Md5OrAbsent(md5);
    }

    static PersistentProto.ConfigKey toMessage(ConfigKey key) {
        return PersistentProto.ConfigKey.newBuilder()
                .setNamespace(key.namespace())
                .setGroup(key.group())
                .setDataId(key.dataId())
                .build();
    }

    static ConfigKey fromMessage(PersistentProto.ConfigKey key) {
        return new ConfigKey(key.getNamespace(), key.getGroup(), key.getDataId());
    }

    private static PersistentProto.ConfigEntry toMessage(ConfigEntry entry) {
        var out = PersistentProto.ConfigEntry.newBuilder()
                .setText(entry.text())
                .setMd5(entry.md5())
                .setType(entry.type())
                .setEncryptedDataKey(entry.encryptedDataKey())
                .setApplication(entry.application())
                .setCreatedMillis(entry.createdMillis())
                .setChangedMillis(entry.changedMillis())
                .setWriteId(entry.writeId())
                .setDescription(entry.description())
                .addAllTags(entry.tags());
        if (entry.id() != ConfigEntry.idOf(entry.writeId())) {
            out.setId(entry.id());
        }
        return out.build();
    }

    private static ConfigEntry fromMessage(PersistentProto.ConfigEntry entry) {
        return new ConfigEntry(
                entry.getText(),
                entry.getMd5(),
                entry.getType(),
                entry.getEncryptedDataKey(),
                entry.getApplication(),
                entry.getCreatedMillis(),
                entry.getChangedMillis(),
                entry.getWriteId(),
                entry.getDescription(),
                entry.getTagsList(),
                entry.hasId() ? entry.getId() : ConfigEntry.idOf(entry.getWriteId()));
    }

    private static PersistentProto.ConfigEdit toMessage(ConfigEdit edit) {
        var out = PersistentProto.ConfigEdit.newBuilder()
                .setText(edit.text())
                .setMd5(edit.md5())
                .setEncryptedDataKey(edit.encryptedDataKey())
                .setDefaultApplication(edit.defaultApplication());
        if (edit.type() != null) {
            out.setType(edit.type());
        }
        if (edit.application() != null) {
            out.setApplication(edit.application());
        }
        if (edit.description() != null) {
            out.setDescription(edit.description());
        }
        if (edit.tags() != null) {
            out.setTags(PersistentProto.Tags.newBuilder().addAllTags(edit.tags()));
        }
        return out.build();
    }

    private static ConfigEdit fromMessage(PersistentProto.ConfigEdit edit) {
        return new ConfigEdit(
                edit.getText(),
                edit.getMd5(),
                edit.hasType() ? edit.getType() : null,
                edit.getEncryptedDataKey(),
                edit.hasApplication() ? edit.getApplication() : null,
                edit.getDefaultApplication(),
                edit.hasDescription() ? edit.getDescription() : null,
                edit.hasTags() ? List.copyOf(edit.getTags().getTagsList()) : null);
    }

    private static PersistentProto.ConfigStep toMessage(ConfigStep step) {
        var out = PersistentProto.ConfigStep.newBuilder()
                .setKey(toMessage(step.key()))
                .setWriteId(step.writeId())
                .setVersionId(step.versionId());
        if (step.replaces() != null) {
            out.setReplaces(step.replaces());
        }
        if (step.edit() != null) {
            out.setEdit(toMessage(step.edit()));
        }
        return out.build();
    }

    private static ConfigStep fromMessage(PersistentProto.ConfigStep step) {
        return new ConfigStep(
                fromMessage(step.getKey()),
                step.hasReplaces() ? step.getReplaces() : null,
                step.hasEdit() ? fromMessage(step.getEdit()) : null,
                step.getWriteId(),
                step.getVersionId());
    }

    private static PersistentProto.Stamp toMessage(WriteContext context) {
        return PersistentProto.Stamp.newBuilder()
                .setUser(context.user())
                .setAddress(context.address())
                .setAtMillis(context.atMillis())
                .setWriteId(context.writeId())
                .setVersionsMax(context.versionsMax())
                .setBytesMax(context.bytesMax())
                .setRules(toMessage(context.rules()))
                .setMessage(context.message())
                .setRefresh(REFRESHES.indexOf(context.refresh()))
                .setAction(ACTIONS.indexOf(context.action()))
                .build();
    }

    private static WriteContext fromMessage(PersistentProto.Stamp context) {
        return new WriteContext(
                context.getUser(),
                context.getAddress(),
                context.getAtMillis(),
                context.getWriteId(),
                context.getVersionsMax(),
                context.getBytesMax(),
                rules(context.getRules()),
                context.getMessage(),
                Messages.constant("forced refresh", REFRESHES, context.getRefresh()),
                Messages.constant("action", ACTIONS, context.getAction()));
    }

    private static int toMessage(HistoryRules rules) {
        return RULES.indexOf(rules);
    }

    private static HistoryRules rules(int number) {
        return Messages.constant("rules of the history", RULES, number);
    }

    private static PersistentProto.ConfigVersion toMessage(ConfigVersion version) {
        var out = PersistentProto.ConfigVersion.newBuilder()
                .setId(version.id())
                .setKey(toMessage(version.key()))
                .setChange(CHANGES.indexOf(version.change()))
                .setEntry(toMessage(version.entry()))
                .setUser(version.user())
                .setAddress(version.address())
                .setAtMillis(version.atMillis())
                .setMessage(version.message())
                .setAction(ACTIONS.indexOf(version.action()));
        if (version.gray() != null) {
            out.setGray(toMessage(version.gray()));
        }
        ChangeSetMark mark = version.changeSet();
        if (mark != null) {
            out.getChangeSetBuilder().setId(mark.id()).setEntries(mark.entries());
        }
        return out.build();
    }

    private static ConfigVersion fromMessage(PersistentProto.ConfigVersion version) {
        var mark = version.getChangeSet();
        return new ConfigVersion(
                version.getId(),
                fromMessage(version.getKey()),
                Messages.constant("kind of change", CHANGES, version.getChange()),
                fromMessage(version.getEntry()),
                version.getUser(),
                version.getAddress(),
                version.getAtMillis(),
                version.getMessage(),
                version.hasGray() ? fromMessage(version.getGray()) : null,
                version.hasChangeSet() ? new ChangeSetMark(mark.getId(), mark.getEntries()) : null,
                Messages.constant("action", ACTIONS, version.getAction()));
    }

    private static PersistentProto.GrayRule toMessage(GrayRule rule) {
        return PersistentProto.GrayRule.newBuilder()
                .setName(rule.name())
                .setKind(GRAY_KINDS.indexOf(rule.kind()))
                .setExpression(rule.expression())
                .build();
    }

    private static GrayRule fromMessage(PersistentProto.GrayRule rule) {
        GrayRule.Kind kind = Messages.constant("kind of gray rule", GRAY_KINDS, rule.getKind());
        try {
            return new GrayRule(rule.getName(), kind, rule.getExpression());
        } catch (IllegalArgumentException e) {
            throw new DecodeException("gray rule: " + e.getMessage());
        }
    }

    private static PersistentProto.GrayRelease toMessage(ConfigKey key, GrayRelease release) {
        return PersistentProto.GrayRelease.newBuilder()
                .setKey(toMessage(key))
                .setRule(toMessage(release.rule()))
                .setEntry(toMessage(release.entry()))
                .build();
    }

    private static GrayRelease fromMessage(PersistentProto.GrayRelease release) {
        return new GrayRelease(fromMessage(release.getRule()), fromMessage(release.getEntry()));
    }

    private static PersistentProto.HistoryMarks toMessage(HistoryMarks marks) {
        var out = PersistentProto.HistoryMarks.newBuilder()
                .setLastId(marks.lastId())
                .setSinceMillis(marks.sinceMillis());
        marks.forgotten()
                .forEach((namespace, at) -> out.addForgotten(PersistentProto.ForgottenDeletion.newBuilder()
                        .setNamespace(namespace)
                        .setAtMillis(at)));
        return out.build();
    }

    private static HistoryMarks fromMessage(PersistentProto.HistoryMarks marks) {
        TreePMap<String, Long> forgotten = TreePMap.empty();
        for (PersistentProto.ForgottenDeletion each : marks.getForgottenList()) {
            forgotten = forgotten.plus(each.getNamespace(), each.getAtMillis());
        }
        return new HistoryMarks(marks.getLastId(), marks.getSinceMillis(), forgotten);
    }
}
