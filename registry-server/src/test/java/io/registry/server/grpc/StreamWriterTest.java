package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.proto.envelope.OutboundEnvelope;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamWriterTest {

    @Test
    void aCallerWaitingForAllWritesIsNotifiedWhenAStreamHasNoMemory() {
        GrpcFixture node = new GrpcFixture(GrpcFixture.limits(10, 10, 10, 10));
        FakeCall call = new FakeCall(node.open());
        call.full = true;
        List<String> told = new ArrayList<>();
        StreamWriter writer = new StreamWriter(call, Runnable::run, 1, node.manager.outbound(), () -> {});

        writer.write(OutboundEnvelope.answer("NotifySubscriberRequest", new byte[10]));
        writer.whenWritten(() -> told.add("written"));

        assertThat(told).containsExactly("written");
    }
}
