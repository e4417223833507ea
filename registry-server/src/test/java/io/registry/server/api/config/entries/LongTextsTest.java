package io.registry.server.api.config.entries;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LongTextsTest {

    private static final int LONG = 10 << 20;

    @Test
    void longTextWaitsForAnotherAndAShortOneDoesNot() throws InterruptedException {
        LongTexts texts = new LongTexts(2 << 20, 1 << 20);
        AtomicBoolean encoded = new AtomicBoolean();
        Thread second = new Thread(() -> texts.encode(LONG, () -> encoded.getAndSet(true)));

        boolean meanwhile = texts.encode(LONG, () -> {
            second.start();
            Await.until("it waits", Duration.ofSeconds(60), () -> second.getState() == Thread.State.TIMED_WAITING);
            return texts.encode(100, encoded::get);
        });
        second.join();

        assertThat(meanwhile).isFalse();
        assertThat(encoded).isTrue();
    }
}
