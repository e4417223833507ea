package io.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Channels that have nothing to do with the registry, in an application that has this module on its class path. */
class OtherChannelsTest {

    private static final NameResolverRegistry RESOLVERS = NameResolverRegistry.getDefaultRegistry();

    @TempDir
    Path cache;

    @Test
    void channelsWithoutASchemeNeverNoticeTheRegistry() throws Exception {
        assertThat(RESOLVERS.getDefaultScheme()).isEqualTo("dns");
        assertAnotherChannelCanBeMade();

        try (NamingService naming = RegistryClient.builder()
                .serverAddr("127.0.0.1:1")
                .cacheDirectory(cache)
                .build()) {
            RegistryNameResolverProvider given = new RegistryNameResolverProvider(naming);
            RESOLVERS.register(given);
            try {
                assertThat(RESOLVERS.getDefaultScheme()).isEqualTo("dns");
                assertAnotherChannelCanBeMade();
            } finally {
                RESOLVERS.deregister(given);
            }
        }
    }

    private static void assertAnotherChannelCanBeMade() {
        assertAuthority(ManagedChannelBuilder.forAddress("localhost", 50051), "localhost:50051");
        assertAuthority(ManagedChannelBuilder.forAddress("127.0.0.1", 1), "127.0.0.1:1");
        assertAuthority(ManagedChannelBuilder.forAddress("::1", 1), "[::1]:1");
        assertAuthority(ManagedChannelBuilder.forTarget("localhost:1"), "localhost:1");
        assertAuthority(ManagedChannelBuilder.forTarget("dns:///localhost:1"), "localhost:1");
    }

    /** The channel stays idle and never connects. */
    private static void assertAuthority(ManagedChannelBuilder<?> builder, String authority) {
        ManagedChannel channel = builder.usePlaintext().build();
        try {
            assertThat(channel.authority()).isEqualTo(authority);
        } finally {
            channel.shutdownNow();
        }
    }
}
