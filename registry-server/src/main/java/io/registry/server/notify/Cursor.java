package io.registry.server.notify;

/**
 * How far a target has got. It is stored, so the names here are fixed.
 *
 * @param lastId the last version of the history that was sent or left out
 * @param sinceMillis a time at which the history had no later version
 * @param afterGap whether versions up to {@code lastId} were lost, and the target has not been told
 * @param unknownSinceMillis when a leader found that its settings lack this target; 0 while they have it
 * @param sentMillis when the target last accepted a message; 0 if that is unknown
 */
record Cursor(
        long createdMillis,
        boolean greeted,
        long lastId,
        long sinceMillis,
        boolean afterGap,
        long unknownSinceMillis,
        long sentMillis) {

    static Cursor startingAt(long lastId, long nowMillis) {
        return new Cursor(nowMillis, false, lastId, nowMillis, false, 0, 0);
    }

    Cursor afterMessage(long nowMillis) {
        return new Cursor(createdMillis, true, lastId, sinceMillis, afterGap, unknownSinceMillis, nowMillis);
    }

    Cursor at(long id, long since, boolean gap) {
        return new Cursor(createdMillis, greeted, id, since, gap, unknownSinceMillis, sentMillis);
    }

    Cursor unknownSince(long millis) {
        return new Cursor(createdMillis, greeted, lastId, sinceMillis, afterGap, millis, sentMillis);
    }
}
