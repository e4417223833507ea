package io.registry.benchmark;

import java.util.List;
import java.util.Optional;

/**
 * A server's heap after a full collection, and its recovery from the pause that this causes.
 *
 * @param bytes the sum over all members; NaN if it cannot be read
 * @param recoverySeconds the longest time from the end of a member's collection until all members accepted clients
 */
record LiveHeap(double bytes, double recoverySeconds) {

    private static final double MB = 1e6;

    /** Pauses one member at a time, and waits for the recovery before it pauses the next. */
    static LiveHeap measure(Target target) throws InterruptedException {
        List<ServerProcesses> members = target.processes().each();
        if (members.isEmpty()) {
            return new LiveHeap(Double.NaN, Double.NaN);
        }
        double bytes = 0;
        double recoverySeconds = 0;
        try (Clients clients = new Clients(target, "naming")) {
            List<Connection> onEachMember =
                    clients.connect(target.server().members().size());
            for (ServerProcesses member : members) {
                bytes += member.liveHeapBytes(target.timeout());
                Target.Cost recovery = target.measure(() -> untilReady(clients, onEachMember));
                recoverySeconds = Math.max(recoverySeconds, recovery.seconds());
            }
        }
        return new LiveHeap(bytes, Double.isNaN(bytes) ? Double.NaN : recoverySeconds);
    }

    /** Waits until a server check succeeds on each of the connections, as it must for a client that starts. */
    private static void untilReady(Clients clients, List<Connection> connections) throws InterruptedException {
        for (Connection connection : connections) {
            clients.until(() -> Connection.isSuccess(clients.await(connection.exchange(Requests.SERVER_CHECK)))
                    ? Optional.empty()
                    : Optional.of("a member still refuses new clients after a collection"));
        }
    }

    void report(Target target, String phase) {
        target.report(phase + ": heap after a collection (MB)", bytes / MB);
        target.report(phase + ": until ready after that collection (s)", recoverySeconds);
    }
}
