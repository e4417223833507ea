package io.registry.server.core.persistent;

import static io.registry.server.core.persistent.CommandKind.command;

import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Losses;
import io.registry.server.core.persistent.LossCommand.AcceptLosses;
import io.registry.server.core.persistent.LossCommand.BeginRecovery;
import io.registry.server.core.persistent.LossCommand.EndRecovery;
import io.registry.server.core.persistent.LossCommand.MarkLost;
import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Entry.CommandCase;
import io.registry.server.schema.PersistentProto.Record.ContentCase;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Describes how the {@link Losses} are stored. They belong to one cluster, so no backup has them. */
final class LossStorage {

    /** One record for all but the marks. The initial value has none, since a member of 2.0.0 could not read it. */
    static final RecordKind<String, Losses> RECOVERY = RecordKind.encoded(
                    ContentCase.RECOVERY,
                    in -> Map.entry("", fromMessage(in.getRecovery())),
                    (out, none, losses) -> out.getRecoveryBuilder()
                            .setRecovering(losses.recovering())
                            .setRestoredMillis(losses.restoredMillis())
                            .addAllSettled(losses.settled().stream()
                                    .map(ConfigStorage::toMessage)
                                    .toList()))
            .listedBy(state -> state.losses().equals(Losses.INITIAL)
                    ? Stream.empty()
                    : Stream.of(LossStorage.RECOVERY.record("", state.losses())))
            .loadedBy(state -> (none, losses) -> state.losses = losses);

    /** These follow the record above. */
    static final RecordKind<ConfigKey, Losses.Mark> MARKS = RecordKind.encoded(
                    ContentCase.LOSS_MARK,
                    in -> fromMessage(in.getLossMark()),
                    (out, key, mark) -> out.setLossMark(toMessage(key, mark)))
            .listedBy(state -> state.losses().marks().entrySet().stream()
                    .map(each -> LossStorage.MARKS.record(each.getKey(), each.getValue())))
            .loadedBy(state -> (key, mark) -> state.losses = state.losses.with(key, mark));

    static final List<CommandKind> COMMANDS = List.of(
            command(MarkLost.class, CommandCase.MARK_LOST)
                    .written((lost, out) -> {
                        var marks = out.getMarkLostBuilder();
                        lost.marks().forEach((key, mark) -> marks.addMarks(toMessage(key, mark)));
                    })
                    .read(in -> new MarkLost(in.getMarkLost().getMarksList().stream()
                            .map(LossStorage::fromMessage)
                            .collect(Collectors.toMap(
                                    Map.Entry::getKey, Map.Entry::getValue, (first, again) -> first)))),
            command(BeginRecovery.class, CommandCase.BEGIN_RECOVERY)
                    .written((begin, out) -> out.getBeginRecoveryBuilder().setMillis(begin.atMillis()))
                    .read(in -> new BeginRecovery(in.getBeginRecovery().getMillis())),
            command(EndRecovery.class, CommandCase.END_RECOVERY)
                    .written((end, out) -> out.getEndRecoveryBuilder().setMillis(end.restoredMillis()))
                    .read(in -> new EndRecovery(in.getEndRecovery().getMillis())),
            command(AcceptLosses.class, CommandCase.ACCEPT_LOSSES)
                    .written((accept, out) -> out.setAcceptLosses(PersistentProto.AcceptLosses.getDefaultInstance()))
                    .read(in -> new AcceptLosses()));

    private LossStorage() {}

    private static Losses fromMessage(PersistentProto.Recovery recovery) {
        return new Losses(
                recovery.getRecovering(),
                recovery.getRestoredMillis(),
                TreePMap.empty(),
                TreePSet.from(recovery.getSettledList().stream()
                        .map(ConfigStorage::fromMessage)
                        .toList()));
    }

    private static PersistentProto.LossMark toMessage(ConfigKey key, Losses.Mark mark) {
        return PersistentProto.LossMark.newBuilder()
                .setKey(ConfigStorage.toMessage(key))
                .setAtMillis(mark.atMillis())
                .addAllMd5S(mark.md5s())
                .build();
    }

    private static Map.Entry<ConfigKey, Losses.Mark> fromMessage(PersistentProto.LossMark mark) {
        return Map.entry(
                ConfigStorage.fromMessage(mark.getKey()),
                new Losses.Mark(mark.getAtMillis(), TreePSet.from(mark.getMd5SList())));
    }
}
