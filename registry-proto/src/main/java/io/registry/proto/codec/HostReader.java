package io.registry.proto.codec;

import io.registry.api.model.Instance;
import io.registry.proto.payload.HostList;
import io.registry.proto.payload.WireInstance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the hosts of a service. Hosts with unchanged JSON are reused from the previous list, so only changed ones are
 * parsed.
 *
 * <p><b>Threading</b>: for one thread and one list.
 */
final class HostReader {

    /** How many positions past the expected one are searched. */
    private static final int NEAR = 8;

    private final byte[] text;
    private final int to;
    private final String service;
    private final HostList known;

    private final List<Instance> instances;
    private long[] fingerprints;
    private int[] lengths;
    private boolean changed;
    private int end;

    /** Expected index of the next host in the previous list. */
    private int expected;

    /** Consecutive hosts that were not found near the expected index. */
    private int misses;

    private @Nullable Map<Long, Integer> byFingerprint;

    /** Values of the previous instance, shared with the next if equal. */
    private String cluster = Instance.DEFAULT_CLUSTER;

    private Map<String, String> metadata = Map.of();

    private HostReader(byte[] text, int to, String service, HostList known) {
        this.text = text;
        this.to = to;
        this.service = service;
        this.known = known;
        this.instances = new ArrayList<>(known.size());
        this.fingerprints = new long[Math.max(8, known.size())];
        this.lengths = new int[fingerprints.length];
    }

    /**
     * Creates a reader.
     *
     * @param to end offset of the text
     * @param service {@code group@@name}
     */
    static HostReader of(byte[] text, int to, String service, HostList known) {
        return new HostReader(text, to, service, known);
    }

    /** Reads the array that opens at {@code from}. Returns the previous list itself if nothing changed. */
    HostList read(int from) throws MalformedBodyException {
        int at = JsonSkim.skipSpace(text, from + 1, to);
        boolean more = at >= to || text[at] != ']';
        while (more) {
            if (at >= to || text[at] != '{') {
                throw new MalformedBodyException("hosts (expected: an array of objects)");
            }
            at = JsonSkim.skipSpace(text, host(at), to);
            more = at < to && text[at] == ',';
            if (more) {
                at = JsonSkim.skipSpace(text, at + 1, to);
            }
        }
        if (at >= to || text[at] != ']') {
            throw new MalformedBodyException("hosts (expected: an array of objects)");
        }
        end = at;
        int count = instances.size();
        if (!changed && count == known.size()) {
            return known;
        }
        return new HostList(
                Collections.unmodifiableList(instances),
                Arrays.copyOf(fingerprints, count),
                Arrays.copyOf(lengths, count));
    }

    /** Returns the offset of the array's closing bracket. */
    int end() {
        return end;
    }

    /** Reads the host at this offset and returns the offset after it. */
    private int host(int from) throws MalformedBodyException {
        if (instances.size() >= BodyParser.ELEMENTS_MAX) {
            throw new MalformedBodyException("more than " + BodyParser.ELEMENTS_MAX + " hosts");
        }
        // Fast path: the host is usually unchanged, so its length is known without a scan.
        if (expected < known.size() && known.length(expected) <= to - from) {
            int length = known.length(expected);
            long fingerprint = JsonSkim.fingerprint(text, from, from + length);
            if (fingerprint == known.fingerprint(expected)) {
                changed |= expected != instances.size();
                add(known.instances().get(expected), fingerprint, length);
                expected++;
                misses = 0;
                return from + length;
            }
        }
        int after = JsonSkim.skipNested(text, from, to);
        long fingerprint = JsonSkim.fingerprint(text, from, after);
        Instance same = known.size() == 0 ? null : unchanged(fingerprint);
        changed = true;
        add(
                same != null ? same : BodyParser.parse(text, from, after - from, this::instance),
                fingerprint,
                after - from);
        return after;
    }

    private void add(Instance instance, long fingerprint, int length) {
        int index = instances.size();
        if (index == fingerprints.length) {
            fingerprints = Arrays.copyOf(fingerprints, 2 * index);
            lengths = Arrays.copyOf(lengths, 2 * index);
        }
        fingerprints[index] = fingerprint;
        lengths[index] = length;
        instances.add(instance);
    }

    /**
     * Finds a host in the previous list, or returns null. Lists keep their order, so a short search past the expected
     * index usually succeeds. After repeated misses the whole list is searched.
     */
    private @Nullable Instance unchanged(long fingerprint) {
        int last = Math.min(known.size(), expected + NEAR);
        for (int i = expected; i < last; i++) {
            if (known.fingerprint(i) == fingerprint) {
                expected = i + 1;
                misses = 0;
                return known.instances().get(i);
            }
        }
        return ++misses < NEAR ? null : anywhere(fingerprint);
    }

    private @Nullable Instance anywhere(long fingerprint) {
        if (byFingerprint == null) {
            byFingerprint = new HashMap<>(known.size() * 2);
            for (int i = 0; i < known.size(); i++) {
                byFingerprint.put(known.fingerprint(i), i);
            }
        }
        Integer found = byFingerprint.get(fingerprint);
        if (found == null) {
            return null;
        }
        expected = found + 1;
        return known.instances().get(found);
    }

    private Instance instance(BodyParser body) throws MalformedBodyException {
        // A null in a failover file must not take an instance out of traffic.
        WireInstance read = NamingBodies.instance(body, true);
        String inCluster = read.clusterName() == null ? Instance.DEFAULT_CLUSTER : read.clusterName();
        if (!inCluster.equals(cluster)) {
            cluster = inCluster;
        }
        if (!read.metadata().equals(metadata)) {
            metadata = read.metadata();
        }
        Instance instance = new Instance(
                "",
                read.ip(),
                read.port(),
                read.weight(),
                read.healthy(),
                read.enabled(),
                read.ephemeral(),
                cluster,
                metadata,
                service);
        metadata = instance.metadata();
        // Most ids can be derived from the other fields and need not be stored.
        String id = read.instanceId();
        return id == null || id.equals(instance.shownId()) ? instance : instance.withId(id);
    }
}
