package io.registry.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The asynchronous methods of an implementer that has only the blocking ones. */
class DefaultAsyncCallsTest {

    private static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final Instance INSTANCE = Instance.of("10.0.0.1", 80);

    private final CompletableFuture<List<Instance>> answer = new CompletableFuture<>();
    private final NamingService naming = (NamingService) Proxy.newProxyInstance(
            NamingService.class.getClassLoader(),
            new Class<?>[] {NamingService.class},
            (proxy, method, arguments) ->
                    method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : answer.join());

    @Test
    void aLookupDoesNotBlockItsCaller() {
        CompletionStage<List<Instance>> found = naming.getAllInstancesAsync("s");
        assertThat(found).isNotDone();

        answer.complete(List.of(INSTANCE));

        assertThat(found).succeedsWithin(MAX_WAIT).isEqualTo(List.of(INSTANCE));
    }

    @Test
    void aRegistrationTimesOutWithARetryableFailure() {
        assertThat(naming.registerInstanceAsync("s", "G", INSTANCE, Duration.ofMillis(10)))
                .failsWithin(MAX_WAIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(RegistryException.class, e -> {
                    assertThat(e.code()).isEqualTo(ErrorCode.UNREACHABLE);
                    assertThat(e.isRetryable()).isTrue();
                });
        answer.complete(List.of());
    }
}
