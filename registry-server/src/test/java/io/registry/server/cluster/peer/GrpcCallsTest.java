package io.registry.server.cluster.peer;

/** Calls over gRPC. */
class GrpcCallsTest extends PeerCallsContract {

    GrpcCallsTest() {
        super(PeerFixture.Over.GRPC);
    }
}
