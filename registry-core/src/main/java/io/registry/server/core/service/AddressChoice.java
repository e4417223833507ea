package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.Version;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.client.Published;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * Derives the instance that consumers see where several are published at one address.
 *
 * <ol>
 *   <li>Of an old connection and its successor in one {@link Framework}, the newer counts.
 *   <li>Eureka's instances are replicas behind one name, so the address serves while one of them does.
 *   <li>The registrations of several frameworks are {@linkplain Framework#combine combined}.
 *   <li>A mirror's copy yields to an instance that is registered here, unless only the copy is healthy: its provider has
 *       moved away then. A copy from another framework adds its {@link MirroredKeys}.
 * </ol>
 *
 * <p>A new process also shows the metadata that a dead one has registered at its address with another framework, until
 * that expires. With Eureka, that takes 90 s.
 *
 * <p><b>Threading</b>: one thread.
 */
final class AddressChoice {

    private record Candidate(Version version, InstanceBytes bytes, boolean overEureka) {

        Framework framework() {
            return overEureka ? Framework.EUREKA : Framework.of(bytes.instance());
        }

        boolean healthy() {
            return bytes.instance().healthy();
        }

        boolean wantsTraffic() {
            return bytes.instance().enabled() && bytes.instance().weight() > 0;
        }
    }

    private static final BinaryOperator<Candidate> NEWER =
            BinaryOperator.maxBy(Comparator.comparing(Candidate::version));

    private final Map<InstanceKey, Candidate> chosen = new LinkedHashMap<>();
    private final Map<InstanceKey, Candidate> replicas = new LinkedHashMap<>();
    private final Map<InstanceKey, Candidate> copies = new LinkedHashMap<>();

    /** The newest registration of each framework, only for the addresses that have several registrations. */
    private final Map<InstanceKey, Map<Framework, Candidate>> shared = new HashMap<>();

    private final ServiceKey service;
    private final BinaryOperator<Candidate> amongReplicas;

    /** The drain of a network or zone may cover only some replicas of an address. */
    AddressChoice(ServiceKey service, Predicate<Instance> drained) {
        this.service = service;
        amongReplicas = BinaryOperator.maxBy(Comparator.comparing(Candidate::healthy)
                .thenComparing(Candidate::wantsTraffic)
                .thenComparing(each -> !drained.test(each.bytes().instance()))
                .thenComparing(each -> !each.bytes().isMarked())
                .thenComparing(Candidate::version));
    }

    void add(Published published) {
        for (InstanceBytes each : published.publication().instances()) {
            Candidate candidate = new Candidate(published.version(), each, false);
            if (MirrorIds.isCopy(each.instance())) {
                copies.merge(each.instance().key(), candidate, NEWER);
            } else {
                add(each.instance().key(), candidate);
            }
        }
    }

    void addEureka(Published published) {
        for (InstanceBytes each : published.publication().instances()) {
            replicas.merge(each.instance().key(), new Candidate(published.version(), each, true), amongReplicas);
        }
    }

    /** Reads no metadata unless the address is taken. */
    private void add(InstanceKey address, Candidate candidate) {
        Candidate first = chosen.putIfAbsent(address, candidate);
        if (first != null) {
            shared.computeIfAbsent(address, any -> new EnumMap<>(Map.of(first.framework(), first)))
                    .merge(candidate.framework(), candidate, NEWER);
        }
    }

    /** Returns a modifiable list. Call once. */
    List<InstanceBytes> chosen() {
        replicas.forEach(this::add);
        shared.forEach((address, newest) -> chosen.put(address, combined(newest)));
        copies.forEach((address, copy) -> chosen.merge(address, copy, this::besideCopy));
        List<InstanceBytes> all = new ArrayList<>(chosen.size());
        chosen.values().forEach(candidate -> all.add(candidate.bytes()));
        return all;
    }

    private Candidate combined(Map<Framework, Candidate> newest) {
        Map<Framework, Instance> registrations = new EnumMap<>(Framework.class);
        newest.forEach(
                (framework, each) -> registrations.put(framework, each.bytes().instance()));
        return listedAs(newest.values().iterator().next(), Framework.combine(registrations));
    }

    private Candidate besideCopy(Candidate here, Candidate copy) {
        if (here.healthy() != copy.healthy()) {
            return here.healthy() ? here : copy;
        }
        return listedAs(
                here, MirroredKeys.add(here.bytes().instance(), copy.bytes().instance()));
    }

    private Candidate listedAs(Candidate registered, Instance listed) {
        return listed.equals(registered.bytes().instance())
                ? registered
                : new Candidate(registered.version(), InstanceBytes.of(listed, service), registered.overEureka());
    }
}
