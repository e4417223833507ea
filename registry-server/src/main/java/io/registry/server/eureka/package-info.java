/**
 * Eureka's REST protocol. A registration is an ordinary heartbeat instance, and the lists show the instances of all
 * protocols. Nothing is kept until the first call, and what is kept can be derived from the services again.
 *
 * <p>A {@code Registration} keeps Eureka's fields in its metadata ({@code StoredFields}). {@code HeartbeatOperator}
 * gives each further id at an address a record of its own, and {@code AddressChoice} picks the one that other protocols
 * see. For each namespace and group in use, {@code ScopeWatch} takes at most one {@code Snapshot} a second,
 * {@code Changes} compares successive ones for the {@code Delta}, and {@code Documents} shares the encoded lists. Reads
 * never enter the loop.
 *
 * <p>The first id at an address has the record of that address. So an instance that is alone there is stored as every
 * version stores it, and upgrades need no agreement. A status override is part of that record and not a persistent
 * override: scripts set {@code OUT_OF_SERVICE} and restart at the same address, and the new process must get traffic.
 *
 * <p>{@code docs/reference/protocols.md} lists the main differences from Eureka's server. These are the minor ones:
 *
 * <ul>
 *   <li>A heartbeat in the status {@code UNKNOWN} gets 200, not 404.
 *   <li>An override with the status that the instance has is stored. Ending one that does not exist, with a
 *       {@code value}, sets that status. One id in two applications has an override in each.
 *   <li>A registration without {@code ipAddr} gets its {@code hostName}, and one without a known data center
 *       {@code MyOwn}; Eureka refuses both. A missing {@code instanceId} is derived, a missing vip is the service's
 *       name, and a missing {@code securePort} is a disabled 443.
 *   <li>A vip is found in any case.
 *   <li>The times in {@code leaseInfo} are 0, and {@code lastUpdatedTimestamp} is {@code lastDirtyTimestamp}.
 *   <li>If an id changes its address, a delta also removes the old address. If a replica leaves, it also has one that
 *       remains at its address. Its {@code versions__delta} is a digest of the changes, not a counter.
 * </ul>
 *
 * <p>Eureka accepts the following, but this registry answers 400:
 *
 * <ul>
 *   <li>An {@code app} that is no valid service name, or that names a service of persistent instances.
 *   <li>An id that starts with a dot or {@code mirror:}, has a slash, backslash, semicolon or control character, or has
 *       over 1,024 characters.
 *   <li>No port to call, a port outside 0 to 65535, or an unknown status.
 *   <li>A value of the wrong type, such as a word for a number or nested metadata, and text after the JSON.
 *   <li>Metadata, URLs and vips beyond the limit of metadata, and unpaired surrogates.
 *   <li>A metadata call with a key of the server's.
 * </ul>
 *
 * <p>A registration with an older timestamp is applied, where Eureka ignores it. An override with {@code UP} ends the
 * override and sets that status, where Eureka stores it. Ending an override without {@code value} leaves the client's
 * own status, not {@code UNKNOWN}. While the client reports {@code DOWN}, {@code STARTING} or {@code UNKNOWN}, an
 * override waits until it reports {@code UP}; Eureka shows it until the next registration.
 */
@NullMarked
package io.registry.server.eureka;

import org.jspecify.annotations.NullMarked;
