package io.registry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.stub.Await;
import io.registry.client.stub.StubServer;
import io.registry.proto.codec.Answers;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.PayloadError;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A refusal is not final, and affects only the refused caller. */
@Tag("sdk")
class RefusalTest {

    private static final ServiceKey SERVICE = new ServiceKey("public", "DEFAULT_GROUP", "s");
    private static final Instance ONE = Instance.of("10.0.0.1", 80);
    private static final Instance TWO = Instance.of("10.0.0.2", 80);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @SuppressWarnings("NullAway.Init")
    private StubServer server;

    @SuppressWarnings("NullAway.Init")
    private NamingService naming;

    /** The type of requests that the server has no right for; null for none. */
    private volatile @Nullable String refused;

    @BeforeEach
    void start() {
        server = StubServer.start();
        server.answer(this::answer);
        naming = client();
    }

    @AfterEach
    void end() {
        naming.close();
        server.close();
    }

    private NamingService client() {
        return RegistryClient.builder()
                .serverAddr(server.address())
                .grpcPortOffset(0)
                .redoInterval(Duration.ofMillis(200))
                .requestTimeout(Duration.ofSeconds(2))
                .cacheDirectory(directory)
                .build();
    }

    private @Nullable OutboundEnvelope answer(Envelope request) {
        if (request.type().equals(refused)) {
            return Answers.refusal(request.type().replace("Request", "Response"), PayloadError.NO_RIGHT, "no right");
        }
        return request.type().equals("SubscribeServiceRequest") ? StubServer.subscribed(SERVICE, 100, ONE) : null;
    }

    private static ServiceListener into(List<Integer> told) {
        return change -> told.add(change.instances().size());
    }

    /** The next connection is refused what the last one had. */
    private void refuse(String type) {
        int before = server.requests(type).size();
        refused = type;
        server.endStreams();
        Await.until("refused", () -> server.requests(type).size() > before);
    }

    @Test
    @Tag("slow")
    void aSecondSubscriptionThatIsRefusedLeavesTheFirstOneAsItIs() {
        List<Integer> first = new CopyOnWriteArrayList<>();
        List<Integer> second = new CopyOnWriteArrayList<>();
        naming.subscribe("s", into(first));
        try (NamingService other = client()) {
            refuse("SubscribeServiceRequest");
            assertThatThrownBy(() -> other.subscribe("s", into(second)))
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORBIDDEN));

            refused = null;
            Await.until("followed again", () -> naming.status().healthy());
            assertThat(naming.status().subscriptions()).isEqualTo(1);
            server.push(StubServer.service("1", SERVICE, 110, ONE, TWO));

            Await.until("told", () -> first.contains(2));
            assertThat(second).doesNotContain(2);
        }
    }

    @Test
    void aRejectedRedoIsRetriedOnTheSameConnection() {
        naming.registerInstance("s", ONE.ip(), 80);
        refuse("InstanceRequest");
        Await.until("shown", () -> !naming.status().refused().isEmpty());
        int connections = server.received("ConnectionSetupRequest").size();

        refused = null;

        Await.until("registered", () -> naming.status().healthy());
        assertThat(naming.status().refused()).isEmpty();
        assertThat(server.received("ConnectionSetupRequest")).hasSize(connections);
    }

    @Test
    void anInstanceIsNotRegisteredAgainAfterARejectedDeregistration() {
        naming.registerInstance("s", ONE.ip(), 80);
        refused = "InstanceRequest";

        assertThatThrownBy(() -> naming.deregisterInstance("s", ONE)).hasMessageContaining("no right");
        refused = null;
        server.endStreams();

        Await.until(
                "again",
                () -> server.received("ConnectionSetupRequest").size() == 2
                        && naming.status().registrations() == 0);
        assertThat(server.requests("InstanceRequest").stream()
                        .filter(request -> StubServer.body(request).contains("\"registerInstance\"")))
                .hasSize(1);
    }

    @Test
    void aRejectedRegistrationKeepsOtherCallersInstances() {
        naming.registerInstance("s", ONE.ip(), 80);
        try (NamingService other = client()) {
            other.registerInstance("s", TWO.ip(), 80);
            refused = "BatchInstanceRequest";
            assertThatThrownBy(() -> naming.registerInstance("s", "10.0.0.3", 80))
                    .hasMessageContaining("no right");
            refused = null;
            server.endStreams();

            Await.until(
                    "again",
                    () -> server.received("ConnectionSetupRequest").size() == 2
                            && naming.status().healthy());
            List<Envelope> batches = server.requests("BatchInstanceRequest");
            assertThat(StubServer.body(batches.get(batches.size() - 1)))
                    .contains(ONE.ip(), TWO.ip())
                    .doesNotContain("10.0.0.3");
        }
    }

    @Test
    void anUnacknowledgedInstanceIsDeregisteredAlthoughItsRetryWasRejected() {
        CountDownLatch answered = new CountDownLatch(1);
        AtomicBoolean first = new AtomicBoolean(true);
        server.answer(request -> {
            if (request.type().equals("InstanceRequest") && first.getAndSet(false)) {
                refused = "InstanceRequest";
                await(answered);
                return null;
            }
            return answer(request);
        });
        assertThatThrownBy(() -> naming.registerInstance("s", ONE.ip(), 80))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNREACHABLE));
        answered.countDown();
        Await.until("refused", () -> !naming.status().refused().isEmpty());
        refused = null;

        naming.deregisterInstance("s", ONE);

        assertThat(server.requests("InstanceRequest"))
                .anySatisfy(request -> assertThat(StubServer.body(request)).contains("\"deregisterInstance\""));
    }

    @Test
    void aBatchThatIsRefusedLeavesTheOneBefore() {
        naming.batchRegisterInstance("s", "DEFAULT_GROUP", List.of(ONE, TWO));
        refused = "BatchInstanceRequest";

        assertThatThrownBy(() -> naming.batchRegisterInstance(
                        "s", "DEFAULT_GROUP", List.of(Instance.of("10.0.0.3", 80), Instance.of("10.0.0.4", 80))))
                .hasMessageContaining("no right");

        assertThat(naming.status().healthy()).isTrue();
        assertThat(naming.status().registrations()).isEqualTo(1);
        assertThat(server.requests("InstanceRequest")).isEmpty();
        assertThat(server.requests("BatchInstanceRequest")).hasSize(2);
    }

    @Test
    void aCallArrivingWhileAnotherIsRefusedIsNotRefusedWithIt() throws Exception {
        CountDownLatch answered = new CountDownLatch(1);
        server.answer(request -> {
            if (!request.type().endsWith("InstanceRequest")
                    || !StubServer.body(request).contains("10.0.0.3")) {
                return null;
            }
            await(answered);
            return Answers.refusal(
                    request.type().replace("Request", "Response"), PayloadError.INVALID_PARAMETER, "bad weather");
        });
        try (NamingService other = client()) {
            CompletableFuture<Void> bad =
                    CompletableFuture.runAsync(() -> naming.registerInstance("s", "10.0.0.3", 80));
            Await.until("asked", () -> server.requests("InstanceRequest").size() == 1);
            CompletableFuture<Void> good = new CompletableFuture<>();
            Thread second = new Thread(() -> {
                other.registerInstance("s", ONE.ip(), 80);
                good.complete(null);
            });
            second.start();
            Await.until("waits, too", () -> second.getState() == Thread.State.TIMED_WAITING);
            answered.countDown();

            assertThat(good).succeedsWithin(Duration.ofSeconds(5));
            assertThat(bad).failsWithin(Duration.ofSeconds(5));
            assertThat(naming.status().registrations()).isZero();
            assertThat(other.status().healthy()).isTrue();
            assertThat(server.requests("BatchInstanceRequest")).isEmpty();
        }
    }

    @Test
    void aPendingRegistrationSurvivesTheRejectionOfTheNextChange() {
        AtomicReference<@Nullable PayloadError> error = new AtomicReference<>(PayloadError.SERVER_ERROR);
        server.answer(request -> {
            PayloadError now = request.type().endsWith("InstanceRequest") ? error.get() : null;
            return now == null ? null : Answers.refusal(request.type().replace("Request", "Response"), now, "not now");
        });
        assertThatThrownBy(() -> naming.registerInstance("s", ONE.ip(), 80))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INTERNAL));
        error.set(PayloadError.NO_RIGHT);
        assertThatThrownBy(() -> naming.registerInstance("s", TWO.ip(), 80))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORBIDDEN));
        error.set(null);
        server.endStreams();

        Await.until("registered", () -> naming.status().registered() == 1);
        List<Envelope> single = server.requests("InstanceRequest");
        assertThat(StubServer.body(single.get(single.size() - 1))).contains(ONE.ip());
    }

    @Test
    void aRejectedUnsubscribeLeavesTheStatusHealthy() {
        ServiceListener listener = into(new CopyOnWriteArrayList<>());
        naming.subscribe("s", listener);
        refused = "SubscribeServiceRequest";

        naming.unsubscribe("s", listener);

        Await.until("refused", () -> server.requests("SubscribeServiceRequest").size() == 2);
        assertThat(naming.status().subscriptions()).isZero();
        assertThat(naming.status().refused()).isEmpty();
        assertThat(naming.status().healthy()).isTrue();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
