package io.registry.server.storage;

/**
 * Where a backup comes from.
 *
 * @param madeMillis when it was made, in milliseconds since 1970
 * @param cluster the name of the cluster
 * @param node the id of the node that was asked
 */
public record BackupSource(long madeMillis, String cluster, String node) {}
