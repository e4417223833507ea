package io.registry.client.sim;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.runtime.ClientTimeouts;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One run: applications live, servers have trouble, then there is peace, a look at what has become of it, and the end. */
public final class ClientSimulation {

    private static final long TROUBLE_MILLIS = 90_000;
    private static final long STEP_MILLIS = 250;

    /** Within which time of peace everything wanted is registered. */
    private static final long SETTLE_MILLIS = 30_000;

    /** After which more time everybody knows it: over HTTP with the next question, and when the server is believed. */
    private static final long NOTIFY_MILLIS = 18_000;

    /** How long an instance stays listed unless an established server has reported it as gone. */
    private static final long EVIDENCE_MILLIS = 30_000;

    /** As long as a server is new to clients, without the time in which it tells them what it knows. */
    private static final long EXPERIENCE_MILLIS = 6_400;
    /** How long a server of another make takes to start. */
    private static final long START_MILLIS = 8_000;

    /** So long after rights were missing, a client may still take an ended token for that. */
    private static final long RIGHTS_MILLIS = 40_000;

    private static final int EVENTS_KEPT = Integer.getInteger("sim.events", 60);

    private final long seed;
    private final SimLoop time = new SimLoop();
    private final Chance chance;
    private final SimRegistry registry;
    private final SimAccess access;
    private final List<SimServer> servers = new ArrayList<>();
    private final List<SimApplication> applications = new ArrayList<>();
    private final @Nullable SimConfigUser configUser;
    private final Deque<String> events = new ArrayDeque<>();

    /** By service and address, when a server that had been there for a while knew nothing of it. */
    private final Map<String, Long> evidence = new HashMap<>();

    private ClientSimulation(long seed, ClientTimeouts timeouts) {
        this.seed = seed;
        this.chance = new Chance(seed);
        Chance plan = chance.of("plan");
        registry = new SimRegistry(
                time,
                plan.odds(0.5) ? SimRegistry.Make.OURS : SimRegistry.Make.NACOS,
                chance.of("registry"),
                this::missing,
                this::removed);
        access = new SimAccess(time, chance.of("access"));
        int members = plan.between(1, 2);
        for (int i = 1; i <= members; i++) {
            SimServer server = new SimServer(time, registry, access, "10.0.0." + i);
            server.start();
            servers.add(server);
        }
        List<ServiceKey> services = new ArrayList<>();
        for (int i = plan.between(1, 3); i > 0; i--) {
            services.add(new ServiceKey("public", "DEFAULT_GROUP", "s" + i));
        }
        for (int i = plan.between(2, 5); i > 0; i--) {
            applications.add(new SimApplication(
                    time,
                    chance.of("application " + i),
                    i,
                    servers,
                    access.isRequired(),
                    services,
                    timeouts,
                    this::isWellSince,
                    this::note));
        }
        // Every fourth seed only, to keep the suite's time.
        configUser = seed % 4 == 3
                ? new SimConfigUser(
                        time,
                        chance.of("configuration"),
                        applications.get(0).buildConfig(),
                        registry.configLog(),
                        servers,
                        this::note)
                : null;
    }

    /**
     * Runs the scenario of a seed.
     *
     * @return what was objected to; null for nothing
     */
    public static @Nullable String run(long seed) {
        return run(seed, ClientTimeouts.ORDINARY);
    }

    /** Runs the scenario of a seed, with clients that have non-default timeouts. */
    static @Nullable String run(long seed, ClientTimeouts timeouts) {
        ClientSimulation world = new ClientSimulation(seed, timeouts);
        String objection;
        try {
            objection = world.run();
        } catch (RuntimeException e) {
            objection = e.toString() + " " + List.of(e.getStackTrace());
        }
        return objection == null
                ? null
                : "seed " + seed + " at " + world.time.nowMillis() + " ms: " + objection + "\n  "
                        + world.registry.make()
                        + " " + world.servers.size() + " servers, log-in " + world.access.isRequired() + "\n    "
                        + String.join("\n    ", world.events);
    }

    private void note(String event) {
        events.add(time.nowMillis() + " " + event);
        if (events.size() > EVENTS_KEPT) {
            events.remove();
        }
    }

    private @Nullable String run() {
        applications.forEach(application -> application.live(TROUBLE_MILLIS));
        if (configUser != null) {
            configUser.live(TROUBLE_MILLIS);
            if (registry.make() == SimRegistry.Make.OURS) {
                configUser.changeSets(TROUBLE_MILLIS);
            }
        }
        sweep();
        trouble(chance.of("trouble"));
        while (time.nowMillis() < TROUBLE_MILLIS) {
            String objection = step();
            if (objection != null) {
                return objection;
            }
        }
        note("peace");
        access.grant(true);
        access.fallIll(0);
        String objection = "not whole";
        long wholeMillis = Long.MAX_VALUE;
        while (objection != null
                && time.nowMillis() - SETTLE_MILLIS - (unregistered() == null ? NOTIFY_MILLIS : 0) < wholeMillis) {
            String lost = step();
            if (lost != null) {
                return lost;
            }
            servers.forEach(SimServer::heal);
            if (wholeMillis == Long.MAX_VALUE && servers.stream().allMatch(server -> server.isWellFor(0))) {
                wholeMillis = time.nowMillis();
            }
            objection = difference();
        }
        return objection != null ? objection : end();
    }

    private boolean isWellSince(long millis) {
        return access.isWellSince(millis - RIGHTS_MILLIS)
                && servers.stream().allMatch(server -> server.isWellFor(time.nowMillis() - millis));
    }

    private void sweep() {
        registry.sweep();
        time.after(1_000, this::sweep);
    }

    /** Lets some time pass, and checks that no consumer has lost a live instance. */
    private @Nullable String step() {
        time.pass(STEP_MILLIS);
        if (configUser != null && configUser.complaint() != null) {
            return configUser.complaint();
        }
        for (SimApplication provider : applications) {
            provider.wanted().keySet().forEach(service -> missing(service, provider.ip() + ":80"));
        }
        for (SimApplication consumer : applications) {
            if (consumer.complaint() != null) {
                return consumer.complaint();
            }
            for (Map.Entry<ServiceKey, SimApplication.RecordingListener> each :
                    consumer.listeners().entrySet()) {
                ServiceKey service = each.getKey();
                Set<String> now = each.getValue().addresses();
                Set<String> before = each.getValue().seen(now);
                for (SimApplication provider : applications) {
                    String address = provider.ip() + ":80";
                    boolean lost = before.contains(address) && !now.contains(address);
                    if (lost
                            && provider.hasWanted(service, EVIDENCE_MILLIS)
                            && !provider.isBusy()
                            && !isKnownToBeGone(service, address)) {
                        return consumer + " has lost " + address + " of " + service.name() + ", which lives";
                    }
                }
            }
        }
        return null;
    }

    /** Takes note of who is missing where a server has been well for a while. */
    private void missing(ServiceKey service, String address) {
        if (servers.stream().anyMatch(server -> server.isWellFor(EXPERIENCE_MILLIS))) {
            gone(service, address);
        }
    }

    /** Takes note of who is missing and was known to a server: that is no want of experience. */
    private void removed(ServiceKey service, String address) {
        if (servers.stream().anyMatch(SimServer::isUp)) {
            gone(service, address);
        }
    }

    private void gone(ServiceKey service, String address) {
        if (registry.instances(service).stream()
                .noneMatch(instance -> instance.address().equals(address))) {
            evidence.put(service + " " + address, time.nowMillis());
        }
    }

    private boolean isKnownToBeGone(ServiceKey service, String address) {
        Long millis = evidence.get(service + " " + address);
        return millis != null && time.nowMillis() - millis < EVIDENCE_MILLIS;
    }

    private void trouble(Chance dice) {
        time.after(dice.upTo(20_000), () -> {
            if (time.nowMillis() < TROUBLE_MILLIS) {
                strike(dice);
                trouble(dice);
            }
        });
    }

    /** Has something end after a while, unless there is peace by then. */
    private void after(long millis, Runnable task) {
        time.after(millis, () -> {
            if (time.nowMillis() < TROUBLE_MILLIS) {
                task.run();
            }
        });
    }

    private void strike(Chance dice) {
        SimServer server = dice.pick(servers);
        long millis = dice.odds(0.5) ? dice.upTo(3_000) : dice.upTo(40_000);
        switch (dice.between(1, 9)) {
            case 1, 2 -> {
                long awayMillis = registry.make() == SimRegistry.Make.OURS ? millis : START_MILLIS + millis;
                boolean kept = dice.odds(0.5) && registry.make() == SimRegistry.Make.OURS;
                note("killed: " + server.host() + " for " + awayMillis + ", data kept: " + kept);
                server.kill(Math.min(awayMillis, START_MILLIS), kept);
                if (!kept && servers.stream().noneMatch(SimServer::isUp)) {
                    registry.loseAll();
                }
                after(awayMillis, () -> {
                    registry.wasAway();
                    server.start();
                    note("back: " + server.host() + " " + server.isUp());
                });
            }
            case 3 -> {
                note("stands still: " + server.host() + " for " + millis);
                server.standStill(millis);
                after(millis, registry::wasAway);
            }
            case 4 -> {
                note("cut off: " + server.host() + " for " + millis);
                server.cutOff(true);
                after(millis, () -> {
                    note("reached again: " + server.host());
                    registry.wasAway();
                    server.cutOff(false);
                });
            }
            case 5 -> {
                note("connections reset: " + server.host());
                server.resetConnections();
            }
            case 6 -> {
                note("another key");
                access.changeKey();
            }
            case 7 -> {
                note("rights taken away for " + millis);
                access.grant(false);
                after(millis, () -> {
                    note("rights given back");
                    access.grant(true);
                });
            }
            case 8 -> {
                note("ill for " + millis);
                access.fallIll(dice.share());
                after(millis, () -> {
                    note("well again");
                    access.fallIll(0);
                });
            }
            default -> {
                long jump = dice.between(-3_600_000, 3_600_000);
                note("the clock jumps by " + jump);
                registry.clockJumps(jump);
            }
        }
    }

    /** Returns in what the registry, a listener or a lookup differs from what is wanted; null for nothing. */
    private @Nullable String difference() {
        String unregistered = unregistered();
        if (unregistered != null) {
            return unregistered;
        }
        Map<ServiceKey, Map<String, Double>> truth = truth();
        for (SimApplication application : applications) {
            for (Map.Entry<ServiceKey, SimApplication.RecordingListener> each :
                    application.listeners().entrySet()) {
                Map<String, Double> wanted = truth.getOrDefault(each.getKey(), Map.of());
                Map<String, Double> received = weights(each.getValue().instances());
                if (!received.equals(wanted)) {
                    return application + " was told of " + each.getKey().name() + " " + received + ", wanted " + wanted;
                }
            }
            for (Map.Entry<ServiceKey, List<Instance>> each :
                    application.lookups().entrySet()) {
                Map<String, Double> wanted = truth.getOrDefault(each.getKey(), Map.of());
                Map<String, Double> found = weights(each.getValue());
                if (!found.equals(wanted)) {
                    return application + " looks up " + each.getKey().name() + " " + found + ", wanted " + wanted;
                }
            }
        }
        return configUser == null ? null : configUser.difference();
    }

    /** Returns in what the registry differs from what is wanted; null for nothing. */
    private @Nullable String unregistered() {
        Map<ServiceKey, Map<String, Double>> truth = truth();
        for (SimApplication application : applications) {
            if (application.isBusy()) {
                return application + " is still in a call";
            }
            for (ServiceKey service : application.listeners().keySet()) {
                Map<String, Double> wanted = truth.getOrDefault(service, Map.of());
                Map<String, Double> known = weights(registry.instances(service));
                if (!known.equals(wanted)) {
                    return "registered for " + service.name() + " is " + known + ", wanted " + wanted;
                }
            }
        }
        return null;
    }

    private Map<ServiceKey, Map<String, Double>> truth() {
        Map<ServiceKey, Map<String, Double>> truth = new TreeMap<>();
        for (SimApplication application : applications) {
            application
                    .wanted()
                    .forEach((service, instance) -> truth.computeIfAbsent(service, key -> new TreeMap<>())
                            .put(instance.address(), instance.weight()));
        }
        return truth;
    }

    private static Map<String, Double> weights(List<Instance> instances) {
        Map<String, Double> weights = new TreeMap<>();
        instances.forEach(instance -> weights.put(instance.address(), instance.weight()));
        return weights;
    }

    /** Ends all applications, and sees whether anything is left of them. */
    private @Nullable String end() {
        note("the end");
        if (configUser != null) {
            configUser.close();
        }
        applications.forEach(SimApplication::close);
        time.pass(120_000);
        for (SimApplication application : applications) {
            String left = application.left();
            if (left != null) {
                return "after the end of " + application + " " + left;
            }
        }
        return registry.known() == 0 ? null : "after the end " + registry.known() + " clients are known";
    }

    @Override
    public String toString() {
        return "seed " + seed;
    }
}
