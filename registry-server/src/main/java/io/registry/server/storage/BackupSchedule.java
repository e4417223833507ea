package io.registry.server.storage;

import java.nio.file.Path;
import java.time.Duration;

/**
 * Where and how often a node writes backups by itself.
 *
 * @param keep how many of this node's files stay
 * @param reserveBytes the disk space that must stay free
 */
public record BackupSchedule(Path directory, Duration interval, int keep, long reserveBytes) {}
