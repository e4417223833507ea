package io.registry.server.diagnostics;

import io.registry.server.core.command.Readiness;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.persistent.Switches;
import java.util.Map;
import java.util.function.Consumer;

/** Reports that this node is not serving, or that an operator has disabled a feature. Any thread. */
public final class NodeProblems implements ProblemSource {

    private final String address;
    private final Readiness readiness;
    private final Switches switches;

    /** {@code address} is this node's HTTP address. */
    public NodeProblems(String address, Readiness readiness, Switches switches) {
        this.address = address;
        this.readiness = readiness;
        this.switches = switches;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        String set = switches.overriddenServerStatus();
        if (set != null && !set.equals("UP")) {
            found.accept(
                    Reason.STATUS_SET.warning(undo(Switches.OVERRIDDEN_SERVER_STATUS, "null"), Map.of("status", set)));
        } else if (readiness.phase() == Readiness.Phase.OUTSIDE) {
            found.accept(Reason.REMOVED.critical(address));
        } else if (readiness.isBehind()) {
            found.accept(Reason.PAUSED.critical(address));
        }
        if (!switches.pushEnabled()) {
            found.accept(Reason.PUSHES_OFF.warning(undo(Switches.PUSH_ENABLED, "true")));
        }
        if (!switches.bool(Switches.CHECK, true)) {
            found.accept(Reason.CHECKS_OFF.warning(undo(Switches.CHECK, "true")));
        }
    }

    /** The subject of a switch is the query that resets it. */
    private static String undo(String entry, String value) {
        return "entry=" + entry + "&value=" + value;
    }
}
