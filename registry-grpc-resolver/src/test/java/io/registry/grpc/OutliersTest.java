package io.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.registry.api.model.Instance;
import io.registry.api.select.Outliers;
import io.registry.client.outlier.OutlierDetector;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a channel makes of a sick server. The rule's clock moves only when a test moves it. */
class OutliersTest implements OutlierDetector.Listener {

    @RegisterExtension
    final Channels channels = new Channels();

    private final AtomicLong nanos = new AtomicLong();
    private final List<String> setAside = new CopyOnWriteArrayList<>();
    private final Outliers outliers =
            new OutlierDetector(nanos::get, () -> ThreadLocalRandom.current().nextDouble(), this);
    private final Greeter well = channels.greeter("well");
    private final Greeter sick = channels.greeter("sick");

    @Override
    public void setAside(String address, String cause) {
        setAside.add(address + " " + cause);
    }

    @Override
    public void takenBack(String address, String reason) {}

    private ManagedChannel connected() {
        FakeNaming naming = new FakeNaming(outliers);
        naming.list(Instance.of("127.0.0.1", well.port()), Instance.of("127.0.0.1", sick.port()));
        channels.register(naming.client());
        ManagedChannel channel = channels.open(WeightedBalancerProvider.POLICY);
        Channels.awaitAnswer(channel, "well");
        Channels.awaitAnswer(channel, "sick");
        return channel;
    }

    private static List<String> outcomes(ManagedChannel channel, int calls) {
        return Stream.generate(() -> Channels.outcome(channel)).limit(calls).toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_FOUND", "INVALID_ARGUMENT", "CANCELLED"})
    void aRejectedOrCancelledCallIsNoFaultOfTheServer(Status.Code code) {
        ManagedChannel channel = connected();
        sick.answerWith(call -> call.close(code.toStatus(), new Metadata()));

        assertThat(outcomes(channel, 60)).filteredOn("well"::equals).hasSize(30);
    }

    @Test
    void aServerWhoseCallsFailLosesThemUntilItWorks() {
        ManagedChannel channel = connected();
        sick.answerWith(call -> call.close(Status.INTERNAL, new Metadata()));

        Await.until("it is set aside", () -> !Channels.outcome(channel).isEmpty() && !setAside.isEmpty());

        assertThat(setAside).containsExactly("127.0.0.1:" + sick.port() + " status INTERNAL");
        assertThat(outcomes(channel, 30)).containsOnly("well");

        sick.answerWith(null);
        nanos.addAndGet(10_000_000_000L);
        Await.until("it has its share", () -> Channels.share(channel, "sick") == 50);
    }

    @Test
    void soDoesOneThatHangs() {
        ManagedChannel channel = connected();
        outcomes(channel, 60);
        AtomicLong hanging = new AtomicLong();
        sick.answerWith(call -> hanging.incrementAndGet());

        Await.until("it is set aside", () -> {
            long before = hanging.get();
            CompletableFuture<String> call = CompletableFuture.supplyAsync(
                    () -> Channels.outcome(channel), task -> new Thread(task, "caller").start());
            Await.until("it has arrived", () -> call.isDone() || hanging.get() > before);
            nanos.addAndGet(200_000_000);
            return !setAside.isEmpty();
        });

        assertThat(setAside.get(0)).startsWith("127.0.0.1:" + sick.port() + " no response after");
        sick.answerWith(null);
        assertThat(outcomes(channel, 30)).containsOnly("well");
    }
}
