package io.registry.server.core.push;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.service.Selection;
import io.registry.server.net.ip.CallerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The push budget of a member, on virtual time. All subscribers share a transport that writes ten pushes per millisecond. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
@Tag("protocols")
class PushQueueTest {

    private static final int PUSHES_PER_MILLI = 10;
    private static final long MAX_DELAY = PushConfig.defaults().maxDelay().toMillis();
    private static final long URGENT_DELAY = MAX_DELAY / 16;
    private static final long FIRST_DELAY = 600;

    /** The queue looks at its deadlines this often. */
    private static final long POLL = PushBudget.REFILL_MILLIS;

    private static final int TICK = 10;
    private static final int BUSY = 4_000;
    private static final ServiceKey ORDERS = service("orders");
    private static final ServiceKey STOCK = service("stock");
    private static final Instance FIRST = instance("127.0.0.1", 1);
    private static final Instance SECOND = instance("127.0.0.1", 2);

    private final CoreFixture core = new CoreFixture();
    private final ConnectionOperator connections = core.operators.connections();
    private final Map<String, ClientId> publishers = new HashMap<>();

    /** When the transport has written all it was given, in pushes since the start of the clock. */
    private long writtenAt;

    private long sent;
    private int clients;
    private boolean reportsWrites = true;

    @BeforeEach
    void start() {
        core.start(List.of());
    }

    @Test
    void aLoneChangeIsWrittenWithoutAPauseEvenIfItCostsMoreThanTheBudgetHolds() {
        List<Follower> followers = follow(ORDERS, 8_000);
        long start = now();

        change(ORDERS);
        core.time.advance(Duration.ofSeconds(2));

        assertThat(followers).allMatch(Follower::isCurrent);
        assertThat(followers.get(0).receivedAt).isEqualTo(start);
        assertThat(writtenAt / PUSHES_PER_MILLI - start).isEqualTo(8_000 / PUSHES_PER_MILLI);
    }

    @Test
    void lightChurnIsNotDelayedByCommands() {
        Follower follower = follow(ORDERS, 10).get(0);

        run(10_000, BUSY, tick -> {
            if (tick % 5 == 0) {
                register("moving", instance("127.0.0.2", 1 + tick));
                assertThat(follower.isCurrent()).isTrue();
            }
        });
    }

    @Test
    void aScaleOutIsPushedAboutTwiceASecondAndARemovalAtOnce() {
        Follower follower = followOrders();
        int before = follower.pushes;

        run(9_500, 0, tick -> {
            if (tick % 10 == 0) {
                register("new" + tick, instance("127.0.0.3", 1 + tick));
            }
            assertThat(follower.lag()).isLessThanOrEqualTo(450);
        });

        assertThat(follower.pushes - before).isEqualTo(PushPacing.BURST + 20);
        assertThat(follower.isCurrent()).isFalse();
        connections.gone(publisher("a"), false);
        assertThat(follower.isCurrent()).isTrue();
    }

    @Test
    void onABusyMemberOnePushCarriesAStepOfARollingDeployment() {
        Follower follower = followOrders();
        follow(STOCK, PushPacing.BUSY_PUSHES_PER_SECOND);
        change(STOCK);
        register("c", instance("127.0.0.1", 3));
        assertThat(follower.isCurrent()).as("the first step is a lone change").isTrue();
        core.time.advance(Duration.ofSeconds(30));
        int before = follower.pushes;

        change(STOCK);
        register("d", instance("127.0.0.1", 4));
        core.time.advance(Duration.ofMillis(400));
        connections.gone(publisher("a"), false);

        assertThat(follower.isCurrent()).isTrue();
        assertThat(follower.pushes - before).isOne();

        register("e", instance("127.0.0.1", 5));
        core.time.advance(Duration.ofMillis(450));
        assertThat(follower.isCurrent())
                .as("an addition that no removal follows")
                .isTrue();
    }

    @Test
    void aRetryWaitsForTheBudget() {
        register("a", FIRST);
        CoreFixture.Receiver client = core.connect("refusing");
        connections.subscribe(client.client, ORDERS, Selection.ALL);
        ServiceKey large = service("large");
        follow(large, 9_000);
        int before = client.pushes.size();
        connections.acknowledged(client.client, client.pushes.get(before - 1).id(), false);
        change(large);

        run(1_000 + FIRST_DELAY / 2, BUSY, tick -> {});
        assertThat(client.pushes).hasSize(before);
        run(FIRST_DELAY, BUSY, tick -> {});
        assertThat(client.pushes).hasSize(before + 1);
    }

    @Test
    void configurationNotificationsAreUrgentAndMergeWhileTheyWait() {
        ConfigKey key = new ConfigKey("", "G", "a");
        CoreFixture.Receiver client = core.connect("listener");
        core.configListeners.listen(
                client.client,
                Map.of(
                        new ConfigListeners.Named(key, ""),
                        new ConfigListenerView(
                                "127.0.0.1",
                                "shop",
                                Origin.Protocol.GRPC,
                                "",
                                new GrayClient("127.0.0.1", Map.of(), ""))));
        overdraw();

        run(
                POLL,
                BUSY,
                tick -> core.configListeners.notifyWhen(
                        () -> true, (entry, listener) -> false, client.client, List.of(key)));
        assertThat(client.pushes).isEmpty();
        run(URGENT_DELAY + TICK, BUSY, tick -> {});
        assertThat(client.pushes).hasSize(1);
    }

    @Test
    void withoutOtherCommandsPushesTakeUpToHalfOfTheTime() {
        assertThat(shareOfPushes(0)).isBetween(0.35, 0.5);
    }

    @Test
    void whileCommandsArriveTheyTakeATwentieth() {
        assertThat(shareOfPushes(BUSY)).isBetween(0.04, 0.06);
    }

    /** Services of 100 subscribers change in turn, each too often for the budget but seldom enough to stay within the delay. */
    private double shareOfPushes(int commandsPerSecond) {
        List<ServiceKey> services = followed(commandsPerSecond == 0 ? 100 : 10, 100);
        IntConsumer churn = tick -> change(services.get(tick % services.size()));
        // Until the initial credit is spent, and the delay has grown.
        run(45_000, commandsPerSecond, churn);
        long before = sent;
        run(10_000, commandsPerSecond, churn);
        return (double) (sent - before) / PUSHES_PER_MILLI / 10_000;
    }

    @Test
    void aStormIsPushedSoonAtFirstAndOnlyWithinTheLongestDelayOnceItHasLasted() {
        List<ServiceKey> services =
                IntStream.range(0, 40).mapToObj(i -> service("s" + i)).toList();
        List<Follower> watched =
                services.stream().map(service -> follow(service, 100).get(99)).toList();
        LongFunction<IntConsumer> storm = delay -> tick -> {
            change(services.get(tick % services.size()));
            assertThat(watched).allMatch(follower -> follower.lag() <= delay + 2 * POLL);
        };

        run(5_000, BUSY, storm.apply(FIRST_DELAY));
        run(30_000, BUSY, storm.apply(MAX_DELAY));
        long before = sent;
        run(20_000, BUSY, storm.apply(MAX_DELAY));

        // Unmerged, 2,000 changes would be 200,000 pushes.
        assertThat(sent - before).isLessThan(30_000);
        core.time.advance(Duration.ofMillis(1_500));
        assertThat(watched).allMatch(Follower::isCurrent);
        assertThat(core.pushes.queued()).isZero();
        core.time.advance(Duration.ofSeconds(1));
        change(services.get(0));
        assertThat(watched.get(0).isCurrent()).isTrue();

        core.time.advance(Duration.ofSeconds(30));
        run(5_000, BUSY, storm.apply(FIRST_DELAY));
    }

    @Test
    void aServiceThatChangesAllTheTimeGetsNoMoreTurnsThanAnother() {
        Follower ofHot = follow(ORDERS, 1_000).get(0);
        Follower ofCalm = follow(STOCK, 10).get(0);
        run(3_000, 0, tick -> change(ORDERS));
        int before = ofHot.pushes;

        change(STOCK);
        while (!ofCalm.isCurrent()) {
            run(TICK, 0, tick -> change(ORDERS));
        }

        assertThat(ofHot.pushes - before).isLessThanOrEqualTo(2);
    }

    static Stream<Named<Consumer<PushQueueTest>>> urgentChanges() {
        return Stream.of(
                Named.of("deregistered", t -> t.connections.deregister(CoreFixture.CALLER, t.publisher("a"), ORDERS)),
                Named.of("disconnected", t -> t.connections.gone(t.publisher("a"), false)),
                Named.of("moved", t -> t.register("a", instance("127.0.0.2", 1))),
                Named.of("disabled", t -> t.register("a", FIRST.with(1, false, Map.of()))),
                Named.of("weight 0", t -> t.register("a", FIRST.with(0, true, Map.of()))),
                Named.of("unhealthy", t -> t.register("a", FIRST.withHealthy(false))),
                Named.of("disabled on a new connection", t -> t.register("c", FIRST.with(1, false, Map.of()))),
                Named.of(
                        "overridden",
                        t -> t.core.operators
                                .overrides()
                                .set(
                                        ORDERS,
                                        OverrideTarget.address("127.0.0.1", 1),
                                        new InstancePatch(null, false, null),
                                        0)),
                Named.of("removed after an addition", t -> {
                    t.register("c", instance("127.0.0.1", 3));
                    t.run(FIRST_DELAY / 4, BUSY, tick -> {});
                    t.connections.gone(t.publisher("a"), false);
                }),
                Named.of("awaited", t -> {
                    t.register("c", instance("127.0.0.1", 3));
                    t.core.loop.post(() -> t.core.pushes.awaitAcks(ORDERS, Duration.ofSeconds(1), status -> {}));
                }));
    }

    @ParameterizedTest
    @MethodSource("urgentChanges")
    @Tag("slow")
    void aChangeThatTakesAnInstanceOutOfTrafficOvertakesOthers(Consumer<PushQueueTest> change) {
        Follower follower = followOrders();
        Follower ofStock = follow(STOCK, 1).get(0);
        overdraw();
        change(STOCK);

        change.accept(this);
        assertThat(follower.isCurrent()).isFalse();
        run(URGENT_DELAY + POLL, BUSY, tick -> {});

        assertThat(follower.isCurrent()).isTrue();
        assertThat(ofStock.isCurrent()).isFalse();
    }

    static Stream<Named<Consumer<PushQueueTest>>> ordinaryChanges() {
        return Stream.of(
                Named.of("added", t -> t.register("c", instance("127.0.0.1", 3))),
                Named.of(
                        "added disabled",
                        t -> t.register("c", instance("127.0.0.1", 3).with(1, false, Map.of()))),
                Named.of("weight", t -> t.register("a", FIRST.with(5, true, Map.of()))),
                Named.of("metadata", t -> t.register("a", FIRST.with(1, true, Map.of("zone", "b")))));
    }

    @ParameterizedTest
    @MethodSource("ordinaryChanges")
    void anyOtherChangeWaitsForTheBudget(Consumer<PushQueueTest> change) {
        Follower follower = followOrders();
        overdraw();

        change.accept(this);
        run(FIRST_DELAY - POLL, BUSY, tick -> {});
        assertThat(follower.isCurrent()).isFalse();
        run(2 * POLL, BUSY, tick -> {});

        assertThat(follower.isCurrent()).isTrue();
    }

    @Test
    void aPersistentInstanceWaitsToBeAddedButNotToBeRemoved() {
        persist(FIRST);
        Follower follower = subscribe(ORDERS);
        overdraw();

        persist(SECOND);
        run(2 * URGENT_DELAY, BUSY, tick -> {});
        assertThat(follower.isCurrent()).isFalse();
        persist(SECOND.withHealthy(false));
        run(URGENT_DELAY + POLL, BUSY, tick -> {});

        assertThat(follower.isCurrent()).isTrue();
    }

    @Test
    void theFirstInstanceOfAServiceIsUrgent() {
        Follower follower = subscribe(ORDERS);
        overdraw();

        register("a", FIRST);
        run(URGENT_DELAY + POLL, BUSY, tick -> {});

        assertThat(follower.isCurrent()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAdditionThatLiftsTheProtectionThresholdIsUrgent(boolean protectionWasPushed) {
        core.operators.services().create(ORDERS, new ServiceMetadata(true, 0.5f, Map.of(), Selector.NONE));
        register("a", FIRST);
        Follower early = protectionWasPushed ? subscribe(ORDERS) : null;
        register("b", SECOND.withHealthy(false));
        overdraw();
        Follower follower = early == null ? subscribe(ORDERS) : early;

        // The unhealthy instance was shown as healthy, and now no longer is.
        register("c", instance("127.0.0.1", 3));
        run(URGENT_DELAY + POLL, BUSY, tick -> {});
        assertThat(follower.isCurrent()).isTrue();

        register("d", instance("127.0.0.1", 4));
        run(2 * URGENT_DELAY, BUSY, tick -> {});
        assertThat(follower.isCurrent()).isFalse();
    }

    static Stream<Named<Consumer<PushQueueTest>>> releases() {
        return Stream.of(
                Named.of("its client is back without it", PushQueueTest::returnWithAnotherInstance),
                Named.of("by an operator", t -> t.core.loop.post(() -> t.core.guard.release(ORDERS))));
    }

    /** Only a replica can bring a lost client back. */
    private void returnWithAnotherInstance() {
        NodeId owner = new NodeId("n2");
        ClientData data = ClientData.EMPTY.with(ORDERS, InstanceBytes.of(instance("127.0.2.1", 1), ORDERS));
        DistroRecord<ClientData> back = new DistroRecord<>(
                publisher("p1"),
                ClientKind.CONNECTION,
                owner,
                1,
                new Version(1, 1, 0, owner, 1),
                data,
                Cause.PUBLISHED);
        core.loop.post(() ->
                core.services.changed(new DistroChange<>(back.client(), null, back, List.of(ORDERS), Cause.PUBLISHED)));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theReleaseOfARetainedInstanceIsUrgent(Consumer<PushQueueTest> release) {
        IntStream.rangeClosed(1, 10).forEach(i -> register("p" + i, instance("127.0.1." + i, 1)));
        Follower follower = subscribe(ORDERS);
        IntStream.rangeClosed(1, 8).forEach(i -> connections.gone(publisher("p" + i), false));
        overdraw();
        assertThat(core.shown(ORDERS)).contains("127.0.1.1:1");

        release.accept(this);
        assertThat(core.shown(ORDERS)).doesNotContain("127.0.1.1:1");
        run(URGENT_DELAY + POLL, BUSY, tick -> {});

        assertThat(follower.isCurrent()).isTrue();
    }

    @Test
    void aRemovalOvertakesABatchThatHasBegun() {
        Follower follower = followOrders();
        Follower lastOfStock = follow(STOCK, 6_000).get(5_999);
        change(STOCK);

        connections.gone(publisher("a"), false);
        core.time.advance(Duration.ofMillis(TICK));

        assertThat(follower.isCurrent()).isTrue();
        assertThat(lastOfStock.isCurrent()).isFalse();
    }

    @Test
    void removalsThatNeverEndDoNotStarveAnAddition() {
        List<ServiceKey> flapping = followed(8, 600);
        Follower follower = followOrders();
        IntConsumer flap = tick -> connections.register(
                CoreFixture.CALLER, publisher("flap"), flapping.get(tick % 8), instance("127.0.0.9", 1 + tick));
        run(2_000, 0, flap);

        register("c", instance("127.0.0.1", 3));
        run(FIRST_DELAY - POLL, 0, flap);
        assertThat(follower.isCurrent()).isFalse();
        run(3 * POLL, 0, flap);

        assertThat(follower.isCurrent()).isTrue();
    }

    @Test
    void theRepeatedPushOfANewSubscriptionMergesWithAWaitingChange() {
        followOrders();
        overdraw();
        Follower before = subscribe(ORDERS);
        run(2 * POLL, BUSY, tick -> {});
        register("c", instance("127.0.0.1", 3));
        Follower after = subscribe(ORDERS);

        core.time.advance(Duration.ofSeconds(10));

        assertThat(List.of(before, after)).allMatch(follower -> follower.pushes == 1 && follower.isCurrent());
    }

    @Test
    void aRetriedSubscribeRequestKeepsTheRepeatedPushThatWaits() {
        followOrders();
        overdraw();
        Follower follower = subscribe(ORDERS);
        run(FIRST_DELAY / 2, BUSY, tick -> {});
        assertThat(follower.pushes).isZero();

        connections.subscribe(follower.client, ORDERS, Selection.ALL);
        core.time.advance(Duration.ofSeconds(10));

        assertThat(follower.pushes).isOne();
    }

    @Test
    void aRepeatedSubscribeRequestKeepsThePushOfAChangeThatWaits() {
        Follower follower = followOrders();
        overdraw();
        register("c", instance("127.0.0.1", 3));

        connections.subscribe(follower.client, ORDERS, Selection.ALL);
        core.time.advance(Duration.ofSeconds(10));

        assertThat(follower.isCurrent()).isTrue();
    }

    @Test
    void aPushThatWaitsForResponsesHasOneTimerHoweverOftenTheServiceChanges() {
        Follower follower = followOrders();
        IntConsumer queryAndChange = tick -> {
            core.pushes.answering(follower.client, ORDERS);
            change(ORDERS);
        };
        long start = core.loop.turns();
        run(1_000, 0, queryAndChange);
        long inFirstSecond = core.loop.turns() - start;
        run(10_000, 0, queryAndChange);

        long before = core.loop.turns();
        run(1_000, 0, queryAndChange);

        assertThat(core.loop.turns() - before).isLessThan(2 * inFirstSecond);
    }

    @Test
    void aWaitingChangeCountsAsLagOfItsSubscribers() {
        followOrders();
        overdraw();
        long changedNanos = now() * 1_000_000;
        register("c", instance("127.0.0.1", 3));
        run(FIRST_DELAY / 2, BUSY, tick -> {});

        List<Long> since = new ArrayList<>();
        SubscriptionState.forEach(core.pushes, ORDERS, state -> since.add(state.behindSinceNanos()));

        assertThat(since).containsExactly(changedNanos);
    }

    @Test
    void writesThatAreNeverReportedHoldTheRestUpForASecond() {
        int window = PushQueue.WINDOW_SLICES * PushQueue.SLICE_PUSHES;
        List<Follower> followers = follow(ORDERS, window + 1);
        reportsWrites = false;

        change(ORDERS);
        core.time.advance(Duration.ofMillis(950));
        assertThat(followers).filteredOn(Follower::isCurrent).hasSize(window);
        core.time.advance(Duration.ofMillis(2 * POLL));

        assertThat(followers).allMatch(Follower::isCurrent);
    }

    @Test
    void onePauseOfTheProcessDoesNotEmptyTheBudget() {
        PushBudget budget = new PushBudget(() -> 0, 0);

        budget.charge(Duration.ofSeconds(10).toNanos());

        assertThat(budget.hasCredit()).isTrue();
    }

    /** Leaves the budget with its largest debt and the queue empty. While busy, the member needs 5 s to repay that. */
    private void overdraw() {
        ServiceKey large = service("large");
        follow(large, 9_000);
        change(large);
        run(9_000 / PUSHES_PER_MILLI + TICK, BUSY, tick -> {});
    }

    /** Lets time pass with commands that change nothing, and calls {@code each} every {@link #TICK}. */
    private void run(long millis, int commandsPerSecond, IntConsumer each) {
        for (int tick = 0; tick < millis / TICK; tick++) {
            each.accept(tick);
            for (int i = 0; i < commandsPerSecond * TICK / 1_000; i++) {
                core.loop.call(() -> true);
            }
            core.time.advance(Duration.ofMillis(TICK));
        }
    }

    private Follower followOrders() {
        register("a", FIRST);
        register("b", SECOND);
        Follower follower = subscribe(ORDERS);
        core.time.advance(Duration.ofSeconds(5));
        return follower;
    }

    private List<ServiceKey> followed(int services, int subscribers) {
        List<ServiceKey> keys =
                IntStream.range(0, services).mapToObj(i -> service("s" + i)).toList();
        keys.forEach(key -> follow(key, subscribers));
        return keys;
    }

    /** Gives a service an instance and subscribers, and waits until the member is quiet again. */
    private List<Follower> follow(ServiceKey service, int count) {
        change(service);
        List<Follower> followers =
                IntStream.range(0, count).mapToObj(i -> subscribe(service)).toList();
        core.time.advance(Duration.ofSeconds(10));
        return followers;
    }

    private Follower subscribe(ServiceKey service) {
        Follower follower = new Follower(service);
        ClientId client = follower.client;
        connections.connected(
                client,
                new ConnectionDetails(CallerAddress.direct("127.0.0.1"), 1, "test", "unknown", Map.of(), 0),
                HolderId.ofConnection(client),
                follower);
        connections.subscribe(client, service, Selection.ALL);
        return follower;
    }

    /** Makes a change that is not urgent, except for the first. */
    private void change(ServiceKey service) {
        Instance changed = FIRST.with(1, true, Map.of("after", Long.toString(core.services.revision(service))));
        connections
                .register(CoreFixture.CALLER, publisher("changes"), service, changed)
                .toCompletableFuture()
                .join();
    }

    private void register(String publisher, Instance instance) {
        connections
                .register(CoreFixture.CALLER, publisher(publisher), ORDERS, instance)
                .toCompletableFuture()
                .join();
    }

    private void persist(Instance instance) {
        core.operators
                .instances()
                .register(CoreFixture.CALLER, ORDERS, instance.withEphemeral(false))
                .toCompletableFuture()
                .join();
    }

    private ClientId publisher(String name) {
        return publishers.computeIfAbsent(name, id -> core.connect(id).client);
    }

    private long now() {
        return core.time.monotonicMillis();
    }

    private final class Follower implements Pusher {

        private final ClientId client = new ClientId("f" + clients++);
        private final ServiceKey service;
        private long revision;
        private long behindSince = -1;
        private long receivedAt;
        private int pushes;

        Follower(ServiceKey service) {
            this.service = service;
        }

        boolean isCurrent() {
            return revision == core.services.revision(service);
        }

        /** Returns the milliseconds that its oldest missing change has waited. Call at every tick. */
        long lag() {
            if (isCurrent() || behindSince < 0 || receivedAt >= behindSince) {
                behindSince = isCurrent() ? -1 : now();
            }
            return behindSince < 0 ? 0 : now() - behindSince;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Push push) {
            revision = ((Push.Service) push).answer().payload().revision();
            receivedAt = now();
            pushes++;
            sent++;
            writtenAt = Math.max(writtenAt, now() * PUSHES_PER_MILLI) + 1;
        }

        @Override
        public void whenWritten(Runnable task) {
            if (reportsWrites) {
                core.loop.after(Duration.ofMillis(writtenAt / PUSHES_PER_MILLI - now()), task);
            }
        }

        @Override
        public boolean acknowledges() {
            return false;
        }

        @Override
        public boolean takesChanges() {
            return false;
        }
    }
}
