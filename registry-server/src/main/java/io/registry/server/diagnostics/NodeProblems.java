package io.registry.server.diagnostics;

import io.registry.server.core.command.Readiness;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Kind;
import io.registry.server.core.member.Problem.Severity;
import io.registry.server.core.persistent.Switches;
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
            found.accept(off(
                            "status-set",
                            "An operator has set the status of this member to " + set + ", so it rejects clients.",
                            "entry=" + Switches.OVERRIDDEN_SERVER_STATUS + "&value=null")
                    .with("status", set));
        } else if (readiness.phase() == Readiness.Phase.OUTSIDE) {
            found.accept(notServing(
                    "removed",
                    "This server is no longer a member of its cluster.",
                    "Stop it, or start it with an empty data directory and add it again."));
        } else if (readiness.isBehind()) {
            found.accept(
                    notServing(
                            "paused",
                            "This member was paused and is catching up with the others.",
                            "Wait some seconds. If it comes again, look for pauses of the machine or of the garbage collector."));
        }
        if (!switches.pushEnabled()) {
            found.accept(off(
                    "pushes-off",
                    "An operator has switched off pushes: consumers receive changes late.",
                    "entry=" + Switches.PUSH_ENABLED + "&value=true"));
        }
        if (!switches.bool(Switches.CHECK, true)) {
            found.accept(off(
                    "checks-off",
                    "An operator has switched off health checks: dead instances stay healthy.",
                    "entry=" + Switches.CHECK + "&value=true"));
        }
    }

    private Problem notServing(String reason, String text, String advice) {
        return new Problem(Kind.NOT_SERVING, Severity.CRITICAL, address, text, advice, 0).because(reason);
    }

    private static Problem off(String reason, String text, String how) {
        String advice = "Undo it with PUT /nacos/v1/ns/operator/switches?" + how + ".";
        return new Problem(Kind.SWITCHED_OFF, Severity.WARNING, how, text, advice, 0).because(reason);
    }
}
