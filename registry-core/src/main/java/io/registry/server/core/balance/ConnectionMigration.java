package io.registry.server.core.balance;

import io.registry.distro.model.ClientId;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import io.registry.distro.port.Jitter;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.ClientResets;
import io.registry.server.core.member.HostPort;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Asks clients to reconnect to other members, in small groups at a limited rate with jitter. A new round replaces the
 * running one.
 *
 * <p>The oldest connections go first, so a client that comes back is the last to be asked again.
 *
 * <p><b>Threading</b>: on the loop; the counter is readable from any thread.
 */
final class ConnectionMigration {

    /** How long a client may take to reconnect elsewhere and close its connection here. */
    static final Duration MIGRATION_TIMEOUT = Duration.ofSeconds(10);

    /** How long a client that ignored the request is skipped. */
    private static final Duration RETRY_AFTER = Duration.ofMinutes(10);

    /** The minimum interval between groups, so that a high rate does not need a timer per client. */
    private static final long GROUP_MILLIS = 100;

    private final DistroTimer timer;
    private final DistroClock clock;
    private final Jitter jitter;
    private final ClientManager clients;
    private final ClientResets resets;
    private final Map<ClientId, Long> askedMillis = new HashMap<>();
    private final LongAdder asked = new LongAdder();
    private @Nullable Round round;

    private static final class Round {
        final Queue<ClientId> candidates;
        final MigrationTargets targets;
        final double perSecond;
        final Runnable end;
        int left;

        Round(Queue<ClientId> candidates, int count, MigrationTargets targets, double perSecond, Runnable end) {
            this.candidates = candidates;
            this.left = count;
            this.targets = targets;
            this.perSecond = perSecond;
            this.end = end;
        }
    }

    ConnectionMigration(
            DistroTimer timer, DistroClock clock, Jitter jitter, ClientManager clients, ClientResets resets) {
        this.timer = timer;
        this.clock = clock;
        this.jitter = jitter;
        this.clients = clients;
        this.resets = resets;
    }

    /**
     * Starts a round.
     *
     * @param includeAsked whether to include clients that ignored an earlier request
     * @param perSecond the maximum rate; may be below 1
     * @param end runs when {@code count} clients were asked or no candidate is left
     */
    void begin(int count, boolean includeAsked, MigrationTargets targets, double perSecond, Runnable end) {
        long now = clock.monotonicMillis();
        askedMillis.keySet().retainAll(clients.connections().keySet());
        Queue<ClientId> candidates = new ArrayDeque<>();
        clients.connections().entrySet().stream()
                .filter(client -> includeAsked || !isAsked(client.getKey(), now, RETRY_AFTER))
                .sorted(Comparator.comparing(client -> client.getValue().connectedMillis()))
                .forEach(client -> candidates.add(client.getKey()));
        Round next = new Round(candidates, count, targets, perSecond, end);
        round = next;
        step(next);
    }

    /** Stops the round without running its end callback. */
    void cancel() {
        round = null;
    }

    boolean isRunning() {
        return round != null;
    }

    /** Returns how many clients are here and not about to leave. */
    int staying() {
        long now = clock.monotonicMillis();
        int leaving = 0;
        for (ClientId client : askedMillis.keySet()) {
            if (clients.details(client) != null && isAsked(client, now, MIGRATION_TIMEOUT)) {
                leaving++;
            }
        }
        return clients.connections().size() - leaving;
    }

    long asked() {
        return asked.sum();
    }

    private boolean isAsked(ClientId client, long now, Duration within) {
        Long when = askedMillis.get(client);
        return when != null && now - when < within.toMillis();
    }

    private void step(Round of) {
        if (round != of) {
            return;
        }
        int group = Math.max(1, (int) (of.perSecond * GROUP_MILLIS / 1_000));
        try {
            for (int i = 0; i < group && of.left > 0; i++) {
                of.left = askNext(of) ? of.left - 1 : 0;
            }
        } finally {
            // A failure for one client must not end the round.
            scheduleNext(of, group);
        }
    }

    private void scheduleNext(Round of, int group) {
        if (of.left == 0) {
            round = null;
            of.end.run();
            return;
        }
        long pauseMillis = (long) Math.ceil(1_000 * group / of.perSecond);
        timer.after(Duration.ofMillis(pauseMillis + jitter.upTo(pauseMillis / 2)), () -> step(of));
    }

    /** Returns false if no candidate is left. */
    private boolean askNext(Round of) {
        while (true) {
            ClientId client = of.candidates.poll();
            if (client == null) {
                return false;
            }
            if (clients.details(client) == null) {
                continue;
            }
            if (ask(client, of.targets.next())) {
                return true;
            }
        }
    }

    /**
     * Asks one client immediately.
     *
     * @param to the target; null for any other member
     * @return whether the client exists
     */
    boolean ask(ClientId client, @Nullable HostPort to) {
        boolean exists = to == null ? resets.reset(client, null, 0) : resets.reset(client, to.bareHost(), to.port());
        if (exists) {
            askedMillis.put(client, clock.monotonicMillis());
            asked.increment();
        }
        return exists;
    }
}
