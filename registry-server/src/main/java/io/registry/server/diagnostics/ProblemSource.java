package io.registry.server.diagnostics;

import io.registry.server.core.member.Problem;
import java.util.function.Consumer;

/** Detects some kinds of problems. */
@FunctionalInterface
public interface ProblemSource {

    /** Reports the current problems. Must not block unless registered as a blocking source. */
    void collect(Consumer<Problem> found);
}
