package io.registry.server.core.persistent;

import static io.registry.server.core.persistent.ValueCodecs.fromMessage;
import static io.registry.server.core.persistent.ValueCodecs.fromPairs;
import static io.registry.server.core.persistent.ValueCodecs.toMessage;
import static io.registry.server.core.persistent.ValueCodecs.toPairs;

import io.registry.server.codec.DecodeException;
import io.registry.server.codec.Messages;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.schema.PersistentProto;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes commands as Raft log entries, which members also forward to the leader.
 *
 * <p>An entry carries the schema version that its reader must support. Unknown commands and fields are always rejected,
 * so adding one needs a new version only to give older servers a clearer error.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class CommandCodec {

    /** The newest version that this server writes and reads. */
    public static final int VERSION = 1;

    private CommandCodec() {}

    public static byte[] encode(PersistentCommand command) {
        var entry = PersistentProto.Entry.newBuilder().setVersion(VERSION);
        if (command instanceof PersistentCommand.PutInstance put) {
            entry.getPutInstanceBuilder().setService(toMessage(put.service())).setInstance(toMessage(put.instance()));
        } else if (command instanceof PersistentCommand.RemoveInstance remove) {
            entry.getRemoveInstanceBuilder()
                    .setService(toMessage(remove.service()))
                    .setIp(remove.ip())
                    .setPort(remove.port());
        } else if (command instanceof PersistentCommand.SetHealth set) {
            entry.getSetHealthBuilder()
                    .setService(toMessage(set.service()))
                    .setIp(set.ip())
                    .setPort(set.port())
                    .setHealthy(set.healthy());
        } else if (command instanceof PersistentCommand.PutService put) {
            entry.getPutServiceBuilder().setService(toMessage(put.service())).setMetadata(toMessage(put.metadata()));
        } else if (command instanceof PersistentCommand.CreateService create) {
            entry.getCreateServiceBuilder()
                    .setService(toMessage(create.service()))
                    .setMetadata(toMessage(create.metadata()));
        } else if (command instanceof PersistentCommand.UpdateService update) {
            entry.getUpdateServiceBuilder()
                    .setService(toMessage(update.service()))
                    .setMetadata(toMessage(update.metadata()));
        } else if (command instanceof PersistentCommand.RemoveService remove) {
            entry.getRemoveServiceBuilder().setService(toMessage(remove.service()));
        } else if (command instanceof PersistentCommand.PutCluster put) {
            entry.getPutClusterBuilder()
                    .setService(toMessage(put.service()))
                    .setEphemeral(put.ephemeral())
                    .setCluster(put.cluster())
                    .setConfig(toMessage(put.config()));
        } else if (command instanceof PersistentCommand.PutOverride put) {
            entry.getPutOverrideBuilder()
                    .setService(toMessage(put.service()))
                    .setTarget(toMessage(put.target()))
                    .setOverride(toMessage(put.override()));
        } else if (command instanceof PersistentCommand.PatchOverride patch) {
            entry.getPatchOverrideBuilder()
                    .setService(toMessage(patch.service()))
                    .setTarget(toMessage(patch.target()))
                    .setPatch(toMessage(patch.patch()))
                    .setAtMillis(patch.atMillis());
        } else if (command instanceof PersistentCommand.MergeMetadata merge) {
            entry.getMergeMetadataBuilder()
                    .setService(toMessage(merge.service()))
                    .addAllInstances(merge.instances().stream()
                            .map(ValueCodecs::toMessage)
                            .toList())
                    .addAllMetadata(toPairs(merge.metadata()))
                    .setRemove(merge.remove())
                    .setAtMillis(merge.atMillis());
        } else if (command instanceof PersistentCommand.DropOverrides drop) {
            entry.getDropOverridesBuilder()
                    .setService(toMessage(drop.service()))
                    .addAllTargets(
                            drop.targets().stream().map(ValueCodecs::toMessage).toList());
        } else if (command instanceof PersistentCommand.EndOverrides end) {
            entry.getEndOverridesBuilder()
                    .setService(toMessage(end.service()))
                    .addAllEnded(
                            end.ended().stream().map(ValueCodecs::toMessage).toList());
        } else if (command instanceof PersistentCommand.PutNamespace put) {
            entry.getPutNamespaceBuilder().setNamespace(toMessage(put.namespace()));
        } else if (command instanceof PersistentCommand.CreateNamespace create) {
            entry.getCreateNamespaceBuilder().setNamespace(toMessage(create.namespace()));
        } else if (command instanceof PersistentCommand.UpdateNamespace update) {
            entry.getUpdateNamespaceBuilder().setNamespace(toMessage(update.namespace()));
        } else if (command instanceof PersistentCommand.RemoveNamespace remove) {
            entry.getRemoveNamespaceBuilder().setId(remove.id());
        } else if (command instanceof PersistentCommand.SetSwitch set) {
            entry.getSetSwitchBuilder().setEntry(set.entry()).setValue(set.value());
        } else if (command instanceof PersistentCommand.FoundAccess found) {
            entry.getFoundAccessBuilder()
                    .setAdministrator(found.administrator())
                    .setPasswordHash(found.passwordHash())
                    .setKey(toMessage(found.key()));
        } else if (command instanceof PersistentCommand.PutUser put) {
            var out = entry.getPutUserBuilder().setName(put.name()).setPasswordHash(put.passwordHash());
            if (put.replaces() != null) {
                out.setReplaces(put.replaces());
            }
        } else if (command instanceof PersistentCommand.RemoveUser remove) {
            entry.getRemoveUserBuilder().setName(remove.name());
        } else if (command instanceof PersistentCommand.BindRole bind) {
            entry.getBindRoleBuilder().setRole(bind.role()).setUser(bind.user());
        } else if (command instanceof PersistentCommand.UnbindRole unbind) {
            entry.getUnbindRoleBuilder().setRole(unbind.role()).setUser(unbind.user());
        } else if (command instanceof PersistentCommand.Grant grant) {
            entry.getGrantBuilder().setPermission(toMessage(grant.permission()));
        } else if (command instanceof PersistentCommand.Revoke revoke) {
            entry.getRevokeBuilder().setPermission(toMessage(revoke.permission()));
        } else if (command instanceof PersistentCommand.DeleteUser delete) {
            entry.getDeleteUserBuilder().setName(delete.name());
        } else if (command instanceof PersistentCommand.DemoteUser demote) {
            entry.getDemoteUserBuilder().setName(demote.name());
        } else if (command instanceof PersistentCommand.DefineRole define) {
            entry.getDefineRoleBuilder().setName(define.role());
        } else if (command instanceof PersistentCommand.DeleteRole delete) {
            entry.getDeleteRoleBuilder().setName(delete.role());
        } else if (command instanceof PersistentCommand.RevokeToken revoke) {
            entry.getRevokeTokenBuilder().setId(revoke.id());
        } else if (command instanceof PersistentCommand.CreateToken create) {
            entry.setCreateToken(toMessage(create.token()));
        } else if (command instanceof PersistentCommand.RecordTokenUse used) {
            var out = entry.getRecordTokenUseBuilder();
            used.uses().forEach(use -> out.addUsesBuilder().setId(use.id()).setAtMillis(use.atMillis()));
        } else if (command instanceof PersistentCommand.PutExternalUser put) {
            entry.getPutExternalUserBuilder()
                    .setName(put.name())
                    .setPasswordHash(put.passwordHash())
                    .setExternal(toMessage(put.external()));
        } else if (command instanceof PersistentCommand.RotateKeys rotate) {
            entry.getRotateKeysBuilder()
                    .setKey(toMessage(rotate.key()))
                    .setOthersUntilMillis(rotate.othersUntilMillis());
        } else if (command instanceof PersistentCommand.PutConfig put) {
            var out = entry.getPutConfigBuilder().setKey(toMessage(put.key())).setEntry(toMessage(put.entry()));
            if (put.replaces() != null) {
                out.setReplaces(put.replaces());
            }
        } else if (command instanceof PersistentCommand.RemoveConfig remove) {
            entry.getRemoveConfigBuilder().setKey(toMessage(remove.key()));
        } else if (command instanceof PersistentCommand.PublishConfig publish) {
            var out = entry.getPublishConfigBuilder()
                    .setKey(toMessage(publish.key()))
                    .setEdit(toMessage(publish.edit()))
                    .setStamp(toMessage(publish.stamp()));
            if (publish.replaces() != null) {
                out.setReplaces(publish.replaces());
            }
        } else if (command instanceof PersistentCommand.DeleteConfig delete) {
            entry.getDeleteConfigBuilder().setKey(toMessage(delete.key())).setStamp(toMessage(delete.stamp()));
        } else if (command instanceof PersistentCommand.DeleteConfigIf delete) {
            entry.getDeleteConfigBuilder()
                    .setKey(toMessage(delete.key()))
                    .setStamp(toMessage(delete.stamp()))
                    .setExpectedMd5(delete.expectedMd5());
        } else if (command instanceof PersistentCommand.DescribeConfig describe) {
            var out = entry.getDescribeConfigBuilder()
                    .setKey(toMessage(describe.key()))
                    .setStamp(toMessage(describe.stamp()));
            if (describe.description() != null) {
                out.setDescription(describe.description());
            }
            if (describe.tags() != null) {
                out.getTagsBuilder().addAllTags(describe.tags());
            }
        } else if (command instanceof PersistentCommand.RollBackConfig back) {
            var out = entry.getRollBackConfigBuilder()
                    .setKey(toMessage(back.key()))
                    .setVersionId(back.versionId())
                    .setStamp(toMessage(back.stamp()));
            if (back.expectedMd5() != null) {
                out.setExpectedMd5(back.expectedMd5());
            }
        } else if (command instanceof PersistentCommand.RewindNamespace rewind) {
            entry.getRewindNamespaceBuilder()
                    .setNamespace(rewind.namespace())
                    .setToMillis(rewind.toMillis())
                    .setToken(rewind.token())
                    .setStamp(toMessage(rewind.stamp()));
        } else if (command instanceof PersistentCommand.TrimHistory trim) {
            entry.getTrimHistoryBuilder()
                    .setBeforeMillis(trim.beforeMillis())
                    .setBytesMax(trim.bytesMax())
                    .setRules(toMessage(trim.rules()));
        } else if (command instanceof PersistentCommand.PurgeHistory purge) {
            entry.getPurgeHistoryBuilder().setKey(toMessage(purge.key())).setWriteId(purge.writeId());
        } else if (command instanceof PersistentCommand.RestoreVersion restore) {
            entry.setRestoreVersion(toMessage(restore.version()));
        } else if (command instanceof PersistentCommand.PublishGray publish) {
            var out = entry.getPublishGrayBuilder()
                    .setKey(toMessage(publish.key()))
                    .setName(publish.name())
                    .setStamp(toMessage(publish.stamp()));
            if (publish.rule() != null) {
                out.setRule(toMessage(publish.rule()));
            }
            if (publish.edit() != null) {
                out.setEdit(toMessage(publish.edit()));
            }
            if (publish.replaces() != null) {
                out.setReplaces(publish.replaces());
            }
        } else if (command instanceof PersistentCommand.StopGray stop) {
            var out = entry.getStopGrayBuilder()
                    .setKey(toMessage(stop.key()))
                    .setName(stop.name())
                    .setStamp(toMessage(stop.stamp()));
            if (stop.grayMd5() != null) {
                out.setGrayMd5(stop.grayMd5());
            }
        } else if (command instanceof PersistentCommand.PromoteGray promote) {
            var out = entry.getPromoteGrayBuilder()
                    .setKey(toMessage(promote.key()))
                    .setName(promote.name())
                    .setGrayMd5(promote.grayMd5())
                    .setStamp(toMessage(promote.stamp()));
            if (promote.plainMd5() != null) {
                out.setPlainMd5(promote.plainMd5());
            }
        } else if (command instanceof PersistentCommand.RestoreGray restore) {
            entry.setRestoreGray(toMessage(restore.key(), restore.release()));
        } else if (command instanceof PersistentCommand.PutDrain put) {
            entry.getPutDrainBuilder().setDrain(toMessage(put.drain()));
        } else if (command instanceof PersistentCommand.RemoveDrain remove) {
            entry.getRemoveDrainBuilder().setId(remove.id());
        } else if (command instanceof PersistentCommand.ExpireDrains expire) {
            entry.getExpireDrainsBuilder().setAtMillis(expire.atMillis());
        } else if (command instanceof PersistentCommand.SetImportMarks set) {
            entry.getSetImportMarksBuilder()
                    .addAllMarks(
                            set.marks().stream().map(ValueCodecs::toMessage).toList());
        } else if (command instanceof PersistentCommand.PutZone put) {
            entry.setPutZone(toMessage(put.zone()));
        } else if (command instanceof PersistentCommand.RemoveZone remove) {
            entry.getRemoveZoneBuilder().setName(remove.name());
        } else if (command instanceof PersistentCommand.PutTrafficRule put) {
            entry.setPutTrafficRule(toMessage(put.scope(), put.rule()));
        } else if (command instanceof PersistentCommand.RemoveTrafficRule remove) {
            entry.getRemoveTrafficRuleBuilder().setScope(toMessage(remove.scope()));
        } else if (command instanceof PersistentCommand.ClearImportMarks) {
            entry.setClearImportMarks(PersistentProto.ClearImportMarks.getDefaultInstance());
        } else {
            throw new IllegalStateException(
                    "command: " + command.getClass().getSimpleName() + " (expected: one that CommandCodec maps)");
        }
        return entry.build().toByteArray();
    }

    /** Throws {@link DecodeException} if the entry is malformed or unknown. */
    public static PersistentCommand decode(ByteBuffer bytes) {
        PersistentProto.Entry entry = Messages.parse(PersistentProto.Entry.parser(), bytes);
        if (entry.getVersion() < 1 || entry.getVersion() > VERSION) {
            throw new DecodeException("version of an entry: " + entry.getVersion() + " (expected: 1.." + VERSION
                    + "; a newer server has written it)");
        }
        PersistentCommand command = command(entry);
        if (command == null) {
            throw new DecodeException("kind of command: " + Messages.skippedField(entry, bytes)
                    + " (expected: one that this server knows; a newer server has written it)");
        }
        Messages.requireNothingSkipped(entry, bytes);
        return command;
    }

    private static @Nullable PersistentCommand command(PersistentProto.Entry entry) {
        return switch (entry.getCommandCase()) {
            case PUT_INSTANCE -> {
                var put = entry.getPutInstance();
                yield new PersistentCommand.PutInstance(fromMessage(put.getService()), fromMessage(put.getInstance()));
            }
            case REMOVE_INSTANCE -> {
                var remove = entry.getRemoveInstance();
                yield new PersistentCommand.RemoveInstance(
                        fromMessage(remove.getService()), remove.getIp(), remove.getPort());
            }
            case SET_HEALTH -> {
                var set = entry.getSetHealth();
                yield new PersistentCommand.SetHealth(
                        fromMessage(set.getService()), set.getIp(), set.getPort(), set.getHealthy());
            }
            case PUT_SERVICE -> {
                var put = entry.getPutService();
                yield new PersistentCommand.PutService(fromMessage(put.getService()), fromMessage(put.getMetadata()));
            }
            case CREATE_SERVICE -> {
                var create = entry.getCreateService();
                yield new PersistentCommand.CreateService(
                        fromMessage(create.getService()), fromMessage(create.getMetadata()));
            }
            case UPDATE_SERVICE -> {
                var update = entry.getUpdateService();
                yield new PersistentCommand.UpdateService(
                        fromMessage(update.getService()), fromMessage(update.getMetadata()));
            }
            case REMOVE_SERVICE ->
                new PersistentCommand.RemoveService(
                        fromMessage(entry.getRemoveService().getService()));
            case PUT_CLUSTER -> {
                var put = entry.getPutCluster();
                yield new PersistentCommand.PutCluster(
                        fromMessage(put.getService()),
                        put.getEphemeral(),
                        put.getCluster(),
                        fromMessage(put.getConfig()));
            }
            case PUT_OVERRIDE -> {
                var put = entry.getPutOverride();
                yield new PersistentCommand.PutOverride(
                        fromMessage(put.getService()), fromMessage(put.getTarget()), fromMessage(put.getOverride()));
            }
            case PATCH_OVERRIDE -> {
                var patch = entry.getPatchOverride();
                yield new PersistentCommand.PatchOverride(
                        fromMessage(patch.getService()),
                        fromMessage(patch.getTarget()),
                        fromMessage(patch.getPatch()),
                        patch.getAtMillis());
            }
            case MERGE_METADATA -> {
                var merge = entry.getMergeMetadata();
                yield new PersistentCommand.MergeMetadata(
                        fromMessage(merge.getService()),
                        merge.getInstancesList().stream()
                                .map(ValueCodecs::fromMessage)
                                .toList(),
                        fromPairs(merge.getMetadataList()),
                        merge.getRemove(),
                        merge.getAtMillis());
            }
            case DROP_OVERRIDES -> {
                var drop = entry.getDropOverrides();
                yield new PersistentCommand.DropOverrides(
                        fromMessage(drop.getService()),
                        drop.getTargetsList().stream()
                                .map(ValueCodecs::fromMessage)
                                .toList());
            }
            case END_OVERRIDES -> {
                var end = entry.getEndOverrides();
                yield new PersistentCommand.EndOverrides(
                        fromMessage(end.getService()),
                        end.getEndedList().stream()
                                .map(ValueCodecs::fromMessage)
                                .toList());
            }
            case PUT_NAMESPACE ->
                new PersistentCommand.PutNamespace(
                        fromMessage(entry.getPutNamespace().getNamespace()));
            case CREATE_NAMESPACE ->
                new PersistentCommand.CreateNamespace(
                        fromMessage(entry.getCreateNamespace().getNamespace()));
            case UPDATE_NAMESPACE ->
                new PersistentCommand.UpdateNamespace(
                        fromMessage(entry.getUpdateNamespace().getNamespace()));
            case REMOVE_NAMESPACE ->
                new PersistentCommand.RemoveNamespace(entry.getRemoveNamespace().getId());
            case SET_SWITCH -> {
                var set = entry.getSetSwitch();
                yield new PersistentCommand.SetSwitch(set.getEntry(), set.getValue());
            }
            case FOUND_ACCESS -> {
                var found = entry.getFoundAccess();
                yield new PersistentCommand.FoundAccess(
                        found.getAdministrator(), found.getPasswordHash(), fromMessage(found.getKey()));
            }
            case PUT_USER -> {
                var put = entry.getPutUser();
                yield new PersistentCommand.PutUser(
                        put.getName(), put.getPasswordHash(), put.hasReplaces() ? put.getReplaces() : null);
            }
            case REMOVE_USER ->
                new PersistentCommand.RemoveUser(entry.getRemoveUser().getName());
            case BIND_ROLE -> {
                var bind = entry.getBindRole();
                yield new PersistentCommand.BindRole(bind.getRole(), bind.getUser());
            }
            case UNBIND_ROLE -> {
                var unbind = entry.getUnbindRole();
                yield new PersistentCommand.UnbindRole(unbind.getRole(), unbind.getUser());
            }
            case GRANT ->
                new PersistentCommand.Grant(fromMessage(entry.getGrant().getPermission()));
            case REVOKE ->
                new PersistentCommand.Revoke(fromMessage(entry.getRevoke().getPermission()));
            case DELETE_USER ->
                new PersistentCommand.DeleteUser(entry.getDeleteUser().getName());
            case DEMOTE_USER ->
                new PersistentCommand.DemoteUser(entry.getDemoteUser().getName());
            case DEFINE_ROLE ->
                new PersistentCommand.DefineRole(entry.getDefineRole().getName());
            case DELETE_ROLE ->
                new PersistentCommand.DeleteRole(entry.getDeleteRole().getName());
            case REVOKE_TOKEN ->
                new PersistentCommand.RevokeToken(entry.getRevokeToken().getId());
            case CREATE_TOKEN -> new PersistentCommand.CreateToken(fromMessage(entry.getCreateToken()));
            case RECORD_TOKEN_USE ->
                new PersistentCommand.RecordTokenUse(entry.getRecordTokenUse().getUsesList().stream()
                        .map(use -> new ApiToken.Use(use.getId(), use.getAtMillis()))
                        .toList());
            case PUT_EXTERNAL_USER -> {
                var put = entry.getPutExternalUser();
                yield new PersistentCommand.PutExternalUser(
                        put.getName(), put.getPasswordHash(), fromMessage(put.getExternal()));
            }
            case ROTATE_KEYS -> {
                var rotate = entry.getRotateKeys();
                yield new PersistentCommand.RotateKeys(fromMessage(rotate.getKey()), rotate.getOthersUntilMillis());
            }
            case PUT_CONFIG -> {
                var put = entry.getPutConfig();
                yield new PersistentCommand.PutConfig(
                        fromMessage(put.getKey()),
                        fromMessage(put.getEntry()),
                        put.hasReplaces() ? put.getReplaces() : null);
            }
            case REMOVE_CONFIG ->
                new PersistentCommand.RemoveConfig(
                        fromMessage(entry.getRemoveConfig().getKey()));
            case PUBLISH_CONFIG -> {
                var publish = entry.getPublishConfig();
                yield new PersistentCommand.PublishConfig(
                        fromMessage(publish.getKey()),
                        fromMessage(publish.getEdit()),
                        publish.hasReplaces() ? publish.getReplaces() : null,
                        fromMessage(publish.getStamp()));
            }
            case DELETE_CONFIG -> {
                var delete = entry.getDeleteConfig();
                ConfigKey key = fromMessage(delete.getKey());
                WriteContext stamp = fromMessage(delete.getStamp());
                yield delete.hasExpectedMd5()
                        ? new PersistentCommand.DeleteConfigIf(key, delete.getExpectedMd5(), stamp)
                        : new PersistentCommand.DeleteConfig(key, stamp);
            }
            case DESCRIBE_CONFIG -> {
                var describe = entry.getDescribeConfig();
                yield new PersistentCommand.DescribeConfig(
                        fromMessage(describe.getKey()),
                        describe.hasDescription() ? describe.getDescription() : null,
                        describe.hasTags() ? List.copyOf(describe.getTags().getTagsList()) : null,
                        fromMessage(describe.getStamp()));
            }
            case ROLL_BACK_CONFIG -> {
                var back = entry.getRollBackConfig();
                yield new PersistentCommand.RollBackConfig(
                        fromMessage(back.getKey()),
                        back.getVersionId(),
                        back.hasExpectedMd5() ? back.getExpectedMd5() : null,
                        fromMessage(back.getStamp()));
            }
            case REWIND_NAMESPACE -> {
                var rewind = entry.getRewindNamespace();
                yield new PersistentCommand.RewindNamespace(
                        rewind.getNamespace(), rewind.getToMillis(), rewind.getToken(), fromMessage(rewind.getStamp()));
            }
            case TRIM_HISTORY -> {
                var trim = entry.getTrimHistory();
                yield new PersistentCommand.TrimHistory(
                        trim.getBeforeMillis(), trim.getBytesMax(), ValueCodecs.rules(trim.getRules()));
            }
            case PURGE_HISTORY -> {
                var purge = entry.getPurgeHistory();
                yield new PersistentCommand.PurgeHistory(fromMessage(purge.getKey()), purge.getWriteId());
            }
            case RESTORE_VERSION -> new PersistentCommand.RestoreVersion(fromMessage(entry.getRestoreVersion()));
            case PUBLISH_GRAY -> {
                var publish = entry.getPublishGray();
                yield new PersistentCommand.PublishGray(
                        fromMessage(publish.getKey()),
                        publish.getName(),
                        publish.hasRule() ? fromMessage(publish.getRule()) : null,
                        publish.hasEdit() ? fromMessage(publish.getEdit()) : null,
                        publish.hasReplaces() ? publish.getReplaces() : null,
                        fromMessage(publish.getStamp()));
            }
            case STOP_GRAY -> {
                var stop = entry.getStopGray();
                yield new PersistentCommand.StopGray(
                        fromMessage(stop.getKey()),
                        stop.getName(),
                        stop.hasGrayMd5() ? stop.getGrayMd5() : null,
                        fromMessage(stop.getStamp()));
            }
            case PROMOTE_GRAY -> {
                var promote = entry.getPromoteGray();
                yield new PersistentCommand.PromoteGray(
                        fromMessage(promote.getKey()),
                        promote.getName(),
                        promote.getGrayMd5(),
                        promote.hasPlainMd5() ? promote.getPlainMd5() : null,
                        fromMessage(promote.getStamp()));
            }
            case RESTORE_GRAY ->
                new PersistentCommand.RestoreGray(
                        fromMessage(entry.getRestoreGray().getKey()), fromMessage(entry.getRestoreGray()));
            case PUT_DRAIN ->
                new PersistentCommand.PutDrain(fromMessage(entry.getPutDrain().getDrain()));
            case REMOVE_DRAIN ->
                new PersistentCommand.RemoveDrain(entry.getRemoveDrain().getId());
            case EXPIRE_DRAINS ->
                new PersistentCommand.ExpireDrains(entry.getExpireDrains().getAtMillis());
            case SET_IMPORT_MARKS ->
                new PersistentCommand.SetImportMarks(entry.getSetImportMarks().getMarksList().stream()
                        .map(ValueCodecs::fromMessage)
                        .toList());
            case PUT_ZONE -> new PersistentCommand.PutZone(fromMessage(entry.getPutZone()));
            case REMOVE_ZONE ->
                new PersistentCommand.RemoveZone(entry.getRemoveZone().getName());
            case PUT_TRAFFIC_RULE ->
                new PersistentCommand.PutTrafficRule(
                        fromMessage(entry.getPutTrafficRule().getScope()), fromMessage(entry.getPutTrafficRule()));
            case REMOVE_TRAFFIC_RULE ->
                new PersistentCommand.RemoveTrafficRule(
                        fromMessage(entry.getRemoveTrafficRule().getScope()));
            case CLEAR_IMPORT_MARKS -> new PersistentCommand.ClearImportMarks();
            case COMMAND_NOT_SET -> null;
        };
    }
}
