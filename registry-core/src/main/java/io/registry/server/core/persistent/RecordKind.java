package io.registry.server.core.persistent;

import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Record.ContentCase;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Describes one kind of stored data: how its records are encoded, where they are in the state, how much heap they take, and
 * how a backup restores them. Snapshots, size limits, backups and restores all follow from these descriptions.
 *
 * <p>To add a kind, give it a field of {@code Record} in {@code persistent.proto}, describe it in the storage class of its
 * subject, like {@link TrafficStorage#ZONES}, and append it to {@link PersistentState#kinds}.
 *
 * <p><b>Threading</b>: a kind is described in the initializer of a constant, and only read afterwards.
 */
public final class RecordKind<K, V> {

    interface Writer<K, V> {
        void write(PersistentProto.Record.Builder out, K key, V value);
    }

    /** Looks up the state's counterpart of a record. */
    interface Finder<K, V> {
        @Nullable
        V find(PersistentState state, K key, V value);
    }

    /** Names the parts of a saved value that the present one lacks. */
    interface Check<K, V> {
        List<String> missing(K key, V saved, @Nullable V present);
    }

    /** A map in the state. */
    record StateMap<K, V>(
            Function<PersistentState, TreePMap<K, V>> getter,
            BiConsumer<PersistentState.Builder, TreePMap<K, V>> setter) {}

    private final ContentCase field;
    private final Function<PersistentProto.Record, Map.Entry<K, V>> reader;
    private final Writer<K, V> writer;
    private @Nullable StateMap<K, V> map;
    private @Nullable Function<PersistentState.Builder, BiConsumer<K, V>> loader;
    private Function<PersistentState, Stream<StoredRecord<?, ?>>> records = state -> Stream.empty();
    private Finder<K, V> finder = (state, key, value) -> null;
    private ToLongBiFunction<K, V> size = (key, value) -> 0;
    private BiFunction<K, V, Stream<PersistentCommand>> commands = (key, value) -> Stream.empty();
    private BiPredicate<V, V> covers = Object::equals;
    private @Nullable BiFunction<K, V, String> name;
    private @Nullable Check<K, V> check;

    private RecordKind(
            ContentCase field, Function<PersistentProto.Record, Map.Entry<K, V>> reader, Writer<K, V> writer) {
        this.field = field;
        this.reader = reader;
        this.writer = writer;
    }

    static <K, V> RecordKind<K, V> encoded(
            ContentCase field, Function<PersistentProto.Record, Map.Entry<K, V>> reader, Writer<K, V> writer) {
        return new RecordKind<>(field, reader, writer);
    }

    /** The records are the entries of a map, which commands can edit with {@link StateEditor#set}. */
    RecordKind<K, V> inMap(
            Function<PersistentState, TreePMap<K, V>> getter,
            BiConsumer<PersistentState.Builder, TreePMap<K, V>> setter) {
        map = new StateMap<>(getter, setter);
        return listedBy(state ->
                        getter.apply(state).entrySet().stream().map(each -> record(each.getKey(), each.getValue())))
                .foundBy((state, key, value) -> getter.apply(state).get(key))
                .loadedBy(state -> (key, value) ->
                        setter.accept(state, getter.apply(state.build()).plus(key, value)));
    }

    /** For records outside a map. Their order must be the same in every process. */
    RecordKind<K, V> listedBy(Function<PersistentState, Stream<StoredRecord<?, ?>>> records) {
        this.records = records;
        return this;
    }

    /** For records outside a map, if backups hold them. */
    RecordKind<K, V> foundBy(Finder<K, V> finder) {
        this.finder = finder;
        return this;
    }

    /** For records outside a map. The function is called once for a snapshot, and its result adds each record. */
    RecordKind<K, V> loadedBy(Function<PersistentState.Builder, BiConsumer<K, V>> loader) {
        this.loader = loader;
        return this;
    }

    /** Gives the estimated heap size, which counts towards the limit of {@link BoundedLog}. */
    RecordKind<K, V> sized(ToLongBiFunction<K, V> size) {
        this.size = size;
        return this;
    }

    /**
     * Each command must be idempotent and fit into a log entry. Readers of a backup skip a record that has none. To keep it
     * out of the file as well, remove it in {@link PersistentState#portable}.
     */
    RecordKind<K, V> restoredBy(BiFunction<K, V, Stream<PersistentCommand>> commands) {
        this.commands = commands;
        return this;
    }

    /** Before a restore: says whether a saved value may replace a present one. By default, they must be equal. */
    RecordKind<K, V> replacesIf(BiPredicate<V, V> covers) {
        this.covers = covers;
        return this;
    }

    /** After a restore: the present value must equal the saved one, or else it is reported under this name. */
    RecordKind<K, V> verifiedAs(BiFunction<K, V, String> name) {
        return verifiedAs(name, Objects::equals);
    }

    /** Likewise, with a comparison of the saved and the present value that allows for what a cluster changes by itself. */
    RecordKind<K, V> verifiedAs(BiFunction<K, V, String> name, BiPredicate<V, @Nullable V> restored) {
        return verifiedBy(
                name,
                (key, saved, present) -> restored.test(saved, present) ? List.of() : List.of(name.apply(key, saved)));
    }

    /** Likewise, for a value whose parts are reported separately. */
    RecordKind<K, V> verifiedBy(BiFunction<K, V, String> name, Check<K, V> check) {
        this.name = name;
        this.check = check;
        return this;
    }

    ContentCase field() {
        return field;
    }

    StateMap<K, V> map() {
        return Objects.requireNonNull(map, "the kind lacks inMap");
    }

    long bytes(K key, V value) {
        return size.applyAsLong(key, value);
    }

    Stream<StoredRecord<?, ?>> records(PersistentState state) {
        return records.apply(state);
    }

    StoredRecord<?, ?> decode(PersistentProto.Record message) {
        Map.Entry<K, V> read = reader.apply(message);
        return record(read.getKey(), read.getValue());
    }

    /** Returns a consumer that adds the records of one snapshot to a state. */
    Consumer<PersistentProto.Record> loader(PersistentState.Builder state) {
        BiConsumer<K, V> add = Objects.requireNonNull(loader, "the kind lacks inMap or loadedBy")
                .apply(state);
        return message -> {
            Map.Entry<K, V> read = reader.apply(message);
            add.accept(read.getKey(), read.getValue());
        };
    }

    StoredRecord<?, ?> record(K key, V value) {
        return new StoredRecord<>(this, key, value);
    }

    /** One record of a state, a snapshot or a backup. */
    public record StoredRecord<K, V>(RecordKind<K, V> kind, K key, V value) {

        /** Returns the estimated heap size; 0 for the history, which has its own bound. */
        public long bytes() {
            return kind.bytes(key, value);
        }

        /** Returns the commands that restore it, in a deterministic order. */
        public Stream<PersistentCommand> commands() {
            return kind.commands.apply(key, value);
        }

        /** Returns false for a record that is valid only in its own cluster. */
        public boolean isPortable() {
            return commands().findAny().isPresent();
        }

        /** Returns whether the state has a counterpart of it, which a restore may replace. */
        public boolean covers(PersistentState state) {
            V present = kind.finder.find(state, key, value);
            return present != null && kind.covers.test(value, present);
        }

        /** Returns the record that a state has in the place of this portable one, or null. */
        public @Nullable StoredRecord<?, ?> counterpartIn(PersistentState state) {
            V present = kind.finder.find(state, key, value);
            return present == null ? null : kind.record(key, present);
        }

        /** Names this portable record for an operator. */
        public String name() {
            return Objects.requireNonNull(kind.name, "the kind lacks verifiedAs")
                    .apply(key, value);
        }

        /** Names what a state lacks of this portable record. */
        public List<String> missingFrom(PersistentState state) {
            return Objects.requireNonNull(kind.check, "the kind lacks verifiedAs")
                    .missing(key, value, kind.finder.find(state, key, value));
        }

        PersistentProto.Record encode() {
            var out = PersistentProto.Record.newBuilder();
            kind.writer.write(out, key, value);
            return out.build();
        }
    }
}
