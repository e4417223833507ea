package io.registry.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import com.sun.management.ThreadMXBean;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.SavedRecord;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.server.codec.Golden;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Publication;
import io.registry.server.testkit.RandomText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotCodecTest {

    private static final NodeId NODE = new NodeId("n");
    private static final ServiceKey SERVICE = new ServiceKey("public", "DEFAULT_GROUP", "orders");

    /** Notes the longest piece that is written at once: so much of a snapshot is in memory beside the records. */
    private static final class Pieces extends ByteArrayOutputStream {

        private int longest;

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            longest = Math.max(longest, length);
            super.write(bytes, offset, length);
        }
    }

    @Test
    void aLongSnapshotIsWrittenInShortPiecesAndReadAsItWas() throws IOException {
        List<SavedRecord<ClientData>> records = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            records.add(new SavedRecord<>(record(i), Duration.ofSeconds(i)));
        }
        Pieces written = new Pieces();

        SnapshotCodec.encode(7, records, written);

        assertThat(written.size()).isGreaterThan(1_000_000);
        assertThat(written.longest).isLessThanOrEqualTo(1 << 16);
        byte[] bytes = written.toByteArray();
        assertThat(SnapshotCodec.writtenMillis(new ByteArrayInputStream(bytes))).isEqualTo(7);
        List<SavedRecord<ClientData>> read = SnapshotCodec.decode(bytes);
        assertThat(read)
                .extracting(kept -> kept.record().client())
                .containsExactlyElementsOf(
                        records.stream().map(kept -> kept.record().client()).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSnapshotKeepsItsBytes(boolean connection) throws IOException {
        Instance instance = new Instance("id", "127.0.1.1", 80, 2.5, false, true, true, "east", Map.of("zone", "日本"));
        DistroRecord<ClientData> record = new DistroRecord<>(
                new ClientId("client"),
                connection ? ClientKind.CONNECTION : ClientKind.BEAT,
                NODE,
                2,
                new Version(3, 4, 1, new NodeId("writer"), 5),
                ClientData.EMPTY.with(SERVICE, InstanceBytes.of(instance, SERVICE)),
                Cause.PUBLISHED);
        List<SavedRecord<ClientData>> records = List.of(new SavedRecord<>(record, Duration.ofSeconds(6)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        SnapshotCodec.encode(7, records, out);

        String name = connection ? "snapshot.connection" : "snapshot.heartbeat";
        assertThat(SnapshotCodec.decode(Golden.verified(name, out.toByteArray())))
                .isEqualTo(records);
    }

    @Test
    void everyRecordIsReadAsItWasWritten() throws IOException {
        Random random = new Random(1);
        List<SavedRecord<ClientData>> records = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            records.add(new SavedRecord<>(record(random), Duration.ofSeconds(i)));
        }
        ByteArrayOutputStream written = new ByteArrayOutputStream();

        SnapshotCodec.encode(7, records, written);

        List<SavedRecord<ClientData>> read = SnapshotCodec.decode(written.toByteArray());
        assertThat(read).isEqualTo(records);
        assertThat(read.toString()).as("instances and orders too").isEqualTo(records.toString());
    }

    @Test
    void aCompressedSnapshotIsThePlainOneInGzip() throws IOException {
        List<SavedRecord<ClientData>> records = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            records.add(new SavedRecord<>(record(i), Duration.ofSeconds(i)));
        }
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        SnapshotCodec.encode(7, records, plain);
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();

        int plainBytes = SnapshotCodec.encodeCompressed(7, records, compressed);

        byte[] stored = compressed.toByteArray();
        assertThat(plainBytes).isEqualTo(plain.size()).isGreaterThan(6 * stored.length);
        assertThat(new GZIPInputStream(new ByteArrayInputStream(stored)).readAllBytes())
                .isEqualTo(plain.toByteArray());
        assertThat(SnapshotCodec.writtenMillis(new ByteArrayInputStream(stored)))
                .isEqualTo(7);
        assertThat(SnapshotCodec.decode(stored)).isEqualTo(records);
    }

    @Test
    void noFlippedBitOfACompressedSnapshotChangesARecord() throws IOException {
        List<SavedRecord<ClientData>> records = List.of(new SavedRecord<>(record(1), Duration.ofSeconds(6)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotCodec.encodeCompressed(7, records, out);
        int rejected = 0;

        for (int bit = 0; bit < out.size() * Byte.SIZE; bit++) {
            byte[] damaged = out.toByteArray();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            try {
                // Some bits of gzip's header and blocks mean nothing.
                assertThat(SnapshotCodec.decode(damaged)).isEqualTo(records);
            } catch (IOException e) {
                rejected++;
            }
        }

        assertThat(rejected).isGreaterThan(out.size() * Byte.SIZE / 2);
    }

    @Test
    void aDamagedSnapshotThatExpandsIsRejectedWithoutBeingHeld() throws IOException {
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(stored)) {
            SnapshotCodec.encode(7, List.of(), gzip);
            gzip.write(new byte[16 << 20]);
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        IOException failure = catchIOException(() -> SnapshotCodec.decode(stored.toByteArray()));

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8 << 20);
        assertThat(failure).hasMessageStartingWith("checksum: differs");
    }

    private static DistroRecord<ClientData> record(Random random) {
        ServiceKey service = new ServiceKey("public", "G", "s" + RandomText.whole(random));
        Instance instance = Instance.builder(RandomText.whole(random), random.nextInt(65_536))
                .metadata(RandomText.whole(random), RandomText.whole(random))
                .build();
        return new DistroRecord<>(
                HeartbeatIds.of(service, instance.ip(), instance.port()),
                ClientKind.BEAT,
                NODE,
                1,
                new Version(1, 2, 0, NODE, 1),
                ClientData.EMPTY.with(service, InstanceBytes.of(instance, service)),
                Cause.PUBLISHED);
    }

    private static DistroRecord<ClientData> record(int number) {
        Instance instance = new Instance(
                "", "10.0.0.1", number + 1, 1, true, true, true, "DEFAULT", Map.of("text", "x".repeat(600)));
        ClientData data = ClientData.EMPTY.with(SERVICE, Publication.of(List.of(InstanceBytes.of(instance, SERVICE))));
        ClientId client = new ClientId("c" + number);
        Version stamp = new Version(number, number, 0, NODE, 1);
        return new DistroRecord<>(client, ClientKind.CONNECTION, NODE, 1, stamp, data, Cause.PUBLISHED);
    }
}
