package io.registry.server.audit;

import java.nio.file.Path;

/**
 * Settings of the audit log.
 *
 * @param bytes the limit for all segments together
 * @param diskReserve nothing is recorded below this many free bytes
 */
public record AuditConfig(boolean enabled, Path directory, long bytes, long diskReserve) {}
