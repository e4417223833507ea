package io.registry.server.core.client;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.InstanceJson;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An instance and its JSON, encoded once at registration and reused in every response and push. Equality compares the
 * JSON, which covers all fields.
 *
 * <p>A copy keeps the JSON bytes of its owner, so checksums match across versions.
 */
public final class InstanceBytes implements Publication, Comparable<InstanceBytes> {

    // Only ever replaced by equal values.
    private volatile Instance instance;
    private volatile byte[] json;

    private final int hash;

    private InstanceBytes(Instance instance, byte[] json) {
        this.instance = instance;
        this.json = json;
        this.hash = Arrays.hashCode(json);
    }

    public static InstanceBytes of(Instance instance, ServiceKey service) {
        return new InstanceBytes(instance, InstanceJson.encode(instance, service));
    }

    /** Wraps JSON that another member encoded. It must be well formed, and must not be modified afterwards. */
    public static InstanceBytes encoded(Instance instance, byte[] json) {
        return new InstanceBytes(instance, json);
    }

    /** Takes the objects of an equal instance in place of its own. */
    void shareMemoryOf(InstanceBytes equal) {
        json = equal.json;
        if (instance.equals(equal.instance)) {
            instance = equal.instance;
        }
    }

    public Instance instance() {
        return instance;
    }

    @Override
    public List<InstanceBytes> instances() {
        return List.of(this);
    }

    @Override
    public int size() {
        return 1;
    }

    /** Returns the shared UTF-8 bytes. Do not modify them. */
    public byte[] json() {
        return json;
    }

    @Override
    public long sum() {
        // FNV-1a: equal on every member, and strong enough to distinguish one owner's contents.
        long sum = 0xcbf29ce484222325L;
        for (byte b : json) {
            sum ^= b & 0xff;
            sum *= 0x100000001b3L;
        }
        return sum;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof InstanceBytes that && Arrays.equals(json, that.json);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    /** The order keeps a hash map fast if hashes collide. */
    @Override
    public int compareTo(InstanceBytes other) {
        return Arrays.compare(json, other.json);
    }

    @Override
    public String toString() {
        return instance.toString();
    }
}
