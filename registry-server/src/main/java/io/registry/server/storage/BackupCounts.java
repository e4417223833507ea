package io.registry.server.storage;

/**
 * How much there is in a backup.
 *
 * @param services services about which something is kept
 * @param instances persistent instances
 * @param overrides what operators have set about instances
 * @param namespaces named namespaces
 * @param switches switches that were set
 * @param users users
 * @param configuration entries of the configuration
 * @param changes the changes of the log that make all of it
 */
public record BackupCounts(
        long services,
        long instances,
        long overrides,
        long namespaces,
        long switches,
        long users,
        long configuration,
        long changes) {}
