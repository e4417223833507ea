/**
 * Subscriptions and pushes. Tracks the revision that each subscriber has received and acknowledged, and sends only the
 * latest state. Knows no transport.
 */
@NullMarked
package io.registry.server.core.push;

import org.jspecify.annotations.NullMarked;
