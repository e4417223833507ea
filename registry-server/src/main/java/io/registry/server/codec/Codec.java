package io.registry.server.codec;

import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Writes and reads one message type of a schema such as {@code persistent.proto}, in field number order.
 *
 * @param name the message's name in the schema
 */
public record Codec<T>(String name, BiConsumer<MessageWriter, T> writer, Function<MessageReader, T> reader) {

    public static final Codec<Map.Entry<String, String>> PAIR = new Codec<>(
            "Pair",
            (out, pair) -> {
                out.string(1, pair.getKey());
                out.string(2, pair.getValue());
            },
            in -> Map.entry(in.string(1), in.string(2)));

    public void write(T value, MessageWriter out) {
        writer.accept(out, value);
    }

    T read(MessageReader in) {
        return reader.apply(in);
    }
}
