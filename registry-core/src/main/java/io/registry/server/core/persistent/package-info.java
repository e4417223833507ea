/**
 * The state that Raft replicates, and the port to the Raft log. Its values are in {@code core.model}.
 *
 * <p>Each subject has two files. For example, {@link TrafficCommand} says what the commands do, and {@link TrafficStorage} maps
 * those commands and the subject's records to the messages of {@code persistent.proto}.
 *
 * <p>To add a kind of stored data, take {@code TrafficStorage.ZONES} as a model:
 *
 * <ol>
 *   <li>Define the value in {@code core.model}.
 *   <li>In {@code persistent.proto}, add a field to {@code Record} for the value, and one to {@code Entry} for each
 *       command.
 *   <li>Add each command to the subject's interface of commands, as a record with {@code applyTo}.
 *   <li>In the subject's storage class, add the commands to {@code COMMANDS}, and describe the value as a
 *       {@link RecordKind}. Snapshots, the size limit, backups and restores follow from that description.
 *   <li>Give {@link PersistentState} a component for it, and append the kind to {@code kinds()}.
 *   <li>Add samples to {@code PersistentFormatTest}, which fails without them.
 * </ol>
 *
 * <p>Each new command needs a {@link FeatureLevel} that no release has had. Calls that the previous release accepted
 * must keep working until the upgrade is finalized.
 */
@NullMarked
package io.registry.server.core.persistent;

import org.jspecify.annotations.NullMarked;
