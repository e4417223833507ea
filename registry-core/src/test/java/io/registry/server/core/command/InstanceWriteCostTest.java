package io.registry.server.core.command;

import static io.registry.server.core.CoreFixture.CALLER;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A write of one instance does not build the list of its service. The same writes are made to one large service and to
 * many small ones, and the bytes that they allocate are compared.
 */
class InstanceWriteCostTest {
    private static final int INSTANCES = 1_000;
    private static final int SMALL_SERVICES = 100;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private record Bytes(long registering, long deregistering) {}

    @ParameterizedTest(name = "ephemeral={0}")
    @ValueSource(booleans = {true, false})
    void costDoesNotGrowWithTheService(boolean ephemeral) {
        // The first run also loads classes.
        allocated(SMALL_SERVICES, ephemeral);
        Bytes small = allocated(SMALL_SERVICES, ephemeral);
        Bytes large = allocated(1, ephemeral);

        // Deeper trees cost a little more.
        assertThat(large.registering()).as("%s, %s", large, small).isLessThan(small.registering() * 3 / 2);
        assertThat(large.deregistering()).as("%s, %s", large, small).isLessThan(small.deregistering() * 3 / 2);
    }

    private static Bytes allocated(int services, boolean ephemeral) {
        CoreFixture core = new CoreFixture();
        core.start(List.of());
        InstanceOperator instances = core.operators.instances();
        IntFunction<ServiceKey> service = port -> CoreFixture.service("s" + port % services);

        long registering = allocated(port -> instances.register(
                CALLER, service.apply(port), Instance.of("127.0.0.9", port).withEphemeral(ephemeral)));
        assertThat(core.services.instanceCount()).isEqualTo(INSTANCES);
        long deregistering = allocated(port ->
                instances.deregister(CALLER, service.apply(port), new InstanceRef("127.0.0.9", port, null, ephemeral)));
        assertThat(core.services.instanceCount()).isZero();
        return new Bytes(registering, deregistering);
    }

    /** The fixture runs every turn on the calling thread. */
    private static long allocated(IntFunction<CompletionStage<?>> write) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        for (int port = 0; port < INSTANCES; port++) {
            write.apply(port).toCompletableFuture().join();
        }
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
