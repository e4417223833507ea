package io.registry.server.core.query;

import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiscoveryTest {

    private static final ServiceKey ORDERS = service("orders");
    private static final ServiceKey ELSEWHERE = new ServiceKey("dev", "G", "orders");

    private final CoreFixture core = new CoreFixture();

    @BeforeEach
    void register() {
        core.start(List.of());
        register(
                ORDERS,
                Instance.of("10.0.0.1", 80).withCluster("a"),
                Instance.of("10.0.0.2", 80).withCluster("a").withHealthy(false),
                Instance.of("10.0.0.3", 80).withCluster("b"),
                Instance.of("10.0.0.4", 80).with(1, false, Map.of()));
        register(service("billing"), Instance.of("10.0.0.5", 80));
        register(ELSEWHERE, Instance.of("10.0.0.6", 80));
    }

    private void register(ServiceKey service, Instance... instances) {
        ClientId client = core.connect(service.toString()).client;
        assertThat(core.operators.connections().registerBatch(CoreFixture.CALLER, client, service, List.of(instances)))
                .isCompleted();
    }

    private List<String> ips(Selection selection) {
        return core.discovery.instances(ORDERS, selection).stream()
                .map(Instance::ip)
                .toList();
    }

    @Test
    void selectsEnabledInstancesByClusterAndHealth() {
        assertThat(ips(Selection.ALL)).containsExactly("10.0.0.1", "10.0.0.2", "10.0.0.3");
        assertThat(ips(Selection.of("a,unknown"))).containsExactly("10.0.0.1", "10.0.0.2");
        assertThat(ips(new Selection("", true))).containsExactly("10.0.0.1", "10.0.0.3");
        assertThat(core.discovery.instances(service("unknown"), Selection.ALL)).isEmpty();
    }

    @Test
    void listsServicesInOrder() {
        assertThat(core.discovery.services("public"))
                .extracting(ServiceView::key)
                .containsExactly(service("billing"), ORDERS);
        assertThat(core.discovery.services(null)).hasSize(3);
        assertThat(core.discovery.keys("dev", "G")).containsExactly(ELSEWHERE);
    }

    @Test
    void isReadyOnlyWhileTheNodeAnswers() {
        assertThat(core.discovery.isReady()).isFalse();
        core.readiness.enter(Readiness.Phase.UP);
        assertThat(core.discovery.isReady()).isTrue();
        core.readiness.enter(Readiness.Phase.STOPPING);
        assertThat(core.discovery.isReady()).as("until the ports close").isTrue();
        core.readiness.enter(Readiness.Phase.OUTSIDE);
        core.readiness.enter(Readiness.Phase.STOPPING);
        assertThat(core.discovery.isReady()).isFalse();
    }

    @Test
    void pagesOutsideTheListAreEmptyAndNothingOverflows() {
        List<Integer> all = List.of(1, 2, 3);
        assertThat(new Paging(2, 2).of(all)).isEqualTo(new Page<>(3, 2, 2, List.of(3)));
        assertThat(new Paging(-1, 2).of(all).pageItems()).containsExactly(1, 2);
        assertThat(new Paging(1, 0).of(all)).isEqualTo(new Page<>(3, 1, 0, List.of()));
        assertThat(new Paging(Integer.MAX_VALUE, Integer.MAX_VALUE).of(all))
                .isEqualTo(new Page<>(3, Integer.MAX_VALUE, 1, List.of()));
    }
}
