/**
 * Implements the core's persistent log with Apache Ratis. Knows neither the proposers nor the client protocols.
 *
 * <p>{@code RaftLog} submits a command unless {@code DiskBudget} rejects it, or {@code LargeProposals} holds it back.
 * {@code Forwarding} takes it to the leader, and {@code FollowerAppender} replicates it. {@code CatchUp} measures the
 * staleness that readiness, problems and metrics all report. {@code GroupMembership} changes the members,
 * {@code ClusterIdentity} commits the cluster's id, {@code ClusterLevel} raises the feature level, and
 * {@code LogContinuity} stops a start with a log that has lost entries.
 *
 * <p>Ratis 3.3.0 makes some checks only when it is idle, and keeps some state after an error. Remove a workaround when
 * a new version no longer needs it. The test in its item then still passes.
 *
 * <ul>
 *   <li>It looks for a lost majority only after 2 s without an event, and not during an addition.
 *       {@code RaftMember.submit} refuses writes ({@code LostMajorityTest}).
 *   <li>It checks an addition only when it is idle, or when the new server acknowledges entries.
 *       {@code FollowerAppender.run} asks for the check ({@code FollowerTest}).
 *   <li>It gives up an addition only when the new server is silent. {@code FollowerAppender} records only the answers
 *       that are progress ({@code FollowerTest}).
 *   <li>It does not report that a leader has stepped down. {@code RaftLog.leads} asks for the role
 *       ({@code LostMajorityTest}).
 *   <li>After a chunk of a snapshot that is out of order, a follower starts no election. {@code SnapshotOrder} refuses
 *       the chunk, and {@code GroupTransport} repeats none ({@code FollowerTest}).
 *   <li>It adopts the members that a late chunk names. {@code SnapshotOrder} keeps them from Ratis
 *       ({@code FollowerTest}).
 *   <li>A late append request makes it forget later changes of the members. {@code AppendOrder} refuses the request
 *       ({@code FollowerTest}).
 *   <li>It keeps abandoned entries below a snapshot that it installs. {@code FollowerAppender.trusted} and
 *       {@code Lineage} ignore them ({@code AbandonedEntriesTest}).
 *   <li>A leader that steps down waits for its appenders under its lock. {@code InterruptibleSocket} ends their calls,
 *       and {@code FollowerAppender.stopAsync} waits for no snapshot ({@code RaftPortServerTest},
 *       {@code FollowerTest}).
 *   <li>It never ends a transfer of the lead whose first call throws at once.
 *       {@code GroupTransport.startLeaderElection} returns a negative reply ({@code FollowerTest}).
 *   <li>After an error while applying, it closes the log without notice. {@code RaftLog.watch} opens it again
 *       ({@code FollowerTest}).
 * </ul>
 *
 * <p>These classes have further workarounds, and their comments say why: {@code AppendOrder}, {@code FollowerAppender},
 * {@code GroupRequestHandler}, {@code LogContinuity}, {@code LogErasure}, {@code LogFiles}, {@code RaftLog},
 * {@code RaftMember}, {@code RaftSettings}, {@code SnapshotFiles}, {@code StoreStateMachine}, {@code Submission},
 * {@code SyncLag} and {@code VoteFile}.
 */
@NullMarked
package io.registry.server.raft;

import org.jspecify.annotations.NullMarked;
