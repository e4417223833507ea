package io.registry.server.core.persistent;

import io.registry.server.codec.Codec;
import io.registry.server.codec.MessageReader;
import io.registry.server.codec.MessageWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Derives a codec from a record: the first component is field 1, and so on. <b>The order and types of the components are
 * therefore a stored format</b>; new components go last.
 *
 * <p>Supported components are {@code String}, {@code int}, {@code long}, {@code boolean}, {@code float} (stored as a
 * double), {@code Map<String, String>}, records and lists of records, none of them null, and the optional
 * {@code Boolean} and {@code Double}. Other records need an explicit codec.
 */
final class RecordCodec {
    private interface FieldWriter<V> {
        void write(MessageWriter out, int number, V value);
    }

    private interface FieldReader<V> {
        @Nullable
        V read(MessageReader in, int number);
    }

    private record Field<V>(FieldWriter<V> writer, FieldReader<V> reader) {
        @SuppressWarnings("unchecked") // the field was chosen by the component's type
        void write(MessageWriter out, int number, Object value) {
            writer.write(out, number, (V) value);
        }
    }

    private static final Map<Class<?>, Field<?>> FIELDS = Map.of(
            String.class, new Field<String>(MessageWriter::string, MessageReader::string),
            int.class, new Field<Integer>(MessageWriter::int64, MessageReader::int32),
            long.class, new Field<Long>(MessageWriter::int64, MessageReader::int64),
            boolean.class, new Field<Boolean>(MessageWriter::bool, MessageReader::bool),
            float.class, new Field<Float>(MessageWriter::float64, (in, number) -> (float) in.float64(number)),
            Boolean.class, new Field<Boolean>(MessageWriter::optionalBool, MessageReader::optionalBool),
            Double.class, new Field<Double>(MessageWriter::optionalFloat64, MessageReader::optionalFloat64),
            Map.class, new Field<Map<String, String>>(MessageWriter::pairs, MessageReader::pairs));

    private RecordCodec() {}

    /** Returns the type's codec from {@code explicit}, or derives one. Nested records are resolved in the same way. */
    @SuppressWarnings("unchecked") // explicit maps each class to its own codec
    static <T> Codec<T> of(Class<T> type, Map<Class<?>, Codec<?>> explicit) {
        Codec<?> codec = explicit.get(type);
        if (codec != null) {
            return (Codec<T>) codec;
        }
        if (!type.isRecord()) {
            throw new IllegalArgumentException(
                    "type: " + type.getName() + " (expected: a record, or a type with an explicit codec)");
        }
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Field<?>[] fields = new Field<?>[components.length];
        for (int i = 0; i < components.length; i++) {
            types[i] = components[i].getType();
            fields[i] = field(components[i], explicit);
        }
        try {
            Constructor<T> constructor = type.getDeclaredConstructor(types);
            return new Codec<>(
                    type.getSimpleName(),
                    (out, value) -> write(out, value, components, fields),
                    in -> read(in, constructor, fields));
        } catch (NoSuchMethodException e) {
            throw unwrap(e);
        }
    }

    private static Field<?> field(RecordComponent component, Map<Class<?>, Codec<?>> explicit) {
        if (component.getType() == List.class) {
            Type element = ((ParameterizedType) component.getGenericType()).getActualTypeArguments()[0];
            return repeated(of((Class<?>) element, explicit));
        }
        Field<?> field = FIELDS.get(component.getType());
        return field != null ? field : nested(of(component.getType(), explicit));
    }

    private static <V> Field<V> nested(Codec<V> codec) {
        return new Field<>(
                (out, number, value) -> out.message(number, codec, value), (in, number) -> in.message(number, codec));
    }

    private static <V> Field<List<V>> repeated(Codec<V> codec) {
        return new Field<>(
                (out, number, values) -> out.messages(number, codec, values),
                (in, number) -> in.messages(number, codec));
    }

    private static void write(MessageWriter out, Object value, RecordComponent[] components, Field<?>[] fields) {
        try {
            for (int i = 0; i < fields.length; i++) {
                fields[i].write(out, i + 1, components[i].getAccessor().invoke(value));
            }
        } catch (ReflectiveOperationException e) {
            throw unwrap(e);
        }
    }

    private static <T> T read(MessageReader in, Constructor<T> constructor, Field<?>[] fields) {
        @Nullable Object[] values = new Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            values[i] = fields[i].reader().read(in, i + 1);
        }
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw unwrap(e);
        }
    }

    private static RuntimeException unwrap(ReflectiveOperationException e) {
        if (e.getCause() instanceof Error error) {
            throw error;
        }
        return e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
}
