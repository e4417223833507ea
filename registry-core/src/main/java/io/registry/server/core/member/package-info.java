/**
 * The members of the cluster: how they are found, the calls between them, and the problems that they report. Knows
 * neither how membership is agreed nor how messages are transported.
 *
 * <p>A call between members travels as JSON, so add components to its records but never rename one. {@code askAll}
 * gives a value or a failure for each member, and a member of the previous release may not know the call. Replies are decoded on an I/O
 * thread, so use {@code askLazily} for a large one.
 */
@NullMarked
package io.registry.server.core.member;

import org.jspecify.annotations.NullMarked;
