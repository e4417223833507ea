package io.registry.server.diagnostics;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Kind;
import io.registry.server.core.member.Problem.Severity;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reports nodes of another cluster that call this one, or have the address of a member. Any thread. */
public final class StrangerProblems implements ProblemSource {

    private final Supplier<List<String>> strangers;

    /** {@code strangers} supplies their HTTP addresses. */
    public StrangerProblems(Supplier<List<String>> strangers) {
        this.strangers = strangers;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        for (String address : strangers.get()) {
            found.accept(new Problem(
                            Kind.OTHER_CLUSTER,
                            Severity.CRITICAL,
                            address,
                            "The server at " + address + " belongs to another cluster of the same name, and is"
                                    + " refused. Clients that call both may get different data.",
                            "Stop the one whose data is outdated. With an empty data directory it can join again.",
                            0)
                    .because("other-cluster"));
        }
    }
}
