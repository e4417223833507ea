package io.registry.server.mirror.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.service.ServiceView;
import io.registry.server.mirror.report.ComparedService.Basis;
import io.registry.server.mirror.report.Difference.State;
import io.registry.server.remote.Catalog;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The rounds of a comparison, with more services than one round reads. */
class ComparedServicesTest {
    private static final int SERVICES = 2_000;

    private final ComparedServices services = new ComparedServices();
    private final Map<ServiceKey, Basis> listed = new HashMap<>();
    private final Set<ServiceKey> consumed = new HashSet<>();
    private List<Difference> differences = List.of();
    private Set<String> unsettled = Set.of();
    private int readsMax = Integer.MAX_VALUE;
    private long nowMillis;

    @Test
    void failureOfAllServicesCountsAfterThreeRounds() {
        readAll();
        list(SERVICES, 0, 0);
        differences = missing(1);

        rounds(3);

        assertThat(services.thatMatter()).anyMatch(each -> each.state() == State.MISSING_THERE);
    }

    @Test
    void lateConsumerIsFoundBeforeSwitchOff() {
        consumed.add(key(0));
        readAll();
        consumed.clear();
        consumed.add(key(SERVICES - 1));
        list(1, 1, 1);

        for (int i = 0; i < 5; i++) {
            rounds(1);
            assertThat(seemsEmpty()).isFalse();
        }
        assertThat(services.thatMatter()).extracting(ComparedService::key).containsExactly(key(SERVICES - 1));
    }

    @Test
    void servicesReadDuringARemoteRestartAreReadAgain() {
        unsettled = Set.of("public");
        readAll();
        assertThat(seemsEmpty()).isFalse();
        unsettled = Set.of();

        rounds(1);
        assertThat(seemsEmpty()).isFalse();
        rounds(4);
        assertThat(seemsEmpty()).isTrue();
    }

    @Test
    void serviceThatGrewThereIsOutdatedUntilItIsRead() {
        readAll();
        list(600, 0, 2);

        rounds(1);
        assertThat(services.outdated()).containsExactly(Map.entry("public", 100));
        rounds(1);
        assertThat(services.outdated()).isEmpty();
    }

    @Test
    void busyServicesDoNotStarveOthers() {
        readAll();
        consumed.add(key(SERVICES - 1));
        readsMax = 100;

        for (int revision = 1; revision <= SERVICES / 25; revision++) {
            list(200, revision, 1);
            rounds(1);
        }

        assertThat(seemsEmpty()).isFalse();
    }

    @Test
    void constantlyChangingServiceIsPending() {
        list(1, 0, 1);
        differences = missing(1);
        rounds(1);
        assertThat(services.thatMatter()).extracting(ComparedService::state).containsExactly(State.UNKNOWN);

        differences = missing(2);
        rounds(1);
        assertThat(services.thatMatter()).extracting(ComparedService::state).containsExactly(State.PENDING);
    }

    private boolean seemsEmpty() {
        return services.outdated().isEmpty() && services.thatMatter().isEmpty();
    }

    private void readAll() {
        list(SERVICES, 0, 1);
        rounds(SERVICES / 500);
    }

    private void list(int first, long revision, int sizeThere) {
        for (int i = 0; i < first; i++) {
            listed.put(key(i), new Basis(revision, sizeThere));
        }
    }

    private void rounds(int count) {
        for (int i = 0; i < count; i++) {
            services.beginRound(Map.copyOf(listed)).stream().limit(readsMax).forEach(this::read);
            services.endRound(unsettled);
        }
    }

    private void read(ComparedService due) {
        ServiceKey key = due.key();
        OtherSide.Service there = new OtherSide.Service(
                Map.of(), consumed.contains(key) ? List.of(new Catalog.Subscriber("shop", "127.0.0.1")) : List.of());
        nowMillis++;
        services.put(due.next(
                Objects.requireNonNull(listed.get(key)), ServiceView.absent(key), there, differences, nowMillis));
    }

    private static List<Difference> missing(int port) {
        InstanceKey instance = new Instance("", "127.0.0.1", port, 1, true, true, true, "DEFAULT", Map.of()).key();
        return List.of(new Difference(instance, State.MISSING_THERE, Difference.Reason.NOT_COPIED, null, null, null));
    }

    private static ServiceKey key(int number) {
        return new ServiceKey("public", "DEFAULT_GROUP", "s" + (10_000 + number));
    }
}
