package io.registry.server.diagnostics;

import io.registry.server.core.command.Readiness;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.persistent.Staleness;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** Reports persistent state that is stale. Any thread. */
public final class StorageProblems implements ProblemSource {

    /** Longer than an election with a retry. */
    private static final Duration UNCONFIRMED_MAX = Duration.ofSeconds(15);

    private final String address;
    private final Readiness readiness;

    public StorageProblems(String address, Readiness readiness) {
        this.address = address;
        this.readiness = readiness;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        Staleness staleness = readiness.staleness();

        if (staleness.state() == Staleness.State.SUPERSEDED) {
            found.accept(Reason.SUPERSEDED.critical(address));
        } else if (staleness.state() == Staleness.State.REVERTED) {
            found.accept(Reason.REVERTED.critical(address));
        } else if (staleness.isBehind()) {
            found.accept(Reason.BEHIND_LEADER.critical(
                    address, Map.of("seconds", staleness.age().toSeconds())));
        } else if (readiness.isServing() && staleness.age().compareTo(UNCONFIRMED_MAX) > 0) {
            found.accept(Reason.NO_LEADER.warning(
                    address, Map.of("seconds", staleness.age().toSeconds())));
        }
    }
}
