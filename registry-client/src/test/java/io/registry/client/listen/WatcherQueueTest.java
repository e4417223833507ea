package io.registry.client.listen;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.listen.FuzzyWatchEvent;
import io.registry.api.model.ServiceKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WatcherQueueTest {

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<FuzzyWatchEvent> received = new ArrayList<>();
    private final WatcherQueue queue = new WatcherQueue(
            "*", received::add, null, new ListenerThreads(tasks::add, tasks::add, (delay, task) -> {}, Duration.ZERO));

    @Test
    void aWatcherFarBehindGetsABoundedBacklogThatLeadsToThePresentState() {
        Set<ServiceKey> present = new HashSet<>();
        Random random = new Random(1);
        for (int i = 0; i < 10 * WatcherQueue.COMPACT_ABOVE; i++) {
            ServiceKey service = new ServiceKey("public", "G", "s" + random.nextInt(100));
            queue.offer(new FuzzyWatchEvent(service, present.add(service) || !present.remove(service), false));
        }

        assertThat(tasks).hasSize(1);
        tasks.remove().run();

        assertThat(received).hasSizeLessThanOrEqualTo(WatcherQueue.COMPACT_ABOVE);
        Set<ServiceKey> seen = new HashSet<>();
        for (FuzzyWatchEvent event : received) {
            assertThat(event.present() ? seen.add(event.service()) : seen.remove(event.service()))
                    .as("%s is a change", event)
                    .isTrue();
        }
        assertThat(seen).isEqualTo(present);
    }
}
