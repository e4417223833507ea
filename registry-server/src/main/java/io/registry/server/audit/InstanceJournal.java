package io.registry.server.audit;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.Source;
import io.registry.server.diagnostics.RecentChanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a line with the cause when an instance is added, removed or changes health, and when mass-loss protection starts
 * or ends.
 *
 * <p>Another thread writes the lines in batches, so registrations never wait for logging. Events beyond the batch limit
 * are summarized in one line, so clients cannot flood the log.
 *
 * <p><b>Threading</b>: on the event loop, except for writing.
 */
public final class InstanceJournal implements Consumer<RegistryEvent> {

    private static final Duration BATCH_DELAY = Duration.ofMillis(200);

    /** Per batch, which allows 1,000 lines a second. */
    private static final int LINES_MAX = 200;

    private static final Logger LOG = LoggerFactory.getLogger(InstanceJournal.class);

    private final DistroTimer timer;
    private final Consumer<Runnable> writer;
    private List<RegistryEvent> lines = new ArrayList<>();
    private List<RegistryEvent> losses = new ArrayList<>();
    private int more;
    private boolean armed;

    /** {@code writer} runs tasks on a thread that may block. */
    public InstanceJournal(DistroTimer timer, Consumer<Runnable> writer) {
        this.timer = timer;
        this.writer = writer;
    }

    @Override
    public void accept(RegistryEvent event) {
        if ((event instanceof RegistryEvent.InstanceAdded added && added.isNew())
                || (event instanceof RegistryEvent.InstanceRemoved removed && removed.removal() != null)
                || isOfHealth(event)) {
            if (lines.size() < LINES_MAX) {
                lines.add(event);
            } else {
                more++;
            }
        } else if (event instanceof RegistryEvent.LossHeld || event instanceof RegistryEvent.LossReleased) {
            // A separate limit, because a mass loss exhausts the one for instance lines.
            if (losses.size() < LINES_MAX) {
                losses.add(event);
            } else {
                more++;
            }
        } else {
            return;
        }
        if (!armed) {
            armed = true;
            timer.after(BATCH_DELAY, this::flush);
        }
    }

    private static boolean isOfHealth(RegistryEvent event) {
        return event instanceof RegistryEvent.InstanceChanged changed
                && changed.before().healthy() != changed.now().healthy();
    }

    private void flush() {
        armed = false;
        List<RegistryEvent> written = lines;
        List<RegistryEvent> writtenLosses = losses;
        int counted = more;
        lines = new ArrayList<>();
        losses = new ArrayList<>();
        more = 0;
        writer.accept(() -> {
            write(written, counted);
            writtenLosses.forEach(InstanceJournal::write);
        });
    }

    private static void write(RegistryEvent loss) {
        if (loss instanceof RegistryEvent.LossHeld held) {
            LOG.warn(
                    "mass-loss protection started, lost instances stay listed until they return or expire: service={} lost={} living={}"
                            + " addresses={} cause={}",
                    held.service(),
                    held.lost(),
                    held.living(),
                    held.addresses(),
                    held.cause());
        } else if (loss instanceof RegistryEvent.LossReleased released) {
            LOG.info(
                    "mass-loss protection ended: service={} gone={} cause={}",
                    released.service(),
                    released.gone().size(),
                    released.why());
        }
    }

    private static void write(List<RegistryEvent> lines, int more) {
        for (RegistryEvent event : lines) {
            if (event instanceof RegistryEvent.InstanceAdded added) {
                write(
                        "came",
                        added.service(),
                        added.instance(),
                        added.source(),
                        added.source().cause());
            } else if (event instanceof RegistryEvent.InstanceRemoved removed) {
                String cause = RecentChanges.removalCause(Objects.requireNonNull(removed.removal()));
                write("gone", removed.service(), removed.instance(), removed.source(), cause);
            } else if (event instanceof RegistryEvent.InstanceChanged changed) {
                String health = changed.now().healthy() ? "healthy again" : "unhealthy";
                write(
                        health,
                        changed.service(),
                        changed.now(),
                        changed.source(),
                        changed.source().cause());
            }
        }
        if (more > 0) {
            LOG.info(
                    "instances came, went or changed their health: {} more within {} ms", more, BATCH_DELAY.toMillis());
        }
    }

    private static void write(String what, ServiceKey service, Instance instance, Source source, String cause) {
        LOG.info(
                "instance {}: service={} instance={}:{} cluster={} client={} cause={}",
                what,
                service,
                instance.ip(),
                instance.port(),
                instance.cluster(),
                source.client().value(),
                cause);
    }
}
