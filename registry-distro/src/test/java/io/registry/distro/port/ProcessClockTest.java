package io.registry.distro.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.testkit.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProcessClockTest {

    private final Machine machine = new Machine();
    private final VirtualTime timers = new VirtualTime();
    private final ProcessClock clock = new ProcessClock(machine);

    @Test
    void monotonicTimeExcludesAProcessPause() {
        clock.start(timers);
        runs(10_000);
        long before = clock.monotonicMillis();

        machine.passes(300_000);

        assertThat(clock.monotonicMillis() - before).isBetween(0L, 100L);
        assertThat(clock.standstill().number()).isEqualTo(1);
        assertThat(clock.standstill().millis()).isBetween(300_000L, 301_000L);
        assertThat(clock.standstill().overMillis()).isEqualTo(clock.monotonicMillis());
        assertThat(clock.wallMillis()).isEqualTo(machine.wallMillis());
    }

    @Test
    void timeNeverGoesBack() {
        clock.start(timers);
        runs(1_000);
        machine.passes(99);
        long before = clock.monotonicMillis();

        machine.passes(5_000);

        assertThat(clock.monotonicMillis()).isGreaterThanOrEqualTo(before);
    }

    /** It measures durations with a clock that stops, too. */
    @Test
    void aMachineThatWasSuspendedIsKnownByItsWallClock() {
        clock.start(timers);
        runs(10_000);
        long before = clock.monotonicMillis();

        machine.wallMillis += 60_000;

        assertThat(clock.standstill().millis()).isBetween(60_000L, 61_000L);
        assertThat(clock.monotonicMillis()).isEqualTo(before);
    }

    @Test
    void aRunningProcessReportsNoPause() {
        clock.start(timers);

        runs(600_000);
        machine.wallMillis -= 3_600_000;
        runs(10_000);
        machine.passes(2_000);

        assertThat(clock.standstill()).isEqualTo(Standstill.NONE);
        assertThat(clock.monotonicMillis()).isEqualTo(machine.millis);
    }

    @Test
    void nothingIsNoticedBeforeTheStart() {
        machine.passes(60_000);
        clock.monotonicMillis();
        machine.passes(60_000);
        clock.start(timers);

        assertThat(clock.standstill()).isEqualTo(Standstill.NONE);
        assertThat(clock.monotonicMillis()).isEqualTo(machine.millis);
    }

    private void runs(long millis) {
        for (long passed = 0; passed < millis; passed += 100) {
            machine.passes(100);
            timers.pass(Duration.ofMillis(100));
        }
    }

    private static final class Machine implements DistroClock {
        private long millis = 1_000;
        private long wallMillis = 1_800_000_000_000L;

        void passes(long more) {
            millis += more;
            wallMillis += more;
        }

        @Override
        public long wallMillis() {
            return wallMillis;
        }

        @Override
        public long monotonicMillis() {
            return millis;
        }
    }
}
