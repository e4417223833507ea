package io.registry.server.storage;

/** When (in epoch milliseconds), in which cluster and on which node a backup was taken. */
public record BackupSource(long madeMillis, String cluster, String node) {}
