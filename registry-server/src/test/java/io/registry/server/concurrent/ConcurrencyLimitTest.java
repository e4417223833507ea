package io.registry.server.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConcurrencyLimitTest {

    private static final String DONE = "done";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch go = new CountDownLatch(1);
    private final CountDownLatch twoAreIn = new CountDownLatch(2);
    private final AtomicInteger present = new AtomicInteger();
    private final AtomicInteger most = new AtomicInteger();

    @AfterEach
    void end() {
        threads.shutdownNow();
    }

    private static RegistryException busy() {
        return new RegistryException(ErrorCode.OVER_LIMIT, "busy");
    }

    private String slowly() {
        most.accumulateAndGet(present.incrementAndGet(), Math::max);
        twoAreIn.countDown();
        try {
            assertThat(go.await(30, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        present.decrementAndGet();
        return DONE;
    }

    @Test
    void twoAreAnsweredAtATimeAndTheOthersInTheirTurn() throws Exception {
        ConcurrencyLimit few = new ConcurrencyLimit(2, 8, Duration.ofSeconds(30), ConcurrencyLimitTest::busy);
        List<Future<String>> answers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            answers.add(threads.submit(() -> few.run(this::slowly)));
        }
        assertThat(twoAreIn.await(30, TimeUnit.SECONDS)).isTrue();
        go.countDown();

        for (Future<String> answer : answers) {
            assertThat(answer.get(30, TimeUnit.SECONDS)).isSameAs(DONE);
        }
        assertThat(most).hasValue(2);
    }

    @ParameterizedTest
    @CsvSource({"8, PT0S", "2, PT1H"})
    void aTimeoutOrAFullQueueRejectsTheCaller(int callersMax, Duration waitMax) throws Exception {
        ConcurrencyLimit few = new ConcurrencyLimit(2, callersMax, waitMax, ConcurrencyLimitTest::busy);
        List<Future<String>> answers =
                List.of(threads.submit(() -> few.run(this::slowly)), threads.submit(() -> few.run(this::slowly)));
        assertThat(twoAreIn.await(30, TimeUnit.SECONDS)).isTrue();

        assertThatThrownBy(() -> few.run(() -> DONE))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVER_LIMIT))
                .hasMessage("busy");
        go.countDown();
        for (Future<String> answer : answers) {
            answer.get(30, TimeUnit.SECONDS);
        }
        assertThat(few.run(() -> DONE)).isSameAs(DONE);
    }
}
