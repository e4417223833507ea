package io.registry.client.grpc;

import io.grpc.ManagedChannel;
import io.grpc.internal.GrpcUtil;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;

/** Diagnoses incompatible versions of gRPC artifacts on the application's class path. */
final class GrpcParts {

    private GrpcParts() {}

    /** Returns a failure's message. For a linkage error it adds the gRPC versions and the remedy. */
    static String describe(Throwable failure) {
        if (!(failure instanceof LinkageError)) {
            return String.valueOf(failure.getMessage());
        }
        return "incompatible gRPC artifacts: grpc-api " + version(ManagedChannel.class) + ", grpc-core "
                + version(GrpcUtil.class) + ", grpc-netty-shaded " + version(NettyChannelBuilder.class)
                + " (expected: one version of all, 1.63 or later, as grpc-bom sets it; or use registry-client-shaded): "
                + failure;
    }

    private static String version(Class<?> of) {
        return of.getPackage().getImplementationVersion();
    }
}
