/**
 * Eureka's REST protocol. A registration is an ordinary heartbeat instance, and the lists show the instances of all
 * protocols. Nothing is kept until the first call, and what is kept can be derived from the services again.
 *
 * <p>A {@code Registration} keeps Eureka's fields in its metadata ({@code StoredFields}). {@code HeartbeatOperator}
 * gives each further id at an address a record of its own, and {@code AddressChoice} picks the one that other protocols
 * see. For each namespace and group in use, {@code ScopeWatch} takes at most one {@code Snapshot} a second,
 * {@code Changes} compares successive ones for the {@code Delta}, and {@code Documents} shares the encoded lists. Reads
 * never enter the loop.
 */
@NullMarked
package io.registry.server.eureka;

import org.jspecify.annotations.NullMarked;
