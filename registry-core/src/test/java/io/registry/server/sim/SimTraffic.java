package io.registry.server.sim;

import io.registry.distro.sim.engine.Chance;
import io.registry.server.core.LocalState;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentChange;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.TrafficCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.WeakHashMap;

/**
 * The zones and rules of a run. They stand in for the Raft log: each process applies them in order, after a delay of its own.
 * Instances register with the weight 1; under zones, overrides give some another weight and a revision of Dubbo's.
 */
final class SimTraffic {

    static final int WARM_UP_SECONDS = 8;
    static final List<String> ZONES = List.of("a", "b", "c");
    static final String REVISION = "dubbo.metadata.revision";

    private static final long CHANGE_MILLIS_MAX = 30_000;
    private static final long APPLY_MILLIS_MAX = 3_000;
    private static final int HOSTS = 32;
    private static final List<Double> WEIGHTS = List.of(1.0, 1.0, 1.0, 3.0, 3.0, 700.0, 10_000.0);

    private final NamingWorld world;
    private final Chance chance;
    private final List<PersistentCommand> log = new ArrayList<>();
    private final Map<NodeProcess, Integer> applied = new WeakHashMap<>();
    private final Map<String, String> zoneByIp = new TreeMap<>();
    private final Map<String, Double> weightByAddress = new TreeMap<>();
    private final Map<String, String> revisionByAddress = new TreeMap<>();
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
        varyInstances();
        commit(new NamingCommand.PutService(
                NamingWorld.service(0), new ServiceMetadata(true, 0.6f, Map.of(), Selector.NONE)));
        change();
    }

    private void varyInstances() {
        for (int host = 0; host < world.plan().sdks(); host++) {
            String ip = "10.0.0." + host;
            double weight = chance.pick(WEIGHTS);
            String revision = chance.pick(List.of("old", "new"));
            weightByAddress.put(ip + ":" + SdkModel.PORT, weight);
            revisionByAddress.put(ip + ":" + SdkModel.PORT, revision);
            InstanceOverride override =
                    new InstanceOverride(weight, null, Map.of(REVISION, revision), 0, InstanceOverride.NEVER);
            world.services()
                    .forEach(service -> commit(new NamingCommand.PutOverride(
                            service, OverrideTarget.address(ip, SdkModel.PORT), override)));
        }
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
        commit(new TrafficCommand.PutTrafficRule(Traffic.defaultOf("public"), next));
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
            commit(new TrafficCommand.PutZone(new Zone(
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
        List<String> zoned =
                all.keySet().stream().filter(each -> !zoneOf(each).isEmpty()).toList();
        List<String> own =
                zoned.stream().filter(each -> zoneOf(each).equals(zone)).toList();
        long zones = zoned.stream().map(this::zoneOf).distinct().count();
        if (!rule.nearby()
                || own.size() < rule.minInstances()
                || 100 * weight(own) * zones < rule.minPercent() * weight(zoned)) {
            return all;
        }
        Map<String, String> shown = new TreeMap<>(all);
        shown.keySet().removeIf(address -> zoned.contains(address) && !own.contains(address));
        List<String> revisions = shown.keySet().stream()
                .map(each -> revisionByAddress.getOrDefault(each, ""))
                .toList();
        all.forEach((address, version) -> {
            if (revisionByAddress.containsKey(address) && !revisions.contains(revisionByAddress.get(address))) {
                shown.put(address, version);
            }
        });
        return shown;
    }

    private double weight(List<String> addresses) {
        return addresses.stream()
                .mapToDouble(each -> weightByAddress.getOrDefault(each, 1.0))
                .sum();
    }

    private String zoneOf(String address) {
        return zoneByIp.getOrDefault(address.substring(0, address.indexOf(':')), "");
    }
}
