package io.registry.server.core.model.config;

/**
 * Who changes configuration entries and when, and the bounds of the history after that. It travels in the command, so
 * members with different clocks, settings and heaps keep the same versions.
 *
 * @param user empty if the caller is anonymous
 * @param writeId unique in the cluster
 * @param versionsMax for each entry
 * @param bytesMax for the versions of all entries
 * @param message the reason that the caller gave; may be empty
 * @param refresh counts for a change set, a rewind, and the stop of a gray release
 */
public record WriteContext(
        String user,
        String address,
        long atMillis,
        long writeId,
        int versionsMax,
        long bytesMax,
        HistoryRules rules,
        String message,
        ForcedRefresh refresh,
        WriteAction action) {

    /** The context of an ordinary write, which forces no refresh. */
    public WriteContext(
            String user,
            String address,
            long atMillis,
            long writeId,
            int versionsMax,
            long bytesMax,
            HistoryRules rules,
            String message) {
        this(
                user,
                address,
                atMillis,
                writeId,
                versionsMax,
                bytesMax,
                rules,
                message,
                ForcedRefresh.NONE,
                WriteAction.NONE);
    }

    /** A context without a message. */
    public WriteContext(
            String user,
            String address,
            long atMillis,
            long writeId,
            int versionsMax,
            long bytesMax,
            HistoryRules rules) {
        this(user, address, atMillis, writeId, versionsMax, bytesMax, rules, "");
    }

    /** A context with the first rules, as stored logs have it. */
    public WriteContext(String user, String address, long atMillis, long writeId, int versionsMax, long bytesMax) {
        this(user, address, atMillis, writeId, versionsMax, bytesMax, HistoryRules.LEVEL_3);
    }

    public WriteContext withWriteId(long other) {
        return new WriteContext(user, address, atMillis, other, versionsMax, bytesMax, rules, message, refresh, action);
    }

    public WriteContext at(long otherMillis) {
        return new WriteContext(
                user, address, otherMillis, writeId, versionsMax, bytesMax, rules, message, refresh, action);
    }

    public WriteContext forcing(ForcedRefresh other) {
        return new WriteContext(user, address, atMillis, writeId, versionsMax, bytesMax, rules, message, other, action);
    }

    public WriteContext doing(WriteAction other) {
        return new WriteContext(
                user, address, atMillis, writeId, versionsMax, bytesMax, rules, message, refresh, other);
    }
}
