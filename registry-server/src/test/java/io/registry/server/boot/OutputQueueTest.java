package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OutputQueueTest {

    private static final Duration SOON = Duration.ofSeconds(20);

    private final List<Long> gaps = new CopyOnWriteArrayList<>();
    private final List<Integer> written = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> reported = new CompletableFuture<>();

    private final OutputQueue queue = OutputQueue.start("test", System::nanoTime, lines -> {
        gaps.add(lines);
        reported.complete(true);
    });

    @Test
    void aBlockedReaderLosesTheOldestLinesAndThenLearnsTheirNumber() {
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        queue.add(
                () -> {
                    blocked.complete(true);
                    resume.join();
                },
                1,
                1);
        assertThat(blocked).succeedsWithin(SOON);

        // Nine fit, since each takes a little more than its text.
        IntStream.range(0, 100).forEach(i -> queue.add(() -> written.add(i), OutputQueue.BYTES_MAX / 10, 2));
        assertThat(queue.dropped()).isEqualTo(2 * 91);
        assertThat(queue.awaitAtMost(0, System.nanoTime())).isFalse();

        resume.complete(true);
        assertThat(reported).succeedsWithin(SOON);
        assertThat(written).containsExactly(91, 92, 93, 94, 95, 96, 97, 98, 99);
        assertThat(gaps).containsExactly(2L * 91);
    }

    @Test
    void keptLinesWaitForABlockedReaderAndNoOtherLinePushesThemOut() {
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        queue.addKept(resume::join, 1);
        Thread printer = new Thread(() ->
                IntStream.range(0, 100).forEach(i -> queue.addKept(() -> written.add(i), OutputQueue.BYTES_MAX / 10)));
        printer.start();
        Await.until("the printer waits", SOON, () -> printer.getState() == Thread.State.WAITING);

        IntStream.range(0, 20).forEach(i -> queue.add(() -> {}, OutputQueue.BYTES_MAX / 10, 1));
        assertThat(queue.dropped()).isPositive();
        resume.complete(true);

        Await.until("all are written", SOON, () -> written.contains(99));
        assertThat(written).isEqualTo(IntStream.range(0, 100).boxed().toList());
    }

    @Test
    void linesWhoseWriteFailsAreCountedAndReportedAfterTheNextSuccess() {
        queue.add(
                () -> {
                    throw new IOException("No space left on device");
                },
                10,
                3);
        queue.add(() -> written.add(1), 10, 1);

        assertThat(reported).succeedsWithin(SOON);
        assertThat(queue.dropped()).isEqualTo(3);
        assertThat(gaps).containsExactly(3L);
    }

    @Test
    void aLineThatIsLargerThanTheQueueIsWritten() {
        queue.add(() -> written.add(1), 2 * OutputQueue.BYTES_MAX, 1);

        assertThat(queue.awaitAtMost(0, System.nanoTime() + SOON.toNanos())).isTrue();
        assertThat(written).containsExactly(1);
    }
}
