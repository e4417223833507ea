package io.registry.spring.estate;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.testing.Soak;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What applications notice of a registry that comes and goes: nothing. {@code -Dtests.estate.seed} and {@code
 * -Dtests.estate.minutes} choose what the long run does.
 */
@Tag("spring")
class EstateIT {

    @Test
    @Tag("long")
    void callsFindAnInstanceWhileTheRegistryIsFrozenOrKilled() {
        try (Estate estate = new Estate(2, 1)) {
            estate.suffer(Fault.STOPPED, Duration.ofSeconds(2));
            estate.suffer(Fault.KILLED, Duration.ofSeconds(1));

            assertThat(estate.failures()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void callsFindAnInstanceWhateverHappensToTheRegistry() {
        long seed = Soak.seed("tests.estate.seed");
        int minutes = Soak.count("tests.estate.minutes", 0, 60);
        System.out.println("by chance: -Dtests.estate.seed=" + seed + " -Dtests.estate.minutes=" + minutes);
        try (Estate estate = new Estate(20, seed)) {
            estate.suffer(Duration.ofMinutes(minutes));

            assertThat(estate.failures()).isEmpty();
        }
    }

    /** There are no faults here, because each restart would hide a leak. */
    @Test
    @Tag("long")
    void resourcesLevelOffUnderChurn() {
        Duration period = Soak.minutes("tests.estate.minutes", 3, 60).dividedBy(ResourceUse.SAMPLES);
        try (Estate estate = new Estate(20, 1)) {
            Churn churn = new Churn(estate.registry());
            ResourceUse use = new ResourceUse(estate.registry());
            for (int sample = 0; sample < ResourceUse.SAMPLES; sample++) {
                long end = System.nanoTime() + period.toNanos();
                do {
                    estate.redeployOne();
                    churn.run(100);
                } while (System.nanoTime() - end < 0);
                System.out.println("after " + churn.rounds() + " rounds: " + use.sample());
            }

            assertThat(estate.failures()).isEmpty();
            use.assertLevel();
        }
    }
}
