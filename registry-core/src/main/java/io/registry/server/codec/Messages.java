package io.registry.server.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Converts between bytes and the messages generated from {@code src/main/proto}. Thread-safe. */
public final class Messages {

    private Messages() {}

    /** Encodes a message, leaving {@code before} and {@code after} bytes free for a frame's header and trailer. */
    public static byte[] framed(int before, Message message, int after) {
        byte[] frame = new byte[Math.addExact(message.getSerializedSize(), before + after)];
        write(message, frame, before);
        return frame;
    }

    /** Encodes a message into an array that has room for it, and returns its length. */
    public static int write(Message message, byte[] bytes, int offset) {
        int length = message.getSerializedSize();
        try {
            message.writeTo(CodedOutputStream.newInstance(bytes, offset, length));
        } catch (IOException e) {
            throw new IllegalStateException("message: longer than its computed size of " + length + " bytes", e);
        }
        return length;
    }

    /**
     * Decodes a message and skips unknown fields, which a newer server may have added. Its {@code bytes} fields are
     * views of the input. Memory use is proportional to the input's length.
     *
     * @throws DecodeException if it is malformed or lacks a required field
     */
    public static <M extends Message> M parse(Parser<M> parser, ByteBuffer bytes) {
        return read(DiscardUnknownFieldsParser.wrap(parser), bytes);
    }

    /** Like {@link #parse}, but also rejects an unknown field at any depth. */
    public static <M extends Message> M parseStrictly(Parser<M> parser, ByteBuffer bytes) {
        M message = parse(parser, bytes);
        requireNothingSkipped(message, bytes);
        return message;
    }

    /**
     * Rejects the input of {@link #parse} if the message does not account for all of it. A skipped field at any depth
     * makes the message shorter than its input, so valid input needs no reflection.
     */
    public static void requireNothingSkipped(Message parsed, ByteBuffer bytes) {
        if (parsed.getSerializedSize() != bytes.remaining()) {
            rejectUnknownField(read(parsed.getParserForType(), bytes));
            throw new DecodeException(parsed.getDescriptorForType().getName() + ": " + bytes.remaining()
                    + " bytes (expected: " + parsed.getSerializedSize() + ", without repeated or redundant fields)");
        }
    }

    /** Returns the lowest top-level field number that {@link #parse} skipped, or 0 if it skipped none. */
    public static int skippedField(Message parsed, ByteBuffer bytes) {
        return unknownField(read(parsed.getParserForType(), bytes));
    }

    /** Returns the constant that a stored number stands for: the one at that index. */
    public static <E> E constant(String what, List<E> all, int number) {
        if (number < 0 || number >= all.size()) {
            throw new DecodeException(
                    what + ": " + number + " (expected: one that this server knows, 0.." + (all.size() - 1) + ")");
        }
        return all.get(number);
    }

    public static List<Long> boxed(long[] values) {
        return Arrays.stream(values).boxed().toList();
    }

    public static long[] unboxed(List<Long> values) {
        return values.stream().mapToLong(Long::longValue).toArray();
    }

    private static <M extends Message> M read(Parser<M> parser, ByteBuffer bytes) {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        in.enableAliasing(true);
        try {
            M message = parser.parseFrom(in);
            // The parser also stops at a stray end-group tag.
            in.checkLastTagWas(0);
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw new DecodeException("message: malformed (" + e.getMessage() + ")");
        }
    }

    private static int unknownField(Message message) {
        return message.getUnknownFields().asMap().keySet().stream()
                .min(Integer::compare)
                .orElse(0);
    }

    private static void rejectUnknownField(Message message) {
        int number = unknownField(message);
        if (number != 0) {
            throw new DecodeException("field " + number + " of "
                    + message.getDescriptorForType().getName() + " (expected: one that this server knows)");
        }
        for (Object field : message.getAllFields().values()) {
            for (Object value : field instanceof List<?> repeated ? repeated : List.of(field)) {
                if (value instanceof Message nested) {
                    rejectUnknownField(nested);
                }
            }
        }
    }
}
