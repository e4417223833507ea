/**
 * HTTP calls, sent one at a time per client, with heartbeats ahead of polls.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.client.http;

import org.jspecify.annotations.NullMarked;
