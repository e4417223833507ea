package io.registry.server.core.command;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.RegistryException;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.auth.AccountOperator;
import io.registry.server.auth.Passwords;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.LateLog;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every member stores operators' texts permanently, so their length and number are limited. */
@Tag("limits")
class KeptTextsTest {

    private final CoreFixture core = new CoreFixture();
    private final ServiceKey orders = service("orders");

    @BeforeEach
    void thereIsAService() {
        done(core.operators.services().create(orders, selected("a")));
    }

    @Test
    void aSelectorIsBounded() {
        done(core.operators.services().update(orders, selected("x".repeat(4_096))));

        String refusal = "selector expression: 4097 characters (expected: at most 4096)";
        refused(refusal, () -> core.operators.services().update(orders, selected("x".repeat(4_097))));
        refused(refusal, () -> core.operators.services().create(service("other"), selected("x".repeat(4_097))));
        assertThat(core.store.state().services()).containsOnlyKeys(orders);
    }

    @Test
    void aHealthCheckIsBounded() {
        done(check("c", "/".repeat(2_048), "h".repeat(4_096)));

        refused(
                "healthChecker path: 2049 characters (expected: at most 2048)",
                () -> check("c", "/".repeat(2_049), ""));
        refused(
                "healthChecker headers: 4097 characters (expected: at most 4096)",
                () -> check("c", "", "h".repeat(4_097)));
    }

    @Test
    void theDescribedClustersOfAServiceAreCounted() {
        for (int i = 0; i < 1_000; i++) {
            done(check("c" + i, "/", ""));
        }

        refused(
                "described clusters of DEFAULT_GROUP@@orders: 1000 (expected: fewer than 1000 to add one)",
                () -> check("one-more", "/", ""));
        done(check("c7", "/again", ""));
    }

    @Test
    void metadataAddedInStepsAreBoundedAsThoseOfOneRegistration() {
        ServiceKey cart = service("cart");
        CoreFixture.Receiver client = core.connect("1");
        done(core.operators.connections().register(CoreFixture.CALLER, client.client, cart, instance("10.0.0.1", 80)));
        done(merge(cart, "a", 600, false));
        done(merge(cart, "b", 422, false));

        refused(
                "metadata set for 10.0.0.1:80:DEFAULT, with these: 1026 characters (expected: at most 1024)",
                () -> merge(cart, "c", 1, false));
        done(merge(cart, "a", 600, true));
        done(merge(cart, "c", 1, false));
        OverrideTarget target = OverrideTarget.incarnation(new InstanceKey("10.0.0.1", 80, "DEFAULT"));
        assertThat(core.store.state().service(cart).override(target, 0).metadata())
                .containsOnlyKeys("b", "c");
    }

    @Test
    void metadataThatOperatorsSetAreBoundedAsThoseOfOneRegistration() {
        ServiceKey cart = service("cart");
        CoreFixture.Receiver client = core.connect("1");
        done(core.operators.connections().register(CoreFixture.CALLER, client.client, cart, instance("10.0.0.1", 80)));
        InstanceRef instance = CoreFixture.at("10.0.0.1", 80);
        OverrideTarget address = OverrideTarget.address("10.0.0.1", 80);
        Map<String, String> most = Map.of("a", "x".repeat(1_023));
        Map<String, String> more = Map.of("a", "x".repeat(1_024));
        String refusal = "Param 'Metadata' is illegal, the param length should not exceed 1024. (current: 1025"
                + " characters in all keys and values; the server's setting is registry.limits.metadata)";

        done(core.operators.instances().update(cart, instance, 1, true, most));
        refused(refusal, () -> core.operators.instances().update(cart, instance, 1, true, more));
        refused(refusal, () -> core.operators.instances().patch(cart, instance, new InstancePatch(null, null, more)));
        refused(
                refusal,
                () -> core.operators
                        .overrides()
                        .set(cart, address, new InstancePatch(null, null, more), InstanceOverride.NEVER));
        assertThat(core.services.viewOrAbsent(cart).instances().get(0).metadata())
                .isEqualTo(most);
    }

    @Test
    void metadataAddedAtTheSameTimeAreBoundedTogether() {
        LateLog log = new LateLog(core.store);
        log.become(LateLog.Manner.WAITING);
        OverrideOperator overrides = new OverrideOperator(
                core.services, core.store, log, core.time, new NodeLimits(100, 1_000, 1L << 30, 200, 1_024));
        InstanceKey instance = new InstanceKey("10.0.0.1", 80, "DEFAULT");
        OverrideTarget target = OverrideTarget.incarnation(instance);
        Function<String, CompletionStage<?>> merge =
                key -> overrides.merge(orders, List.of(instance), Map.of(key, "x".repeat(599)), false);

        CompletionStage<?> first = merge.apply("a");
        refused(
                "metadata set for 10.0.0.1:80:DEFAULT, with these: 600 characters, and 600 more are uncommitted (expected:"
                        + " at most 1024 together, try again later)",
                () -> merge.apply("b"));
        log.commit(0);

        done(first);
        refused(
                "metadata set for 10.0.0.1:80:DEFAULT, with these: 1200 characters (expected: at most 1024)",
                () -> merge.apply("b"));
        CompletionStage<?> again = merge.apply("a");
        log.commit(0);
        done(again);
        CompletionStage<?> cleared = overrides.put(orders, target, InstanceOverride.NONE);
        log.commit(0);
        done(cleared);
        CompletionStage<?> alone = merge.apply("b");
        log.commit(0);
        done(alone);
        assertThat(core.store.state().service(orders).override(target, 0).metadata())
                .containsOnlyKeys("b");
    }

    @Test
    @Tag("slow")
    void overridesNamespacesUsersAndPermissionsAreCounted() {
        PersistentStore store = core.store;
        for (int i = 0; i < 10_000; i++) {
            store.apply(new AdminCommand.PutNamespace(new Namespace("n" + i, "n", "")));
            store.apply(new AccountCommand.PutUser("u" + i, "hash", null));
            store.apply(new AccountCommand.BindRole("r", "u0"));
            store.apply(new AccountCommand.Grant(new Permission("r", "n" + i + ":*:*", "r")));
        }
        for (int i = 0; i < 100_000; i++) {
            OverrideTarget target = OverrideTarget.address("10.0." + i / 250 + "." + i % 250, 80);
            store.apply(new NamingCommand.PutOverride(orders, target, InstanceOverride.NONE));
        }
        LateLog log = new LateLog(store);
        NamespaceOperator namespaces = new NamespaceOperator(log, store, core.services);
        AccountOperator accounts = new AccountOperator(log, store, new NeverAsked(), Set.of());

        refused("namespaces: 10000 (expected: fewer)", () -> namespaces.create(new Namespace("more", "n", "")));
        refused("users: 10000 (expected: fewer)", () -> accounts.create("more", "a password"));
        refused("permissions: 10000 (expected: fewer)", () -> accounts.grant(new Permission("r", "more:*:*", "r")));
        refused(
                "overrides of DEFAULT_GROUP@@orders: 100000 (expected: fewer)",
                () -> core.operators
                        .overrides()
                        .set(
                                orders,
                                OverrideTarget.address("10.9.9.9", 80),
                                new InstancePatch(7.0, null, null),
                                InstanceOverride.NEVER));
    }

    /** What is refused for its number needs no password. */
    private static final class NeverAsked implements Passwords {
        @Override
        public String hash(String password) {
            throw new AssertionError("hashed");
        }

        @Override
        public boolean matches(String password, String hash) {
            throw new AssertionError("compared");
        }
    }

    private CompletionStage<?> merge(ServiceKey service, String key, int length, boolean remove) {
        return core.operators.instances().mergeMetadata(service, List.of(), Map.of(key, "x".repeat(length)), remove);
    }

    private CompletionStage<?> check(String cluster, String path, String headers) {
        HealthCheck check = new HealthCheck(HealthCheck.Type.HTTP, path, headers, 200);
        return core.operators.services().updateCluster(orders, cluster, new ClusterConfig(80, true, check, Map.of()));
    }

    private static ServiceMetadata selected(String expression) {
        return new ServiceMetadata(false, 0, Map.of(), new Selector("label", expression));
    }

    private interface Call {
        CompletionStage<?> make();
    }

    private static void refused(String text, Call call) {
        assertThatThrownBy(() -> done(call.make()))
                .isInstanceOf(RegistryException.class)
                .hasMessage(text);
    }

    private static void done(CompletionStage<?> stage) {
        assertThat(stage.toCompletableFuture()).isCompleted();
    }
}
