package io.registry.server.core.service;

import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.config.GrayIndex;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.TreePMap;

/**
 * A command costs the index a few lookups, however many overrides and instances its service has. The stored maps count
 * the comparisons of their keys.
 */
class OverrideCostTest {

    private static final ServiceKey ORDERS = service("orders");
    private static final String IP = "127.0.0.9";
    private static final int COUNT = 2_000;

    /** Ten lookups in a balanced tree of that size. */
    private static final long COMPARISONS_MAX = 10 * 12;

    private static final long EXPIRED_MILLIS = 1;

    private final CoreFixture core = new CoreFixture();
    private long comparisons;

    static Stream<PersistentCommand> commands() {
        return Stream.of(
                put(COUNT + 1),
                put(COUNT - 1),
                new NamingCommand.DropOverrides(ORDERS, List.of(target(1))),
                new NamingCommand.EndOverrides(ORDERS, List.of(new NamingCommand.Ended(target(2), 0))),
                new NamingCommand.MergeMetadata(
                        ORDERS, List.of(new InstanceKey(IP, 1, "DEFAULT")), Map.of("tier", "gold"), false, 0),
                new NamingCommand.PutCluster(ORDERS, false, "DEFAULT", ClusterConfig.DEFAULT),
                new NamingCommand.SetHealth(ORDERS, IP, 1, false));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void aCommandDoesNotScanItsService(PersistentCommand command) {
        restore(COUNT);

        assertThat(cost(command)).isLessThan(COMPARISONS_MAX);
    }

    @Test
    void aCommandDoesNotScanAServiceWithOnlyOverrides() {
        restore(0);

        assertThat(cost(put(COUNT + 1))).isLessThan(COMPARISONS_MAX);
    }

    @Test
    void aCommandChangesExactlyItsTargets() {
        restore(5);
        List<RegistryEvent> events = new ArrayList<>();
        core.witness = events::add;

        cost(put(2));
        cost(new NamingCommand.DropOverrides(ORDERS, List.of(target(1), target(4), target(1))));
        cost(new NamingCommand.PutOverride(ORDERS, target(3), weight(9, EXPIRED_MILLIS)));

        assertThat(core.services.viewOrAbsent(ORDERS).instances())
                .extracting(Instance::weight)
                .containsExactly(1.0, 9.0, 1.0, 1.0, 5.0);
        assertThat(events)
                .filteredOn(RegistryEvent.OverrideEnded.class::isInstance)
                .containsExactly(
                        new RegistryEvent.OverrideEnded(ORDERS, "address", IP, 1, "", "removed"),
                        new RegistryEvent.OverrideEnded(ORDERS, "address", IP, 3, "", "removed"));
    }

    /** Gives every port an override. Those of even ports have expired, and are not yet removed. */
    private void restore(int instanceCount) {
        TreePMap<String, Instance> instances = TreePMap.empty(this.<String>counting());
        TreePMap<OverrideTarget, InstanceOverride> overrides = TreePMap.empty(this.<OverrideTarget>counting());
        for (int port = 1; port <= COUNT; port++) {
            overrides =
                    overrides.plus(target(port), weight(5, port % 2 == 0 ? EXPIRED_MILLIS : InstanceOverride.NEVER));
            if (port <= instanceCount) {
                Instance instance = new Instance("", IP, port, 1, true, true, false, "DEFAULT", Map.of());
                instances = instances.plus(instance.address(), instance);
            }
        }
        PersistentState empty = PersistentState.EMPTY;
        PersistentState state = new PersistentState(
                TreePMap.singleton(ORDERS, new PersistentState.Service(null, instances, TreePMap.empty(), overrides)),
                empty.namespaces(),
                empty.switches(),
                empty.accounts(),
                empty.configuration(),
                empty.drains(),
                empty.history(),
                empty.importMarks(),
                GrayIndex.EMPTY,
                Traffic.NONE,
                empty.deletions(),
                empty.checks(),
                empty.losses());
        core.loop.post(() -> core.store.restore(state).forEach(core.services::changed));
        assertThat(core.shown(ORDERS)).hasSize(instanceCount);
    }

    /** Applies a command, and returns the comparisons that it caused on the loop. */
    private long cost(PersistentCommand command) {
        var change = core.store.apply(command).change();
        comparisons = 0;
        core.loop.post(() -> core.services.changed(change));
        assertThat(core.loop.failures()).isZero();
        return comparisons;
    }

    private <T extends Comparable<T>> Comparator<T> counting() {
        return (a, b) -> {
            comparisons++;
            return a.compareTo(b);
        };
    }

    private static PersistentCommand put(int port) {
        return new NamingCommand.PutOverride(ORDERS, target(port), weight(9, InstanceOverride.NEVER));
    }

    private static OverrideTarget target(int port) {
        return OverrideTarget.address(IP, port);
    }

    private static InstanceOverride weight(double weight, long expiresAtMillis) {
        return new InstanceOverride(weight, null, Map.of(), 0, expiresAtMillis);
    }
}
