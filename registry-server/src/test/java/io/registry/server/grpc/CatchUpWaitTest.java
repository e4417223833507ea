package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.persistent.Staleness;
import io.registry.server.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("replication")
class CatchUpWaitTest {

    private final GrpcFixture node = new GrpcFixture(GrpcConfig.Limits.DEFAULTS);
    private final AtomicBoolean behind = new AtomicBoolean();

    @BeforeEach
    void followTheReload() {
        node.readiness.follow(node.core.loop, () -> false, behind::get, () -> {});
    }

    @Test
    void aServerCheckWaitsForAShortReload() {
        behind.set(true);
        FakeCall check = node.begin(node.open(), "ServerCheckRequest", "{}");
        assertThat(check.sent).isEmpty();

        behind.set(false);
        node.core.loop.post(node.readiness::ready);

        assertThat(check.types()).containsExactly("ServerCheckResponse");
    }

    @Test
    @Tag("slow")
    void aServerCheckIsRefusedIfTheReloadLasts() {
        behind.set(true);

        FakeCall check = node.begin(node.open(), "ServerCheckRequest", "{}");

        Await.until("a response", Duration.ofSeconds(30), () -> !check.sent.isEmpty());
        assertThat(check.types()).containsExactly("ErrorResponse");
    }

    @Test
    void aMemberThatIsUnfitForAnotherReasonRefusesAServerCheckAtOnce() {
        behind.set(true);
        node.readiness.followLog(() -> new Staleness(Duration.ZERO, Staleness.State.REVERTED));

        assertThat(node.begin(node.open(), "ServerCheckRequest", "{}").types()).containsExactly("ErrorResponse");
    }

    @Test
    void atMost32MegabytesWaitInEachPause() {
        Supplier<Connection> another = () -> node.connect().connection();
        String query = "{\"groupName\":\"G\",\"serviceName\":\"orders\"" + " ".repeat(7 << 20) + "}";

        for (int pause = 0; pause < 2; pause++) {
            behind.set(true);
            List<FakeCall> waiting = Stream.generate(() -> node.begin(another.get(), "ServiceQueryRequest", query))
                    .limit(4)
                    .toList();
            assertThat(node.request(another.get(), "ServiceQueryRequest", query))
                    .contains("catch up: 33554432 bytes");
            assertThat(waiting).allMatch(call -> call.sent.isEmpty());

            behind.set(false);
            node.core.loop.post(node.readiness::ready);
            assertThat(waiting)
                    .allSatisfy(call -> assertThat(call.sent.get(0).joinedBody())
                            .asString(StandardCharsets.UTF_8)
                            .contains("\"resultCode\":200"));
        }
    }
}
