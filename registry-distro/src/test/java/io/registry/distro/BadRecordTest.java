package io.registry.distro;

import static io.registry.distro.DistroFixture.A;
import static io.registry.distro.DistroFixture.UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.Version;
import io.registry.distro.port.DataPort;
import io.registry.distro.testkit.Parts;
import io.registry.distro.testkit.PartsPort;
import io.registry.distro.testkit.VirtualTime;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** One record with which the data port cannot deal harms no other. */
class BadRecordTest {

    private static final Parts BAD = Parts.of("orders", "bad");

    private final VirtualTime time = new VirtualTime();
    private final List<@Nullable ClientId> failed = new ArrayList<>();

    @Test
    void aRestoreSkipsOnlyTheFailingRecord() {
        DistroProtocol<String, Parts> node = new DistroProtocol<>(
                A,
                2,
                DistroConfig.defaults(),
                new DistroPorts<>(port(), (peer, message) -> {}, time, time, bound -> 0, client -> false),
                new DistroListener<>() {
                    @Override
                    public void changed(DistroChange<String, Parts> change) {}

                    @Override
                    public void failed(@Nullable ClientId client, RuntimeException failure) {
                        failed.add(client);
                    }
                });

        node.start(
                List.of(A),
                Stream.of(kept("1", UP), kept("2", BAD), kept("3", UP)).toList());

        assertThat(failed).containsExactly(new ClientId("2"));
        assertThat(node.isReady()).isTrue();
        assertThat(node.record(new ClientId("1"))).isNotNull();
        assertThat(node.record(new ClientId("3"))).isNotNull();
    }

    private static SavedRecord<Parts> kept(String client, Parts data) {
        return new SavedRecord<>(
                new DistroRecord<>(
                        new ClientId(client),
                        ClientKind.CONNECTION,
                        A,
                        1,
                        new Version(1, 1, 0, A, 1),
                        data,
                        Cause.PUBLISHED),
                Duration.ofSeconds(60));
    }

    @SuppressWarnings("unchecked") // of the interface that is named
    private static DataPort<String, Parts> port() {
        PartsPort port = new PartsPort();
        return (DataPort<String, Parts>) Proxy.newProxyInstance(
                DataPort.class.getClassLoader(), new Class<?>[] {DataPort.class}, (proxy, method, arguments) -> {
                    if (Arrays.asList(arguments).contains(BAD)) {
                        throw new IllegalStateException("bad data");
                    }
                    try {
                        return method.invoke(port, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
