package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.Codec;
import io.registry.server.codec.CountingStream;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.MessageReader;
import io.registry.server.codec.MessageWriter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The snapshot format of persistent state: magic number, version, length-prefixed records, an empty record and a
 * checksum. There is one record per service, namespace, switch, user, permission, signing key, configuration entry and
 * drain. Records are sorted by key, so equal states have equal bytes in every process.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class StateCodec {

    /** The newest version that this server writes and reads. */
    public static final int VERSION = 1;

    private static final int MAGIC = 0x52475053;

    /** One service may have a million instances of some hundred bytes. */
    private static final int RECORD_BYTES_MAX = 1 << 30;

    private static final int CHUNK = 1 << 16;

    private static final Codec<ServiceMetadata> SERVICE_METADATA = ValueCodecs.of(ServiceMetadata.class);
    private static final Codec<ClusterConfig> CLUSTER_CONFIG = ValueCodecs.of(ClusterConfig.class);
    private static final Codec<Namespace> NAMESPACE = ValueCodecs.of(Namespace.class);
    private static final Codec<Account> ACCOUNT = ValueCodecs.of(Account.class);
    private static final Codec<Permission> PERMISSION = ValueCodecs.of(Permission.class);
    private static final Codec<SigningKey> SIGNING_KEY = ValueCodecs.of(SigningKey.class);
    private static final Codec<Drain> DRAIN = ValueCodecs.of(Drain.class);

    private static final Codec<Map.Entry<String, ClusterConfig>> CLUSTER = new Codec<>(
            "Cluster",
            (out, entry) -> {
                out.string(1, entry.getKey());
                out.message(2, CLUSTER_CONFIG, entry.getValue());
            },
            in -> Map.entry(in.string(1), in.message(2, CLUSTER_CONFIG)));

    private static final Codec<Map.Entry<OverrideTarget, InstanceOverride>> OVERRIDE =
            entry("Override", ValueCodecs.of(OverrideTarget.class), ValueCodecs.of(InstanceOverride.class));

    private static final Codec<Map.Entry<ConfigKey, ConfigEntry>> CONFIG =
            entry("Config", ValueCodecs.of(ConfigKey.class), ValueCodecs.of(ConfigEntry.class));

    private static final Codec<Map.Entry<ServiceKey, PersistentState.Service>> SERVICE = new Codec<>(
            "Service",
            (out, entry) -> {
                PersistentState.Service service = entry.getValue();
                out.message(1, ValueCodecs.SERVICE_KEY, entry.getKey());
                out.optionalMessage(2, SERVICE_METADATA, service.metadata());
                out.messages(3, ValueCodecs.INSTANCE, service.instances().values());
                out.messages(4, CLUSTER, service.clusters().entrySet());
                out.messages(5, OVERRIDE, service.overrides().entrySet());
            },
            in -> Map.entry(in.message(1, ValueCodecs.SERVICE_KEY), service(in)));

    private StateCodec() {}

    private static <K, V> Codec<Map.Entry<K, V>> entry(String name, Codec<K> key, Codec<V> value) {
        return new Codec<>(
                name,
                (out, entry) -> {
                    out.message(1, key, entry.getKey());
                    out.message(2, value, entry.getValue());
                },
                in -> Map.entry(in.message(1, key), in.message(2, value)));
    }

    private static PersistentState.Service service(MessageReader in) {
        var metadata = in.optionalMessage(2, SERVICE_METADATA);
        var instances = new TreeMap<String, Instance>();
        in.messages(3, ValueCodecs.INSTANCE).forEach(instance -> instances.put(instance.address(), instance));
        var clusters = new TreeMap<String, ClusterConfig>();
        in.messages(4, CLUSTER).forEach(cluster -> clusters.put(cluster.getKey(), cluster.getValue()));
        var overrides = new TreeMap<OverrideTarget, InstanceOverride>();
        in.messages(5, OVERRIDE).forEach(override -> overrides.put(override.getKey(), override.getValue()));
        return new PersistentState.Service(
                metadata, TreePMap.from(instances), TreePMap.from(clusters), TreePMap.from(overrides));
    }

    /** Writes a state; does not close the stream. */
    public static void write(PersistentState state, OutputStream stream) throws IOException {
        CheckedOutputStream checked = new CheckedOutputStream(new BufferedOutputStream(stream, CHUNK), new CRC32C());
        DataOutputStream out = new DataOutputStream(checked);
        out.writeInt(MAGIC);
        out.writeInt(VERSION);
        for (Map.Entry<ServiceKey, PersistentState.Service> each :
                state.services().entrySet()) {
            record(out, 1, SERVICE, each);
        }
        for (Namespace each : state.namespaces().values()) {
            record(out, 2, NAMESPACE, each);
        }
        for (Map.Entry<String, String> each : state.switches().entrySet()) {
            record(out, 3, Codec.PAIR, each);
        }
        for (Account each : state.accounts().users().values()) {
            record(out, 4, ACCOUNT, each);
        }
        for (Permission each : state.accounts().permissions()) {
            record(out, 5, PERMISSION, each);
        }
        for (SigningKey each : state.accounts().keys().values()) {
            record(out, 6, SIGNING_KEY, each);
        }
        for (Map.Entry<ConfigKey, ConfigEntry> each : state.configuration().entrySet()) {
            record(out, 7, CONFIG, each);
        }
        for (Drain each : state.drains().values()) {
            record(out, 8, DRAIN, each);
        }
        new MessageWriter().writeDelimitedTo(out);
        out.writeLong(checked.getChecksum().getValue());
        out.flush();
    }

    /** Encodes a state to measure its size. */
    public static long size(PersistentState state) throws IOException {
        CountingStream counting = new CountingStream();
        write(state, counting);
        return counting.count();
    }

    private static <T> void record(OutputStream out, int field, Codec<T> codec, T value) throws IOException {
        MessageWriter message = new MessageWriter();
        message.message(field, codec, value);
        message.writeDelimitedTo(out);
    }

    /** Receives the records of a snapshot in the order of {@link #write}. */
    public interface Records {
        void service(ServiceKey key, PersistentState.Service service);

        void namespace(Namespace namespace);

        void setting(String entry, String value);

        void account(Account account);

        void permission(Permission permission);

        void key(SigningKey key);

        void config(ConfigKey key, ConfigEntry entry);

        void drain(Drain drain);
    }

    /**
     * Reads a snapshot into memory.
     *
     * @throws IOException if it is corrupt or unreadable
     * @throws DecodeException if its version or a record is unknown
     */
    public static PersistentState read(InputStream stream) throws IOException {
        StateBuilder builder = new StateBuilder();
        read(stream, builder);
        return builder.state();
    }

    /**
     * Streams a snapshot. The checksum is verified only after the last record.
     *
     * @throws IOException if it is corrupt or unreadable
     * @throws DecodeException if its version or a record is unknown
     */
    public static void read(InputStream stream, Records records) throws IOException {
        CheckedInputStream checked = new CheckedInputStream(new BufferedInputStream(stream, CHUNK), new CRC32C());
        DataInputStream in = new DataInputStream(checked);
        try {
            int mark = in.readInt();
            if (mark != MAGIC) {
                throw new IOException("mark: " + Integer.toHexString(mark) + " (expected: that of a snapshot)");
            }
            int version = in.readInt();
            if (version < 1 || version > VERSION) {
                throw new DecodeException("version of a snapshot: " + version + " (expected: 1.." + VERSION
                        + "; a newer server has written it)");
            }
            Codec<Integer> codec = new Codec<>("Record", (out, field) -> {}, message -> readRecord(message, records));
            for (byte[] record = next(in); record.length > 0; record = next(in)) {
                MessageReader.read(ByteBuffer.wrap(record), codec);
            }
            long sum = checked.getChecksum().getValue();
            if (in.readLong() != sum) {
                throw new IOException("checksum: differs (expected: that of the content)");
            }
        } catch (EOFException e) {
            throw new IOException("length: cut off (expected: a whole snapshot)", e);
        }
    }

    private static byte[] next(DataInputStream in) throws IOException {
        long length = 0;
        int shift = 0;
        int part;
        do {
            part = in.readUnsignedByte();
            length |= (long) (part & 0x7F) << shift;
            shift += 7;
        } while (part > 0x7F && shift < Long.SIZE);
        if (length < 0 || length > RECORD_BYTES_MAX) {
            throw new IOException("length of a record: " + length + " (expected: 0.." + RECORD_BYTES_MAX + ")");
        }
        // readNBytes allocates as it reads, so a corrupt length cannot exhaust the heap.
        byte[] record = in.readNBytes((int) length);
        if (record.length < length) {
            throw new EOFException();
        }
        return record;
    }

    private static int readRecord(MessageReader in, Records records) {
        int field = in.field();
        switch (field) {
            case 1 -> {
                var entry = in.message(1, SERVICE);
                records.service(entry.getKey(), entry.getValue());
            }
            case 2 -> records.namespace(in.message(2, NAMESPACE));
            case 3 -> {
                var entry = in.message(3, Codec.PAIR);
                records.setting(entry.getKey(), entry.getValue());
            }
            case 4 -> records.account(in.message(4, ACCOUNT));
            case 5 -> records.permission(in.message(5, PERMISSION));
            case 6 -> records.key(in.message(6, SIGNING_KEY));
            case 7 -> {
                var entry = in.message(7, CONFIG);
                records.config(entry.getKey(), entry.getValue());
            }
            case 8 -> records.drain(in.message(8, DRAIN));
            default ->
                throw new DecodeException(
                        "kind of record: " + field + " (expected: 1..8; a newer server has written it)");
        }
        return field;
    }

    private static final class StateBuilder implements Records {

        private final TreeMap<ServiceKey, PersistentState.Service> services = new TreeMap<>();
        private final TreeMap<String, Namespace> namespaces = new TreeMap<>();
        private final TreeMap<String, String> switches = new TreeMap<>();
        private final TreeMap<String, Account> users = new TreeMap<>();
        private final TreeSet<Permission> permissions = new TreeSet<>();
        private final TreeMap<String, SigningKey> keys = new TreeMap<>();
        private final TreeMap<ConfigKey, ConfigEntry> configuration = new TreeMap<>();
        private final TreeMap<String, Drain> drains = new TreeMap<>();

        @Override
        public void service(ServiceKey key, PersistentState.Service service) {
            services.put(key, service);
        }

        @Override
        public void namespace(Namespace namespace) {
            namespaces.put(namespace.id(), namespace);
        }

        @Override
        public void setting(String entry, String value) {
            switches.put(entry, value);
        }

        @Override
        public void account(Account account) {
            users.put(account.name(), account);
        }

        @Override
        public void permission(Permission permission) {
            permissions.add(permission);
        }

        @Override
        public void key(SigningKey key) {
            keys.put(key.id(), key);
        }

        @Override
        public void config(ConfigKey key, ConfigEntry entry) {
            configuration.put(key, entry);
        }

        @Override
        public void drain(Drain drain) {
            drains.put(drain.id(), drain);
        }

        private PersistentState state() {
            Accounts accounts = new Accounts(TreePMap.from(users), TreePSet.from(permissions), TreePMap.from(keys));
            return new PersistentState(
                    TreePMap.from(services),
                    TreePMap.from(namespaces),
                    TreePMap.from(switches),
                    accounts,
                    TreePMap.from(configuration),
                    TreePMap.from(drains));
        }
    }
}
