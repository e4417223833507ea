package io.registry.benchmark;

import java.util.ArrayList;
import java.util.List;

/**
 * Instances whose addition and removal is timed while the estate is busy, in the estate's own services.
 *
 * <p>A phase removes one set of probes, which was registered before it, and adds the other, which stays until it is
 * over. So no change is undone while subscribers wait for it, and merged pushes cannot hide a sample. The changes keep
 * pace with the starting applications rather than with the clock, so a slow server gets no more of them.
 *
 * <p><b>Threading</b>: any thread calls {@link #onStart}; the main thread does the rest, between phases.
 */
final class Probes {

    /** Multiples of the golden ratio spread evenly, whatever their number. */
    private static final double STRIDE = (Math.sqrt(5) - 1) / 2;

    private record Probe(int instance, int service, Connection connection) {}

    private final Estate estate;
    private final Clients clients;
    private final int services;
    private List<Probe> listed = List.of();
    private List<Probe> unlisted = List.of();

    Probes(Estate estate, Clients clients, int services) {
        this.estate = estate;
        this.clients = clients;
        this.services = services;
    }

    /** Connects both sets, registers the one to be removed first, and waits until every member lists it. */
    void prepare(int count, List<Connection> onEachMember) throws InterruptedException {
        listed = create(count, InstanceList.FIRST_PROBE, count / 2);
        unlisted = create(count, InstanceList.FIRST_PROBE + count, count * 3 / 4);
        for (Probe probe : listed) {
            clients.await(probe.connection().call(Requests.register(estate.name(probe.service()), probe.instance())));
        }
        for (Probe probe : listed) {
            clients.untilListed(onEachMember, estate.name(probe.service()), with(Fingerprint.EMPTY, probe.service()));
        }
    }

    /** @param popular the probe that goes to the most popular service */
    private List<Probe> create(int count, int firstInstance, int popular) throws InterruptedException {
        List<Probe> probes = new ArrayList<>();
        for (Connection connection : clients.connect(count)) {
            int i = probes.size();
            int service = Math.floorMod(Math.round((i - popular) * STRIDE * services), services);
            probes.add(new Probe(firstInstance + i, service, connection));
        }
        return probes;
    }

    /** Sends the changes that are due when the given one of a phase's applications starts. */
    void onStart(int number, int total, Latencies additions, Latencies removals) {
        for (int i = 0; i < listed.size(); i++) {
            if ((i + 1L) * total / (listed.size() + 1) == number) {
                send(unlisted.get(i), true, additions);
                send(listed.get(i), false, removals);
            }
        }
    }

    /** Notes that all changes of a phase are sent, so that the two sets have changed places. */
    void swap() {
        List<Probe> added = unlisted;
        unlisted = listed;
        listed = added;
    }

    /** Adds the registered probes of a service to its other instances. */
    Fingerprint with(Fingerprint others, int service) {
        Fingerprint all = others;
        for (Probe probe : listed) {
            if (probe.service() == service) {
                all = all.with(probe.instance());
            }
        }
        return all;
    }

    private void send(Probe probe, boolean addition, Latencies latencies) {
        Change change = new Change(probe.instance(), addition, latencies::record);
        estate.announce(probe.service(), change);
        clients.watch(change.send(probe.connection(), estate.name(probe.service())));
    }
}
