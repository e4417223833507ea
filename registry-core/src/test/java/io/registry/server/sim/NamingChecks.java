package io.registry.server.sim;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Invariants checked on every list that a node sends or a consumer receives. Violations are recorded in the world,
 * because a node's loop catches exceptions.
 */
final class NamingChecks {

    /** How long an instance's removal may still be propagating after the instance is back. */
    private static final long IN_FLIGHT_MILLIS = 40_000;

    /** How long a confirmed deregistration may take to reach every node, allowing for one lost message. */
    private static final long GOODBYE_MILLIS = 5_000;

    /** How long before and after the confirmation the owner may still have to resend a deregistration. */
    private static final long RESEND_MILLIS = 1_500;

    private record Standstill(NodeId node, long beginMillis, long endMillis) {}

    private record Deregistration(NodeId owner, long confirmedMillis) {}

    private record Wanted(ServiceKey service, String address) {}

    private record Spoken(ClientId link, ServiceKey service) {}

    private final NamingWorld world;
    private final Set<Wanted> wanted = new LinkedHashSet<>();
    private final Map<Wanted, Long> established = new LinkedHashMap<>();
    private final Map<Wanted, Long> goneMillis = new LinkedHashMap<>();
    private final Map<Wanted, Deregistration> deregistrations = new LinkedHashMap<>();
    private final Map<Spoken, Long> sentRevision = new LinkedHashMap<>();
    private final Map<Spoken, Long> sentMillis = new LinkedHashMap<>();
    private final List<Standstill> standstills = new ArrayList<>();
    private long sentCount;

    NamingChecks(NamingWorld world) {
        this.world = world;
    }

    /** An instance is registered and should be listed. */
    void wanted(ServiceKey service, String address) {
        wanted.add(new Wanted(service, address));
    }

    /** An instance has stopped, deregistered or briefly disconnected by itself. */
    void unwanted(ServiceKey service, String address) {
        Wanted gone = new Wanted(service, address);
        wanted.remove(gone);
        established.remove(gone);
        goneMillis.put(gone, world.loop().nowMillis());
    }

    /** An instance has been deregistered, and its owner has confirmed it. */
    void deregistered(ServiceKey service, String address, NodeId owner) {
        deregistrations.put(
                new Wanted(service, address),
                new Deregistration(owner, world.loop().nowMillis()));
    }

    /** An instance comes, or comes back. */
    void comes(ServiceKey service, String address) {
        deregistrations.remove(new Wanted(service, address));
    }

    /** A node's process is paused from now on. */
    void standsStill(NodeId node, long millis) {
        long nowMillis = world.loop().nowMillis();
        standstills.add(new Standstill(node, nowMillis, nowMillis + millis));
    }

    /** Finds the instances that every process knows. From then on every list must contain them. */
    void audit() {
        List<NodeProcess> processes = world.processes();
        if (processes.size() < 2) {
            return;
        }
        long nowMillis = world.loop().nowMillis();
        for (Wanted each : wanted) {
            Long gone = goneMillis.get(each);
            if (!established.containsKey(each)
                    && (gone == null || nowMillis - gone > IN_FLIGHT_MILLIS)
                    && processes.stream()
                            .allMatch(process -> NamingAgreement.shown(process, each.service())
                                    .containsKey(each.address()))) {
                established.put(each, nowMillis);
            }
        }
    }

    /** A node answers or pushes. */
    void listSent(Link link, ServiceKey service, ReportedList reported) {
        sentCount++;
        NodeProcess process = link.process();
        if (!process.hasLoaded()) {
            world.objectsTo(process.id() + " speaks before it has loaded what the others know: to " + link.id() + " of "
                    + service.name() + ": " + reported);
        }
        Spoken spoken = new Spoken(link.id(), service);
        long before = sentMillis.getOrDefault(spoken, 0L);
        long revision = sentRevision.getOrDefault(spoken, 0L);
        // Clients compare the times of one service, and drop a new list whose time is not above that of the last.
        if (reported.lastRefTime() < before + (reported.revision() > revision ? 1 : 0)) {
            world.objectsTo(
                    process.id() + " goes back in time: to " + link.id() + " from " + before + " to " + reported);
        }
        sentMillis.put(spoken, reported.lastRefTime());
        // A service that has gone since has no revision.
        if (reported.revision() < revision && reported.revision() > 0) {
            world.objectsTo(process.id() + " says to " + link.id() + " of " + service.name()
                    + " what is older than revision " + revision + ": " + reported);
        }
        sentRevision.put(spoken, Math.max(revision, reported.revision()));
        TrafficChecks.check(world, process, service);
        if (world.plan().gentle()) {
            checkNoInstanceIsMissing(link, service, reported);
            checkNoRemovedInstanceIsListed(link, service, reported);
        }
    }

    /** Returns how many answers and pushes there were. */
    long sentCount() {
        return sentCount;
    }

    /** A consumer receives a list. */
    void arrived(Link link, ServiceKey service, ReportedList reported) {
        ReportedList before = link.arrived(service, reported);
        if (before == null || world.plan().apart()) {
            return;
        }
        boolean older = reported.revision() < before.revision() && reported.revision() > 0;
        if (older || reported.lastRefTime() < before.lastRefTime()) {
            world.objectsTo(link.id() + " is told of " + service.name() + " by "
                    + link.process().id() + " what is older: " + reported + " after " + before);
        }
    }

    /** Deregistered instances disappear quickly, however many deregister at once. */
    private void checkNoRemovedInstanceIsListed(Link link, ServiceKey service, ReportedList reported) {
        deregistrations.forEach((gone, deregistration) -> {
            if (gone.service().equals(service)
                    && reported.instances().containsKey(gone.address())
                    && world.loop().nowMillis()
                                    - resentMillis(
                                            deregistration, link.process().id())
                            > GOODBYE_MILLIS) {
                world.objectsTo(link.process().id() + " shows an instance that was deregistered, " + gone.address()
                        + ": to " + link.id() + " of " + service.name() + ": " + reported);
            }
        });
    }

    /** Only the owner resends a lost deregistration, which it cannot do if it is paused right afterwards. */
    private long resentMillis(Deregistration deregistration, NodeId to) {
        long confirmedMillis = deregistration.confirmedMillis();
        return standstills.stream()
                .filter(still -> still.node().equals(deregistration.owner())
                        && !still.node().equals(to))
                .filter(still -> Math.abs(still.beginMillis() - confirmedMillis) <= RESEND_MILLIS)
                .mapToLong(Standstill::endMillis)
                .reduce(confirmedMillis, Math::max);
    }

    private void checkNoInstanceIsMissing(Link link, ServiceKey service, ReportedList reported) {
        for (Wanted each : established.keySet()) {
            if (each.service().equals(service)) {
                String version = reported.instances().get(each.address());
                boolean warm = world.loop().nowMillis() - established.getOrDefault(each, 0L)
                        > 2_000L * SimTraffic.WARM_UP_SECONDS;
                if (version != null && warm && version.endsWith(ReportedList.WARMING)) {
                    world.objectsTo(link.process().id() + " warms up an instance that was there all along, "
                            + each.address() + ": to " + link.id() + " of " + service.name() + ": " + reported);
                }
                if (version == null) {
                    world.objectsTo(link.process().id() + " leaves out an instance that was there all along, "
                            + each.address() + ": to " + link.id() + " of " + service.name() + ": " + reported);
                }
            }
        }
    }
}
