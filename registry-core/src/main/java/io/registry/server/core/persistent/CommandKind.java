package io.registry.server.core.persistent;

import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Entry.CommandCase;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * How one type of command is stored in the Raft log.
 *
 * @param field the field of the log entry that holds it
 */
record CommandKind(
        Class<?> type,
        CommandCase field,
        BiConsumer<PersistentCommand, PersistentProto.Entry.Builder> writer,
        Function<PersistentProto.Entry, PersistentCommand> reader) {

    /** Begins a description, which needs both further steps to compile. */
    static <C extends PersistentCommand> WriterStep<C> command(Class<C> type, CommandCase field) {
        return writer -> reader ->
                new CommandKind(type, field, (command, out) -> writer.accept(type.cast(command), out), reader);
    }

    interface WriterStep<C> {
        ReaderStep written(BiConsumer<C, PersistentProto.Entry.Builder> writer);
    }

    interface ReaderStep {
        CommandKind read(Function<PersistentProto.Entry, PersistentCommand> reader);
    }
}
