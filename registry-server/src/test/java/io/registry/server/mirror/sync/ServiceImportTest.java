package io.registry.server.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.service.MassLossConfig;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When an import that the other side no longer lists stays, and for how long. */
class ServiceImportTest {

    private static final ServiceKey ORDERS = new ServiceKey("public", "G", "orders");
    private static final long HOLD = 300_000;
    private static final long SETTLE = 60_000;
    private static final long DROP = 20_000;

    private final ServiceImport imports = new ServiceImport(Duration.ofMillis(HOLD), Duration.ofMillis(SETTLE));

    @Test
    void cutKeepsTheCopiesForTheHoldTime() {
        list(0, 1, 2);

        imports.cut(1_000);

        assertThat(portsAt(HOLD + 999)).containsExactly(1, 2);
        assertThat(portsAt(HOLD + 1_000)).isEmpty();
    }

    @Test
    void newConnectionRemovesAtOnceOnlyWhatItHasListed() {
        list(0, 1, 2, 3);
        imports.cut(0);

        list(5_000, 1);
        list(6_000, 2, 4);

        assertThat(portsAt(4_999 + SETTLE)).containsExactly(2, 3, 4);
        assertThat(portsAt(5_000 + SETTLE)).containsExactly(2, 4);
    }

    @Test
    void secondCutDuringSettlingKeepsTheCopiesAgain() {
        list(0, 1);
        imports.cut(0);
        list(1_000);

        imports.cut(2_000);

        assertThat(portsAt(HOLD - 1)).containsExactly(1);
    }

    @Test
    void linkThatNeverSettlesKeepsNoCopyForEver() {
        list(0, 1);

        for (long now = 0; now < HOLD + SETTLE; now += 5_000) {
            imports.cut(now);
            list(now + 1_000);
        }

        assertThat(portsAt(HOLD + SETTLE)).isEmpty();
    }

    @Test
    void sharpDropIsAppliedOnlyAfterSettling() {
        list(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10);

        list(1_000, 1, 2, 3, 4);

        assertThat(portsAt(999 + DROP)).hasSize(10);
        assertThat(portsAt(1_000 + DROP)).containsExactly(1, 2, 3, 4);
    }

    @Test
    void smallLossIsAppliedAtOnce() {
        list(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10);

        list(1, 1, 2, 3, 4, 5);
        list(2);

        assertThat(portsAt(2)).isEmpty();
    }

    @Test
    void retainedCopiesFollowACurrentMember() {
        list(0, 1, 2, 3);
        imports.cut(0);

        imports.retainOnly(List.of(copies(1).get(0), copies(2).get(0).withHealthy(false)));

        assertThat(portsAt(0)).containsExactly(1);
    }

    @Test
    void healthyEntryWinsForADuplicateAddress() {
        Instance healthy = copies(1).get(0);

        imports.listed(List.of(healthy.withHealthy(false), healthy), null, 0);

        assertThat(imports.copies()).containsExactly(healthy);
    }

    @Test
    void copiesAndPersistentOrDisabledInstancesAreNotCopied() {
        Instance original = Instance.builder("10.0.0.1", 1)
                .metadata("z", "1")
                .metadata("a", "2")
                .build();
        List<Instance> all = List.of(
                original,
                copies(2).get(0),
                Instance.builder("10.0.0.1", 3).ephemeral(false).build(),
                Instance.builder("10.0.0.1", 4).enabled(false).build());

        assertThat(Copies.of(ORDERS, all)).singleElement().satisfies(copy -> {
            assertThat(copy).isEqualTo(original.withId("mirror:10.0.0.1#1#DEFAULT#G@@orders"));
            assertThat(copy.metadata().keySet()).containsExactly("a", "z");
        });
    }

    private void list(long nowMillis, int... ports) {
        imports.listed(copies(ports), MassLossConfig.defaults(), nowMillis);
    }

    private static List<Instance> copies(int... ports) {
        return Copies.of(
                ORDERS,
                IntStream.of(ports)
                        .mapToObj(port -> Instance.of("10.0.0.1", port))
                        .toList());
    }

    private List<Integer> portsAt(long nowMillis) {
        imports.expire(nowMillis);
        return imports.copies().stream().map(Instance::port).toList();
    }
}
