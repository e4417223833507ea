package io.registry.server.core.balance;

import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import io.registry.distro.port.Jitter;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.ClientResets;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the connected clients to use another member while this one is behind the Raft log. New clients are turned away
 * meanwhile, so those that know no other member stay. Rebalancing brings clients back afterwards.
 *
 * <p><b>Threading</b>: on the loop, after {@link #start} from any thread.
 */
public final class Evacuation {

    private static final Logger LOG = LoggerFactory.getLogger(Evacuation.class);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final double PER_SECOND_MIN = 100;

    private final DistroTimer timer;
    private final ClientManager clients;
    private final BooleanSupplier behind;
    private final Duration within;
    private final ConnectionMigration migration;
    private boolean evacuating;

    /** {@code within} is the time over which the requests are spread. */
    public Evacuation(
            DistroTimer timer,
            DistroClock clock,
            Jitter jitter,
            ClientManager clients,
            ClientResets resets,
            BooleanSupplier behind,
            Duration within) {
        this.timer = timer;
        this.clients = clients;
        this.behind = behind;
        this.within = within;
        this.migration = new ConnectionMigration(timer, clock, jitter, clients, resets);
    }

    public void start() {
        timer.after(CHECK_INTERVAL, this::check);
    }

    private void check() {
        start();
        int count = clients.connections().size();
        if (behind.getAsBoolean() != evacuating) {
            evacuating = !evacuating;
            if (evacuating) {
                LOG.error("behind the leader of the Raft log: not ready, and moving the clients: clients={}", count);
            } else {
                migration.cancel();
                LOG.info("no longer behind a leader of the Raft log; accepting clients");
            }
        }
        if (evacuating && count > 0 && !migration.isRunning()) {
            double perSecond = Math.max(PER_SECOND_MIN, 1_000.0 * count / Math.max(1, within.toMillis()));
            // Without a target, each client chooses from its own list.
            migration.begin(count, false, new MigrationTargets(), perSecond, () -> {});
        }
    }
}
