package io.registry.server.core.persistent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.schema.PersistentProto;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CommandCodecTest {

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

    /** Overrides once had neither scope nor times. */
    @Test
    void anOverrideOfTheFirstFormIsOneOfThatIncarnation() throws InvalidProtocolBufferException {
        ByteString key = NamingStorage.toMessage(new InstanceKey("10.0.0.1", 80, "DEFAULT"))
                .toByteString();
        var entry = entry();
        entry.getPutOverrideBuilder()
                .setService(NamingStorage.toMessage(new ServiceKey("public", "DEFAULT_GROUP", "orders")))
                .setTarget(PersistentProto.OverrideTarget.parseFrom(key))
                .setOverride(PersistentProto.InstanceOverride.newBuilder().setWeight(5));

        assertThat(decode(entry))
                .isEqualTo(new NamingCommand.PutOverride(
                        new ServiceKey("public", "DEFAULT_GROUP", "orders"),
                        OverrideTarget.incarnation(new InstanceKey("10.0.0.1", 80, "DEFAULT")),
                        new InstanceOverride(5.0, null, Map.of(), 0, InstanceOverride.NEVER)));
    }

    @Test
    void aNewerVersionIsRefused() {
        assertThatThrownBy(() -> decode(entry().setVersion(CommandCodec.VERSION + 1)))
                .isInstanceOf(DecodeException.class)
                .hasMessage("version of an entry: 2 (expected: 1..1; a newer server has written it)");
    }

    @Test
    void anUnknownKindIsRefused() {
        var command = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.EMPTY)
                .build();
        var entry = entry().setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(99, command).build());

        assertThatThrownBy(() -> decode(entry))
                .isInstanceOf(DecodeException.class)
                .hasMessage(
                        "kind of command: 99 (expected: one that this server knows; a newer server has written it)");
    }

    @Test
    void twoCommandsInOneEntryAreRefused() {
        byte[] first = CommandCodec.encode(new AccountCommand.RemoveUser("ann"));
        byte[] second = CommandCodec.encode(new TrafficCommand.RemoveDrain("rack"));
        ByteBuffer both = ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .flip();

        assertThatThrownBy(() -> CommandCodec.decode(both))
                .isInstanceOf(DecodeException.class)
                .hasMessageContaining("without repeated or redundant fields");
    }

    @Test
    void aCommandWithoutItsServiceIsRefused() {
        var entry = entry().setRemoveService(PersistentProto.RemoveService.getDefaultInstance());

        assertThatThrownBy(() -> decode(entry))
                .isInstanceOf(DecodeException.class)
                .hasMessageContaining("remove_service.service");
    }

    @Test
    void bytesThatAreCutOffAreRefused() {
        byte[] bytes = CommandCodec.encode(new AdminCommand.SetSwitch("entry", "value"));
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);

            assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(cut)))
                    .as("%s bytes", length)
                    .isInstanceOf(DecodeException.class);
        }
    }

    private static PersistentProto.Entry.Builder entry() {
        return PersistentProto.Entry.newBuilder().setVersion(CommandCodec.VERSION);
    }

    private static PersistentCommand decode(PersistentProto.Entry.Builder entry) {
        return CommandCodec.decode(entry.buildPartial().toByteString().asReadOnlyByteBuffer());
    }
}
