package io.registry.server.compat;

import static io.registry.server.compat.MirroredEstate.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.compat.MirroredEstate.Replica;
import io.registry.server.compat.MirroredEstate.Side;
import io.registry.server.compat.driver.Host;
import io.registry.server.console.AdminApi;
import io.registry.server.mirror.sync.MirrorLinks;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.nacos.Application;
import io.registry.server.testkit.nacos.Nacos;
import io.registry.server.testkit.nacos.StandIn;
import io.registry.testing.Soak;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three members mirror {@link Nacos}, with 500 services and nacos-client on both sides. Holes, ghosts, writes at rest and
 * failed calls fail the test; times that depend on the machine are printed.
 *
 * <p>{@code -Dtests.mirror.minutes} sets the length of the long run, and {@code -Dtests.fault.seed} its seed.
 */
@Tag("migration")
@Tag("long")
@SuppressWarnings("NullAway.Init")
class MirrorFaultIT {

    private static final Duration FAULTS = Soak.minutes("tests.mirror.minutes", 0, 10);
    private static final int SERVICES = Integer.getInteger("tests.mirror.services", 500);
    private static final Duration QUIET = Duration.ofSeconds(Soak.count("tests.mirror.quiet-seconds", 36, 120));
    private static final long SEED = Long.getLong("tests.fault.seed", 1);

    /** The mirror's default. */
    private static final Duration SETTLE = Duration.ofMinutes(1);

    /** Shorter than Nacos's three minutes, to have more rounds. */
    private static final Duration LINGER = Duration.ofSeconds(20);

    /** The owner lease, which is the longest of the stated times here, and as much again for a busy machine. */
    private static final Duration AGREE_MAX = Duration.ofMinutes(2);

    /** A fault, and the sides whose consumers must not lose a living provider during it. */
    private enum Fault {
        KILL_MEMBER(Side.HERE, Side.THERE),
        FREEZE_MEMBER(Side.THERE),
        KILL_CLUSTER,
        CUT_LINK(Side.HERE),
        SILENCE_LINK(Side.HERE),
        CUT_ONE_NODE(Side.HERE, Side.THERE),
        RESTART_NODE(Side.HERE),
        RESTART_NACOS(Side.HERE);

        @SuppressWarnings("ImmutableEnumChecker")
        final List<Side> whole;

        Fault(Side... whole) {
            this.whole = List.of(whole);
        }
    }

    private final Random random = new Random(SEED);
    private final Map<String, List<Long>> millis = new TreeMap<>();
    private final List<String> findings = new ArrayList<>();
    private Nacos nacos;
    private TestCluster cluster;

    @BeforeEach
    void start() {
        nacos = Nacos.open(StandIn.Version.V2, 3, StandIn.GATHER);
        // Rebalancing can move a provider minutes after a fault, and the pushes for that would be blamed on the mirror
        // in the time at rest. Only a restart changes the setting, so it is off during the faults too: this class does
        // not show how the mirror copes with providers that are rebalanced.
        cluster = TestCluster.fork(3, nacos.mirrorOptions(3, "--registry.rebalance.enabled=false"));
    }

    @AfterEach
    void stop() {
        cluster.close();
        nacos.close();
        millis.forEach((what, times) -> {
            Collections.sort(times);
            System.out.printf(
                    "%-50s %3d times, median %6d ms, longest %6d ms%n",
                    what, times.size(), times.get(times.size() / 2), times.get(times.size() - 1));
        });
    }

    @Test
    void faultsStrikeAtRandomAndThenAllClientsMoveOverAndBack() throws InterruptedException {
        try (MirroredEstate estate = new MirroredEstate(SERVICES, cluster.addresses(), nacos.addresses())) {
            estate.start();
            estate.awaitUnion(AGREE_MAX);

            // Every fault strikes once before any strikes again.
            List<Fault> faults = new ArrayList<>(possibleFaults());
            IntPredicate goesOn = Soak.rounds(faults.size(), FAULTS);
            for (int round = 0; goesOn.test(round); round++) {
                if (round % faults.size() == 0) {
                    Collections.shuffle(faults, random);
                }
                round(estate, faults.get(round % faults.size()));
            }
            awaitSpread();
            rest(estate);
            move(estate, Side.HERE);
            move(estate, Side.THERE);
        }
        assertThat(findings).as("seed %d", SEED).isEmpty();
    }

    /** The processor time depends on the machine, so it is only printed. */
    @Test
    void tenThousandQuietExportsCauseNoWriteInNacos() throws InterruptedException {
        String prefix = UUID.randomUUID().toString();
        List<String> services =
                IntStream.range(0, 1000).mapToObj(i -> prefix + "-" + i).toList();
        String[] ips =
                IntStream.rangeClosed(1, 10).mapToObj(i -> "127.0.4." + i).toArray(String[]::new);
        try (Application here = Application.at(cluster.node(0).port());
                Application there = Application.at(nacos)) {
            time("10,000 instances are registered and exported", () -> {
                services.forEach(service -> here.register(service, ips));
                services.forEach(
                        service -> Await.until(service + " is exported", AGREE_MAX, () -> there.count(service) == 10));
            });
            services.forEach(there::subscribe);
            Thread.sleep(SETTLE.toMillis());
            there.forget();
            long writes = stagedWrites();

            List<Duration> before =
                    cluster.nodes().stream().map(MirrorFaultIT::cpu).toList();
            Thread.sleep(QUIET.toMillis());
            for (int i = 0; i < before.size(); i++) {
                System.out.printf(
                        "member %d, 10,000 quiet exports: %.3f cores%n",
                        i, (double) cpu(cluster.node(i)).minus(before.get(i)).toMillis() / QUIET.toMillis());
            }
            assertThat(there.pushedServices()).as("pushed there at rest").isEmpty();
            assertThat(stagedWrites()).as("writes there").isEqualTo(writes);
        }
    }

    private Set<Fault> possibleFaults() {
        Set<Fault> faults = EnumSet.allOf(Fault.class);
        if (nacos.isReal()) {
            faults.removeAll(EnumSet.of(Fault.RESTART_NODE, Fault.RESTART_NACOS));
        }
        if (nacos.ports().size() == 1) {
            faults.remove(Fault.CUT_ONE_NODE);
        }
        return faults;
    }

    /** A provider dies during the fault, and is replaced after it. */
    private void round(MirroredEstate estate, Fault fault) throws InterruptedException {
        awaitSpread();
        Replica victim = estate.providers().get(random.nextInt(4));
        int node = random.nextInt(3);
        Duration length = Duration.ofSeconds(2 + random.nextInt(14));
        String round = fault + " " + node + " for " + length.toSeconds() + " s, " + victim + " dies";
        System.out.println(round);
        Map<Side, Map<String, Integer>> marks = new EnumMap<>(Side.class);
        fault.whole.forEach(side -> marks.put(side, estate.mark(side)));

        Runnable heal = strike(fault, node);
        estate.kill(victim);
        Thread.sleep(length.toMillis());
        heal.run();
        cluster.heal();
        long healed = System.nanoTime();
        estate.awaitUnion(AGREE_MAX);
        record(fault + ": both sides have the union", healed);
        estate.awaitNothingGone(AGREE_MAX);
        record(fault + ": nothing dead is listed", healed);

        List<Replica> steady = estate.providers();
        estate.provide(victim.side(), estate.newIp(), victim.services());
        time("a new provider is seen on both sides", () -> estate.awaitUnion(AGREE_MAX));
        for (Side side : Side.values()) {
            crossOver(estate, side);
        }
        marks.forEach((side, mark) -> report(round, estate.holes(side, mark, steady)));
    }

    /** The last fault may have gathered all members on one node, whose loss leaves a hole until they have spread. */
    private void awaitSpread() {
        AdminApi api = AdminApi.of(cluster.node(0));
        time("the members have spread", () -> MirrorLinks.awaitSpread(api, nacos.link()));
    }

    /** Returns what ends the fault, besides the healing of the cluster. */
    private Runnable strike(Fault fault, int node) {
        List<CutProxy> link = nacos.link();
        switch (fault) {
            case KILL_MEMBER -> cluster.node(node).kill();
            case FREEZE_MEMBER -> cluster.node(node).pause();
            case KILL_CLUSTER -> cluster.nodes().forEach(TestServer::kill);
            case CUT_LINK -> link.forEach(CutProxy::cut);
            case SILENCE_LINK -> link.forEach(CutProxy::silence);
            case CUT_ONE_NODE -> link.get(node % link.size()).cut();
            case RESTART_NODE -> {
                nacos.staged().kill(node, LINGER);
                return () -> restartWithPartialLists(List.of(node));
            }
            case RESTART_NACOS -> {
                IntStream.range(0, 3).forEach(each -> nacos.staged().kill(each, Duration.ZERO));
                return () -> restartWithPartialLists(List.of(0, 1, 2));
            }
        }
        return () -> link.forEach(CutProxy::restore);
    }

    private void restartWithPartialLists(List<Integer> nodes) {
        StandIn standIn = nacos.staged();
        nodes.forEach(node -> standIn.restart(node, random.nextInt(3)));
        CompletableFuture.runAsync(
                        () -> nodes.forEach(standIn::catchUp), CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS))
                .join();
    }

    /** Times one instance of a new service on its way to a consumer on the other side, and its withdrawal. */
    private void crossOver(MirroredEstate estate, Side from) {
        NacosClient origin = estate.consumer(from);
        NacosClient consumer = estate.consumer(from.other());
        String service = "new-" + UUID.randomUUID();
        Host host = Host.of("127.0.4.1", 80);
        time("a new service from " + from + " is seen", () -> {
            origin.register(GROUP, service, host);
            consumer.subscribe(GROUP, service, "", service);
            consumer.awaitList(service, AGREE_MAX, host.of(GROUP, service));
        });
        time("a withdrawal from " + from + " is seen", () -> {
            origin.deregister(GROUP, service, host);
            consumer.awaitList(service, AGREE_MAX);
        });
    }

    /** Nacos pushes even a repeated registration, so its subscribers see every write. */
    private void rest(MirroredEstate estate) throws InterruptedException {
        try (Application here = Application.at(cluster.node(0).port());
                Application there = Application.at(nacos)) {
            estate.services.forEach(here::subscribe);
            estate.services.forEach(there::subscribe);
            // Until the last fault's copies have stopped lingering and settling, which is pushed too.
            Thread.sleep(SETTLE.plus(LINGER).toMillis());
            here.forget();
            there.forget();
            long writes = stagedWrites();

            Thread.sleep(QUIET.toMillis());

            report("pushed here at rest", here.pushedServices());
            report("pushed there at rest", there.pushedServices());
            if (stagedWrites() != writes) {
                findings.add("written there at rest: " + (stagedWrites() - writes));
            }
        }
    }

    /** A real Nacos does not count them. */
    private long stagedWrites() {
        return nacos.isReal() ? 0 : nacos.staged().writes();
    }

    /**
     * Moves a consumer and every provider, while a consumer on each side calls. On the way here a provider is replaced at a
     * new address before it stops; on the way back it restarts at its address.
     */
    private void move(MirroredEstate estate, Side to) {
        AtomicBoolean moving = new AtomicBoolean(true);
        Queue<String> failed = new ConcurrentLinkedQueue<>();
        LongAdder calls = new LongAdder();
        List<CompletableFuture<Void>> load = new ArrayList<>();
        for (Side side : Side.values()) {
            NacosClient consumer = estate.consumer(side);
            Runnable caller = () -> {
                for (int i = 0; moving.get(); i++) {
                    String service = estate.services.get(i % estate.services.size());
                    estate.call(consumer, service).ifPresent(failure -> failed.add(side + " got " + failure));
                    calls.increment();
                    LockSupport.parkNanos(1_000_000);
                }
            };
            load.add(CompletableFuture.runAsync(caller, task -> new Thread(task).start()));
        }
        try (NacosClient moved = estate.connect(to)) {
            estate.services.forEach(service ->
                    estate.call(moved, service).ifPresent(failure -> failed.add("a moved consumer got " + failure)));
            for (Replica provider : estate.providers()) {
                if (provider.side() == to) {
                    continue;
                }
                if (to == Side.HERE) {
                    estate.provide(to, estate.newIp(), provider.services());
                }
                time("a provider " + provider.side() + " deregisters", () -> estate.deregister(provider));
                time(
                        "a provider " + provider.side() + " has left both sides",
                        () -> estate.awaitNothingGone(AGREE_MAX));
                estate.kill(provider);
                if (to == Side.THERE) {
                    estate.provide(to, provider.ip(), provider.services());
                }
                estate.awaitUnion(AGREE_MAX);
            }
        } finally {
            moving.set(false);
        }
        load.forEach(CompletableFuture::join);
        System.out.println("moved " + to + ": " + calls + " calls, " + failed.size() + " failed");
        report("moving " + to, List.copyOf(failed));
    }

    private void report(String when, List<String> found) {
        if (!found.isEmpty()) {
            String finding = when + ": " + MirroredEstate.sample(found);
            System.out.println(finding);
            findings.add(finding);
        }
    }

    private void time(String what, Runnable step) {
        long start = System.nanoTime();
        step.run();
        record(what, start);
    }

    private void record(String what, long startNanos) {
        millis.computeIfAbsent(what, key -> new ArrayList<>())
                .add(since(startNanos).toMillis());
    }

    private static Duration since(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private static Duration cpu(TestServer server) {
        return ProcessHandle.of(server.pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow();
    }
}
