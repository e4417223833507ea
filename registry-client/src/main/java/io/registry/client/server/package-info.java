/**
 * Server addresses, the order in which they are tried, and the probation of new servers.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.client.server;

import org.jspecify.annotations.NullMarked;
