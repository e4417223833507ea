package io.registry.server.grpc;

import static io.registry.server.core.CoreFixture.CALLER;
import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.payload.InstanceRequest;
import io.registry.proto.payload.ServiceListRequest;
import io.registry.proto.payload.WireInstance;
import io.registry.server.auth.Credentials;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.persistent.NamingCommand;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("protocols")
class NamingCallsTest {

    private final GrpcFixture node = new GrpcFixture(GrpcConfig.Limits.DEFAULTS);
    private final CoreFixture core = node.core;
    private final ServiceKey orders = service("orders");
    private final Connection connection = node.connect().connection();
    private final NamingCalls calls = GrpcFixture.namingCalls(core);
    private final Caller caller = new Caller(
            connection, CALLER, "app", Credentials.of(null, "127.0.0.1"), "test", ListCompression.NONE, null);

    @Test
    void hiddenEphemeralInstanceCanBeDeregistered() {
        core.operators
                .connections()
                .register(CALLER, connection.client(), orders, instance("10.0.0.1", 80))
                .toCompletableFuture()
                .join();
        Instance other = new Instance("", "10.0.0.9", 90, 1, true, true, false, "DEFAULT", Map.of());
        core.services.changed(
                core.store.apply(new NamingCommand.PutInstance(orders, other)).change());
        assertThat(core.services.hidden(orders)).containsOnlyKeys(connection.client());

        calls.instance(caller, leaving("10.0.0.1")).toCompletableFuture().join();

        assertThat(core.services.hidden(orders)).isEmpty();
        assertThat(core.shown(orders)).containsExactly("10.0.0.9:90");
    }

    @Test
    void invalidAddressIsRejectedBeforeTheRaftLog() {
        Instance there = new Instance("", "10.0.0.9", 90, 1, true, true, false, "DEFAULT", Map.of());
        core.services.changed(
                core.store.apply(new NamingCommand.PutInstance(orders, there)).change());

        assertThatThrownBy(() -> calls.instance(caller, leaving("1".repeat(100_000))))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("Param 'ip' is illegal");
    }

    @Test
    @Tag("slow")
    void aPageIsNoLongerThanClientsTake() {
        String name = "n".repeat(500);
        for (int i = 0; i < 21_000; i++) {
            ServiceKey service = new ServiceKey("public", "G", name + i);
            core.services.changed(core.store
                    .apply(new NamingCommand.PutService(service, ServiceMetadata.plain(false)))
                    .change());
        }

        assertThatThrownBy(() -> calls.list(caller, request(Integer.MAX_VALUE)))
                .isInstanceOf(MessageTooLargeException.class)
                .hasMessageMatching("names of this page: \\d+ bytes \\(expected: at most 10485760, .*pageSize.*");
        assertThat(calls.list(caller, request(20_000))
                        .toCompletableFuture()
                        .join()
                        .bodyLength())
                .isGreaterThan(10_000_000);
    }

    private static ServiceListRequest request(int pageSize) {
        return new ServiceListRequest("public", "", "G", 1, pageSize);
    }

    private static InstanceRequest leaving(String ip) {
        WireInstance named = new WireInstance(null, ip, 80, 1, true, true, true, "DEFAULT", null, Map.of());
        return new InstanceRequest("public", "orders", "DEFAULT_GROUP", InstanceRequest.DEREGISTER, named);
    }
}
