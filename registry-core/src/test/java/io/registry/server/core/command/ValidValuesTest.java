package io.registry.server.core.command;

import static io.registry.server.core.CoreFixture.CALLER;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.LateLog;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.member.PeerCommand;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.service.Selection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The operators reject invalid values without the help of an adapter, and keep serving what is stored already. */
class ValidValuesTest {
    private static final ServiceKey ORDERS = service("orders");
    private static final String IP = "127.0.0.9";
    private static final Instance VALID = Instance.of(IP, 80);
    private static final Map<String, String> BROKEN_TEXT = Map.of("k", "\ud800");
    private static final InstancePatch DISABLE = new InstancePatch(null, false, null);

    private final CoreFixture core = new CoreFixture();
    private final InstanceOperator instances = core.operators.instances();
    private final ConnectionOperator connections = core.operators.connections();
    private final ClientId client = core.connect("1").client;

    @BeforeEach
    void start() {
        core.start(List.of());
    }

    static Stream<Arguments> invalidServices() {
        return Stream.of(
                arguments("namespaceId", new ServiceKey("a b", "G", "s")),
                arguments("namespaceId", new ServiceKey("", "G", "s")),
                arguments("namespaceId", new ServiceKey("\u2003".repeat(65), "G", "s")),
                arguments("group", new ServiceKey("public", "a#b", "s")),
                arguments("group", new ServiceKey("public", " ", "s")),
                arguments("serviceName", service("")),
                arguments("serviceName", service("a@@b")),
                arguments("serviceName", service("s".repeat(513))));
    }

    static Stream<Arguments> invalidInstances() {
        return Stream.of(
                arguments("'ip'", Instance.of("a/b", 80)),
                arguments("'ip'", Instance.of("", 80)),
                arguments("'port'", Instance.of(IP, -1)),
                arguments("'port'", Instance.of(IP, 65_536)),
                arguments("weight", VALID.with(-1, true, Map.of())),
                arguments("weight", VALID.with(Double.NaN, true, Map.of())),
                arguments("cluster", VALID.withCluster("c".repeat(65))),
                arguments("cluster", VALID.withCluster("a,b")),
                arguments("cluster", VALID.withCluster("")),
                arguments("instanceId", VALID.withId("i".repeat(1_025))),
                arguments("instanceId", VALID.withId("\ud800")),
                arguments("Metadata", VALID.with(1, true, BROKEN_TEXT)),
                arguments("Metadata", VALID.with(1, true, Map.of("k", "v".repeat(1_024)))),
                arguments("heart beat", VALID.with(1, true, Map.of(PreservedMetadata.HEART_BEAT_INTERVAL, "99000"))));
    }

    @ParameterizedTest(name = "{index} {0}")
    @MethodSource("invalidInstances")
    void noRegistrationStoresAnInvalidInstance(String parameter, Instance instance) {
        assertAll(registrations(parameter, ORDERS, instance));

        assertNothingIsStored();
    }

    @ParameterizedTest(name = "{index} {0}")
    @MethodSource("invalidServices")
    void nothingStoresAnInvalidServiceName(String parameter, ServiceKey service) {
        HttpSubscriptions udp =
                new HttpSubscriptions(core.loop, core.time, core.pushes, (endpoint, ready) -> core.connect("udp"));

        assertAll(registrations(parameter, service, VALID));
        assertAll(
                rejected(parameter, () -> instances.deregister(CALLER, service, CoreFixture.at(IP, 80))),
                rejected(parameter, () -> connections.subscribe(client, service, Selection.ALL)),
                rejected(
                        parameter,
                        () -> udp.renew(service, Selection.ALL, new HttpSubscriptions.Endpoint(IP, 1, "", ""))),
                rejected(parameter, () -> core.operators.services().create(service, ServiceMetadata.plain(true))),
                rejected(parameter, () -> override(service, OverrideTarget.WHOLE_SERVICE, DISABLE)));

        assertNothingIsStored();
        assertThat(udp.all()).isEmpty();
    }

    private Stream<Executable> registrations(String parameter, ServiceKey service, Instance instance) {
        return Stream.of(
                rejected(parameter, () -> connections.register(CALLER, client, service, instance)),
                rejected(parameter, () -> connections.registerBatch(CALLER, client, service, List.of(VALID, instance))),
                rejected(parameter, () -> instances.register(CALLER, service, instance)),
                rejected(parameter, () -> instances.register(CALLER, service, instance.withEphemeral(false))),
                rejected(parameter, () -> instances.beat(CALLER, service, instance.ip(), instance.port(), instance)));
    }

    @Test
    void noTombstoneFilterOrOverrideStoresAnInvalidAddressOrCluster() {
        assertAll(
                rejected("'ip'", () -> instances.deregister(CALLER, ORDERS, CoreFixture.at("1".repeat(129), 80))),
                rejected("'port'", () -> instances.deregister(CALLER, ORDERS, CoreFixture.at(IP, -1))),
                rejected("beat", () -> instances.beat(CALLER, ORDERS, "another", 80, VALID)),
                rejected("clusters", () -> connections.subscribe(client, ORDERS, Selection.of("c".repeat(4_097)))),
                rejected("'ip'", () -> override(ORDERS, OverrideTarget.address("a b", 80), DISABLE)),
                rejected("'port'", () -> override(ORDERS, OverrideTarget.address(IP, 65_536), DISABLE)));

        assertNothingIsStored();
        assertThat(core.distro.known(HeartbeatIds.of(ORDERS, IP, -1))).isNull();
    }

    @Test
    void noUpdateStoresAnInvalidValue() {
        done(instances.register(CALLER, ORDERS, VALID));
        InstanceRef at = CoreFixture.at(IP, 80);
        InstancePatch heavy = new InstancePatch(10_001.0, null, null);
        InstancePatch broken = new InstancePatch(null, null, BROKEN_TEXT);

        assertAll(
                rejected("weight", () -> instances.update(ORDERS, at, Double.NaN, true, Map.of())),
                rejected("Metadata", () -> instances.update(ORDERS, at, 1, true, BROKEN_TEXT)),
                rejected("weight", () -> instances.patch(ORDERS, at, heavy)),
                rejected("Metadata", () -> instances.patch(ORDERS, at, broken)),
                rejected("Metadata", () -> instances.mergeMetadata(ORDERS, List.of(), BROKEN_TEXT, false)),
                rejected("weight", () -> override(ORDERS, OverrideTarget.WHOLE_SERVICE, heavy)),
                rejected("Metadata", () -> override(ORDERS, OverrideTarget.WHOLE_SERVICE, broken)),
                rejected("cluster", () -> configure("c".repeat(65), 80)),
                rejected("'port'", () -> configure("DEFAULT", 65_536)));

        assertThat(core.store.state().services()).isEmpty();
    }

    @Test
    void noNamespaceOrDrainStoresAnInvalidName() {
        NamespaceOperator namespaces = new NamespaceOperator(new LateLog(core.store), core.store, core.services);

        assertAll(
                rejected("namespaceId", () -> namespaces.create(new Namespace("a b", "name", ""))),
                rejected("namespaceName", () -> namespaces.create(new Namespace("id", "n".repeat(257), ""))));
        assertThatThrownBy(() -> new DrainOperator.OfAddress(new Drain.Address("a/b", 80)))
                .hasMessageContaining("'ip'");
        assertThatThrownBy(() -> new DrainOperator.OfAddress(new Drain.Address(IP, -2)))
                .hasMessageContaining("'port'");

        assertThat(namespaces.all()).isEmpty();
    }

    @Test
    void valuesAtTheLimitsAreAccepted() {
        ServiceKey longest = new ServiceKey("n".repeat(64), "g".repeat(128), "s".repeat(512));
        Instance instance = Instance.builder("h".repeat(128), 65_535)
                .id("i".repeat(1_024))
                .weight(10_000)
                .cluster("c".repeat(64))
                .build();

        done(instances.register(CALLER, longest, instance));
        done(connections.register(CALLER, client, longest, Instance.of("[::1]", 0)));
        done(connections.subscribe(client, longest, Selection.of("c".repeat(4_096))));

        assertThat(core.shown(longest)).containsExactly("[::1]:0", instance.address());
    }

    @Test
    void invalidInstanceInTheLogIsAppliedAndCanBeDeregistered() {
        ServiceKey old = service("a b");
        Instance instance = Instance.of("a b", 80).withCluster("c".repeat(65)).withEphemeral(false);

        done(core.loop.call(() -> {
            core.services.changed(core.store
                    .apply(new NamingCommand.PutInstance(old, instance))
                    .change());
            return true;
        }));
        assertThat(core.shown(old)).containsExactly("a b:80");

        done(instances.deregister(CALLER, old, new InstanceRef("a b", 80, null, false)));
        assertThat(core.shown(old)).isEmpty();
    }

    @Test
    void invalidInstanceInTheReplicaStoreIsRenewedAndCanBeDeregistered() {
        Instance instance = Instance.of("a/b", 80);
        ClientData data = ClientData.EMPTY.with(ORDERS, InstanceBytes.of(instance, ORDERS));
        done(core.loop.call(
                () -> core.distro.publish(HeartbeatIds.of(ORDERS, "a/b", 80), ClientKind.BEAT, data, List.of(ORDERS))));

        assertThat(done(instances.beat(CALLER, ORDERS, "a/b", 80, instance)).code())
                .isEqualTo(HeartbeatResult.OK);

        done(instances.deregister(CALLER, ORDERS, CoreFixture.at("a/b", 80)));
        assertThat(core.shown(ORDERS)).isEmpty();
    }

    @Test
    void registrationThatAnotherMemberAcceptedIsNotValidatedAgain() {
        done(core.operators
                .router()
                .runForwarded(new PeerCommand.Register(CALLER, ORDERS, VALID.withCluster("c".repeat(65)))));

        assertThat(core.shown(ORDERS)).containsExactly(VALID.address());
    }

    private CompletionStage<?> override(ServiceKey service, OverrideTarget target, InstancePatch patch) {
        return core.operators.overrides().set(service, target, patch, InstanceOverride.NEVER);
    }

    private CompletionStage<?> configure(String cluster, int checkPort) {
        return core.operators
                .services()
                .updateCluster(ORDERS, cluster, new ClusterConfig(checkPort, false, HealthCheck.NONE, Map.of()));
    }

    private void assertNothingIsStored() {
        assertThat(core.services.serviceCount()).isZero();
        assertThat(core.store.state().services()).isEmpty();
        assertThat(done(connections.resources(client)).subscribed()).isEmpty();
    }

    private static Executable rejected(String parameter, Supplier<CompletionStage<?>> call) {
        return () -> assertThatThrownBy(() -> done(call.get()))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining(parameter);
    }

    private static <T> T done(CompletionStage<T> stage) {
        assertThat(stage.toCompletableFuture()).isDone();
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RegistryException rejection ? rejection : e;
        }
    }
}
