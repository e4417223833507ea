package io.registry.server.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class SharedWorkTest {

    private final SharedWork<String, Integer> work = new SharedWork<>();
    private final AtomicInteger runs = new AtomicInteger();

    private FutureTask<Integer> waitingFor(String question, Supplier<Integer> computation) {
        FutureTask<Integer> answer = new FutureTask<>(() -> work.get(question, computation));
        Thread caller = new Thread(answer);
        caller.start();
        Await.until("the caller waits", Duration.ofSeconds(30), () -> caller.getState() == Thread.State.WAITING);
        return answer;
    }

    @Test
    void thoseWhoWaitShareTheNextResultAndNotTheRunningOne() throws Exception {
        CompletableFuture<Integer> end = new CompletableFuture<>();
        FutureTask<Integer> first = waitingFor("a", end::join);
        FutureTask<Integer> second = waitingFor("a", runs::incrementAndGet);
        FutureTask<Integer> other = waitingFor("b", runs::incrementAndGet);
        FutureTask<Integer> third = waitingFor("a", runs::incrementAndGet);

        end.complete(0);

        assertThat(List.of(first.get(), second.get(), third.get(), other.get())).containsExactly(0, 1, 1, 2);
        assertThat(work.get("a", runs::incrementAndGet)).isEqualTo(3);
    }

    @Test
    void aRefusalStaysWhatItIsAndIsNotKept() {
        IllegalStateException refusal = new IllegalStateException();

        assertThatThrownBy(() -> work.get("a", () -> {
                    throw refusal;
                }))
                .isSameAs(refusal);
        assertThat(work.get("a", runs::incrementAndGet)).isOne();
    }
}
