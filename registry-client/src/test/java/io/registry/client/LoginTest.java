package io.registry.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.client.stub.Await;
import io.registry.client.stub.StubServer;
import io.registry.proto.codec.Answers;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.PayloadError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that grants nothing without a token, and what becomes of requests while there is none that it takes. */
@Tag("sdk")
class LoginTest {

    private static final Instance ONE = Instance.builder("10.0.0.1", 80)
            .metadata(PreservedMetadata.HEART_BEAT_INTERVAL, "100")
            .build();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @SuppressWarnings("NullAway.Init")
    private HttpServer http;

    @SuppressWarnings("NullAway.Init")
    private StubServer grpc;

    private final AtomicInteger logins = new AtomicInteger();
    private final AtomicInteger refusals = new AtomicInteger();
    private final CountDownLatch held = new CountDownLatch(1);

    /** The token that is accepted, and returned by every login. */
    private volatile String token = "T1";

    /** Whether a server is there at all. */
    private volatile boolean up = true;

    private volatile boolean takesLogins = true;
    private volatile boolean holdsLogins;

    /** The status of an error page that repeats the request; 0 for none. */
    private volatile int echoStatus;

    @BeforeEach
    void start() throws IOException {
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", this::answer);
        http.start();
        grpc = StubServer.start();
        grpc.answer(this::answer);
    }

    @AfterEach
    void end() {
        held.countDown();
        http.stop(0);
        grpc.close();
    }

    private void answer(HttpExchange exchange) throws IOException {
        boolean login = exchange.getRequestURI().getPath().endsWith("/login");
        String given = token;
        logins.addAndGet(login ? 1 : 0);
        if (login && holdsLogins) {
            await(held);
        }
        int status = 200;
        String body = "{\"accessToken\":\"" + given + "\",\"tokenTtl\":18000}";
        if (echoStatus != 0) {
            status = echoStatus;
            String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            body = "blocked: "
                    + (login
                            ? form + " " + URLDecoder.decode(form, UTF_8)
                            : exchange.getRequestHeaders().getFirst("Authorization"));
        } else if (!up || login && !takesLogins) {
            status = 503;
        } else if (!login && !exchange.getRequestURI().getPath().endsWith("/")) {
            boolean taken =
                    ("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))
                            && !exchange.getRequestURI().toString().contains("accessToken");
            status = taken ? 200 : 403;
            refusals.addAndGet(taken ? 0 : 1);
            body = taken ? "{\"code\":10200}" : "no right";
        }
        byte[] bytes = body.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private @Nullable OutboundEnvelope answer(Envelope request) {
        if (!up) {
            return Answers.error(PayloadError.NOT_READY, "starting");
        }
        boolean naming =
                request.type().equals("InstanceRequest") || request.type().equals("ServiceQueryRequest");
        if (!naming
                || token.equals(request.header("accessToken"))
                        && !StubServer.body(request).contains("secret")) {
            return null;
        }
        refusals.incrementAndGet();
        return Answers.refusal(request.type().replace("Request", "Response"), PayloadError.NO_RIGHT, "no right");
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private RegistryClient client(Transport transport) {
        return RegistryClient.builder()
                .serverAddr("127.0.0.1:" + http.getAddress().getPort())
                .grpcPortOffset(grpc.port() - http.getAddress().getPort())
                .transport(transport)
                .credentials("me", "secret")
                .redoInterval(Duration.ofMillis(200))
                .requestTimeout(Duration.ofSeconds(8))
                .cacheDirectory(directory);
    }

    /** Lets time pass. */
    private static void pass(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        Await.until("time passes", () -> System.nanoTime() - end > 0);
    }

    @ParameterizedTest
    @EnumSource
    void callsWaitForTheFirstToken(Transport transport) {
        holdsLogins = true;
        try (NamingService naming = client(transport).build()) {
            CompletableFuture<Void> call = CompletableFuture.runAsync(() -> naming.registerInstance("s", ONE));
            Await.until("logs in", () -> logins.get() == 1);
            assertThat(call).isNotDone();

            held.countDown();

            assertThat(call).succeedsWithin(Duration.ofSeconds(10));
            assertThat(naming.status().healthy()).isTrue();
        }
        assertThat(refusals).hasValue(0);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aRefusalThatALoginFixesIsNotReported(Transport transport) {
        try (NamingService naming = client(transport).build()) {
            naming.registerInstance("s", ONE);
            pass(Duration.ofMillis(5_200));
            token = "T2";

            naming.registerInstance("other", ONE);

            assertThat(refusals).hasPositiveValue();
            assertThat(logins).hasValue(2);
            assertThat(naming.status().healthy()).isTrue();
        }
    }

    @Test
    void aServerThatComesUpAfterTheClientIsAskedWithAToken() {
        up = false;
        try (NamingService naming = client(Transport.GRPC).build()) {
            CompletableFuture<Void> call = CompletableFuture.runAsync(() -> naming.registerInstance("s", ONE));
            Await.until("asked", () -> grpc.requests("ServerCheckRequest").size() > 1);
            assertThat(call).isNotDone();

            up = true;

            assertThat(call).succeedsWithin(Duration.ofSeconds(10));
        }
    }

    @Test
    void overHttpAServerThatComesUpAfterTheClientIsAskedWithAToken() {
        up = false;
        try (NamingService naming = client(Transport.HTTP).build()) {
            assertThatThrownBy(() -> naming.registerInstance("s", ONE))
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNREACHABLE));

            up = true;

            Await.until("registered", () -> naming.status().healthy());
            assertThat(naming.figures().refusals()).isZero();
        }
    }

    @Test
    void aServerThatTakesNoLoginsIsNotAskedWithoutAPause() {
        takesLogins = false;
        try (NamingService naming = client(Transport.GRPC).build()) {
            CompletableFuture<Void> call = CompletableFuture.runAsync(() -> naming.registerInstance("s", ONE));
            Await.until("refused", () -> refusals.get() > 0);

            pass(Duration.ofSeconds(1));

            assertThat(logins).hasValueLessThan(20);
            assertThat(refusals).hasValueLessThan(20);
            takesLogins = true;
            assertThat(call).succeedsWithin(Duration.ofSeconds(10));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 502})
    void anErrorPageThatRepeatsThePasswordDoesNotRevealIt(int status) {
        echoStatus = status;
        try (NamingService naming =
                client(Transport.HTTP).credentials("me", "top secret").build()) {
            assertThatThrownBy(() -> naming.registerInstance("s", ONE))
                    .hasMessageContaining("status " + status + ": blocked: password=*** password=***");
        }
    }

    @Test
    void aPasswordThatIsAWordOfTheErrorPageIsNotPointedOut() {
        echoStatus = 403;
        try (NamingService naming =
                client(Transport.HTTP).credentials("me", "blocked").build()) {
            assertThatThrownBy(() -> naming.registerInstance("s", ONE)).hasMessageContaining("blocked: password=***");
        }
    }

    @Test
    void anErrorPageThatRepeatsTheTokenDoesNotRevealIt() {
        try (NamingService naming = client(Transport.HTTP).build()) {
            naming.registerInstance("s", ONE);
            echoStatus = 400;

            assertThatThrownBy(() -> naming.registerInstance("other", ONE))
                    .hasMessage("status 400: blocked: Bearer ***");
        }
    }

    @Test
    void aPermanentDenialDoesNotDelayTheNextLogin() {
        try (NamingService naming = client(Transport.GRPC).build()) {
            naming.registerInstance("s", ONE);
            assertThatThrownBy(() -> naming.getAllInstances("secret", false)).hasMessageContaining("no right");
            Await.until("one log-in more", () -> logins.get() == 2);

            token = "T2";
            grpc.endStreams();

            Await.until("lost", () -> !naming.status().healthy());
            Await.until("registered again", () -> naming.status().healthy());
        }
    }
}
