package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.error.RegistryException;
import io.registry.server.core.CoreFixture;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Requests that arrive during a turn stay unanswered until it ends. */
class LargeRequestsTest {

    private final GrpcFixture node = new GrpcFixture(GrpcFixture.limits(10, 10, 10, 10));
    private final Connection flood = node.connect().connection();
    private final Connection neighbour = node.connect().connection();
    private final List<FakeCall> calls = new ArrayList<>();

    LargeRequestsTest() {
        node.core.start(List.of());
    }

    @Test
    void aNeighbourWaitsForTwoOfFiftyLargeRequestsAndAllAreServedInOrder() {
        List<Long> answeredBefore = new ArrayList<>();
        node.core.loop.post(() -> {
            IntStream.range(0, 50).forEach(i -> calls.add(batch(flood, "large", 150)));
            calls.add(batch(flood, "large", 1));
            calls.add(batch(neighbour, "small", 1));
            node.core.loop.post(() -> answeredBefore.add(
                    calls.stream().filter(call -> !call.sent.isEmpty()).count()));
        });

        assertThat(answeredBefore).containsExactly(3L);
        assertThat(calls).allSatisfy(call -> assertThat(answer(call)).contains("\"resultCode\":200"));
        assertThat(node.core.shown(CoreFixture.service("large"))).hasSize(1);
    }

    @Test
    void aSmallRequestPassesThoseBeingServedAndAHealthCheckThoseThatWait() {
        node.core.loop.post(() -> {
            batch(flood, "large", 150);
            batch(flood, "large", 150);
            calls.add(node.begin(flood, "ServiceQueryRequest", "{\"serviceName\":\"large\"}"));
            batch(flood, "large", 150);
            calls.add(node.begin(flood, "HealthCheckRequest", "{}"));
            calls.removeIf(call -> call.sent.isEmpty());
        });

        assertThat(calls).hasSize(2);
    }

    @Test
    void aBurstOnASlowMachineIsServedAndAnEntryIsReadMeanwhile() {
        hold(flood);
        FakeCall last = batch(flood, "last", 150);
        FakeCall read = node.begin(flood, "ConfigQueryRequest", "{\"dataId\":\"a\",\"group\":\"g\"}");
        assertThat(read.types()).containsExactly("ConfigQueryResponse");

        node.core.time.advance(Duration.ofSeconds(8));
        node.large.answered(flood, LargeRequests.SERVED_BYTES_MAX, true);

        assertThat(answer(last)).contains("\"resultCode\":200");
    }

    @Test
    void onlySuccessesProlongTheWait() {
        IntStream.range(0, 4).forEach(i -> hold(flood));
        FakeCall last = batch(flood, "last", 150);

        for (boolean succeeded : List.of(true, true, false)) {
            node.core.time.advance(Duration.ofSeconds(8));
            assertThat(last.sent).isEmpty();
            node.large.answered(flood, LargeRequests.SERVED_BYTES_MAX, succeeded);
        }
        node.core.time.advance(Duration.ofSeconds(2));

        assertThat(last.types()).containsExactly("BatchInstanceResponse");
        assertThat(node.core.shown(CoreFixture.service("last"))).isEmpty();
    }

    @Test
    void whatWaitsTooLongIsRefusedInItsOwnTypeAndChangesNothing() {
        hold(flood);
        FakeCall late = batch(flood, "late", 150);
        FakeCall small = batch(flood, "small", 1);

        node.core.time.advance(LargeRequests.WAIT_MAX.minusMillis(1));
        assertThat(late.sent).isEmpty();
        node.core.time.advance(Duration.ofMillis(1));

        assertThat(late.types()).containsExactly("BatchInstanceResponse");
        assertThat(answer(late)).contains("bytes of large requests of this connection in progress");
        assertThat(node.core.shown(CoreFixture.service("late"))).isEmpty();
        assertThat(answer(small)).contains("\"resultCode\":200");
    }

    @Test
    void theRestOfABurstWaitsAtItsSender() {
        hold(flood);
        IntStream.range(0, 90).forEach(i -> calls.add(batch(flood, "large", 150)));
        assertThat(node.unreadSockets).isEmpty();
        IntStream.range(0, 60).forEach(i -> calls.add(batch(flood, "large", 150)));
        assertThat(node.unreadSockets).containsExactly(flood.socket());

        node.large.answered(flood, LargeRequests.SERVED_BYTES_MAX, true);

        assertThat(calls).allSatisfy(call -> assertThat(answer(call)).contains("\"resultCode\":200"));
        assertThat(node.unreadSockets).isEmpty();
    }

    @Test
    void onlySoMuchWaitsAndAProblemNamesTheCaller() {
        hold(flood);
        for (int second = 0; second < 12; second++) {
            batch(flood, "large", 150);
            node.core.time.advance(Duration.ofSeconds(1));
            node.request(flood, "HealthCheckRequest");
        }
        node.core.time.advance(LargeRequests.WAIT_MAX);
        IntStream.range(0, 240).forEach(i -> calls.add(batch(flood, "large", 150)));

        assertThat(calls.get(200).sent).isEmpty();
        assertThat(answer(calls.get(239))).contains("try again later");
        assertThat(answer(batch(neighbour, "other", 150))).contains("\"resultCode\":200");
        node.core.time.advance(LargeRequests.WAIT_MAX);
        assertThat(node.unreadSockets).isEmpty();
        List<String> named = new ArrayList<>();
        node.heldBack.collect(problem -> named.add(problem.subject()));
        assertThat(named).containsExactly("127.0.0.1");
    }

    /** Stands for a large request that gets no answer, such as a publication on a stalled disk. */
    private void hold(Connection connection) {
        node.large.admit(
                connection,
                new LargeRequests.Request() {
                    @Override
                    public void serve() {}

                    @Override
                    public void refuse(RegistryException refusal) {
                        throw refusal;
                    }
                },
                LargeRequests.SERVED_BYTES_MAX);
    }

    /** Each instance has about 1 KB. */
    private FakeCall batch(Connection connection, String service, int instances) {
        String hosts = IntStream.range(0, instances)
                .mapToObj(i -> "{\"ip\":\"127.0.0.1\",\"port\":%d,\"metadata\":{\"pad\":\"%s\"}}"
                        .formatted(i + 1, "x".repeat(950)))
                .collect(Collectors.joining(","));
        return node.begin(connection, "BatchInstanceRequest", """
                {"type":"batchRegisterInstance","namespace":"public","groupName":"DEFAULT_GROUP","serviceName":"%s",
                "instances":[%s]}""".formatted(service, hosts));
    }

    private static String answer(FakeCall call) {
        return new String(call.sent.get(0).joinedBody(), StandardCharsets.UTF_8);
    }
}
