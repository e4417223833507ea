package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.distro.model.Version;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.client.Published;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * Chooses the instance that consumers see where several are published at one address.
 *
 * <ol>
 *   <li>Of an old connection and its successor, the newer counts.
 *   <li>Eureka's instances are replicas behind one name, so the address serves while one of them does.
 *   <li>An application that registers over Eureka and another protocol is out of traffic if it is so in one of them.
 *   <li>A mirror's copy yields to an instance that is registered here, unless only the copy is healthy: its provider has
 *       moved away then.
 * </ol>
 *
 * <p><b>Threading</b>: one thread.
 */
final class AddressChoice {

    private record Candidate(Version version, InstanceBytes bytes) {

        boolean healthy() {
            return bytes.instance().healthy();
        }

        boolean wantsTraffic() {
            return bytes.instance().enabled() && bytes.instance().weight() > 0;
        }
    }

    private static final BinaryOperator<Candidate> NEWER =
            BinaryOperator.maxBy(Comparator.comparing(Candidate::version));

    private static final BinaryOperator<Candidate> BETWEEN_PROTOCOLS =
            BinaryOperator.maxBy(Comparator.comparing(Candidate::healthy)
                    .thenComparing(each -> !each.wantsTraffic())
                    .thenComparing(Candidate::version));

    private final Map<InstanceKey, Candidate> chosen = new LinkedHashMap<>();
    private final Map<InstanceKey, Candidate> replicas = new LinkedHashMap<>();
    private final Map<InstanceKey, Candidate> copies = new LinkedHashMap<>();
    private final BinaryOperator<Candidate> amongReplicas;

    /** The drain of a network or zone may cover only some replicas of an address. */
    AddressChoice(Predicate<Instance> drained) {
        amongReplicas = BinaryOperator.maxBy(Comparator.comparing(Candidate::healthy)
                .thenComparing(Candidate::wantsTraffic)
                .thenComparing(each -> !drained.test(each.bytes().instance()))
                .thenComparing(Candidate::version));
    }

    void add(Published published) {
        for (InstanceBytes each : published.publication().instances()) {
            Instance instance = each.instance();
            (MirrorIds.isCopy(instance) ? copies : chosen)
                    .merge(instance.key(), new Candidate(published.version(), each), NEWER);
        }
    }

    void addEureka(Published published) {
        for (InstanceBytes each : published.publication().instances()) {
            replicas.merge(each.instance().key(), new Candidate(published.version(), each), amongReplicas);
        }
    }

    /** Returns a modifiable list. Call once. */
    List<InstanceBytes> chosen() {
        replicas.forEach((address, replica) -> chosen.merge(address, replica, BETWEEN_PROTOCOLS));
        copies.forEach((address, candidate) ->
                chosen.merge(address, candidate, (here, copy) -> copy.healthy() && !here.healthy() ? copy : here));
        List<InstanceBytes> all = new ArrayList<>(chosen.size());
        chosen.values().forEach(candidate -> all.add(candidate.bytes()));
        return all;
    }
}
