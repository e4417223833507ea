package io.registry.server.diagnostics;

import io.registry.server.core.command.Readiness;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Kind;
import io.registry.server.core.member.Problem.Severity;
import io.registry.server.core.persistent.Staleness;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reports persistent state that is stale, and scheduled backups that fail. Any thread. */
public final class StorageProblems implements ProblemSource {

    /** Longer than an election with a retry. */
    private static final Duration UNCONFIRMED_MAX = Duration.ofSeconds(15);

    private final String address;
    private final Readiness readiness;
    private final Supplier<@Nullable String> backups;

    /** {@code backups} supplies what is wrong with them, or null. */
    public StorageProblems(String address, Readiness readiness, Supplier<@Nullable String> backups) {
        this.address = address;
        this.readiness = readiness;
        this.backups = backups;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        Staleness staleness = readiness.staleness();
        String age = "Its configuration, accounts and persistent instances may be "
                + staleness.age().toSeconds() + " s old.";
        if (staleness.state() == Staleness.State.SUPERSEDED) {
            found.accept(new Problem(
                            Kind.STATE_STALE,
                            Severity.CRITICAL,
                            address,
                            "Another cluster has taken the place of this member's, so it sends its clients away.",
                            "Stop it. With an empty data directory it can join the other cluster.",
                            0)
                    .because("superseded"));
        } else if (staleness.isBehind()) {
            found.accept(new Problem(
                            Kind.STATE_STALE,
                            Severity.CRITICAL,
                            address,
                            "This member does not catch up with the leader, so it sends its clients away. " + age,
                            "Look at its disk, its log, and the way from the leader to its Raft port.",
                            0)
                    .because("behind-leader")
                    .with("seconds", staleness.age().toSeconds()));
        } else if (readiness.isServing() && staleness.age().compareTo(UNCONFIRMED_MAX) > 0) {
            found.accept(new Problem(
                            Kind.STATE_STALE,
                            Severity.WARNING,
                            address,
                            "This member reaches no leader of the Raft log. " + age,
                            "Bring back a majority of the members, and the ways between their Raft ports.",
                            0)
                    .because("no-leader")
                    .with("seconds", staleness.age().toSeconds()));
        }
        String trouble = backups.get();
        if (trouble != null) {
            found.accept(new Problem(
                            Kind.BACKUP,
                            Severity.WARNING,
                            address,
                            "Scheduled backups of this member are not up to date: " + trouble + ".",
                            "Look at registry.backup.directory and its disk. The member retries every minute.",
                            0)
                    .because("backup-late")
                    .with("cause", trouble));
        }
    }
}
