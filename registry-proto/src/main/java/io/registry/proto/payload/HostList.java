package io.registry.proto.payload;

import io.registry.api.model.Instance;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a service with the hash and length of each one's JSON, so that the next list can skip parsing
 * unchanged instances.
 *
 * <p><b>Threading</b>: immutable.
 */
public final class HostList {

    public static final HostList EMPTY = new HostList(List.of(), new long[0], new int[0]);

    private final List<Instance> instances;
    private final long[] fingerprints;
    private final int[] lengths;

    /**
     * Creates a list. The arrays have one element per instance. No argument is copied or may be modified afterwards.
     */
    public HostList(List<Instance> instances, long[] fingerprints, int[] lengths) {
        this.instances = instances;
        this.fingerprints = fingerprints;
        this.lengths = lengths;
    }

    /** Returns the instances in the server's order; unmodifiable. */
    public List<Instance> instances() {
        return instances;
    }

    public int size() {
        return fingerprints.length;
    }

    public long fingerprint(int index) {
        return fingerprints[index];
    }

    /** Returns the size of an instance's JSON in bytes. */
    public int length(int index) {
        return lengths[index];
    }

    /** Returns the matching instances, or this list if all match. */
    public HostList filtered(Predicate<Instance> condition) {
        int[] removed = IntStream.range(0, size())
                .filter(at -> !condition.test(instances.get(at)))
                .toArray();
        return Objects.requireNonNull(edited(removed, new int[0], EMPTY, size() - removed.length));
    }

    /** Returns the concatenation of both lists. */
    public HostList and(HostList more) {
        int[] put = IntStream.range(size(), size() + more.size()).toArray();
        return Objects.requireNonNull(edited(new int[0], put, more, size() + more.size()));
    }

    /**
     * Applies a delta.
     *
     * @param removed ascending indexes in this list
     * @param put ascending indexes in the result, one for each of {@code others}
     * @param count size of the result
     * @return null if the delta does not fit this list
     */
    public @Nullable HostList edited(int[] removed, int[] put, HostList others, int count) {
        if (put.length != others.size() || count != size() - removed.length + put.length) {
            return null;
        }
        if (removed.length == 0 && put.length == 0) {
            return this;
        }
        List<Instance> nextInstances = new ArrayList<>(count);
        long[] nextFingerprints = new long[count];
        int[] nextLengths = new int[count];
        int from = 0;
        int gone = 0;
        int came = 0;
        for (int at = 0; at < count; at++) {
            if (came < put.length && put[came] == at) {
                nextInstances.add(others.instances.get(came));
                nextFingerprints[at] = others.fingerprints[came];
                nextLengths[at] = others.lengths[came];
                came++;
                continue;
            }
            while (gone < removed.length && removed[gone] == from) {
                gone++;
                from++;
            }
            if (from >= size()) {
                return null;
            }
            nextInstances.add(instances.get(from));
            nextFingerprints[at] = fingerprints[from];
            nextLengths[at] = lengths[from];
            from++;
        }
        while (gone < removed.length && removed[gone] == from) {
            gone++;
            from++;
        }
        return came == put.length && gone == removed.length && from == size()
                ? new HostList(Collections.unmodifiableList(nextInstances), nextFingerprints, nextLengths)
                : null;
    }
}
