package io.registry.server.core.push;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServicePayload;
import io.registry.server.testkit.Await;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class PushServiceTest {

    private final CoreFixture core = new CoreFixture();
    private final ServiceKey orders = service("orders");
    private final CoreFixture.Receiver subscriber = core.connect("s");
    private final CoreFixture.Receiver publisher = core.connect("p");

    private void publish(int port) {
        core.operators
                .connections()
                .register(CoreFixture.CALLER, publisher.client, orders, instance("10.0.0.1", port))
                .toCompletableFuture()
                .join();
    }

    private void subscribe() {
        core.operators
                .connections()
                .subscribe(subscriber.client, orders, Selection.ALL)
                .toCompletableFuture()
                .join();
    }

    private void acknowledge(boolean success) {
        long last = subscriber.pushes.get(subscriber.pushes.size() - 1).id();
        core.operators.connections().acknowledged(subscriber.client, last, success);
    }

    @Test
    void theFirstChangeAfterAQuietTimeLeavesAtOnce() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));

        publish(1);

        assertThat(subscriber.pushes).hasSize(1);
        assertThat(subscriber.lastHosts()).contains("\"port\":1,");
    }

    @Test
    void changesGatherAfterAPushAndOnlyTheNewestStateIsSent() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));

        for (int port = 1; port <= 20; port++) {
            publish(port);
        }
        assertThat(subscriber.pushes).hasSize(1);
        core.time.advance(Duration.ofMillis(60));

        assertThat(subscriber.pushes).hasSize(2);
        assertThat(subscriber.lastHosts()).contains("\"port\":20,");
    }

    @Test
    void aPushDoesNotOvertakeTheAnswerToItsSubscription() {
        core.time.advance(Duration.ofSeconds(1));
        subscribe();

        publish(1);
        assertThat(subscriber.pushes).isEmpty();
        core.time.advance(Duration.ofMillis(50));

        assertThat(subscriber.pushes).hasSize(1);
    }

    @Test
    void aSecondQueryProlongsTheDelayOfAPush() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));
        query();
        publish(1);
        core.time.advance(Duration.ofMillis(40));

        query();
        core.time.advance(Duration.ofMillis(49));
        assertThat(subscriber.pushes).isEmpty();
        core.time.advance(Duration.ofMillis(1));

        assertThat(subscriber.pushes).hasSize(1);
    }

    @Test
    void steadyQueriesDelayAPushForFiveSettleTimes() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));
        queryFor(10);

        publish(1);
        queryFor(240);
        assertThat(subscriber.pushes).isEmpty();
        queryFor(10);
        assertThat(subscriber.pushes).hasSize(1);
        queryFor(1_000);

        assertThat(subscriber.pushes).hasSize(1);
    }

    @Test
    void steadyPollsDelayAPushForFiveSettleTimes() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));
        subscribe();

        publish(1);
        for (int i = 0; i < 25; i++) {
            subscribe();
            core.time.advance(Duration.ofMillis(10));
        }

        assertThat(subscriber.lastHosts()).contains("\"port\":1,");
    }

    /** Queries and changes never pause for the settle time, and then both end. */
    @Test
    void theLastPushFollowsEveryOlderResponseByTheSettleTime() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));
        Random random = new Random(1);
        for (int round = 0, port = 0; round < 30; round++) {
            subscriber.pushes.clear();
            for (int change = 0; change < 30; change++) {
                queryFor(10 + 10 * random.nextInt(4));
                query();
                publish(++port);
            }
            assertThat(subscriber.pushes).as("pushes in round %d", round).isNotEmpty();
            queryFor(40);
            subscriber.pushes.clear();

            queryFor(400);

            assertThat(subscriber.lastHosts()).contains("\"port\":" + port + ",");
            acknowledge(true);
        }
    }

    private void query() {
        core.operators.connections().query(subscriber.client, orders, Selection.ALL);
    }

    private void queryFor(int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            query();
            core.time.advance(Duration.ofMillis(10));
        }
    }

    @Test
    void currentListIsPushedOnceAfterTheSubscribeResponse() {
        publish(1);
        subscribe();
        assertThat(subscriber.pushes).isEmpty();

        core.time.advance(Duration.ofMillis(50));
        assertThat(subscriber.pushes).hasSize(1);
        assertThat(subscriber.lastHosts()).contains("\"port\":1,");
        acknowledge(true);
        core.time.advance(Duration.ofMinutes(1));

        assertThat(subscriber.pushes).hasSize(1);
    }

    @Test
    void anEmptyListIsPushedToANewSubscriberLate() {
        subscribe();
        core.time.advance(Duration.ofSeconds(5));
        assertThat(subscriber.pushes).isEmpty();

        core.time.advance(Duration.ofSeconds(2));
        assertThat(subscriber.pushes).hasSize(1);
        assertThat(subscriber.lastHosts()).doesNotContain("port");
        acknowledge(true);
        core.time.advance(Duration.ofMinutes(1));

        assertThat(subscriber.pushes).hasSize(1);
    }

    /** A service that has gone has no revision; what was sent about it before is still outdated. */
    @Test
    void anEmptyListIsPushedThoughTheServiceHasGoneMeanwhile() {
        publish(1);
        core.operators.connections().deregister(CoreFixture.CALLER, publisher.client, orders);
        subscribe();

        core.loop.post(() -> core.services.remove(orders));
        core.time.advance(Duration.ofSeconds(7));

        assertThat(subscriber.pushes).hasSize(1);
        assertThat(subscriber.lastHosts()).isEmpty();
    }

    @Test
    void anEmptyListIsNotPushedWhenAnInstanceHasRegistered() {
        subscribe();
        core.time.advance(Duration.ofSeconds(3));
        publish(1);
        acknowledge(true);

        core.time.advance(Duration.ofMinutes(1));

        assertThat(subscriber.pushes).hasSize(1);
        assertThat(subscriber.lastHosts()).contains("\"port\":1,");
    }

    @Test
    void aSubscriptionThatIsRepeatedIsNotPushedAgain() {
        publish(1);
        subscribe();
        core.time.advance(Duration.ofSeconds(1));
        acknowledge(true);

        subscribe();
        core.time.advance(Duration.ofMinutes(1));

        assertThat(subscriber.pushes).hasSize(1);
    }

    @Test
    void anIdenticalRegistrationIsNotPushed() {
        publish(1);
        subscribe();
        core.time.advance(Duration.ofSeconds(1));
        acknowledge(true);
        long revision = core.services.revision(orders);

        publish(1);
        core.time.advance(Duration.ofSeconds(10));

        assertThat(core.services.revision(orders)).isEqualTo(revision);
        assertThat(subscriber.pushes).as("that of the subscription").hasSize(1);
    }

    @Test
    void aBlockedSubscriberGetsTheNewestStateWhenItReadsAgain() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));
        subscriber.ready = false;
        for (int port = 1; port <= 5; port++) {
            publish(port);
            core.time.advance(Duration.ofMillis(100));
        }
        assertThat(subscriber.pushes).isEmpty();

        subscriber.ready = true;
        core.operators.connections().ready(subscriber.client);

        assertThat(subscriber.pushes).hasSize(1);
        assertThat(subscriber.lastHosts()).contains("\"port\":5,");
    }

    @Test
    void aPushWithoutAcknowledgementIsRepeatedAfterTheTimeoutAndThenNoMore() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));
        publish(1);
        core.time.advance(Duration.ofMillis(4_900));
        assertThat(subscriber.pushes).hasSize(1);

        core.time.advance(Duration.ofMillis(200));
        assertThat(subscriber.pushes).hasSize(2);
        acknowledge(true);
        core.time.advance(Duration.ofMinutes(1));

        assertThat(subscriber.pushes).hasSize(2);
    }

    @Test
    void anUnacknowledgedPushDoesNotKeepItsList() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));
        publish(1);
        WeakReference<ServicePayload> list = new WeakReference<>(
                ((Push.Service) subscriber.pushes.remove(0)).answer().payload());

        publish(2);
        core.time.advance(Duration.ofMillis(100));

        assertThat(core.pushes.outstanding()).isEqualTo(2);
        Await.until("the first list is collected", Duration.ofSeconds(10), () -> {
            System.gc();
            return list.get() == null;
        });
    }

    @Test
    void onlyTheOldestPushesAndTheNewestAreAwaited() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));

        for (int port = 1; port <= 50; port++) {
            publish(port);
            core.time.advance(Duration.ofMillis(50));
        }

        assertThat(subscriber.pushes).hasSize(50);
        assertThat(core.pushes.outstanding()).isEqualTo(4);
        core.operators
                .connections()
                .acknowledged(subscriber.client, subscriber.pushes.get(0).id(), true);
        assertThat(core.pushes.outstanding()).isEqualTo(3);
        core.time.advance(Duration.ofSeconds(5));
        assertThat(subscriber.pushes).as("with the newest again").hasSize(51);
        acknowledge(true);
        assertThat(core.pushes.outstanding()).isZero();
    }

    @Test
    void aRefusedPushIsRepeatedASecondLaterAndNotBefore() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));
        publish(1);

        acknowledge(false);
        core.time.advance(Duration.ofMillis(950));
        assertThat(subscriber.pushes).hasSize(1);
        core.time.advance(Duration.ofMillis(100));

        assertThat(subscriber.pushes).hasSize(2);
    }

    @Test
    void aPushThatFailsCostsNoOtherSubscriberItsTurnAndIsMadeUpFor() {
        subscribe();
        CoreFixture.Receiver next = core.connect("t");
        core.operators.connections().subscribe(next.client, orders, Selection.ALL);
        core.time.advance(Duration.ofSeconds(1));
        subscriber.broken = true;

        publish(1);
        assertThat(next.pushes).hasSize(1);
        core.time.advance(Duration.ofSeconds(3));
        subscriber.broken = false;
        core.time.advance(Duration.ofSeconds(1));

        assertThat(subscriber.pushes).hasSize(1);
        assertThat(subscriber.lastHosts()).contains("\"port\":1,");
        assertThat(next.pushes).hasSize(1);
    }

    @Test
    void aPushThatFailsCostsNoOtherServiceOfTheSameSubscriberItsTurn() {
        ServiceKey stock = service("stock");
        subscribe();
        core.operators.connections().subscribe(subscriber.client, stock, Selection.ALL);
        core.time.advance(Duration.ofSeconds(1));
        subscriber.ready = false;
        publish(1);
        core.operators.connections().register(CoreFixture.CALLER, publisher.client, stock, instance("10.0.0.1", 2));
        subscriber.ready = true;
        subscriber.broken = true;

        core.operators.connections().ready(subscriber.client);
        subscriber.broken = false;
        core.time.advance(Duration.ofMillis(1_100));

        assertThat(subscriber.pushes).hasSize(2);
    }

    @Test
    void changesWhilePushesAreOffAreSentWhenTheyAreOnAgain() {
        subscribe();
        core.time.advance(Duration.ofSeconds(7));
        acknowledge(true);
        subscriber.pushes.clear();
        core.switches.setLocal(Switches.PUSH_ENABLED, "false");
        publish(1);
        core.time.advance(Duration.ofMinutes(1));
        assertThat(subscriber.pushes).isEmpty();

        core.switches.setLocal(Switches.PUSH_ENABLED, "true");
        core.time.advance(Duration.ofSeconds(2));

        assertThat(subscriber.pushes).hasSize(1);
        assertThat(subscriber.lastHosts()).contains("\"port\":1,");
    }

    @Test
    void nothingIsPushedAfterTheEndOfASubscription() {
        subscribe();
        core.time.advance(Duration.ofSeconds(1));
        core.operators.connections().unsubscribe(subscriber.client, orders, Selection.ALL);

        publish(1);
        core.time.advance(Duration.ofSeconds(10));

        assertThat(subscriber.pushes).isEmpty();
        assertThat(core.pushes.slots()).isZero();
    }

    @Test
    void theEndOfAConnectionLeavesNoSubscriptionBehind() {
        subscribe();
        core.operators.connections().gone(subscriber.client, false);

        publish(1);

        assertThat(core.pushes.slots()).isZero();
        assertThat(subscriber.pushes).isEmpty();
    }
}
