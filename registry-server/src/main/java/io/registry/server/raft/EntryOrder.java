package io.registry.server.raft;

import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.net.ip.CallerId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Lets a caller's changes of one entry reach the log in the order of their arrival. A change can wait for longer than
 * its caller does, and would otherwise overwrite the next one after that was acknowledged. A change keeps its place
 * until it is answered, because a follower forwards over several connections.
 *
 * <p><b>Threading</b>: one thread at a time may {@link #take} a place; everything else is thread-safe.
 */
final class EntryOrder {

    private record Subject(CallerId caller, ConfigKey entry) {}

    /** The latest change of each subject, until it is answered. */
    private final Map<Subject, CompletableFuture<Boolean>> unanswered = new ConcurrentHashMap<>();

    private final Executor steps;

    /** {@code steps} proposes the changes that have waited. */
    EntryOrder(Executor steps) {
        this.steps = steps;
    }

    Place take(CallerId caller, List<ConfigKey> entries) {
        return new Place(entries.stream()
                .distinct()
                .map(entry -> new Subject(caller, entry))
                .toList());
    }

    /** Only its proposal frees it. */
    final class Place {
        private final List<Subject> subjects;
        private final CompletableFuture<Boolean> left = new CompletableFuture<>();
        private final CompletableFuture<?> earlier;

        private Place(List<Subject> subjects) {
            this.subjects = subjects;
            this.earlier = CompletableFuture.allOf(subjects.stream()
                    .map(subject -> unanswered.put(subject, left))
                    .filter(Objects::nonNull)
                    .toArray(CompletableFuture<?>[]::new));
        }

        /** Makes the proposal once the earlier changes have left their places. {@code afterWait} may refuse it. */
        <T> CompletionStage<T> propose(Supplier<CompletionStage<T>> proposal, Runnable afterWait) {
            CompletionStage<?> due = earlier.isDone() ? earlier : earlier.thenRunAsync(afterWait, steps);
            CompletionStage<T> answer = due.thenCompose(any -> proposal.get());
            return answer.whenComplete((done, failure) -> {
                subjects.forEach(subject -> unanswered.remove(subject, left));
                left.complete(true);
            });
        }
    }
}
