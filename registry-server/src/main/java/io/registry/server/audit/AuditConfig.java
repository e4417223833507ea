package io.registry.server.audit;

import java.nio.file.Path;

/**
 * Settings of the audit log.
 *
 * @param bytes the limit for all segments together
 * @param diskReserve nothing is recorded below this many free bytes
 * @param printed whether entries also go to standard output
 */
public record AuditConfig(boolean enabled, Path directory, long bytes, long diskReserve, boolean printed) {}
