package io.registry.server.udp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SenderTest {

    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final Sender sender = new Sender(thread::add, loop::add, 100);
    private final List<String> done = new ArrayList<>();

    private static void run(Queue<Runnable> tasks) {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void tasksOfOneTurnAreBatchedAndRunInOrder() {
        sender.submit(1, () -> done.add("a"));
        sender.submit(1, () -> {
            throw new IllegalStateException("a push that fails");
        });
        sender.submit(1, () -> {
            throw new InternalError("no memory outside the heap");
        });
        sender.submit(1, () -> done.add("b"));

        run(loop);
        assertThat(thread).hasSize(1);
        run(thread);

        assertThat(done).containsExactly("a", "b");
    }

    @Test
    void failedTaskReleasesItsBudget() {
        sender.submit(100, () -> {
            throw new StackOverflowError("a push that fails");
        });
        sender.submit(1, () -> done.add("next"));

        run(loop);
        run(thread);

        assertThat(done).containsExactly("next");
        assertThat(sender.isReady(() -> {})).isTrue();
    }

    @Test
    void throwingReadyCallbackDoesNotAffectOthers() {
        sender.submit(100, () -> {});
        sender.isReady(() -> {
            throw new IllegalStateException("a subscriber that fails");
        });
        sender.isReady(() -> done.add("next"));

        run(loop);
        run(thread);
        run(loop);

        assertThat(done).containsExactly("next");
    }

    @Test
    void aSubscriberThatFindsNoRoomIsNotifiedOnceThereIsSome() {
        Runnable ready = () -> done.add("ready");
        sender.submit(100, () -> {});
        assertThat(sender.isReady(ready)).isFalse();
        assertThat(sender.isReady(ready)).isFalse();

        run(loop);
        assertThat(done).isEmpty();
        run(thread);
        run(loop);

        assertThat(done).containsExactly("ready");
        assertThat(sender.isReady(ready)).isTrue();
    }
}
