package io.registry.server.audit;

import java.util.Locale;

/**
 * An audit log entry. Fields that do not apply are empty or 0.
 *
 * @param number increases per node, also across restarts; may have gaps
 * @param atMillis epoch milliseconds by the node's clock
 * @param ip with {@code port} and {@code cluster}, the affected instance
 * @param client the publisher of the instance
 * @param node the id of the member that wrote the change; empty for changes from the Raft log
 * @param via the id of the member that received the call, if it was forwarded
 * @param address the caller's IP
 * @param user the authenticated user or, for a rejection, the claimed name
 * @param count the number of occurrences that an aggregated entry represents
 * @param resource what a denied call lacked a permission for, spelled as in one
 */
public record AuditEntry(
        long number,
        long atMillis,
        Kind kind,
        String namespace,
        String group,
        String service,
        String ip,
        int port,
        String cluster,
        String client,
        String node,
        String via,
        String protocol,
        String address,
        String user,
        String cause,
        String detail,
        long count,
        String resource) {

    /** The detail of a record that came or went while its instance did not. */
    static final String RECORD_ONLY = "record only";

    /** Begins the detail of a record that outlasted its successor, whose cause follows. */
    static final String SUCCESSOR = "successor: ";

    /** Returns whether only a client's record came or went, and not its instance. */
    public boolean isOfRecordOnly() {
        return (kind == Kind.CAME || kind == Kind.GONE) && detail.equals(RECORD_ONLY);
    }

    /** Returns why the instance of a {@link Kind#GONE} is gone, which {@link #cause} says only of its last record. */
    public String removal() {
        return detail.startsWith(SUCCESSOR) ? detail.substring(SUCCESSOR.length()) : cause;
    }

    /** Returns whether this is about a drain of several or all ports of a host. */
    public boolean spansPorts() {
        return port == 0 && (kind == Kind.DRAINED || kind == Kind.DRAIN_ENDED);
    }

    /** Returns an aggregated entry for repetitions of this one. */
    AuditEntry repeated(long whenMillis, long times) {
        return with(whenMillis, times, resource);
    }

    AuditEntry about(String denied) {
        return with(atMillis, count, denied);
    }

    private AuditEntry with(long whenMillis, long times, String denied) {
        return new AuditEntry(
                0,
                whenMillis,
                kind,
                namespace,
                group,
                service,
                ip,
                port,
                cluster,
                client,
                node,
                via,
                protocol,
                address,
                user,
                cause,
                detail,
                times,
                denied);
    }

    /** The entry type. Numbers are stored and names appear in the API, so neither may change. */
    public enum Kind {
        /** Written by a newer version. */
        UNKNOWN(0),
        /** An instance was added. */
        CAME(1),
        /** An instance changed. */
        CHANGED(2),
        /** An instance was removed. */
        GONE(3),
        /** Mass-loss protection retained lost instances. */
        HELD(4),
        /** Mass-loss protection released a retained instance. */
        LET_GO(5),
        /** An operator call was executed. */
        OPERATED(6),
        /** A call was denied. */
        REFUSED(7),
        /** The node has started. */
        STARTED(8),
        /** The node shut down gracefully. */
        STOPPED(9),
        /** Events were dropped instead of recorded. */
        DROPPED(10),
        /** An override ended. */
        OVERRIDE_ENDED(11),
        /** A drain was started or replaced. */
        DRAINED(12),
        /** A drain expired or was removed. */
        DRAIN_ENDED(13);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }

        static Kind of(int number) {
            for (Kind kind : values()) {
                if (kind.number == number) {
                    return kind;
                }
            }
            return UNKNOWN;
        }

        /** Returns the name used in the API. */
        public String externalName() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
