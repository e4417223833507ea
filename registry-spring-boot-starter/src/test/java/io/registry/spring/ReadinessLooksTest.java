package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReadinessLooksTest implements ReadinessLooks.Group {

    private final List<Runnable> hanging = new ArrayList<>();
    private boolean hangs = true;
    private long nanos;

    /** A call that hangs uses up its time. */
    private final ReadinessLooks looks = new ReadinessLooks(
            this,
            call -> {
                if (hangs) {
                    hanging.add(call);
                    pass(Duration.ofSeconds(5));
                } else {
                    call.run();
                }
            },
            () -> nanos);

    @Override
    public Set<String> contributors() {
        return Set.of("db");
    }

    @Override
    public Object status(String contributor) {
        return "UP";
    }

    @Override
    public List<String> failing(Map<String, Object> statuses) {
        return List.of();
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }

    @Test
    void anIndicatorThatHangsForADayCostsFewThreads() throws InterruptedException {
        while (nanos < Duration.ofDays(1).toNanos()) {
            assertThat(looks.look()).containsExactly("db");
            pass(Duration.ofSeconds(20));
        }

        assertThat(hanging).hasSize(12);
    }

    @Test
    void aCallThatNeverEndsDoesNotKeepTheApplicationSick() throws InterruptedException {
        assertThat(looks.look()).containsExactly("db");

        hangs = false;
        pass(Duration.ofSeconds(30));

        assertThat(looks.look()).isEmpty();
    }
}
