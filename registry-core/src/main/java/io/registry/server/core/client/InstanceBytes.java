package io.registry.server.core.client;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.InstanceJson;
import io.registry.server.core.model.HeapBytes;
import io.registry.server.core.model.naming.Sickness;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An instance and its JSON, encoded once at registration and reused in every response and push. Equality compares the
 * JSON, which covers all fields.
 *
 * <p>Equal instances share their memory from the moment they are made. A member often decodes what it has already: a record
 * that is sent again whole, the record of a client that has reconnected, or one that it has also saved. The parts of such a
 * record wait until the last has come, and would otherwise take the same heap once more.
 *
 * <p>A copy keeps the JSON bytes of its owner, so checksums match across versions.
 */
public final class InstanceBytes implements Publication {

    /** A map's entry, and part of its two strings. Instances share most keys and short values. */
    private static final int PAIR_BYTES = 80;

    /** Frameworks send fewer pairs. Further ones count with two strings of their own. */
    private static final int SHARED_PAIRS_MAX = 32;

    private static final int STRINGS_BYTES = 64;

    /** Its entry in the index of hosts. */
    private static final int INDEX_BYTES = 48;

    private static final Interner<InstanceBytes> LIVE = Interners.newWeakInterner();

    /** The interner is slow for equal hashes, which are easy to make for {@link Arrays#hashCode}. */
    private static final HashFunction HASH = Hashing.sipHash24();

    private final Instance instance;
    private final byte[] json;
    private final int hash;
    private final int heapBytes;
    private final boolean marked;

    /** The equal instance whose memory this one shares. It must stay in {@link #LIVE} as long. */
    @SuppressWarnings({"UnusedVariable", "unused"})
    private final @Nullable InstanceBytes lender;

    private InstanceBytes(Instance instance, byte[] json, @Nullable InstanceBytes lender) {
        this.instance = instance;
        this.json = json;
        this.hash = lender == null ? HASH.hashBytes(json).asInt() : lender.hash;
        this.heapBytes = estimate(instance, json);
        this.marked = Sickness.of(instance) != null;
        this.lender = lender;
    }

    public static InstanceBytes of(Instance instance, ServiceKey service) {
        return encoded(instance, InstanceJson.encode(instance, service));
    }

    /** Wraps JSON that another member encoded. It must be well formed, and must not be modified afterwards. */
    public static InstanceBytes encoded(Instance instance, byte[] json) {
        InstanceBytes known = LIVE.intern(new InstanceBytes(instance, json, null));
        if (known.instance.equals(instance)) {
            return known;
        }
        // The JSON does not show whether an id was given or derived.
        Map<String, String> metadata =
                known.instance.metadata().equals(instance.metadata()) ? known.instance.metadata() : instance.metadata();
        return new InstanceBytes(instance.with(instance.weight(), instance.enabled(), metadata), known.json, known);
    }

    /**
     * Its texts are held twice, as strings and as JSON, and its objects take as much as the rest of its JSON, as measured.
     * One character beyond Latin-1 doubles the size of its string.
     */
    private static int estimate(Instance instance, byte[] json) {
        int pairs = instance.metadata().size();
        int bytes = 2 * json.length + pairs * PAIR_BYTES + Math.max(0, pairs - SHARED_PAIRS_MAX) * STRINGS_BYTES;
        for (Map.Entry<String, String> pair : instance.metadata().entrySet()) {
            bytes += widening(pair.getKey()) + widening(pair.getValue());
        }
        return bytes + INDEX_BYTES;
    }

    /** Returns by how much a string is larger than its UTF-8. */
    private static int widening(String text) {
        return HeapBytes.text(text) == HeapBytes.TEXT + text.length()
                ? 0
                : Math.max(0, 2 * text.length() - text.getBytes(StandardCharsets.UTF_8).length);
    }

    /** Estimates the heap that it takes, however many records hold it. */
    int heapBytes() {
        return heapBytes;
    }

    public Instance instance() {
        return instance;
    }

    /** Returns whether it has a {@link Sickness}, without a search of its metadata. */
    public boolean isMarked() {
        return marked;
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

    @Override
    public String toString() {
        return instance.toString();
    }
}
