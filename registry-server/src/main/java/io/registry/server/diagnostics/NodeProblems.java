package io.registry.server.diagnostics;

import io.registry.server.cluster.Problem;
import io.registry.server.cluster.Problem.Kind;
import io.registry.server.cluster.Problem.Severity;
import io.registry.server.core.command.Readiness;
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
            off(
                    found,
                    "An operator has set the status of this member to " + set + ", so it rejects clients.",
                    "entry=" + Switches.OVERRIDDEN_SERVER_STATUS + "&value=null");
        } else if (readiness.phase() == Readiness.Phase.OUTSIDE) {
            notServing(
                    found,
                    "This server is no longer a member of its cluster.",
                    "Stop it, or start it with an empty data directory and add it again.");
        } else if (readiness.isBehind()) {
            notServing(
                    found,
                    "This member was paused and is catching up with the others.",
                    "Wait some seconds. If it comes again, look for pauses of the machine or of the garbage collector.");
        }
        if (!switches.pushEnabled()) {
            off(
                    found,
                    "An operator has switched off pushes: consumers receive changes late.",
                    "entry=" + Switches.PUSH_ENABLED + "&value=true");
        }
        if (!switches.bool(Switches.CHECK, true)) {
            off(
                    found,
                    "An operator has switched off health checks: dead instances stay healthy.",
                    "entry=" + Switches.CHECK + "&value=true");
        }
    }

    private void notServing(Consumer<Problem> found, String text, String advice) {
        found.accept(new Problem(Kind.NOT_SERVING, Severity.CRITICAL, address, text, advice, 0));
    }

    private static void off(Consumer<Problem> found, String text, String how) {
        String advice = "Undo it with PUT /nacos/v1/ns/operator/switches?" + how + ".";
        found.accept(new Problem(Kind.SWITCHED_OFF, Severity.WARNING, how, text, advice, 0));
    }
}
