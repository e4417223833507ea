package io.registry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Departure;
import io.registry.api.model.Instance;
import io.registry.client.stub.Await;
import io.registry.client.stub.StubServer;
import io.registry.proto.codec.Answers;
import io.registry.proto.payload.PayloadError;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A logged failure shows the application's call and the cause. */
class FailureTest {

    private static final Duration SHORT = Duration.ofMillis(500);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private RegistryClient client(String server, Duration requestTimeout) {
        return RegistryClient.builder()
                .serverAddr(server)
                .grpcPortOffset(0)
                .requestTimeout(requestTimeout)
                .cacheDirectory(directory);
    }

    private static RegistryException failure(ThrowingCallable call) {
        RegistryException failure = Objects.requireNonNull(catchThrowableOfType(RegistryException.class, call));
        assertThat(failure.getStackTrace())
                .extracting(StackTraceElement::getClassName)
                .contains(FailureTest.class.getName());
        return failure;
    }

    @Test
    void aValidationErrorHasTheCallersStackTrace() {
        try (NamingService naming = client("127.0.0.1:1", SHORT).build()) {
            assertThat(failure(() -> naming.registerInstance("s", "", 80)).code())
                    .isEqualTo(ErrorCode.MISSING_PARAMETER);
        }
        assertThat(failure(() -> client("a:b:c", SHORT).build()).code()).isEqualTo(ErrorCode.INVALID_PARAMETER);
    }

    @Test
    void aServerRejectionHasTheCallersStackTrace() {
        try (StubServer server = StubServer.start();
                NamingService naming =
                        client(server.address(), Duration.ofSeconds(30)).build()) {
            server.answer(request -> request.type().equals("InstanceRequest")
                    ? Answers.refusal("InstanceResponse", PayloadError.NO_RIGHT, "as scripted")
                    : null);

            assertThat(failure(() -> naming.registerInstance("s", "10.0.0.1", 80)))
                    .hasMessage("as scripted");
        }
    }

    @Test
    void aCallerThatReachesNoServerGetsTheReason() {
        try (NamingService naming = client("127.0.0.1:1", SHORT).build()) {
            Await.until(
                    "told",
                    () -> failure(() -> naming.registerInstance("s", "10.0.0.1", 80))
                            .getMessage()
                            .matches(".*, last attempt to connect: .*refused.*"));
        }
    }

    @Test
    @Timeout(30)
    void leavingDoesNotWaitForConsumersThatCannotBeQueried() {
        try (NamingService naming = client("127.0.0.1:1", SHORT).build()) {
            failure(() -> naming.registerInstance("s", "10.0.0.1", 80));

            assertThat(naming.deregisterAndAwait("s", Instance.of("10.0.0.1", 80), Duration.ofMinutes(1)))
                    .isEqualTo(Departure.UNCERTAIN);
        }
    }
}
