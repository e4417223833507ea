package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.port.DistroClock;
import io.registry.distro.port.DistroTimer;
import io.registry.distro.port.Standstill;
import io.registry.distro.task.DelayTaskEngine;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.InstanceMemory;
import io.registry.server.core.client.Publication;
import io.registry.server.core.client.Published;
import io.registry.server.core.event.EventBus;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Keeps lost instances listed for a while when most of a service disappears at once (Eureka's self-preservation). If
 * many instances on several addresses vanish without deregistering, a network failure is the likelier cause.
 *
 * <p>An instance is lost when its last publisher times out, disconnects, or expires as an orphan. A heartbeat instance
 * is lost as soon as missed heartbeats make it unhealthy, and is retained as it was before. Deregistered instances are
 * never retained. All losses within the window count together: when they cross the threshold, instances that were
 * already removed are listed again, so the result does not depend on how the losses were batched.
 *
 * <p>An instance is released when it is published again, sends a heartbeat or is deregistered. Protection of a service ends when no lost
 * instance remains, when losses stay at or below the threshold for a window, when the retention time expires, or when
 * an operator ends it. A released instance must register again before it can be retained again.
 *
 * <p>Protection is local. It changes no records, so replication and digests ignore it, and members may differ.
 *
 * <p><b>Cost</b>: one lookup per registration, and none while nothing is lost. A service's instances are counted at its
 * first loss and tracked until the window ends.
 *
 * <p><b>Bounds</b>: see {@link ServiceLosses} and {@link MassLossConfig#rememberedMax}. Instances above them are
 * removed at once.
 *
 * <p>Replacements at new addresses count as recovery. By default, losses count together within 20 s for Nacos's HTTP
 * clients, and within 45 s for Eureka's.
 *
 * <p><b>Threading</b>: on the loop, except the metrics.
 */
public final class MassLossProtection {

    private static final Set<Cause> LOSSES =
            Set.of(Cause.DISCONNECTED, Cause.TIMED_OUT, Cause.OMITTED, Cause.FORGOTTEN);

    private final MassLossConfig config;
    private final DistroClock clock;
    private final EventBus events;
    private final DelayTaskEngine<ServiceKey> deadlines;
    private final Map<ServiceKey, ServiceLosses> watched = new LinkedHashMap<>();
    private final Map<Cause, LongAdder> begun = new EnumMap<>(Cause.class);
    private BiConsumer<ServiceKey, TreePMap<ClientId, Published>> index = (service, held) -> {};
    private final AtomicInteger held = new AtomicInteger();
    private final AtomicInteger holds = new AtomicInteger();
    private InstanceMemory memory = new InstanceMemory();
    private int remembered;
    private int pauses;

    /**
     * The effect of a change.
     *
     * @param held the retained publications, to be listed with the live ones and in place of their clients' unhealthy ones
     * @param visible whether the list changed; false if every lost instance is retained
     * @param released whether a retained instance left the list
     */
    public record Verdict(TreePMap<ClientId, Published> held, boolean visible, boolean released) {
        private static final Verdict NOTHING_HELD = new Verdict(TreePMap.empty(), true, false);
    }

    public MassLossProtection(MassLossConfig config, DistroTimer timer, DistroClock clock, EventBus events) {
        this.config = config;
        this.clock = clock;
        this.events = events;
        this.deadlines = new DelayTaskEngine<>(clock, timer, Math.max(1, config.rememberedMax()));
        LOSSES.forEach(cause -> begun.put(cause, new LongAdder()));
    }

    /**
     * Sets the callback for retained publications that change outside {@link #changed}. Call once, before the first
     * change.
     */
    public void onChange(BiConsumer<ServiceKey, TreePMap<ClientId, Published>> shown) {
        this.index = shown;
    }

    /** Sets where the heap of remembered instances is counted. Call once, before the first change. */
    void countIn(InstanceMemory ofIndex) {
        this.memory = ofIndex;
    }

    /** Returns whether a change must be passed to {@link #changed}. */
    public boolean concerns(ServiceKey service, Cause cause) {
        return ((LOSSES.contains(cause) || cause == Cause.HEARTBEAT_MISSED) && config.enabled())
                || (!watched.isEmpty() && watched.containsKey(service));
    }

    /**
     * Processes a change of one client's publication.
     *
     * @param before all publications of the service before the change
     * @param now the client's new publication, or null if it was removed
     */
    public Verdict changed(
            ServiceKey service,
            TreePMap<ClientId, Published> before,
            ClientId client,
            @Nullable Publication now,
            Cause cause) {
        countPause();
        Published old = before.get(client);
        Cause loss = old == null ? null : lossCause(old.publication(), now, cause);
        boolean newLoss = old != null && loss != null && ServiceLosses.isLive(client, old.publication());
        ServiceLosses losses = watched.get(service);
        if (losses == null) {
            if (!newLoss) {
                return Verdict.NOTHING_HELD;
            }
            losses = new ServiceLosses(before, memory, clock.monotonicMillis());
            // Track a small service too if it has many publishers, to avoid recounting them at every loss.
            if (losses.living() < config.instances() && before.size() < config.instances()) {
                return Verdict.NOTHING_HELD;
            }
            watched.put(service, losses);
        }
        boolean wasHeld = losses.active != null;
        boolean visible = true;
        String why = "deregistered";
        if (old != null && loss != null) {
            int room = config.rememberedMax() - remembered;
            visible = !losses.loses(client, old, loss, clock.monotonicMillis(), room) || !wasHeld;
            why = "more is lost than is remembered";
        } else if (now != null) {
            losses.publishes(client, old == null ? null : old.publication(), now);
            why = "its client is back without it";
        } else if (old != null) {
            losses.leaves(client, old.publication());
        }
        boolean released = publishReleased(service, losses, why, null);
        boolean missing = losses.lost() > 0;
        check(service, losses, newLoss ? loss : null);
        boolean isHeld = losses.active != null;
        return new Verdict(losses.held(), visible || wasHeld != isHeld, released || (missing && wasHeld && !isHeld));
    }

    /**
     * The clock leaves pauses out, so a window across them would add up the losses of a much longer time. It tells only
     * the length of the latest pause.
     */
    private void countPause() {
        Standstill last = clock.standstill();
        int unseen = last.number() - pauses;
        if (unseen != 0) {
            pauses = last.number();
            watched.values().forEach(losses -> losses.paused(unseen == 1 ? last.millis() : windowMillis(losses) + 1));
        }
    }

    /**
     * Returns the cause to report if a change is a loss, otherwise null. A timeout that arrives merged with a new
     * registration is none, because retaining the old instance would undo that registration.
     */
    private static @Nullable Cause lossCause(Publication old, @Nullable Publication now, Cause cause) {
        if (now == null) {
            return LOSSES.contains(cause) ? cause : null;
        }
        boolean turnsUnhealthy = cause == Cause.HEARTBEAT_MISSED
                && old instanceof InstanceBytes before
                && now instanceof InstanceBytes after
                && before.instance().healthy()
                && before.instance().withHealthy(false).equals(after.instance());
        return turnsUnhealthy ? Cause.TIMED_OUT : null;
    }

    /**
     * Heartbeats are spread over their interval, and so are the timeouts after one failure and the heartbeats after its
     * end. Clients choose the interval, so it is capped.
     */
    private long windowMillis(ServiceLosses losses) {
        return config.window().toMillis()
                + Math.min(losses.intervalMillis(), config.hold().toMillis());
    }

    /**
     * Starts, continues or ends protection after a change or deadline.
     *
     * @param cause the cause of a new loss, or null; only a new loss can start protection
     */
    private void check(ServiceKey service, ServiceLosses losses, @Nullable Cause cause) {
        long now = clock.monotonicMillis();
        ServiceLosses.Active active = losses.active;
        if (active == null) {
            losses.forgetBefore(now - windowMillis(losses));
            if (now - losses.latestMillis() > windowMillis(losses)) {
                drop(service, losses);
                return;
            }
            if (cause != null && isMassLoss(losses, now)) {
                begin(service, losses, cause, now);
            }
        } else {
            String end = end(losses, active, now);
            if (end != null) {
                end(service, losses, end);
                return;
            }
        }
        account(losses, losses.lost());
        arm(service, losses, now);
    }

    private boolean isMassLoss(ServiceLosses losses, long now) {
        int had = losses.had(now, windowMillis(losses));
        return had >= config.instances()
                && losses.addresses() >= config.addresses()
                && config.exceedsThreshold(losses.lost(), had);
    }

    /** Returns the reason to end protection, or null to continue it. */
    private @Nullable String end(ServiceLosses losses, ServiceLosses.Active active, long now) {
        if (losses.lost() == 0) {
            return "none is missing";
        }
        if (now - active.beganMillis >= config.hold().toMillis()) {
            return "time is over";
        }
        if (config.exceedsThreshold(losses.lost(), losses.lost() + losses.living())) {
            active.recoveredMillis = null;
            return null;
        }
        if (active.recoveredMillis == null) {
            active.recoveredMillis = now;
        }
        return now - active.recoveredMillis >= windowMillis(losses) ? "enough are back" : null;
    }

    private void begin(ServiceKey service, ServiceLosses losses, Cause cause, long now) {
        losses.hold(new ServiceLosses.Active(now, clock.wallMillis()));
        holds.incrementAndGet();
        LongAdder counter = begun.get(cause);
        if (counter != null) {
            counter.increment();
        }
        events.publish(new RegistryEvent.LossHeld(
                service, losses.lost(), losses.living(), losses.addresses(), cause.externalName()));
    }

    private void end(ServiceKey service, ServiceLosses losses, String why) {
        List<Instance> gone = new ArrayList<>(losses.lost());
        losses.forEachLost((instance, cause) -> gone.add(instance));
        events.publish(new RegistryEvent.LossReleased(service, gone, why, null));
        drop(service, losses);
    }

    /** Publishes an event for instances that were released while protection continues, and returns whether there are any. */
    private boolean publishReleased(ServiceKey service, ServiceLosses losses, String why, @Nullable Origin origin) {
        List<Instance> gone = losses.takeReleased();
        if (!gone.isEmpty()) {
            events.publish(new RegistryEvent.LossReleased(service, gone, why, origin));
        }
        return !gone.isEmpty();
    }

    private void drop(ServiceKey service, ServiceLosses losses) {
        watched.remove(service);
        deadlines.cancel(service);
        if (losses.active != null) {
            holds.decrementAndGet();
        }
        losses.active = null;
        losses.close();
        account(losses, 0);
    }

    /** Updates this service's share of the node's totals. */
    private void account(ServiceLosses losses, int lost) {
        int heldNow = losses.active == null ? 0 : lost;
        remembered += lost - losses.counted;
        held.addAndGet(heldNow - losses.countedHeld);
        losses.counted = lost;
        losses.countedHeld = heldNow;
    }

    private void arm(ServiceKey service, ServiceLosses losses, long now) {
        ServiceLosses.Active active = losses.active;
        long due;
        if (active == null) {
            due = losses.latestMillis() + windowMillis(losses) + 1;
        } else {
            due = active.beganMillis + config.hold().toMillis();
            if (active.recoveredMillis != null) {
                due = Math.min(due, active.recoveredMillis + windowMillis(losses));
            }
        }
        deadlines.submit(service, Duration.ofMillis(due - now), () -> due(service));
    }

    private void due(ServiceKey service) {
        ServiceLosses losses = watched.get(service);
        if (losses == null) {
            return;
        }
        boolean wasHeld = losses.active != null;
        try {
            check(service, losses, null);
        } catch (RuntimeException | Error e) {
            // No further deadline is scheduled, so the instances would stay listed forever.
            if (losses.active == null) {
                drop(service, losses);
            } else {
                end(service, losses, "a failure of this node");
            }
            throw e;
        } finally {
            if (wasHeld && losses.active == null) {
                index.accept(service, losses.held());
            }
        }
    }

    /** Drops all state of a service. */
    public void forget(ServiceKey service) {
        ServiceLosses losses = watched.get(service);
        if (losses != null) {
            drop(service, losses);
        }
    }

    /** Returns whether an address is retained or was recently lost, in any cluster. */
    public boolean isLost(ServiceKey service, String ip, int port) {
        ServiceLosses losses = watched.isEmpty() ? null : watched.get(service);
        return losses != null && losses.isLost(ip, port);
    }

    /**
     * Releases a lost address that was deregistered.
     *
     * @param origin the caller, or null if another member received the request
     */
    public void deregistered(ServiceKey service, String ip, int port, @Nullable Origin origin) {
        ServiceLosses losses = watched.isEmpty() ? null : watched.get(service);
        if (losses == null || !losses.forget(ip, port)) {
            return;
        }
        boolean wasHeld = losses.active != null;
        publishReleased(service, losses, "deregistered", origin);
        check(service, losses, null);
        if (wasHeld) {
            index.accept(service, losses.held());
        }
    }

    /** Ends protection of a service and returns the number of instances released; 0 if it was not protected. */
    public int release(ServiceKey service) {
        ServiceLosses losses = watched.get(service);
        if (losses == null || losses.active == null) {
            return 0;
        }
        int gone = losses.lost();
        end(service, losses, "an operator has ended it");
        index.accept(service, losses.held());
        return gone;
    }

    /** Returns the protected services in the order of their first loss. */
    public List<RetainedLoss> list() {
        List<RetainedLoss> list = new ArrayList<>();
        watched.forEach((service, losses) -> {
            ServiceLosses.Active active = losses.active;
            if (active != null) {
                List<RetainedLoss.Lost> lost = new ArrayList<>(losses.lost());
                losses.forEachLost((instance, cause) -> lost.add(new RetainedLoss.Lost(instance, cause)));
                long passed = clock.monotonicMillis() - active.beganMillis;
                list.add(new RetainedLoss(
                        service,
                        lost,
                        losses.living(),
                        losses.addresses(),
                        active.beganWallMillis,
                        Math.max(0, config.hold().toMillis() - passed)));
            }
        });
        return list;
    }

    /** Returns the number of retained instances. From any thread. */
    public int held() {
        return held.get();
    }

    /** Returns the number of protected services. From any thread. */
    public int holds() {
        return holds.get();
    }

    /** Returns how often protection has started, by the cause of the triggering loss. From any thread. */
    public Map<String, LongAdder> begun() {
        Map<String, LongAdder> byName = new LinkedHashMap<>();
        begun.forEach((cause, counter) -> byName.put(cause.externalName(), counter));
        return byName;
    }
}
