/**
 * A cluster and its clients in one thread, from one seed: nodes that run the real protocol, clients as they really
 * behave, faults as they really happen, and checks that object.
 *
 * <p>Besides convergence, the simulations check these invariants:
 *
 * <ul>
 *   <li>A record never goes back in version on a member, unless it expired there as an orphan. A connection known to be
 *       closed never returns.
 *   <li>An owner has all registrations of its connections, and deltas reproduce exactly what was written.
 *   <li>A loading member serves nothing.
 *   <li>Once members have met, none lists what only a clearly older snapshot has, in any order of their starts
 *       ({@code LateMemberTest}).
 *   <li>Graceful restarts, joins and migrations never hide a live, fully replicated instance, given delays up to 0.4 s
 *       and at most one lost message per pair of members in 5 s.
 *   <li>If one of three members is cut off, in one direction or both, the other two keep every instance healthy whose
 *       heartbeats they answer within its timeout, also while the partition heals. The member itself keeps listing the
 *       clients that have moved between the other two.
 *   <li>If one of three members is frozen for up to 50 s, every live heartbeat instance stays healthy
 *       ({@code FrozenMemberTest}).
 *   <li>Slow members get each change about once, stay up, and catch up under an ordinary load ({@code OverloadTest}). A
 *       member that has paused gets what has changed, and serves nothing before it has that ({@code ReloadTest}).
 * </ul>
 *
 * <p>Beyond what {@code docs/guarantees.md} does not promise to users, these anomalies remain:
 *
 * <ul>
 *   <li>Writes of different clients are unordered.
 *   <li>An HTTP client's older registration can replace a newer one until the client registers again. This happens if a
 *       stalled member executes a timed-out request late, or if clocks are wrong and the member that detected the
 *       conflict died or lost the client. It also happens if only a member that then crashed had the newer one, because
 *       saved instances give way.
 *   <li>When the responsible member changes, an HTTP client's registration can outlast its deregistration until it times
 *       out. That takes two clocks which differ by more than the time between the two calls.
 *   <li>A pause, like a partition, can hide a live instance, or bring a deregistered one back as an orphan.
 *       {@code Anomalies} counts both.
 *   <li>A heartbeat with the instance's data that arrives over 5 s after the deregistration registers it again, until it
 *       times out.
 *   <li>Only the owner resends a lost deregistration. If it stalls or dies first, a member that missed it may list the
 *       instance until the owner is back or the orphan expires.
 *   <li>No digest covers an orphan, so one that is exempt from timeouts can stay wrong, and spreads to members that
 *       restart.
 * </ul>
 *
 * <p>These cases have no test of their own: a partition of two members, or of five without a majority; ephemeral
 * instances when a dead member is removed; the ephemeral snapshot with a full disk, or its expiry after a clock jump.
 */
@NullMarked
package io.registry.distro.sim;

import org.jspecify.annotations.NullMarked;
