package io.registry.server.net.ip;

/**
 * Whose work in progress is counted together, in any protocol. What a caller merely declares is no part of it.
 *
 * @param address the {@linkplain CallerAddress#proven proven} one
 * @param user the authenticated user, with the name of its API token if it uses one; empty if there is none
 */
public record CallerId(String address, String user) {}
