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
 * </ul>
 */
@NullMarked
package io.registry.distro.sim;

import org.jspecify.annotations.NullMarked;
