package io.registry.proto.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the JSON around a service's hosts, so that the hosts can be shared. A service is {@code head}, the
 * comma-separated hosts, and {@code tail}.
 */
public final class ServiceInfoJson {

    private static final byte[] COMMA = {','};
    private static final byte[] BEFORE_TIME =
            new Utf8Json().endArray().name("lastRefTime").toBytes();
    private static final byte[] AFTER_TIME = afterTime(false);
    private static final byte[] AFTER_TIME_PROTECTED = afterTime(true);

    private ServiceInfoJson() {}

    /**
     * Returns everything up to the bracket that opens the hosts.
     *
     * @param name over gRPC the bare name; over HTTP v1 and in datagrams {@code group@@name}
     * @param groupName the group; null leaves it out, as datagrams do
     * @param clusters the clusters as the consumer asked for them, byte for byte; empty for all
     * @param cacheMillis how long, in milliseconds, a polling consumer keeps the answer
     */
    public static byte[] head(String name, @Nullable String groupName, String clusters, long cacheMillis) {
        return new Utf8Json(128)
                .beginObject()
                .field("name", name)
                .fieldIfPresent("groupName", groupName)
                .field("clusters", clusters)
                .field("cacheMillis", cacheMillis)
                .name("hosts")
                .beginArray()
                .toBytes();
    }

    /** Returns everything from the bracket that closes the hosts. Some clients refuse properties that they do not know. */
    public static byte[] tail(long lastRefTimeMillis, boolean reachProtectionThreshold) {
        return new Utf8Json(128)
                .raw(BEFORE_TIME)
                .value(lastRefTimeMillis)
                .raw(reachProtectionThreshold ? AFTER_TIME_PROTECTED : AFTER_TIME)
                .toBytes();
    }

    private static byte[] afterTime(boolean reachProtectionThreshold) {
        return new Utf8Json()
                .raw(COMMA)
                .field("checksum", "")
                .field("allIPs", false)
                .field("reachProtectionThreshold", reachProtectionThreshold)
                .field("valid", true)
                .endObject()
                .toBytes();
    }

    /**
     * Encodes the edits of a delta as properties with a leading comma.
     *
     * @param removed indexes in the base list
     * @param put indexes in the resulting list
     * @param count size of the resulting list
     */
    public static byte[] edits(int[] removed, int[] put, int count) {
        Utf8Json json = new Utf8Json(64 + 6 * (removed.length + put.length));
        places(json.raw(COMMA).name("removed"), removed);
        places(json.name("put"), put);
        return json.field("count", count).toBytes();
    }

    private static void places(Utf8Json json, int[] places) {
        json.beginArray();
        for (int place : places) {
            json.value(place);
        }
        json.endArray();
    }

    /** Returns instances as the hosts of a service: joined in one array, with commas between them. */
    public static byte[] joinHosts(List<byte[]> instances) {
        long length = Math.max(0, instances.size() - 1);
        for (byte[] instance : instances) {
            length += instance.length;
        }
        Utf8Json json = new Utf8Json(Math.toIntExact(length));
        for (int i = 0; i < instances.size(); i++) {
            if (i > 0) {
                json.raw(COMMA);
            }
            json.raw(instances.get(i));
        }
        return json.toBytes();
    }
}
