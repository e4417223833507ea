/**
 * Application configuration: texts by namespace, group and data id, replicated with Raft.
 *
 * <p>A gray release compares the address that a client declares, and a percentage hashes it. Behind a proxy or NAT the
 * socket's address is shared, and a connection's id changes at each reconnection.
 *
 * <p>Every text of an entry is served with the time of the entry's latest change, including the end of a gray release.
 * The Java client distrusts an older timestamp from another member, and the end of a release returns to an older text.
 */
@NullMarked
package io.registry.server.core.config;

import org.jspecify.annotations.NullMarked;
