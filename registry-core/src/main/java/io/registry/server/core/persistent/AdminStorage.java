package io.registry.server.core.persistent;

import static io.registry.server.core.model.HeapBytes.object;
import static io.registry.server.core.persistent.CommandKind.command;

import io.registry.server.core.model.HeapBytes;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.persistent.AdminCommand.ClearImportMarks;
import io.registry.server.core.persistent.AdminCommand.CreateNamespace;
import io.registry.server.core.persistent.AdminCommand.PutNamespace;
import io.registry.server.core.persistent.AdminCommand.RemoveNamespace;
import io.registry.server.core.persistent.AdminCommand.SetImportMarks;
import io.registry.server.core.persistent.AdminCommand.SetSwitch;
import io.registry.server.core.persistent.AdminCommand.UpdateNamespace;
import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Entry.CommandCase;
import io.registry.server.schema.PersistentProto.Record.ContentCase;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Describes how namespaces, switches and import marks are stored:
 * as records in snapshots and backups, and as commands in the log.
 */
public final class AdminStorage {

    public static final RecordKind<String, Namespace> NAMESPACES = RecordKind.encoded(
                    ContentCase.NAMESPACE,
                    in -> Map.entry(in.getNamespace().getId(), fromMessage(in.getNamespace())),
                    (out, id, namespace) -> out.setNamespace(toMessage(namespace)))
            .inMap(PersistentState::namespaces, (state, namespaces) -> state.namespaces = namespaces)
            .sized((id, namespace) -> object(id, namespace.name(), namespace.description()))
            .restoredBy((id, namespace) -> Stream.of(new PutNamespace(namespace)))
            .verifiedAs((id, namespace) -> "namespace " + id);

    /** A stored backup may hold {@link ClusterSwitches}, which its writer took for ordinary ones. */
    public static final RecordKind<String, String> SWITCHES = RecordKind.encoded(
                    ContentCase.SWITCH,
                    in -> Map.entry(in.getSwitch().getKey(), in.getSwitch().getValue()),
                    (out, entry, value) -> out.getSwitchBuilder().setKey(entry).setValue(value))
            .inMap(PersistentState::switches, (state, switches) -> state.switches = switches)
            .sized(HeapBytes::pair)
            .restoredBy((entry, value) ->
                    ClusterSwitches.contains(entry) ? Stream.empty() : Stream.of(new SetSwitch(entry, value)))
            .verifiedAs((entry, value) -> "switch " + entry);

    static final RecordKind<String, ImportMark> IMPORT_MARKS = RecordKind.encoded(
                    ContentCase.IMPORT_MARK,
                    in -> Map.entry(in.getImportMark().getItem(), fromMessage(in.getImportMark())),
                    (out, item, mark) -> out.setImportMark(toMessage(mark)))
            .inMap(PersistentState::importMarks, (state, marks) -> state.importMarks = marks)
            .sized((item, mark) -> object(item, mark.remote(), mark.fingerprint()))
            .restoredBy((item, mark) -> Stream.of(new SetImportMarks(List.of(mark))))
            .verifiedAs((item, mark) -> "import mark of " + item);

    static final List<CommandKind> COMMANDS = List.of(
            command(PutNamespace.class, CommandCase.PUT_NAMESPACE)
                    .written((put, out) -> out.getPutNamespaceBuilder().setNamespace(toMessage(put.namespace())))
                    .read(in ->
                            new PutNamespace(fromMessage(in.getPutNamespace().getNamespace()))),
            command(CreateNamespace.class, CommandCase.CREATE_NAMESPACE)
                    .written((create, out) ->
                            out.getCreateNamespaceBuilder().setNamespace(toMessage(create.namespace())))
                    .read(in -> new CreateNamespace(
                            fromMessage(in.getCreateNamespace().getNamespace()))),
            command(UpdateNamespace.class, CommandCase.UPDATE_NAMESPACE)
                    .written((update, out) ->
                            out.getUpdateNamespaceBuilder().setNamespace(toMessage(update.namespace())))
                    .read(in -> new UpdateNamespace(
                            fromMessage(in.getUpdateNamespace().getNamespace()))),
            command(RemoveNamespace.class, CommandCase.REMOVE_NAMESPACE)
                    .written((remove, out) -> out.getRemoveNamespaceBuilder().setId(remove.id()))
                    .read(in -> new RemoveNamespace(in.getRemoveNamespace().getId())),
            command(SetSwitch.class, CommandCase.SET_SWITCH)
                    .written((set, out) ->
                            out.getSetSwitchBuilder().setEntry(set.entry()).setValue(set.value()))
                    .read(in -> new SetSwitch(
                            in.getSetSwitch().getEntry(), in.getSetSwitch().getValue())),
            command(SetImportMarks.class, CommandCase.SET_IMPORT_MARKS)
                    .written((set, out) -> out.getSetImportMarksBuilder()
                            .addAllMarks(set.marks().stream()
                                    .map(AdminStorage::toMessage)
                                    .toList()))
                    .read(in -> new SetImportMarks(in.getSetImportMarks().getMarksList().stream()
                            .map(AdminStorage::fromMessage)
                            .toList())),
            command(ClearImportMarks.class, CommandCase.CLEAR_IMPORT_MARKS)
                    .written((clear, out) ->
                            out.setClearImportMarks(PersistentProto.ClearImportMarks.getDefaultInstance()))
                    .read(in -> new ClearImportMarks()));

    private AdminStorage() {}

    private static PersistentProto.Namespace toMessage(Namespace namespace) {
        return PersistentProto.Namespace.newBuilder()
                .setId(namespace.id())
                .setName(namespace.name())
                .setDescription(namespace.description())
                .build();
    }

    private static Namespace fromMessage(PersistentProto.Namespace namespace) {
        return new Namespace(namespace.getId(), namespace.getName(), namespace.getDescription());
    }

    private static PersistentProto.ImportMark toMessage(ImportMark mark) {
        return PersistentProto.ImportMark.newBuilder()
                .setItem(mark.item())
                .setRemote(mark.remote())
                .setFingerprint(mark.fingerprint())
                .build();
    }

    private static ImportMark fromMessage(PersistentProto.ImportMark mark) {
        return new ImportMark(mark.getItem(), mark.getRemote(), mark.getFingerprint());
    }
}
