package io.registry.client.nativeimage;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.client.RegistryClient;
import io.registry.client.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** An application that uses all of the client once, with each transport. */
final class TracedProgram {

    /**
     * The first call loads gRPC and Netty, whose 1,500 lookups each wait for the debugger several times. On a busy machine
     * that takes a minute, which says nothing about the client.
     */
    private static final Duration FIRST_CALL_MAX = Duration.ofMinutes(5);

    private TracedProgram() {}

    /**
     * Runs it.
     *
     * @param arguments the address of the server, the offset of its gRPC port, and a directory for the cache
     */
    public static void main(String[] arguments) throws Exception {
        for (Transport transport : Transport.values()) {
            CountDownLatch notified = new CountDownLatch(1);
            try (NamingService naming = RegistryClient.builder()
                    .serverAddr(arguments[0])
                    .grpcPortOffset(Integer.parseInt(arguments[1]))
                    .transport(transport)
                    .credentials("me", "secret")
                    .loadCacheAtStart(true)
                    .requestTimeout(FIRST_CALL_MAX)
                    .cacheDirectory(Path.of(arguments[2]))
                    .build()) {
                naming.registerInstance("mine", "10.0.0.1", 80);
                naming.registerInstance(
                        "mine",
                        Instance.builder("10.0.0.2", 80).ephemeral(false).build());
                naming.subscribe("s", change -> notified.countDown());
                if (!notified.await(60, TimeUnit.SECONDS)) {
                    throw new IllegalStateException("not told, over " + transport);
                }
                naming.selectOneHealthyInstance("s");
                naming.deregisterInstance("mine", "10.0.0.1", 80);
                System.out.println("done " + transport.name().toLowerCase(Locale.ROOT) + " " + naming.status());
            }
        }
    }
}
