package io.registry.server.diagnostics;

import io.registry.server.cluster.Problem;
import java.util.function.Consumer;

/** Knows of some kinds of problems. */
@FunctionalInterface
public interface ProblemSource {

    /** Says what is wrong now. Never blocks, unless it is asked where that does no harm. */
    void look(Consumer<Problem> found);
}
