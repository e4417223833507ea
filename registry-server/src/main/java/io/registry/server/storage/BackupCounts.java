package io.registry.server.storage;

/**
 * The number of items of each kind in a backup.
 *
 * @param versionBytes about how much of the file the versions take
 * @param heapBytes the size of the state without its history, as the limit of persistent state counts it
 * @param changes the number of commands that a restore proposes
 */
public record BackupCounts(
        long services,
        long instances,
        long overrides,
        long namespaces,
        long switches,
        long users,
        long configuration,
        long tokens,
        long grayReleases,
        long drains,
        long versions,
        long versionBytes,
        long heapBytes,
        long changes) {

    /** A user with one role is two changes. */
    private static final int OF_ADMINISTRATOR = 2;

    /** Returns whether the backup holds no more than a new cluster does, which is its administrator. */
    public boolean isEmpty() {
        return users <= 1 && changes <= users * OF_ADMINISTRATOR;
    }
}
