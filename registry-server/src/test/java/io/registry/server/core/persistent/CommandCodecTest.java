package io.registry.server.core.persistent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.Codec;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.MessageWriter;
import io.registry.server.codec.SchemaText;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors;
import org.apache.ratis.thirdparty.com.google.protobuf.DynamicMessage;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CommandCodecTest {

    private static final Descriptors.Descriptor ENTRY =
            SchemaText.read("persistent.proto").findMessageTypeByName("Entry");

    private static final Codec<Double> WEIGHT_ALONE =
            new Codec<>("InstanceOverride", (out, weight) -> out.optionalFloat64(1, weight), in -> 0.0);

    static List<Class<? extends PersistentCommand>> kinds() {
        return RandomCommands.kinds();
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void everyKindIsReadAsItWasWritten(Class<? extends PersistentCommand> kind) {
        RandomCommands commands = new RandomCommands(1);
        for (int i = 0; i < 200; i++) {
            PersistentCommand command = commands.next(kind);

            PersistentCommand read = CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command)));

            assertThat(read).isEqualTo(command);
            assertThat(read.toString()).as("the order of pairs too").isEqualTo(command.toString());
        }
    }

    /** Protobuf's own library, given the schema, finds nothing unknown in our bytes and would have written the same. */
    @ParameterizedTest
    @MethodSource("kinds")
    void theBytesAreThoseOfTheSchema(Class<? extends PersistentCommand> kind) throws InvalidProtocolBufferException {
        RandomCommands commands = new RandomCommands(2);
        for (int i = 0; i < 200; i++) {
            byte[] bytes = CommandCodec.encode(commands.next(kind));

            DynamicMessage message = DynamicMessage.parseFrom(ENTRY, bytes);

            SchemaText.assertNothingUnknown(message);
            assertThat(message.toByteArray()).isEqualTo(bytes);
        }
    }

    /** Overrides once had neither scope nor times. */
    @Test
    void anOverrideOfTheFirstFormIsOneOfThatIncarnation() {
        MessageWriter out = new MessageWriter();
        out.int64(1, 1);
        out.message(
                8,
                new Codec<String>(
                        "PutOverride",
                        (put, name) -> {
                            put.message(1, ValueCodecs.SERVICE_KEY, new ServiceKey("public", "DEFAULT_GROUP", name));
                            put.message(
                                    2, ValueCodecs.of(InstanceKey.class), new InstanceKey("10.0.0.1", 80, "DEFAULT"));
                            put.message(3, WEIGHT_ALONE, 5.0);
                        },
                        in -> ""),
                "orders");

        assertThat(CommandCodec.decode(ByteBuffer.wrap(out.toBytes())))
                .isEqualTo(new PersistentCommand.PutOverride(
                        new ServiceKey("public", "DEFAULT_GROUP", "orders"),
                        OverrideTarget.incarnation(new InstanceKey("10.0.0.1", 80, "DEFAULT")),
                        new InstanceOverride(5.0, null, Map.of(), 0, InstanceOverride.NEVER)));
    }

    @Test
    void aNewerVersionIsRefused() {
        MessageWriter out = new MessageWriter();
        out.int64(1, CommandCodec.VERSION + 1);

        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(out.toBytes())))
                .isInstanceOf(DecodeException.class)
                .hasMessage("version of an entry: 2 (expected: 1..1; a newer server has written it)");
    }

    @Test
    void anUnknownKindIsRefused() {
        MessageWriter out = new MessageWriter();
        out.int64(1, 1);
        out.message(99, Codec.PAIR, Map.entry("a", "b"));

        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(out.toBytes())))
                .isInstanceOf(DecodeException.class)
                .hasMessage(
                        "kind of command: 99 (expected: one that this server knows; a newer server has written it)");
    }

    @Test
    void anUnknownFieldIsRefused() {
        MessageWriter out = new MessageWriter();
        out.int64(1, 1);
        out.message(
                13,
                new Codec<String>(
                        "RemoveNamespace",
                        (inner, id) -> {
                            inner.string(1, id);
                            inner.bool(2, true);
                        },
                        in -> ""),
                "dev");

        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(out.toBytes())))
                .isInstanceOf(DecodeException.class)
                .hasMessage("field 2 of RemoveNamespace (expected: one that this server knows)");
    }

    @Test
    void bytesThatAreCutOffAreRefused() {
        byte[] bytes = CommandCodec.encode(new PersistentCommand.SetSwitch("entry", "value"));
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);

            assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(cut)))
                    .as("%s bytes", length)
                    .isInstanceOf(DecodeException.class);
        }
    }
}
