package io.registry.server.sim;

import io.registry.distro.sim.engine.Chance;
import io.registry.server.core.LocalState;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.Traffic;
import io.registry.server.core.persistent.TrafficRule;
import io.registry.server.core.persistent.Zone;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;

/**
 * The zones and rules of a run. They stand in for the Raft log: each process applies them in order, after a delay of its own.
 * All instances of the simulation have the weight 1.
 */
final class SimTraffic {

    static final int WARM_UP_SECONDS = 8;

    private static final long CHANGE_MILLIS_MAX = 30_000;
    private static final long APPLY_MILLIS_MAX = 3_000;
    private static final int HOSTS = 32;
    private static final List<String> ZONES = List.of("a", "b", "c");

    private final NamingWorld world;
    private final Chance chance;
    private final List<PersistentCommand> log = new ArrayList<>();
    private final Map<NodeProcess, Integer> applied = new WeakHashMap<>();
    private final Map<String, String> zoneByIp = new TreeMap<>();
    private TrafficRule rule = TrafficRule.NONE;
    private boolean changing;

    SimTraffic(NamingWorld world, Chance chance) {
        this.world = world;
        this.chance = chance;
    }

    /** Lets all instances warm up, for the whole run. */
    void warmUp() {
        setRule(new TrafficRule(false, 2, 70, WARM_UP_SECONDS));
    }

    /** Sets zones and a rule with {@code nearby}, and changes them until {@link #stop}. */
    void start() {
        changing = true;
        setZones();
        change();
    }

    void stop() {
        changing = false;
    }

    private void change() {
        if (!changing) {
            return;
        }
        if (chance.odds(0.3)) {
            setZones();
        }
        setRule(new TrafficRule(
                chance.odds(0.9),
                chance.between(1, 2),
                35 * chance.between(0, 2),
                WARM_UP_SECONDS * chance.between(0, 1)));
        world.loop().after(chance.upTo(CHANGE_MILLIS_MAX), this::change);
    }

    private void setRule(TrafficRule next) {
        rule = next;
        commit(new PersistentCommand.PutTrafficRule(Traffic.defaultOf("public"), next));
    }

    private void setZones() {
        zoneByIp.clear();
        int zones = chance.between(2, ZONES.size());
        for (int host = 0; host < HOSTS; host++) {
            for (String network : List.of("10.0.0.", "10.1.0.")) {
                if (chance.odds(0.9)) {
                    zoneByIp.put(network + host, ZONES.get(chance.between(0, zones - 1)));
                }
            }
        }
        for (String zone : ZONES) {
            commit(new PersistentCommand.PutZone(new Zone(
                    zone,
                    zoneByIp.keySet().stream()
                            .filter(ip -> zone.equals(zoneByIp.get(ip)))
                            .toList())));
        }
    }

    private void commit(PersistentCommand command) {
        log.add(command);
        int length = log.size();
        world.processes()
                .forEach(process -> process.after(chance.upTo(APPLY_MILLIS_MAX), () -> apply(process, length)));
    }

    /** Gives a starting process all that is committed. */
    void load(NodeProcess process) {
        apply(process, log.size());
    }

    private void apply(NodeProcess process, int length) {
        LocalState local = process.core().local();
        int from = applied.getOrDefault(process, 0);
        for (int next = from; next < length; next++) {
            PersistentChange change = local.store().apply(log.get(next)).change();
            local.loop().post(() -> local.services().changed(change));
        }
        applied.put(process, Math.max(from, length));
    }

    /** Returns what the manual promises a consumer, given all instances by address. */
    Map<String, String> shownTo(String consumerIp, Map<String, String> all) {
        String zone = zoneByIp.get(consumerIp);
        List<String> zones = all.keySet().stream()
                .map(this::zoneOf)
                .filter(each -> !each.isEmpty())
                .toList();
        int own = Collections.frequency(zones, zone);
        boolean alone = rule.nearby()
                && own >= rule.minInstances()
                && 100 * own * Set.copyOf(zones).size() >= rule.minPercent() * zones.size();
        Map<String, String> shown = new TreeMap<>(all);
        shown.keySet()
                .removeIf(address ->
                        alone && !zoneOf(address).isEmpty() && !zoneOf(address).equals(zone));
        return shown;
    }

    private String zoneOf(String address) {
        return zoneByIp.getOrDefault(address.substring(0, address.indexOf(':')), "");
    }
}
