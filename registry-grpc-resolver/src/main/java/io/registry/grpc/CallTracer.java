package io.registry.grpc;

import io.grpc.ClientStreamTracer;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.registry.api.select.Outliers;

/**
 * Reports one attempt of a unary call to the service's {@link Outliers}. A stream may be silent for as long as it likes,
 * so it says nothing of its server.
 *
 * <p>gRPC's own {@code outlier_detection_experimental} does not fit: it counts every status but OK as a failure, also
 * NOT_FOUND and CANCELLED, and it sees neither a slow call nor one that is still open.
 */
final class CallTracer extends ClientStreamTracer {

    private final Outliers.Call call;

    private CallTracer(Outliers.Call call) {
        this.call = call;
    }

    /** Returns a pick whose call is reported if it is made. gRPC may drop a pick, and ask again. */
    static PickResult traced(PickResult pick, PickSubchannelArgs args, Outliers outliers, String address) {
        Subchannel subchannel = pick.getSubchannel();
        if (subchannel == null || args.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
            return pick;
        }
        return PickResult.withSubchannel(subchannel, new Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(StreamInfo stream, Metadata headers) {
                return new CallTracer(outliers.begin(address));
            }
        });
    }

    @Override
    public void streamClosed(Status status) {
        switch (status.getCode()) {
            case CANCELLED -> call.close();
            case UNKNOWN, DEADLINE_EXCEEDED, INTERNAL, UNAVAILABLE, DATA_LOSS ->
                call.failed("status " + status.getCode());
            default -> call.succeeded();
        }
    }
}
