package io.registry.server.core.persistent;

import static io.registry.server.core.persistent.ValueCodecs.fromMessage;
import static io.registry.server.core.persistent.ValueCodecs.toMessage;
import static io.registry.server.core.persistent.ValueCodecs.toPair;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.CountingStream;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.Messages;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.Accounts;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayIndex;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayReleases;
import io.registry.server.core.model.config.HistoryMarks;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.schema.PersistentProto;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The snapshot format of persistent state: magic number, version, length-prefixed records, an empty record and a
 * checksum. There is one record per service, namespace, switch, user, defined role, API token, permission, signing key,
 * configuration entry, gray release, drain, version, import mark, zone and traffic rule.
 * Records are sorted by key, so equal states have equal bytes in every process.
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

    private StateCodec() {}

    /** Writes a state; does not close the stream. */
    public static void write(PersistentState state, OutputStream stream) throws IOException {
        CheckedOutputStream checked = new CheckedOutputStream(new BufferedOutputStream(stream, CHUNK), new CRC32C());
        DataOutputStream out = new DataOutputStream(checked);
        out.writeInt(MAGIC);
        out.writeInt(VERSION);
        for (Map.Entry<ServiceKey, PersistentState.Service> each :
                state.services().entrySet()) {
            writeRecord(out, record().setService(service(each.getKey(), each.getValue())));
        }
        for (Namespace each : state.namespaces().values()) {
            writeRecord(out, record().setNamespace(toMessage(each)));
        }
        for (Map.Entry<String, String> each : state.switches().entrySet()) {
            writeRecord(out, record().setSwitch(toPair(each.getKey(), each.getValue())));
        }
        for (Account each : state.accounts().users().values()) {
            writeRecord(out, record().setAccount(toMessage(each)));
        }
        for (String each : state.accounts().definedRoles()) {
            writeRecord(out, record().setRole(PersistentProto.Role.newBuilder().setName(each)));
        }
        for (ApiToken each : state.accounts().tokens().values()) {
            writeRecord(out, record().setToken(toMessage(each)));
        }
        for (Permission each : state.accounts().permissions()) {
            writeRecord(out, record().setPermission(toMessage(each)));
        }
        for (SigningKey each : state.accounts().keys().values()) {
            writeRecord(out, record().setKey(toMessage(each)));
        }
        for (Map.Entry<ConfigKey, ConfigEntry> each : state.configuration().entrySet()) {
            var config = PersistentProto.Config.newBuilder()
                    .setKey(toMessage(each.getKey()))
                    .setEntry(toMessage(each.getValue()));
            writeRecord(out, record().setConfig(config));
        }
        for (Map.Entry<ConfigKey, GrayReleases> each : state.gray().byEntry().entrySet()) {
            writeGray(out, each.getKey(), each.getValue());
        }
        for (Drain each : state.drains().values()) {
            writeRecord(out, record().setDrain(toMessage(each)));
        }
        ConfigHistory history = state.history();
        for (ConfigKey key : history.keys()) {
            List<ConfigVersion> newestFirst = history.versions(key);
            for (int i = newestFirst.size() - 1; i >= 0; i--) {
                writeRecord(out, record().setVersion(toMessage(newestFirst.get(i))));
            }
        }
        if (!history.marks().equals(HistoryMarks.NONE)) {
            writeRecord(out, record().setHistory(toMessage(history.marks())));
        }
        for (ImportMark each : state.importMarks().values()) {
            writeRecord(out, record().setImportMark(toMessage(each)));
        }
        for (Zone each : state.traffic().zones().values()) {
            writeRecord(out, record().setZone(toMessage(each)));
        }
        for (Map.Entry<ServiceKey, TrafficRule> each : state.traffic().rules().entrySet()) {
            writeRecord(out, record().setTrafficRule(toMessage(each.getKey(), each.getValue())));
        }
        writeRecord(out, record());
        out.writeLong(checked.getChecksum().getValue());
        out.flush();
    }

    private static void writeGray(OutputStream out, ConfigKey key, GrayReleases releases) throws IOException {
        for (GrayRelease each : releases.all()) {
            writeRecord(out, record().setGrayRelease(toMessage(key, each)));
        }
        if (releases.changedMillis() != releases.portable().changedMillis()) {
            var end =
                    PersistentProto.GrayEnd.newBuilder().setKey(toMessage(key)).setAtMillis(releases.changedMillis());
            writeRecord(out, record().setGrayEnd(end));
        }
    }

    /** Encodes a state to measure its size. */
    public static long size(PersistentState state) throws IOException {
        CountingStream counting = new CountingStream();
        write(state, counting);
        return counting.count();
    }

    private static PersistentProto.Record.Builder record() {
        return PersistentProto.Record.newBuilder();
    }

    private static void writeRecord(OutputStream out, PersistentProto.Record.Builder record) throws IOException {
        record.build().writeDelimitedTo(out);
    }

    private static PersistentProto.Service service(ServiceKey key, PersistentState.Service service) {
        var out = PersistentProto.Service.newBuilder().setKey(toMessage(key));
        if (service.metadata() != null) {
            out.setMetadata(toMessage(service.metadata()));
        }
        service.instances().values().forEach(instance -> out.addInstances(toMessage(instance)));
        service.clusters()
                .forEach((name, config) -> out.addClusters(
                        PersistentProto.Cluster.newBuilder().setName(name).setConfig(toMessage(config))));
        service.overrides()
                .forEach((target, override) -> out.addOverrides(PersistentProto.Override.newBuilder()
                        .setTarget(toMessage(target))
                        .setOverride(toMessage(override))));
        return out.build();
    }

    private static PersistentState.Service service(PersistentProto.Service service) {
        var instances = new TreeMap<String, Instance>();
        for (PersistentProto.Instance each : service.getInstancesList()) {
            Instance instance = fromMessage(each);
            instances.put(instance.address(), instance);
        }
        var clusters = new TreeMap<String, ClusterConfig>();
        for (PersistentProto.Cluster each : service.getClustersList()) {
            clusters.put(each.getName(), fromMessage(each.getConfig()));
        }
        var overrides = new TreeMap<OverrideTarget, InstanceOverride>();
        for (PersistentProto.Override each : service.getOverridesList()) {
            overrides.put(fromMessage(each.getTarget()), fromMessage(each.getOverride()));
        }
        return new PersistentState.Service(
                service.hasMetadata() ? fromMessage(service.getMetadata()) : null,
                TreePMap.from(instances),
                TreePMap.from(clusters),
                TreePMap.from(overrides));
    }

    /** Receives the records of a snapshot in the order of {@link #write}. */
    public interface Records {
        void service(ServiceKey key, PersistentState.Service service);

        void namespace(Namespace namespace);

        void setting(String entry, String value);

        void account(Account account);

        void role(String role);

        void token(ApiToken token);

        void permission(Permission permission);

        void key(SigningKey key);

        void config(ConfigKey key, ConfigEntry entry);

        void grayRelease(ConfigKey key, GrayRelease release);

        void drain(Drain drain);

        void version(ConfigVersion version);

        void importMark(ImportMark mark);

        void zone(Zone zone);

        void trafficRule(ServiceKey scope, TrafficRule rule);
    }

    /**
     * Reads a snapshot into memory.
     *
     * @throws IOException if it is corrupt or unreadable
     * @throws DecodeException if its version or a record is unknown
     */
    public static PersistentState read(InputStream stream) throws IOException {
        StateBuilder builder = new StateBuilder();
        read(stream, builder, builder);
        return builder.state();
    }

    /**
     * Streams a snapshot without the marks of its history and the ends of gray releases, which hold only in its own cluster. The checksum is verified only after the last record.
     *
     * @throws IOException if it is corrupt or unreadable
     * @throws DecodeException if its version or a record is unknown
     */
    public static void read(InputStream stream, Records records) throws IOException {
        read(stream, records, null);
    }

    /** {@code whole} also gets the records that a backup lacks. */
    private static void read(InputStream stream, Records records, @Nullable StateBuilder whole) throws IOException {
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
            for (byte[] record = next(in); record.length > 0; record = next(in)) {
                readRecord(ByteBuffer.wrap(record), records, whole);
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

    private static void readRecord(ByteBuffer bytes, Records records, @Nullable StateBuilder whole) {
        PersistentProto.Record record = Messages.parse(PersistentProto.Record.parser(), bytes);
        if (record.getContentCase() != PersistentProto.Record.ContentCase.CONTENT_NOT_SET) {
            Messages.requireNothingSkipped(record, bytes);
        }
        switch (record.getContentCase()) {
            case SERVICE -> records.service(fromMessage(record.getService().getKey()), service(record.getService()));
            case NAMESPACE -> records.namespace(fromMessage(record.getNamespace()));
            case SWITCH ->
                records.setting(record.getSwitch().getKey(), record.getSwitch().getValue());
            case ACCOUNT -> records.account(fromMessage(record.getAccount()));
            case ROLE -> records.role(record.getRole().getName());
            case TOKEN -> records.token(fromMessage(record.getToken()));
            case PERMISSION -> records.permission(fromMessage(record.getPermission()));
            case KEY -> records.key(fromMessage(record.getKey()));
            case CONFIG ->
                records.config(
                        fromMessage(record.getConfig().getKey()),
                        fromMessage(record.getConfig().getEntry()));
            case DRAIN -> records.drain(fromMessage(record.getDrain()));
            case VERSION -> records.version(fromMessage(record.getVersion()));
            case GRAY_RELEASE ->
                records.grayRelease(
                        fromMessage(record.getGrayRelease().getKey()), fromMessage(record.getGrayRelease()));
            case HISTORY -> {
                if (whole != null) {
                    whole.marks(fromMessage(record.getHistory()));
                }
            }
            case GRAY_END -> {
                if (whole != null) {
                    whole.grayEnd(
                            fromMessage(record.getGrayEnd().getKey()),
                            record.getGrayEnd().getAtMillis());
                }
            }
            case ZONE -> records.zone(fromMessage(record.getZone()));
            case TRAFFIC_RULE ->
                records.trafficRule(
                        fromMessage(record.getTrafficRule().getScope()), fromMessage(record.getTrafficRule()));
            case IMPORT_MARK -> records.importMark(fromMessage(record.getImportMark()));
            case CONTENT_NOT_SET ->
                throw new DecodeException("kind of record: " + Messages.skippedField(record, bytes)
                        + " (expected: 1..17; a newer server has written it)");
        }
    }

    private static final class StateBuilder implements Records {

        private final TreeMap<ServiceKey, PersistentState.Service> services = new TreeMap<>();
        private final TreeMap<String, Namespace> namespaces = new TreeMap<>();
        private final TreeMap<String, String> switches = new TreeMap<>();
        private final TreeMap<String, Account> users = new TreeMap<>();
        private final TreeSet<String> roles = new TreeSet<>();
        private final TreeMap<String, ApiToken> tokens = new TreeMap<>();
        private final TreeSet<Permission> permissions = new TreeSet<>();
        private final TreeMap<String, SigningKey> keys = new TreeMap<>();
        private final TreeMap<ConfigKey, ConfigEntry> configuration = new TreeMap<>();
        private final TreeMap<String, Drain> drains = new TreeMap<>();
        private final TreeMap<String, ImportMark> importMarks = new TreeMap<>();
        private final TreeMap<String, Zone> zones = new TreeMap<>();
        private final TreeMap<ServiceKey, TrafficRule> rules = new TreeMap<>();
        private ConfigHistory history = ConfigHistory.EMPTY;
        private GrayIndex gray = GrayIndex.EMPTY;
        private @Nullable ConfigKey versioned;

        /** By MD5, the texts of the entry whose versions are being read. */
        private final Map<String, ConfigEntry> texts = new HashMap<>();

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
        public void role(String role) {
            roles.add(role);
        }

        @Override
        public void token(ApiToken token) {
            tokens.put(token.id(), token);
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

        @Override
        public void version(ConfigVersion version) {
            ConfigKey key = version.key().equals(versioned) ? Objects.requireNonNull(versioned) : version.key();
            if (!key.equals(versioned)) {
                versioned = key;
                texts.clear();
                gray.of(key).all().forEach(release -> texts.put(release.entry().md5(), release.entry()));
                ConfigEntry current = configuration.get(version.key());
                if (current != null) {
                    texts.put(current.md5(), current);
                }
            }
            ConfigEntry same = texts.putIfAbsent(version.entry().md5(), version.entry());
            history = history.plus(version.sharing(key, same));
        }

        @Override
        public void zone(Zone zone) {
            zones.put(zone.name(), zone);
        }

        @Override
        public void trafficRule(ServiceKey scope, TrafficRule rule) {
            rules.put(scope, rule);
        }

        @Override
        public void importMark(ImportMark mark) {
            importMarks.put(mark.item(), mark);
        }

        @Override
        public void grayRelease(ConfigKey key, GrayRelease release) {
            gray = gray.with(key, gray.of(key).with(release));
        }

        private void grayEnd(ConfigKey key, long atMillis) {
            gray = gray.with(key, gray.of(key).changedAt(atMillis));
        }

        private void marks(HistoryMarks marks) {
            history = history.with(marks);
        }

        private PersistentState state() {
            Accounts accounts = new Accounts(
                    TreePMap.from(users),
                    TreePSet.from(permissions),
                    TreePMap.from(keys),
                    TreePSet.from(roles),
                    TreePMap.from(tokens));
            return new PersistentState(
                    TreePMap.from(services),
                    TreePMap.from(namespaces),
                    TreePMap.from(switches),
                    accounts,
                    TreePMap.from(configuration),
                    TreePMap.from(drains),
                    history,
                    TreePMap.from(importMarks),
                    gray,
                    new Traffic(TreePMap.from(zones), TreePMap.from(rules)));
        }
    }
}
