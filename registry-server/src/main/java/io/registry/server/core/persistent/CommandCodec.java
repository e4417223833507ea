package io.registry.server.core.persistent;

import io.registry.server.codec.Codec;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.MessageReader;
import io.registry.server.codec.MessageWriter;
import java.nio.ByteBuffer;
import java.util.List;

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

    /** Each command with its field number in {@code Entry}. Numbers are stored: never change or reuse one. */
    private static final List<Kind<?>> KINDS = List.of(
            kind(2, PersistentCommand.PutInstance.class),
            kind(3, PersistentCommand.RemoveInstance.class),
            kind(4, PersistentCommand.SetHealth.class),
            kind(5, PersistentCommand.PutService.class),
            kind(6, PersistentCommand.RemoveService.class),
            kind(7, PersistentCommand.PutCluster.class),
            kind(8, PersistentCommand.PutOverride.class),
            kind(9, PersistentCommand.PatchOverride.class),
            kind(10, PersistentCommand.MergeMetadata.class),
            kind(11, PersistentCommand.DropOverrides.class),
            kind(12, PersistentCommand.PutNamespace.class),
            kind(13, PersistentCommand.RemoveNamespace.class),
            kind(14, PersistentCommand.SetSwitch.class),
            kind(15, PersistentCommand.EndOverrides.class),
            kind(16, PersistentCommand.FoundAccess.class),
            kind(17, PersistentCommand.PutUser.class),
            kind(18, PersistentCommand.RemoveUser.class),
            kind(19, PersistentCommand.BindRole.class),
            kind(20, PersistentCommand.UnbindRole.class),
            kind(21, PersistentCommand.Grant.class),
            kind(22, PersistentCommand.Revoke.class),
            // 23 is reserved.
            kind(24, PersistentCommand.RotateKeys.class),
            kind(25, PersistentCommand.PutConfig.class),
            kind(26, PersistentCommand.RemoveConfig.class),
            kind(27, PersistentCommand.PutDrain.class),
            kind(28, PersistentCommand.RemoveDrain.class),
            kind(29, PersistentCommand.ExpireDrains.class),
            kind(30, PersistentCommand.CreateNamespace.class),
            kind(31, PersistentCommand.UpdateNamespace.class),
            kind(32, PersistentCommand.CreateService.class),
            kind(33, PersistentCommand.UpdateService.class));

    private static final int VERSION_FIELD = 1;

    private static final Codec<PersistentCommand> ENTRY = new Codec<>("Entry", CommandCodec::write, CommandCodec::read);

    private CommandCodec() {}

    public static byte[] encode(PersistentCommand command) {
        MessageWriter out = new MessageWriter();
        ENTRY.write(command, out);
        return out.toBytes();
    }

    /** Throws {@link DecodeException} if the entry is malformed or unknown. */
    public static PersistentCommand decode(ByteBuffer bytes) {
        return MessageReader.read(bytes, ENTRY);
    }

    private static void write(MessageWriter out, PersistentCommand command) {
        out.int64(VERSION_FIELD, VERSION);
        for (Kind<?> kind : KINDS) {
            if (kind.type() == command.getClass()) {
                kind.write(out, command);
                return;
            }
        }
        throw new IllegalStateException(
                "command: " + command.getClass().getSimpleName() + " (expected: one listed in CommandCodec.KINDS)");
    }

    private static PersistentCommand read(MessageReader in) {
        long version = in.int64(VERSION_FIELD);
        if (version < 1 || version > VERSION) {
            throw new DecodeException("version of an entry: " + version + " (expected: 1.." + VERSION
                    + "; a newer server has written it)");
        }
        int number = in.field();
        for (Kind<?> kind : KINDS) {
            if (kind.number() == number) {
                return in.message(number, kind.codec());
            }
        }
        throw new DecodeException("kind of command: " + number
                + " (expected: one that this server knows; a newer server has written it)");
    }

    private static <T extends PersistentCommand> Kind<T> kind(int number, Class<T> type) {
        return new Kind<>(number, type, ValueCodecs.of(type));
    }

    private record Kind<T extends PersistentCommand>(int number, Class<T> type, Codec<T> codec) {
        void write(MessageWriter out, PersistentCommand command) {
            out.message(number, codec, type.cast(command));
        }
    }
}
