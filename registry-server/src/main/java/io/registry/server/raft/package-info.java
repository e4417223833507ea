/**
 * Implements the core's persistent log with Apache Ratis. Knows neither the proposers nor the client protocols.
 *
 * <p>{@code RaftLog} submits a command unless {@code DiskBudget} or {@code LargeProposals} rejects it.
 * {@code Forwarding} takes it to the leader, and {@code FollowerAppender} replicates it. {@code CatchUp} measures the
 * staleness that readiness, problems and metrics all report. {@code GroupMembership} changes the members,
 * {@code ClusterIdentity} commits the cluster's id, {@code ClusterLevel} raises the feature level, and
 * {@code LogContinuity} stops a start with a log that has lost entries.
 */
@NullMarked
package io.registry.server.raft;

import org.jspecify.annotations.NullMarked;
