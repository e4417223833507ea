package io.registry.client.listen;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.InstanceSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeNotifierTest {

    private static final ServiceKey ORDERS = new ServiceKey("public", "G", "orders");

    private final List<Integer> told = new ArrayList<>();
    private final List<Runnable> later = new ArrayList<>();
    private String executor = "works";
    private final ChangeNotifier notifier = new ChangeNotifier(
            new ListenerThreads(this::execute, Runnable::run, this::afterwards, Duration.ofSeconds(1)));

    private void execute(Runnable task) {
        switch (executor) {
            case "has no thread" -> throw new OutOfMemoryError("unable to create native thread");
            case "is full" -> throw new RejectedExecutionException("full");
            case "drops it" -> {}
            default -> task.run();
        }
    }

    private void afterwards(Duration delay, Runnable task) {
        later.add(task);
    }

    @ParameterizedTest
    @ValueSource(strings = {"has no thread", "is full", "drops it"})
    void aListenerReceivesTheLastListAlthoughItsExecutorOnceFailed(String failure) {
        notifier.add(
                this,
                ORDERS,
                InstanceSelector.all(),
                change -> told.add(change.instances().size()),
                null,
                List.of());
        notifier.changed(ORDERS, List.of(Instance.of("10.0.0.1", 80)));

        executor = failure;
        notifier.changed(ORDERS, List.of(Instance.of("10.0.0.1", 80), Instance.of("10.0.0.2", 80)));
        executor = "works";
        List<Runnable> due = List.copyOf(later);
        later.clear();
        due.forEach(Runnable::run);

        assertThat(told).containsExactly(1, 2);
    }

    @Test
    void anExecutorThatHasEndedIsTriedOnceAtATimeHoweverMuchChanges() {
        notifier.add(
                this,
                ORDERS,
                InstanceSelector.all(),
                change -> told.add(change.instances().size()),
                null,
                List.of());
        executor = "is full";

        for (int port = 1; port <= 5; port++) {
            notifier.changed(ORDERS, List.of(Instance.of("10.0.0.1", port)));
        }

        assertThat(later).hasSize(1);
    }
}
