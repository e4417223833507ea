package io.registry.server.core.push;

import static io.registry.server.core.CoreFixture.CALLER;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.CoreFixture.Receiver;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.member.Problem;
import io.registry.server.core.service.Selection;
import io.registry.server.diagnostics.ListProblems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A list above a subscriber's message limit, on a virtual clock. */
class WithheldListsTest {

    private static final int FITS = 40;
    private static final int TOO_MANY = 60;

    private final CoreFixture core = new CoreFixture();
    private final ConnectionOperator connections = core.operators.connections();
    private final ServiceKey orders = service("orders");
    private final Receiver provider = core.connect("provider");
    private final Receiver small = core.connect("small");

    @BeforeEach
    void start() {
        core.start(List.of());
        small.limit = new MessageLimit(65_536, true);
    }

    private void publish(int count) {
        List<Instance> instances = IntStream.rangeClosed(1, count)
                .mapToObj(port -> Instance.builder("127.0.0.2", port)
                        .metadata("m", "x".repeat(1_000))
                        .build())
                .toList();
        connections
                .registerBatch(CALLER, provider.client, orders, instances)
                .toCompletableFuture()
                .join();
    }

    private void subscribe(Receiver subscriber) {
        connections
                .subscribe(subscriber.client, orders, Selection.ALL)
                .toCompletableFuture()
                .join();
    }

    /** Lets the pushes go out, acknowledges them, and returns them. */
    private List<Push> receive(Receiver subscriber) {
        core.time.advance(Duration.ofSeconds(1));
        List<Push> pushes = List.copyOf(subscriber.pushes);
        subscriber.pushes.clear();
        pushes.forEach(push -> connections.acknowledged(subscriber.client, push.id(), true));
        core.time.advance(Duration.ofMillis(1));
        return pushes;
    }

    private List<Problem> problems() {
        List<Problem> found = new ArrayList<>();
        new ListProblems(core.pushes, core.clients).collect(found::add);
        return found;
    }

    private List<AckStatus> awaitAcks() {
        List<AckStatus> result = new ArrayList<>();
        core.loop.post(() -> core.pushes.awaitAcks(orders, Duration.ofMinutes(1), result::add));
        return result;
    }

    @Test
    void deltasStopWithOneNoticeAndResumeWithAFullList() {
        small.changes = true;
        publish(FITS);
        subscribe(small);
        receive(small);

        publish(TOO_MANY);
        assertThat(receive(small)).isEmpty();
        publish(TOO_MANY + 1);
        assertThat(receive(small)).isEmpty();

        assertThat(small.notices).isEqualTo(1);
        assertThat(problems()).singleElement().satisfies(problem -> {
            assertThat(problem.subject()).isEqualTo(orders.fullName());
            assertThat(problem.text()).contains("but 127.0.0.1:1 receives at most 65536");
            assertThat(problem.advice()).contains("registry.max-message-bytes");
        });

        publish(FITS + 1);

        assertThat(receive(small)).singleElement().isInstanceOf(Push.Service.class);
        assertThat(problems()).isEmpty();
    }

    @Test
    void aWaitCountsTheSubscriberAsMissingAndWaitsOnlyForTheOthers() {
        Receiver large = core.connect("large");
        subscribe(small);
        subscribe(large);
        publish(TOO_MANY);

        List<AckStatus> result = awaitAcks();
        receive(small);
        assertThat(result).isEmpty();
        receive(large);

        assertThat(result).containsExactly(new AckStatus(2, List.of(small.client)));
    }

    @Test
    void aWaitForTheChangeThatMakesTheListFitAwaitsItsPush() {
        publish(TOO_MANY);
        subscribe(small);
        publish(FITS);

        List<AckStatus> result = awaitAcks();
        assertThat(receive(small)).hasSize(1);

        assertThat(result).containsExactly(new AckStatus(1, List.of()));
    }

    @Test
    void aRefusedSubscriptionLastsWhileItsClientRetries() {
        publish(TOO_MANY);
        for (int retry = 0; retry < 10; retry++) {
            subscribe(small);
            core.time.advance(Duration.ofSeconds(15));
            assertThat(problems()).hasSize(1);
        }
        assertThat(awaitAcks()).containsExactly(new AckStatus(1, List.of(small.client)));

        core.time.advance(Duration.ofMinutes(1));

        assertThat(problems()).isEmpty();
        assertThat(core.pushes.slots()).isZero();
        assertThat(core.pushes.subscriptionBytes()).isZero();
        assertThat(small.pushes).isEmpty();
    }

    @Test
    void aRetryThatSucceedsIsPushedAndStays() {
        publish(TOO_MANY);
        subscribe(small);
        publish(FITS);

        subscribe(small);

        assertThat(receive(small)).hasSize(1);
        core.time.advance(Duration.ofMinutes(2));
        assertThat(core.pushes.slots()).isEqualTo(1);
    }

    @Test
    void anAcceptedSubscriptionOutlastsALaterRefusal() {
        subscribe(small);
        publish(TOO_MANY);
        subscribe(small);
        core.time.advance(Duration.ofMinutes(2));

        publish(FITS);

        assertThat(receive(small)).hasSize(1);
    }

    @Test
    void theProblemEndsWithItsSubscriber() {
        publish(TOO_MANY);
        subscribe(small);

        connections.gone(small.client, false);

        assertThat(problems()).isEmpty();
    }
}
