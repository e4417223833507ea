package io.registry.client.sim;

import static io.registry.client.sim.SimFixture.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.InstanceSelector;
import io.registry.client.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The non-blocking calls. Virtual time stands still during a call unless it blocks. */
class AsyncCallTest {

    private static final String GROUP = ServiceKey.DEFAULT_GROUP;
    private static final Instance FIRST = Instance.of("10.1.0.1", 80);
    private static final Instance SECOND = Instance.of("10.1.0.2", 80);

    private final SimFixture sim = new SimFixture();

    @ParameterizedTest
    @EnumSource
    void aCachedListIsReturnedAtOnceAndIsTheSameUntilItChanges(Transport transport) {
        NamingService provider = sim.client(Transport.GRPC);
        provider.registerInstance("s", FIRST);
        NamingService naming = sim.client(transport);
        List<Instance> list = result(naming.getAllInstancesAsync("s"));

        sim.time.pass(30_000);
        assertThat(naming.getAllInstancesAsync("s").toCompletableFuture().getNow(List.of()))
                .hasSize(1)
                .isSameAs(list);
        assertThat(naming.selectOneHealthyInstanceAsync("s")).isCompletedWithValue(list.get(0));
        assertThat(naming.getCachedServices()).containsExactly(new ServiceKey("public", GROUP, "s"));

        provider.registerInstance("s", SECOND);
        sim.time.pass(30_000);
        assertThat(naming.getAllInstancesAsync("s")).isCompletedWithValueMatching(now -> now.size() == 2);
    }

    @ParameterizedTest
    @EnumSource
    void concurrentFirstLookupsShareOneRequestButNotTheirCancellation(Transport transport) {
        sim.client(Transport.GRPC).registerInstance("s", FIRST);
        NamingService naming = sim.client(transport);
        naming.getAllInstances("warm");
        long before = naming.figures().answered();

        List<CompletionStage<List<Instance>>> all = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            all.add(naming.getAllInstancesAsync("s"));
        }
        all.remove(0).toCompletableFuture().cancel(false);

        assertThat(all).allSatisfy(each -> assertThat(result(each)).hasSize(1));
        assertThat(naming.figures().answered() - before).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void afterOneTimeoutLookupsFailAtOnceUntilTheListArrives(Transport transport) {
        sim.crash();
        NamingService naming = sim.client(transport);
        CompletionStage<List<Instance>> first = naming.getAllInstancesAsync("s");
        assertThat(first).isNotDone();
        assertThat(failure(first)).isEqualTo(ErrorCode.UNREACHABLE);

        for (int i = 0; i < 100; i++) {
            assertThat(naming.getAllInstancesAsync("s")).isCompletedExceptionally();
            sim.time.pass(100);
        }

        sim.server.start();
        sim.client(Transport.GRPC).registerInstance("s", FIRST);
        sim.time.pass(15_000);
        assertThat(naming.getAllInstancesAsync("s")).isCompletedWithValueMatching(list -> list.size() == 1);
    }

    @ParameterizedTest
    @EnumSource
    void anOutageThatBecomesARejectionIsReportedAsOne(Transport transport) {
        sim.crash();
        NamingService naming = sim.client(transport);
        assertThat(failure(naming.getAllInstancesAsync("s"))).isEqualTo(ErrorCode.UNREACHABLE);

        sim.access.grant(false);
        sim.server.start();
        sim.await(() -> failure(naming.getAllInstancesAsync("s")) == ErrorCode.FORBIDDEN);

        sim.access.grant(true);
        sim.time.pass(20_000);
        assertThat(result(naming.getAllInstancesAsync("s"))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aRegistrationThatIsRejectedInTimeHasNoEffect(Transport transport) {
        sim.access.grant(false);
        NamingService naming = sim.client(transport);

        assertThat(failure(naming.registerInstanceAsync("s", GROUP, FIRST))).isEqualTo(ErrorCode.FORBIDDEN);

        assertThat(naming.status().registrations()).isZero();
        sim.access.grant(true);
        sim.time.pass(60_000);
        assertThat(sim.registered("s")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aRegistrationThatIsRejectedAfterItsTimeoutStaysWanted(Transport transport) {
        sim.access.grant(false);
        sim.server.standStill(1_500);
        NamingService naming = sim.client(transport);

        assertThat(failure(naming.registerInstanceAsync("s", GROUP, FIRST, Duration.ofMillis(800))))
                .isEqualTo(ErrorCode.UNREACHABLE);

        sim.await(() -> !naming.status().refused().isEmpty());
        assertThat(naming.status().healthy()).isFalse();
        sim.access.grant(true);
        sim.await(() -> sim.registered("s").equals(List.of(FIRST.ip())));
    }

    @Test
    void theRejectionOfAnOverlappingRegistrationLeavesOneThatHasTimedOut() {
        sim.access.grant(false);
        sim.server.standStill(1_500);
        NamingService naming = sim.client(Transport.GRPC);

        CompletionStage<Void> hasty = naming.registerInstanceAsync("s", GROUP, FIRST, Duration.ofMillis(800));
        CompletionStage<Void> patient = naming.registerInstanceAsync("s", GROUP, SECOND, Duration.ofSeconds(30));

        assertThat(failure(hasty)).isEqualTo(ErrorCode.UNREACHABLE);
        assertThat(failure(patient)).isEqualTo(ErrorCode.FORBIDDEN);
        sim.access.grant(true);
        sim.time.pass(60_000);
        assertThat(sim.registered("s")).containsExactly(FIRST.ip());
    }

    @Test
    void aRepeatedRegistrationIsRejectedAsTheFirstOneIs() {
        NamingService naming = sim.client(Transport.GRPC);
        naming.registerInstance("warm", FIRST);
        sim.access.grant(false);

        CompletionStage<Void> first = naming.registerInstanceAsync("s", GROUP, FIRST);
        CompletionStage<Void> second = naming.registerInstanceAsync("s", GROUP, FIRST);
        CompletionStage<Void> third = naming.registerInstanceAsync("s", GROUP, FIRST);

        assertThat(List.of(first, second, third)).extracting(this::failure).containsOnly(ErrorCode.FORBIDDEN);
        assertThat(naming.status().registrations()).isEqualTo(1);
    }

    @Test
    void callsOfOneThreadTakeEffectInOrder() {
        NamingService naming = sim.client(Transport.GRPC);
        List<Integer> sizes = new ArrayList<>();
        ServiceListener listener = change -> sizes.add(change.instances().size());

        List<CompletionStage<Void>> all = List.of(
                naming.registerInstanceAsync("s", GROUP, FIRST),
                naming.subscribeAsync("s", GROUP, InstanceSelector.all(), listener),
                naming.registerInstanceAsync("s", GROUP, SECOND),
                naming.unsubscribeAsync("s", GROUP, InstanceSelector.all(), listener),
                naming.deregisterInstanceAsync("s", GROUP, FIRST));
        all.forEach(this::result);
        sim.time.pass(5_000);

        assertThat(sim.registered("s")).containsExactly(SECOND.ip());
        assertThat(sizes).isEmpty();
        assertThat(naming.status().subscriptions()).isZero();
    }

    @Test
    void aCallbackMayBlockOnTheClient() {
        NamingService naming = sim.client(Transport.GRPC);

        CompletionStage<List<Instance>> found =
                naming.registerInstanceAsync("s", GROUP, FIRST).thenApply(nothing -> naming.getAllInstances("s"));

        assertThat(result(found)).hasSize(1);
    }

    @Test
    void badArgumentsFailTheStage() {
        NamingService naming = sim.client(Transport.GRPC);

        assertThat(failure(naming.getAllInstancesAsync(""))).isEqualTo(ErrorCode.MISSING_PARAMETER);
        assertThat(failure(naming.getServicesOfServerAsync(0, 1, GROUP))).isEqualTo(ErrorCode.INVALID_PARAMETER);
        assertThat(failure(naming.registerInstanceAsync("s", GROUP, FIRST, Duration.ofSeconds(-1))))
                .isEqualTo(ErrorCode.INVALID_PARAMETER);
        assertThat(failure(naming.selectOneHealthyInstanceAsync("s"))).isEqualTo(ErrorCode.INSTANCE_NOT_FOUND);
        Throwable none = result(naming.selectOneHealthyInstanceAsync("s").handle((value, thrown) -> thrown));
        assertThat(none).hasMessageEndingWith("no healthy instance of DEFAULT_GROUP@@s in namespace public");
        assertThat(naming.status().registrations()).isZero();
    }

    @Test
    void aCloseEndsEveryStage() {
        sim.crash();
        NamingService naming = sim.client(Transport.GRPC);
        List<CompletionStage<?>> waiting = List.of(
                naming.getAllInstancesAsync("s"),
                naming.getServicesOfServerAsync(1, 1, GROUP),
                naming.registerInstanceAsync("s", GROUP, FIRST, Duration.ofMinutes(1)));

        naming.close();

        assertThat(waiting).allSatisfy(each -> {
            assertThat(failure(each)).isEqualTo(ErrorCode.ILLEGAL_STATE);
        });
        assertThat(failure(naming.getAllInstancesAsync("s"))).isEqualTo(ErrorCode.ILLEGAL_STATE);
        assertFails(ErrorCode.ILLEGAL_STATE, () -> naming.getAllInstances("s"));
    }

    private <T> T result(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        sim.await(future::isDone);
        return future.join();
    }

    private ErrorCode failure(CompletionStage<?> stage) {
        Throwable failure = result(stage.handle((value, thrown) -> thrown));
        assertThat(failure).isNotNull();
        return ((RegistryException) (failure.getCause() == null ? failure : failure.getCause())).code();
    }
}
