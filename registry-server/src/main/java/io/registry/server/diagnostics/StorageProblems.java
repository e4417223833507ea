package io.registry.server.diagnostics;

import io.registry.server.core.command.Readiness;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.persistent.Staleness;
import java.time.Duration;
import java.util.Map;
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

        if (staleness.state() == Staleness.State.SUPERSEDED) {
            found.accept(Reason.SUPERSEDED.critical(address));
        } else if (staleness.isBehind()) {
            found.accept(Reason.BEHIND_LEADER.critical(
                    address, Map.of("seconds", staleness.age().toSeconds())));
        } else if (readiness.isServing() && staleness.age().compareTo(UNCONFIRMED_MAX) > 0) {
            found.accept(Reason.NO_LEADER.warning(
                    address, Map.of("seconds", staleness.age().toSeconds())));
        }
        String trouble = backups.get();
        if (trouble != null) {
            found.accept(Reason.BACKUP_LATE.warning(address, Map.of("cause", trouble)));
        }
    }
}
