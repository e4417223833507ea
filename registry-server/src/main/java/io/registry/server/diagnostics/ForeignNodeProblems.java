package io.registry.server.diagnostics;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reports nodes of another cluster that call this one, or have the address of a member. Any thread. */
public final class ForeignNodeProblems implements ProblemSource {

    private final Supplier<List<String>> foreignNodes;

    /** {@code foreignNodes} supplies their HTTP addresses. */
    public ForeignNodeProblems(Supplier<List<String>> foreignNodes) {
        this.foreignNodes = foreignNodes;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        for (String address : foreignNodes.get()) {
            found.accept(Reason.OTHER_CLUSTER.critical(address));
        }
    }
}
