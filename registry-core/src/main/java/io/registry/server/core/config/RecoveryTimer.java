package io.registry.server.core.config;

import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.config.Losses;
import java.time.Duration;

/**
 * Ends the {@linkplain Losses recovery} once this member has served for long enough, and retries marks that could not be stored.
 * It counts its own checks and reads no clock, so a restart or an outage only makes the recovery longer.
 *
 * <p><b>Threading</b>: on the loop.
 */
public final class RecoveryTimer {

    /** Clients reconnect within a minute, and nacos-client repeats all its listeners every three to five minutes. */
    static final Duration RECOVERY = Duration.ofMinutes(10);

    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final RegistryLoop loop;
    private final ConfigOperator configuration;
    private Duration served = Duration.ZERO;
    private long restoredMillis;

    public RecoveryTimer(RegistryLoop loop, ConfigOperator configuration) {
        this.loop = loop;
        this.configuration = configuration;
    }

    public void start() {
        var unused = loop.after(PERIOD, this::check);
    }

    private void check() {
        start();
        if (!configuration.isComplete()) {
            return;
        }
        LostEntries lost = configuration.lost();
        lost.retry();
        Losses losses = lost.losses();
        boolean goesOn = losses.recovering() && losses.restoredMillis() == restoredMillis && lost.isInUse();
        served = goesOn ? served.plus(PERIOD) : Duration.ZERO;
        restoredMillis = losses.restoredMillis();
        if (served.compareTo(RECOVERY) > 0) {
            lost.endRecovery(restoredMillis);
        }
    }
}
