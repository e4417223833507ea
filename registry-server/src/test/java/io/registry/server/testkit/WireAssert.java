package io.registry.server.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.nio.channels.ClosedChannelException;

/** What is asserted of many answers. */
public final class WireAssert {

    private WireAssert() {}

    /** The answer is of the type and a success; returns it. */
    public static Message ok(String type, Message answer) {
        assertThat(answer.type()).as(answer.toString()).isEqualTo(type);
        assertThat(answer.resultCode()).as(answer.toString()).isEqualTo(200);
        return answer;
    }

    /** The answer is of the type and refuses with the code; returns it. */
    public static Message refused(String type, int errorCode, Message answer) {
        assertThat(answer.type()).as(answer.toString()).isEqualTo(type);
        assertThat(answer.resultCode()).as(answer.toString()).isNotEqualTo(200);
        assertThat(answer.errorCode()).as(answer.toString()).isEqualTo(errorCode);
        assertThat(answer.text("message")).as(answer.toString()).isNotEmpty();
        return answer;
    }

    /**
     * Returns whether a call failed because its transport ended without a response from the server. Usually gRPC
     * reports UNAVAILABLE; but a call that meets a closed socket before gRPC has noticed fails with UNKNOWN and the
     * exception of that socket. A status from the server never carries an exception, which distinguishes the two kinds
     * of UNKNOWN.
     */
    public static boolean isEndOfTransport(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE
                || (status.getCode() == Status.Code.UNKNOWN && status.getCause() instanceof ClosedChannelException);
    }

    /** Ephemeral instances are registered, found and pushed, whatever becomes of what has to be kept. */
    public static void ephemeralTrafficGoesOn(TestServer server) {
        try (NamingClient client = NamingClient.on(server.port());
                NamingClient consumer = NamingClient.on(server.port())) {
            assertThat(consumer.subscribe("fleeting").addresses()).isEmpty();
            ok("InstanceResponse", client.register("fleeting", "10.0.0.1", 1));
            assertThat(client.query("fleeting").addresses()).containsExactly("10.0.0.1:1");
            consumer.pushes()
                    .await(
                            "the new instance",
                            push -> push.type().equals("NotifySubscriberRequest")
                                    && push.addresses().contains("10.0.0.1:1"));
        }
    }
}
