package io.registry.server.core.member;

/**
 * The load that a member reports.
 *
 * @param serving whether it accepts clients
 * @param clients the number of SDK connections
 * @param systemLoad the machine's load average; negative if unknown
 * @param cpu the machine's CPU usage, 0 to 1; negative if unknown
 */
public record MemberLoad(boolean serving, int clients, double systemLoad, double cpu) {}
