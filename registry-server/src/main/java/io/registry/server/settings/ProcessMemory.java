package io.registry.server.settings;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * Compares what the whole process needs with what it may have.
 *
 * <p>The size that it asks for has room for a flood of unread gRPC responses, or for one of incomplete gRPC messages,
 * which can take twice their limit. Both at once, beside a full heap, need another 100MB.
 *
 * @param limitBytes the memory limit of the container, or else the memory of the host
 */
public record ProcessMemory(HeapShares heap, long limitBytes) {

    private static final long MB = 1 << 20;

    /** For classes, compiled code, threads and incomplete requests. Responses take up to a quarter of the heap's size more. */
    private static final long FIXED_BYTES = 250 * MB;

    public static ProcessMemory ofThisJvm(HeapShares heap) {
        long total = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getTotalMemorySize()
                : Long.MAX_VALUE;
        return new ProcessMemory(heap, Math.min(total, declaredBytes()));
    }

    /** With {@code -XX:MaxRAM}, an operator declares a limit that the JVM cannot detect. */
    private static long declaredBytes() {
        try {
            return Optional.ofNullable(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class))
                    .map(jvm -> jvm.getVMOption("MaxRAM"))
                    .filter(option -> option.getOrigin() != VMOption.Origin.DEFAULT
                            && option.getOrigin() != VMOption.Origin.ERGONOMIC)
                    .map(option -> Long.parseLong(option.getValue()))
                    .orElse(Long.MAX_VALUE);
        } catch (IllegalArgumentException e) {
            // This JVM has no such option.
            return Long.MAX_VALUE;
        }
    }

    private long neededBytes() {
        return heap.heapBytes() + heap.heapBytes() / 4 + FIXED_BYTES;
    }

    /**
     * The memory for large gRPC messages that clients have not read yet. With less of it, further ones wait sooner, and
     * fewer stalled connections are tolerated.
     */
    long grpcInFlight() {
        return Math.min(heap.grpcOutbound(), Math.max(heap.heapBytes() / 16, limitBytes - neededBytes()));
    }

    public Optional<String> warning() {
        if (neededBytes() <= limitBytes) {
            return Optional.empty();
        }
        // The JVM rounds the heap up to whole regions, so the advice is rounded down.
        long fitting = (limitBytes - FIXED_BYTES) * 4 / 5 / MB / 16 * 16;
        // A smaller heap is of no use.
        String orLess = fitting < 128 ? "" : ", or at most -Xmx" + fitting + "m";
        return Optional.of("memory of the container or host: " + limitBytes / MB + " MB, of which the heap may take "
                + heap.heapBytes() / MB + " MB, so the system may kill the server under load (expected: at least "
                + (neededBytes() + MB - 1) / MB + " MB for this heap" + orLess + ")");
    }
}
