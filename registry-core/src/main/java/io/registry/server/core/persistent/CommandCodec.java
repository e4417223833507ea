package io.registry.server.core.persistent;

import io.registry.server.codec.DecodeException;
import io.registry.server.codec.Messages;
import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Entry.CommandCase;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes commands as Raft log entries, which members also forward to the leader.
 *
 * <p>An entry carries the schema version that its reader must support. Unknown commands and fields are always rejected,
 * so adding one needs a new version only to give the previous release a clearer error.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class CommandCodec {

    /** The newest version that this server writes and reads. */
    public static final int VERSION = 1;

    private static final Map<Class<?>, CommandKind> BY_TYPE = new HashMap<>();
    private static final Map<CommandCase, CommandKind> BY_FIELD = new EnumMap<>(CommandCase.class);

    static {
        for (List<CommandKind> subject : List.of(
                AccountStorage.COMMANDS,
                AdminStorage.COMMANDS,
                CheckStorage.COMMANDS,
                ConfigStorage.COMMANDS,
                LossStorage.COMMANDS,
                NamingStorage.COMMANDS,
                TrafficStorage.COMMANDS)) {
            for (CommandKind kind : subject) {
                BY_TYPE.put(kind.type(), kind);
                BY_FIELD.put(kind.field(), kind);
            }
        }
    }

    private CommandCodec() {}

    static CommandKind kindOf(PersistentCommand command) {
        CommandKind kind = BY_TYPE.get(command.getClass());
        if (kind == null) {
            throw new IllegalStateException(
                    "command: " + command.getClass().getSimpleName() + " (expected: one that has a CommandKind)");
        }
        return kind;
    }

    public static byte[] encode(PersistentCommand command) {
        var entry = PersistentProto.Entry.newBuilder().setVersion(VERSION);
        kindOf(command).writer().accept(command, entry);
        return entry.build().toByteArray();
    }

    /** Throws {@link DecodeException} if the entry is malformed or unknown. */
    public static PersistentCommand decode(ByteBuffer bytes) {
        PersistentProto.Entry entry = Messages.parse(PersistentProto.Entry.parser(), bytes);
        if (entry.getVersion() < 1 || entry.getVersion() > VERSION) {
            throw new DecodeException("version of an entry: " + entry.getVersion() + " (expected: 1.." + VERSION
                    + "; a newer server has written it)");
        }
        CommandKind kind = BY_FIELD.get(entry.getCommandCase());
        if (kind == null) {
            throw new DecodeException("kind of command: " + Messages.skippedField(entry, bytes)
                    + " (expected: one that this server knows; a newer server has written it)");
        }
        PersistentCommand command = kind.reader().apply(entry);
        Messages.requireNothingSkipped(entry, bytes);
        return command;
    }
}
