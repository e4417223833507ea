package io.registry.server.boot;

import static io.registry.server.core.CoreFixture.CALLER;
import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.auth.AccountOperator;
import io.registry.server.auth.BcryptPasswords;
import io.registry.server.auth.Secrets;
import io.registry.server.auth.TokenOperator;
import io.registry.server.auth.Tokens;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.UnkeptLog;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.command.NodeLimits;
import io.registry.server.core.command.Operators;
import io.registry.server.core.config.ConfigLimits;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.config.TextCheck;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Severity;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.TrafficCommand;
import io.registry.server.diagnostics.CapacityProblems;
import io.registry.server.diagnostics.HolderSearch;
import io.registry.server.diagnostics.RestrictedValue;
import io.registry.server.settings.LimitSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Fills each limit on a number of things, and checks that its problem turns critical exactly when a write is refused.
 * {@code CapacityProblemsIT} fills the other limits, on a cluster.
 */
@Tag("capacity")
@Tag("slow")
class CapacityUsesTest {

    private static final ServiceKey ORDERS = service("orders");
    private static final InstancePatch DISABLED = new InstancePatch(null, false, null);
    private static final ConfigLimits ENTRIES =
            new ConfigLimits(1_024, 50, new ConfigLimits.History(3, Duration.ofDays(1), 1 << 20));

    private final CoreFixture node = new CoreFixture();
    private final Operators operators = node.operators;
    private final UnkeptLog log = new UnkeptLog(node.loop, node.store, node.services::changed, () -> true);
    private final AccountOperator accounts = new AccountOperator(log, node.store, new BcryptPasswords(1, 4), Set.of());
    private final TokenOperator tokens = new TokenOperator(
            log,
            node.store,
            new Tokens(node.store, List.of(), Duration.ofHours(5), node.time::wallMillis),
            new Secrets(),
            node.time::wallMillis);
    private final CapacityProblems problems = new CapacityProblems(new CapacityUses(
            node.core,
            new LimitSettings(1, 1, new NodeLimits(100, 1_000, 1L << 30, 200, 1_024), 1L << 40, ENTRIES, 1, 1L << 40),
            10_000,
            "127.0.0.1:8848"));

    /** Adds the things with the numbers from {@code from} to just below {@code to}. */
    private interface Filler {
        void add(int from, int to);
    }

    @Test
    void theHeapsLargestHolderIsAnApplicationIfItsReplicasHaveFarMoreTogether() {
        HolderSearch search = new HolderSearch(node.core);
        ObjIntConsumer<String> replica = (application, number) -> {
            ClientId client = CoreFixture.connect(node.operators, "1_127.0.0.66_" + number, application).client;
            String service = application.equals("unknown") ? "shop" : "job" + number;
            var unused = node.operators
                    .connections()
                    .register(
                            CoreFixture.CALLER,
                            client,
                            CoreFixture.service(service),
                            CoreFixture.instance("127.0.0.66", number));
        };
        Supplier<String> largest = () ->
                search.ofHeap().map(each -> each.kind() + " " + each.place()).orElseThrow();

        replica.accept("sync-job", 1);
        assertThat(largest.get()).isEqualTo("APPLICATION 127.0.0.1");
        IntStream.range(2, 10).forEach(number -> replica.accept("sync-job", number));
        assertThat(largest.get()).isEqualTo("REPLICAS sync-job");
        IntStream.range(10, 30).forEach(number -> replica.accept("unknown", number));
        assertThat(largest.get()).isEqualTo("PROVIDERS shop");
    }

    @Test
    void entries() {
        ConfigOperator entries = new ConfigOperator(
                node.store, log, node.time::wallMillis, () -> 0, () -> true, ENTRIES, TextCheck.NONE, null);
        var draft = new Draft("text", null, "", null, null, null);

        fill(
                "entry-limit",
                50,
                i -> entries.publish(CALLER, new ConfigKey("public", "G", "e" + i), draft, Precondition.ANY));
    }

    @Test
    void namespaces() {
        fill(
                "namespace-limit",
                10_000,
                stored(i -> new AdminCommand.PutNamespace(new Namespace("n" + i, "n" + i, ""))),
                i -> operators.namespaces().create(new Namespace("n" + i, "n" + i, "")));
    }

    @Test
    void services() {
        fill("service-limit", 100, i -> operators.instances().register(CALLER, service("s" + i), instance(ip(i), 80)));
    }

    @Test
    void servicesThatHaveOnlyOverrides() {
        fill(
                "service-limit",
                100,
                i -> operators.overrides().set(service("s" + i), OverrideTarget.WHOLE_SERVICE, DISABLED, 0));
    }

    @Test
    void instances() {
        fill(
                "instance-limit",
                1_000,
                i -> operators.instances().register(CALLER, service("s" + i % 50), instance(ip(i), 80)));
    }

    @Test
    void drainedAddresses() {
        Filler oneDrain = (from, to) -> done(log.propose(new TrafficCommand.PutDrain(new Drain(
                "client:" + from,
                IntStream.range(from, to)
                        .mapToObj(i -> new Drain.Address(ip(i), 80))
                        .toList(),
                0))));

        fill(
                "drain-limit",
                10_000,
                oneDrain,
                i -> operators.drains().start(new DrainOperator.OfAddress(new Drain.Address(ip(i), 80)), 0));
    }

    @Test
    void zones() {
        fill("zone-limit", 100, i -> operators.traffic().putZone(new Zone("z" + i, List.of(ip(i) + "/32"))));
    }

    @Test
    void trafficRules() {
        TrafficRule rule = new TrafficRule(true, 2, 70, 0);

        fill(
                "traffic-rule-limit",
                10_000,
                stored(i -> new TrafficCommand.PutTrafficRule(service("s" + i), rule)),
                i -> operators.traffic().putRule(service("s" + i), rule));
    }

    @Test
    void overridesOfOneService() {
        done(operators.overrides().set(service("other"), OverrideTarget.WHOLE_SERVICE, DISABLED, 0));
        InstanceOverride override = new InstanceOverride(null, false, Map.of(), 1, InstanceOverride.NEVER);

        Problem full = fill(
                "override-limit",
                100_000,
                stored(i -> new NamingCommand.PutOverride(ORDERS, OverrideTarget.address(ip(i), 80), override)),
                i -> operators.overrides().set(ORDERS, OverrideTarget.address(ip(i), 80), DISABLED, 0));

        assertThat(full.values()).containsEntry("serviceName", "orders");
    }

    @Test
    void clustersOfOneService() {
        done(operators.services().create(ORDERS, ServiceMetadata.plain(false)));

        Problem full = fill(
                "cluster-limit",
                1_000,
                i -> operators.services().updateCluster(ORDERS, "c" + i, ClusterConfig.DEFAULT));

        assertThat(full.values()).containsEntry("serviceName", "orders");
    }

    @Test
    void users() {
        fill("user-limit", 10_000, stored(i -> user("u" + i)), i -> accounts.create("u" + i, "not-a-real-password"));
    }

    @Test
    void roles() {
        fill("role-limit", 10_000, i -> accounts.defineRole("r" + i));
    }

    @Test
    void permissions() {
        done(accounts.defineRole("apps"));

        fill("permission-limit", 10_000, i -> accounts.grant(new Permission("apps", "n" + i + ":*:*", "r")));
    }

    @Test
    @Tag("long")
    void tokens() {
        stored(i -> user("u" + i)).add(0, 200);

        fill(
                "token-limit",
                10_000,
                stored(i -> new AccountCommand.CreateToken(
                        new ApiToken("id" + i, "u" + i % 200, "t" + i, "hash", false, 1, 0, 0, ""))),
                i -> tokens.create("u0", "u0", "t" + i, false, 0));
    }

    @Test
    void tokensOfOneUserUntilTheyExpire() {
        node.store.apply(user("pipeline"));
        long expiry = node.time.wallMillis() + 1_000;

        Problem full =
                fill("user-token-limit", 100, i -> tokens.create("pipeline", "pipeline", "t" + i, false, expiry));

        assertThat(RestrictedValue.shown(full, true, true).text()).endsWith("The user is pipeline.");
        assertThat(RestrictedValue.shown(full, true, false).toString()).doesNotContain("pipeline");
        node.time.advance(Duration.ofSeconds(1));
        assertThat(problem()).isEmpty();
    }

    @Test
    void rolesOfOneUser() {
        stored(i -> user("u" + i)).add(0, 3);

        Problem full = fill("user-role-limit", 100, i -> accounts.bind("r" + i, "u1"));

        assertThat(full.values()).containsEntry("user", "u1");
    }

    private Problem fill(String limit, int max, IntFunction<CompletionStage<?>> write) {
        return fill(limit, max, (from, to) -> IntStream.range(from, to).forEach(i -> done(write.apply(i))), write);
    }

    /** {@code filler} is a quicker way than {@code write}, which adds the last thing. Returns the critical problem. */
    private Problem fill(String limit, int max, Filler filler, IntFunction<CompletionStage<?>> write) {
        int warnsAt = max / 5 * 4;
        filler.add(0, warnsAt - 1);
        assertThat(problem()).isEmpty();
        filler.add(warnsAt - 1, warnsAt);
        assertProblem(limit, Severity.WARNING, warnsAt, max);
        filler.add(warnsAt, max - 1);
        assertProblem(limit, Severity.WARNING, max - 1, max);

        done(write.apply(max - 1));

        assertThatThrownBy(() -> done(write.apply(max))).hasMessageContaining(max + " ");
        return assertProblem(limit, Severity.CRITICAL, max, max);
    }

    private Problem assertProblem(String limit, Severity severity, int used, int max) {
        Problem problem = problem().orElseThrow(() -> new AssertionError("no problem at " + used));
        assertThat(List.of(problem.kind(), problem.subject(), problem.severity()))
                .containsExactly(Problem.Kind.CAPACITY, limit, severity);
        assertThat(problem.text()).contains(used + " of at most " + max).doesNotContain("?");
        return problem;
    }

    private Optional<Problem> problem() {
        List<Problem> found = new ArrayList<>();
        problems.collect(found::add);
        assertThat(found).hasSizeLessThan(2);
        return found.stream().findAny();
    }

    private Filler stored(IntFunction<PersistentCommand> command) {
        return (from, to) -> IntStream.range(from, to).mapToObj(command).forEach(node.store::apply);
    }

    private static PersistentCommand user(String name) {
        return new AccountCommand.PutUser(name, "hash", "");
    }

    private static String ip(int number) {
        return "127." + (1 + (number >> 16)) + "." + (number >> 8 & 255) + "." + (number & 255);
    }

    private static void done(CompletionStage<?> stage) {
        assertThat(stage).isDone();
        stage.toCompletableFuture().join();
    }
}
