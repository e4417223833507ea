package io.registry.server.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.server.ServerAddress;
import io.registry.proto.payload.HostList;
import io.registry.proto.payload.WireService;
import io.registry.server.core.command.ImportOperator;
import io.registry.server.core.service.MassLossConfig;
import io.registry.server.mirror.sync.MirrorConfig.Direction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One namespace between two sides whose answers the test gives by hand, in any order. */
@Tag("migration")
class NamespaceMirrorTest {

    private static final ServiceKey ORDERS = new ServiceKey("public", "G", "orders");
    private static final Instance OURS = Instance.of("10.0.1.1", 80);
    private static final Instance DUBBO = OURS.with(1, true, Map.of("dubbo.metadata.revision", "r1"));
    private static final Instance SPRING = OURS.with(1, true, Map.of("version", "v2"));
    private static final Instance FIRST = Instance.of("10.0.2.1", 80);
    private static final Instance SECOND = Instance.of("10.0.2.2", 80);
    private static final ServiceKey PAYMENTS = new ServiceKey("public", "G", "payments");
    private static final List<Instance> LARGE = List.of(OURS.with(1, true, Map.of("text", "x".repeat(4 << 20))));
    private static final Duration SETTLE = Duration.ofSeconds(5);
    private static final int LIST_BYTES_MAX = 1_000;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Here here = new Here();
    private final There there = new There();
    private NamespaceMirror mirror = mirror(Direction.BOTH);
    private long nowMillis;

    @Test
    void responseDoesNotReplaceAPushThatOvertookIt() {
        connect();

        push(list(false, FIRST, SECOND));
        answer(list(false, FIRST));

        assertThat(here.imported).isEqualTo(copies(FIRST, SECOND));
    }

    @Test
    void protectedListQueriesHealthAndIgnoresLateAnswers() {
        connect();

        answer(list(true, FIRST, SECOND));
        assertThat(here.imported).isEmpty();
        answer(list(false, FIRST));
        assertThat(here.imported).isEqualTo(copies(FIRST, SECOND.withHealthy(false)));

        push(list(true, FIRST));
        push(list(false, SECOND));
        push(list(true, SECOND));
        answer(list(false, FIRST));
        assertThat(here.imported).isEqualTo(copies(SECOND));
    }

    @Test
    void linkIsCurrentOnlyAfterAllListsHaveSettled() {
        connect();
        there.asked.remove().failed().accept(new RegistryException(ErrorCode.NOT_READY, "starting"));

        pass(SETTLE.multipliedBy(2));
        assertThat(mirror.isCurrent()).isFalse();
        answer(list(false, FIRST));
        pass(SETTLE.minusSeconds(1));
        assertThat(mirror.isCurrent()).isFalse();
        pass(Duration.ofSeconds(2));
        assertThat(mirror.isCurrent()).isTrue();

        nowMillis += Duration.ofMinutes(1).toMillis();
        mirror.tick();
        assertThat(mirror.isCurrent()).as("without a list of services").isFalse();
    }

    @Test
    void serviceUnlistedAfterARestartKeepsCopiesUntilSettled() {
        connect();
        answer(list(false, FIRST));

        mirror.lost();
        there.services = Set.of();
        connect();
        answer(list(false));

        pass(SETTLE.minusSeconds(1));
        assertThat(here.imported).isEqualTo(copies(FIRST));
        pass(Duration.ofSeconds(3));
        assertThat(here.imported).isEmpty();
        assertThat(there.subscribed).isFalse();
        assertThat(mirror.isUnused()).isTrue();
    }

    @Test
    void exportsAreWrittenOncePerConnection() {
        here.registered = List.of(OURS);
        connect();
        answer(list(false, copies(OURS).get(0).with(7, true, Map.of())));

        pass(Duration.ofMinutes(10));
        assertThat(there.written).containsExactly(copies(OURS));
        assertThat(here.writes).isZero();

        mirror.lost();
        connect();
        assertThat(there.written).containsExactly(copies(OURS), copies(OURS));
    }

    @Test
    void pausedMemberExportsNothingUntilCaughtUp() {
        here.registered = List.of(OURS, FIRST);
        here.behind = true;
        connect();
        pass(SETTLE);

        here.registered = List.of(OURS);
        here.behind = false;
        pass(Duration.ofSeconds(1));

        assertThat(there.written).containsExactly(copies(OURS));
    }

    @Test
    void duplicateAddressIsWithdrawnWhileHealthyRemotely() {
        here.registered = List.of(OURS);
        connect();
        answer(list(false, OURS));

        pass(Overlap.ALLOWED.plusSeconds(1));
        push(list(false, OURS.withHealthy(false)));

        assertThat(there.written).containsExactly(copies(OURS), List.of(), copies(OURS));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void twoFrameworksAtOneAddressAreImportedAsOneCopy(boolean dubboFirst) {
        Instance spring = SPRING.with(3, true, SPRING.metadata());
        connect();

        answer(dubboFirst ? list(false, DUBBO, spring) : list(false, spring, DUBBO));
        assertThat(here.imported)
                .isEqualTo(copies(OURS.with(
                        3,
                        true,
                        Map.of(
                                "dubbo.metadata.revision",
                                "r1",
                                "preserved.register.source",
                                "NACOS_CLIENT",
                                "version",
                                "v2"))));

        push(list(false, DUBBO));
        assertThat(here.imported).isEqualTo(copies(DUBBO));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void duplicateAddressStaysExportedWhileTheOtherSideLacksItsFramework(boolean dubboHere) {
        Instance ours = dubboHere ? DUBBO : SPRING;
        here.registered = List.of(ours);
        connect();
        answer(list(false, dubboHere ? SPRING : DUBBO));

        pass(Overlap.ALLOWED.plusSeconds(1));
        assertThat(there.written).containsExactly(copies(ours));

        push(list(false, DUBBO, OURS.with(1, true, Map.of("preserved.register.source", "SPRING_CLOUD"))));
        pass(Overlap.ALLOWED.plusSeconds(1));
        assertThat(there.written).containsExactly(copies(ours), List.of());
    }

    @Test
    void importingAloneWritesNothingThere() {
        mirror = mirror(Direction.IMPORT);
        here.registered = List.of(OURS);

        connect();
        answer(list(false, FIRST));

        assertThat(here.imported).isEqualTo(copies(FIRST));
        assertThat(there.written).isEmpty();
    }

    @Test
    void exportingAloneWritesNothingHere() {
        mirror = mirror(Direction.EXPORT);
        here.registered = List.of(OURS);

        connect();
        answer(list(false, FIRST));

        assertThat(here.imported).isEmpty();
        assertThat(there.written).containsExactly(copies(OURS));
    }

    @Test
    void listBeyondTheBoundIsReportedAndCountsAsACut() {
        connect();
        answer(list(false, FIRST));

        push(list(false, Collections.nCopies(LIST_BYTES_MAX, SECOND).toArray(Instance[]::new)));

        List<MirrorStatus.Refusal> refusals = new ArrayList<>();
        assertThat(mirror.status("", "", refusals::add).retainedInstances()).isEqualTo(1);
        assertThat(refusals).extracting(MirrorStatus.Refusal::reason).containsExactly(MirrorStatus.Reason.LIMIT);
        assertThat(here.imported).isEqualTo(copies(FIRST));
    }

    @Test
    void deniedWithdrawalEndsItsConnectionWithoutAGapInOtherServices() {
        here.registered = List.of(OURS);
        connect();
        export(PAYMENTS, List.of(OURS));

        there.denied = Set.of(ORDERS);
        export(ORDERS, List.of());
        pass(ServiceExport.STUCK_AFTER.plusSeconds(5));

        assertThat(there.gone).containsExactly(ORDERS);
        assertThat(there.siblings)
                .extracting(each -> each.held)
                .containsExactly(Map.of(PAYMENTS, Copies.of(PAYMENTS, List.of(OURS))));
    }

    @Test
    @Tag("slow")
    void servicesThatOutgrowAConnectionAreDividedWithoutAGap() {
        connect();
        export(ORDERS, List.of(OURS));
        export(PAYMENTS, List.of(OURS));
        assertThat(there.siblings).hasSize(1);

        export(ORDERS, LARGE);
        export(PAYMENTS, LARGE);
        pass(SETTLE);

        assertThat(there.gone).isEmpty();
        assertThat(there.siblings)
                .extracting(each -> each.held.keySet())
                .containsExactlyInAnyOrder(Set.of(ORDERS), Set.of(PAYMENTS));
        export(PAYMENTS, List.of());
        pass(SETTLE);
        assertThat(there.siblings).hasSize(1);
    }

    @Test
    void lostExportConnectionResendsOnlyItsOwnServices() {
        connect();
        export(ORDERS, LARGE);
        export(PAYMENTS, List.of(OURS));
        there.written.clear();

        Objects.requireNonNull(there.siblings.get(1).listener).lost();
        run();

        assertThat(there.written).containsExactly(Copies.of(PAYMENTS, List.of(OURS)));
        mirror.lost();
        assertThat(there.siblings).isEmpty();
    }

    @Test
    void linkWithoutAConnectionForExportsIsReportedAsCut() {
        there.full = true;
        here.registered = List.of(OURS);
        connect();
        answer(list(false));

        pass(Duration.ofSeconds(10));
        assertThat(mirror.status("a:1", "", any -> {}))
                .extracting(MirrorStatus.Link::state, MirrorStatus.Link::error)
                .containsExactly(MirrorStatus.State.CUT, "a:1 accepts no further connection for exports");

        there.full = false;
        Objects.requireNonNull(there.siblings.get(0).listener).connected();
        assertThat(mirror.status("a:1", "", any -> {}).state()).isEqualTo(MirrorStatus.State.CURRENT);
        assertThat(there.written).containsExactly(copies(OURS));
    }

    private void export(ServiceKey service, List<Instance> instances) {
        here.byService.put(service, instances);
        mirror.changedHere(service);
        run();
    }

    private NamespaceMirror mirror(Direction direction) {
        MirrorConfig config = new MirrorConfig(
                List.of(ServerAddress.parse("127.0.0.1")),
                "",
                "",
                List.of(),
                direction,
                false,
                Duration.ofMinutes(5),
                SETTLE,
                SETTLE,
                "/nacos",
                1000,
                null);
        Totals totals = new Totals(LIST_BYTES_MAX);
        return new NamespaceMirror(
                "public",
                new NamespaceMirror.Shared(
                        config, MassLossConfig.defaults(), here, totals, () -> nowMillis, () -> nowMillis, tasks::add),
                there);
    }

    private void connect() {
        mirror.connected();
        mirror.listed(there.services);
        mirror.changedHere(ORDERS);
        run();
    }

    private void push(WireService list) {
        mirror.pushed(ORDERS, list);
        run();
    }

    private void answer(WireService list) {
        there.asked.remove().list().accept(list);
        run();
    }

    private void pass(Duration time) {
        for (long end = nowMillis + time.toMillis(); nowMillis < end; ) {
            nowMillis += 500;
            mirror.listed(there.services);
            mirror.tick();
            run();
        }
    }

    private void run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private static List<Instance> copies(Instance... originals) {
        return Copies.of(ORDERS, List.of(originals));
    }

    private static WireService list(boolean atThreshold, Instance... hosts) {
        int[] lengths = new int[hosts.length];
        Arrays.fill(lengths, 100);
        HostList all = new HostList(List.of(hosts), new long[hosts.length], lengths);
        return new WireService(ORDERS.name(), ORDERS.group(), "", all, 0, 0, atThreshold, false);
    }

    private final class Here implements Local {

        final Map<ServiceKey, List<Instance>> byService = new HashMap<>();
        List<Instance> registered = List.of();
        List<Instance> imported = List.of();
        int writes;
        boolean behind;

        @Override
        public boolean isBehind() {
            return behind;
        }

        @Override
        public boolean hasInstances(ServiceKey service) {
            return !exports(service).isEmpty() || !imported.isEmpty();
        }

        @Override
        public List<Instance> exports(ServiceKey service) {
            return Copies.of(service, byService.getOrDefault(service, registered));
        }

        @Override
        public Optional<Instance> substitute(ServiceKey service, Instance copy) {
            return Optional.empty();
        }

        @Override
        public void publish(
                String source,
                ServiceKey service,
                List<Instance> copies,
                Consumer<ImportOperator.Imported> done,
                Consumer<RegistryException> failed) {
            writes++;
            imported = copies;
            tasks.add(() -> done.accept(new ImportOperator.Imported(copies.size(), Map.of(), null)));
            tasks.add(() -> mirror.changedHere(service));
        }
    }

    private record Asked(Consumer<WireService> list, Consumer<RegistryException> failed) {}

    private final class There implements Remote {

        final Queue<Asked> asked = new ArrayDeque<>();
        final List<List<Instance>> written = new ArrayList<>();
        Set<ServiceKey> services = Set.of(ORDERS);
        boolean subscribed;
        boolean full;
        Set<ServiceKey> denied = Set.of();
        final List<There> siblings = new ArrayList<>();

        /** The services that have lost their last copy with a connection. */
        final List<ServiceKey> gone = new ArrayList<>();

        final Map<ServiceKey, List<Instance>> held = new HashMap<>();

        @Nullable
        Listener listener;

        @Override
        public boolean hasRoom() {
            return listener == null || !there.full;
        }

        @Override
        public boolean guardsLosses() {
            return false;
        }

        @Override
        public void subscribe(ServiceKey service, Consumer<WireService> list, Consumer<RegistryException> failed) {
            subscribed = true;
            asked.add(new Asked(list, failed));
        }

        @Override
        public void unsubscribe(ServiceKey service, Runnable done, Consumer<RegistryException> failed) {
            subscribed = false;
            tasks.add(done);
        }

        @Override
        public void healthy(ServiceKey service, Consumer<WireService> list, Consumer<RegistryException> failed) {
            asked.add(new Asked(list, failed));
        }

        @Override
        public void write(
                ServiceKey service, ServiceExport.Write write, Runnable done, Consumer<RegistryException> failed) {
            if (there.denied.contains(service)) {
                tasks.add(() -> failed.accept(new RegistryException(ErrorCode.FORBIDDEN, "no permission")));
                return;
            }
            held.put(service, write.batch());
            there.written.add(write.batch());
            tasks.add(done);
        }

        @Override
        public Remote sibling() {
            return new There();
        }

        @Override
        public void start(Listener events) {
            listener = events;
            there.siblings.add(this);
            if (!there.full) {
                tasks.add(events::connected);
            }
        }

        @Override
        public void tick() {}

        @Override
        public void close() {
            there.siblings.remove(this);
            held.keySet().stream()
                    .filter(service -> there.siblings.stream().noneMatch(other -> other.held.containsKey(service)))
                    .forEach(there.gone::add);
        }
    }
}
