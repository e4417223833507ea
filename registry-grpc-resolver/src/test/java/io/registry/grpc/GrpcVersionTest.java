package io.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pom runs this module's tests twice: with the build's version of gRPC, and with the oldest supported one. */
class GrpcVersionTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.grpc.NameResolver",
                "io.grpc.internal.ManagedChannelImpl",
                "io.grpc.util.MultiChildLoadBalancer",
                "io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder"
            })
    void everyPartHasTheVersionOfThisRun(String part) throws ClassNotFoundException {
        assertThat(Class.forName(part).getPackage().getImplementationVersion())
                .isEqualTo(System.getProperty("tests.grpc.version"));
    }
}
