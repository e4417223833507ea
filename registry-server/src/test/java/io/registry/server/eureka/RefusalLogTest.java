package io.registry.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RefusalLogTest {

    private final AtomicLong nanos = new AtomicLong();
    private final RefusalLog log = new RefusalLog(nanos::get);

    @Test
    void anApplicationThatRetriesHidesNoOther() {
        assertThat(log.admits("ORDERS")).isTrue();
        assertThat(log.admits("ORDERS")).isFalse();
        assertThat(log.admits("CART")).isTrue();

        nanos.addAndGet(Duration.ofSeconds(30).toNanos());

        assertThat(log.admits("ORDERS")).isTrue();
    }

    @Test
    void inventedNamesCannotFloodTheLog() {
        assertThat(IntStream.range(0, 1_000).filter(i -> log.admits("A" + i))).hasSize(20);
    }
}
