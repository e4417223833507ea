package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.proto.envelope.OutboundEnvelope;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The order of responses on a transport whose thread is busy. */
class OutboundResponsesTest {
    private static final int LARGE = 1 << 20;

    private final List<Runnable> transport = new ArrayList<>();
    private final List<String> written = new ArrayList<>();
    private final OutboundResponses responses = new OutboundResponses(new OutboundBudget(LARGE, LARGE), transport::add);

    private OutboundResponses.Response send(String name, int bytes) {
        OutboundResponses.Response response = responses.begin();
        // Subtracts the envelope, whose length depends on that of the body.
        int body =
                2 * bytes - OutboundEnvelope.answer("Response", new byte[bytes]).size();
        assertThat(response.send(OutboundEnvelope.answer("Response", new byte[body]), () -> written.add(name)))
                .isTrue();
        return response;
    }

    @Test
    void smallResponseFollowsALargeOneInFlightButSkipsTheQueue() {
        send("in flight", LARGE);
        send("queued", LARGE);
        send("small", OutboundBudget.SHORT_MAX);

        transport.forEach(Runnable::run);

        assertThat(written).containsExactly("in flight", "small");
    }

    @Test
    void smallResponseIsWrittenAtOnceWhenNothingIsInFlight() {
        OutboundResponses.Response large = send("large", LARGE);
        transport.forEach(Runnable::run);
        large.over();

        send("small", OutboundBudget.SHORT_MAX);

        assertThat(written).containsExactly("large", "small");
    }
}
