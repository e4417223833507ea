package io.registry.server.settings;

import io.registry.server.grpc.GrpcConfig;
import io.registry.server.http.PageBody;
import io.registry.server.http.servlet.HttpLimits;
import io.registry.server.storage.RestoreLimit;

/**
 * How a heap of so many bytes is divided. Each share is a limit and no reservation, so together they exceed the heap.
 *
 * <p>A running member that falls far behind keeps its old state while it loads the leader's. With a full store and a
 * full history, the two take three quarters of the heap. If that ends the member, its next start succeeds, because a
 * starting member holds only one state.
 */
public record HeapShares(long heapBytes) {

    static final int TEXT_BYTES_DEFAULT = 2 << 20;

    /** Lets 10MB pass with {@code -Xmx512m}, of which a collector may report as little as 455MB. */
    private static final int HEAP_PER_TEXT_BYTE = 45;

    private static final long BODIES_BYTES_MAX = 64L << 20;

    /** More than an import or a restore has in flight. */
    private static final long PROPOSALS_BYTES_MIN = 8L << 20;

    /** The heap for a gRPC connection with its stream, as measured. */
    private static final int GRPC_CONNECTION_BYTES = 12 * 1024;

    static HeapShares ofThisJvm() {
        return new HeapShares(Runtime.getRuntime().maxMemory());
    }

    public HttpLimits http(int connections, boolean tls) {
        return new HttpLimits(connections, heapBytes / 3, tls);
    }

    /** The memory for request bodies in flight, and as much again for responses. */
    public long httpBodies() {
        return Math.min(BODIES_BYTES_MAX, heapBytes / 16);
    }

    /** The scans of one kind that run at once. Building a list at its limit takes about 50MB. */
    public int scans() {
        return heapBytes < 384L << 20 ? 2 : 3;
    }

    /** The limit for a list of all instances, in a protocol that has no pages. */
    public long allInstances() {
        return Math.max(PageBody.BYTES_MAX, heapBytes / 16);
    }

    /** The characters of long configuration texts that are encoded for responses at once. */
    public int encodedChars() {
        return (int) Math.min(Integer.MAX_VALUE, heapBytes / 128);
    }

    /** The memory for cached gRPC responses with configuration texts, and as much again for those of HTTP. */
    public long textCache() {
        return heapBytes / 16;
    }

    /** The memory for large Raft entries that wait for their commit. */
    public long largeProposals() {
        return Math.max(PROPOSALS_BYTES_MIN, heapBytes / 32);
    }

    /** The memory for the JSON of the mirrored registry's lists. */
    public long mirrorLists() {
        return heapBytes / 8;
    }

    public RestoreLimit restore(long stateBytesMax) {
        return RestoreLimit.of(heapBytes, stateBytesMax);
    }

    /** Rejects a limit for configuration texts that this heap could not take in, store and send. The default always passes. */
    void checkText(int textBytes, Settings settings) {
        long bytesMax = Math.max(TEXT_BYTES_DEFAULT, heapBytes / HEAP_PER_TEXT_BYTE);
        if (textBytes > bytesMax) {
            throw settings.refusal(
                    "registry.limits.configuration",
                    textBytes + " bytes",
                    "at most " + bytesMax + " bytes, or a heap of " + HEAP_PER_TEXT_BYTE + " times the limit");
        }
    }

    long persistentState(int percent) {
        return heapBytes / 100 * percent;
    }

    /** The memory for services and ephemeral instances. */
    long instances() {
        return heapBytes / 2;
    }

    long subscriptions(long settingBytes) {
        return Math.min(settingBytes, heapBytes / 4);
    }

    /** The memory for the entries that long polls watch. */
    public long longPolls(long subscriptionBytes) {
        return Math.min(subscriptionBytes, heapBytes / 8);
    }

    /** The memory for the versions of configuration entries. */
    long history(long settingBytes) {
        return Math.min(settingBytes, heapBytes / 8);
    }

    int grpcConnections(int setting) {
        return (int) Math.min(setting, heapBytes / 4 / GRPC_CONNECTION_BYTES);
    }

    int grpcPending(int setting) {
        return (int) Math.min(setting, heapBytes / 16 / GRPC_CONNECTION_BYTES);
    }

    /** The memory for gRPC messages that clients have not read yet. It is off the heap, but sized by it. */
    long grpcOutbound() {
        return Math.min(GrpcConfig.Unfinished.DEFAULTS.outboundBytesMax(), heapBytes / 4);
    }

    /** Any heap has room for all the calls that one connection may have open, with entries of 100 KB. */
    int grpcWaiting() {
        return (int) Math.max(32 << 20, Math.min(GrpcConfig.Unfinished.DEFAULTS.waitingBytesMax(), heapBytes / 8));
    }
}
