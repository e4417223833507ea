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
        long changes) {}
