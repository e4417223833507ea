package io.registry.server.diagnostics;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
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
            found.accept(Reason.OTHER_CLUSTER.critical(address));
        }
    }
}
