package io.registry.server.boot;

import io.registry.server.core.command.Readiness;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.storage.BackupDirectory;
import io.registry.server.storage.BackupSchedule;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the members of a cluster without data whether their scheduled backups prove a loss. One directory is proof for all:
 * a member that served beside the waiting ones would take writes, and those would end the wait.
 *
 * <p><b>Threading</b>: {@link #run} blocks the thread that starts the node; {@link #proof} from any thread.
 */
final class LossCheck {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryNode.class);

    /** A backup is read whole, and a directory that hangs must not keep a cluster from starting. */
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    record Query() {}

    /** {@code backup} is the newest file with data that the cluster lacks; empty if there is none. */
    record Finding(boolean serving, String backup) {}

    /** A backup with data, and the HTTP address of the member that has it. */
    record Proof(String member, String backup) {}

    private static final PeerCall<Query, Finding> FIND = PeerCall.json("backup.loss", Query.class, Finding.class);

    private final Members members;
    private final Readiness readiness;
    private final @Nullable BackupSchedule schedule;
    private final String cluster;
    private volatile @Nullable Proof proof;

    LossCheck(Members members, Readiness readiness, @Nullable BackupSchedule schedule, String cluster) {
        this.members = members;
        this.readiness = readiness;
        this.schedule = schedule;
        this.cluster = cluster;
        members.handle(FIND, query -> find());
    }

    /** Returns whether a loss is proved. It is not if a member serves, since that cluster has gone on. */
    boolean run() {
        List<MemberResult<Finding>> results =
                members.askAll(FIND, new Query(), DEADLINE).join();
        Proof first = null;
        for (MemberResult<Finding> result : results) {
            Finding finding = result.value();
            if (finding == null) {
                LOG.info(
                        "a member has not said whether its backups prove a loss: member={} cause={}",
                        result.member().http(),
                        String.valueOf(result.failure()));
            } else if (finding.serving()) {
                return false;
            } else if (first == null && !finding.backup().isEmpty()) {
                first = new Proof(result.member().http(), finding.backup());
            }
        }
        proof = first;
        return first != null;
    }

    /** Returns what {@link #run} has found. */
    @Nullable
    Proof proof() {
        return proof;
    }

    private Finding find() {
        if (schedule == null || readiness.isServing()) {
            return new Finding(readiness.isServing(), "");
        }
        List<String> nodes = members.membership().members().stream()
                .map(member -> member.id().value())
                .toList();
        try {
            Path backup = new BackupDirectory(schedule.directory()).newestLost(cluster, nodes);
            return new Finding(
                    false, backup == null ? "" : backup.toAbsolutePath().toString());
        } catch (IOException e) {
            LOG.warn("the backups cannot be read: directory={} cause={}", schedule.directory(), e.toString());
            return new Finding(false, "");
        }
    }
}
