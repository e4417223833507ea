package io.registry.server.codec;

import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * One message type of a schema, such as {@code persistent.proto}: how its fields are written, and how they are read, in
 * the order of their numbers.
 *
 * @param name the name in the schema
 * @param writer writes every field of a value
 * @param reader reads the same fields
 */
public record Form<T>(String name, BiConsumer<MessageWriter, T> writer, Function<MessageReader, T> reader) {

    public static final Form<Map.Entry<String, String>> PAIR = new Form<>(
            "Pair",
            (out, pair) -> {
                out.text(1, pair.getKey());
                out.text(2, pair.getValue());
            },
            in -> Map.entry(in.text(1), in.text(2)));

    public void write(T value, MessageWriter out) {
        writer.accept(out, value);
    }

    T read(MessageReader in) {
        return reader.apply(in);
    }
}
