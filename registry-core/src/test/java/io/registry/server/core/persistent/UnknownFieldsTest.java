package io.registry.server.core.persistent;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.registry.server.codec.DecodeException;
import io.registry.server.schema.PersistentProto;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Plants an unknown field at every place that the schema allows, so a message that is added later is covered too. */
class UnknownFieldsTest {

    private static final UnknownFieldSet UNKNOWN = UnknownFieldSet.newBuilder()
            .addField(500, UnknownFieldSet.Field.newBuilder().addVarint(0).build())
            .build();

    /** A valid message but for one unknown field, which is in a message of the type {@code host}. */
    private record Planted(Message message, String host) {

        String error() {
            return "field 500 of " + host + " (expected: one that this server knows)";
        }
    }

    @Test
    void entriesRejectAnUnknownFieldAtEveryDepth() {
        Message entry = PersistentProto.Entry.newBuilder()
                .setVersion(CommandCodec.VERSION)
                .setRemoveUser(PersistentProto.RemoveUser.getDefaultInstance())
                .build();
        for (Planted each : plant(entry)) {
            assertThatThrownBy(() ->
                            CommandCodec.decode(ByteBuffer.wrap(each.message().toByteArray())))
                    .isInstanceOf(DecodeException.class)
                    .hasMessage(each.error());
        }
    }

    @Test
    void snapshotsRejectAnUnknownFieldAtEveryDepth() throws IOException {
        Message record = PersistentProto.Record.newBuilder()
                .setNamespace(PersistentProto.Namespace.getDefaultInstance())
                .build();
        for (Planted each : plant(record)) {
            byte[] snapshot = snapshotStartingWith(each.message());

            assertThatThrownBy(() -> StateCodec.read(new ByteArrayInputStream(snapshot)))
                    .isInstanceOf(DecodeException.class)
                    .hasMessage(each.error());
        }
    }

    @Test
    void snapshotsRejectAnUnknownKindOfRecord() throws IOException {
        byte[] snapshot = snapshotStartingWith(
                PersistentProto.Record.newBuilder().setUnknownFields(UNKNOWN).build());

        assertThatThrownBy(() -> StateCodec.read(new ByteArrayInputStream(snapshot)))
                .isInstanceOf(DecodeException.class)
                .hasMessageStartingWith("kind of record: 500");
    }

    private static byte[] snapshotStartingWith(Message record) throws IOException {
        ByteArrayOutputStream empty = new ByteArrayOutputStream();
        StateCodec.write(PersistentState.EMPTY, empty);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        // The magic number and the version.
        out.write(empty.toByteArray(), 0, 2 * Integer.BYTES);
        record.writeDelimitedTo(out);
        return out.toByteArray();
    }

    private static List<Planted> plant(Message valid) {
        List<Planted> all = new ArrayList<>();
        all.add(new Planted(
                valid.toBuilder().setUnknownFields(UNKNOWN).build(),
                valid.getDescriptorForType().getName()));
        for (FieldDescriptor field : valid.getDescriptorForType().getFields()) {
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                continue;
            }
            for (Planted nested : plant(smallest(valid.toBuilder().newBuilderForField(field)))) {
                Message.Builder outer = field.isRepeated()
                        ? valid.toBuilder().addRepeatedField(field, nested.message())
                        : valid.toBuilder().setField(field, nested.message());
                all.add(new Planted(outer.build(), nested.host()));
            }
        }
        return all;
    }

    private static Message smallest(Message.Builder message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRequired()) {
                message.setField(field, smallest(message.newBuilderForField(field)));
            }
        }
        return message.build();
    }
}
