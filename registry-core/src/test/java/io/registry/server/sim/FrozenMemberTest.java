package io.registry.server.sim;

import static io.registry.server.core.CoreFixture.CALLER;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroConfig;
import io.registry.distro.sim.Mischief;
import io.registry.distro.sim.engine.Chance;
import io.registry.server.core.command.HeartbeatResult;
import io.registry.server.core.command.InstanceOperator;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of three members is frozen while heartbeats wait at it. The services are too small for mass-loss protection. */
@Tag("simulation")
@Tag("slow")
class FrozenMemberTest {

    private static final ServiceKey LIVE = NamingWorld.service(0);
    private static final ServiceKey DEAD = NamingWorld.service(1);
    private static final int INSTANCES = 8;
    private static final int SEEDS = 6;
    private static final String VERSION = "1";
    private static final Duration STEP = Duration.ofMillis(100);

    @ParameterizedTest(name = "{0} s")
    @ValueSource(ints = {12, 25, 50})
    void everyLiveInstanceStaysHealthyOnEveryMember(int seconds) {
        for (long seed = 0; seed < SEEDS; seed++) {
            NamingWorld world = startedWithClients(seed, 4);

            world.processes().get(0).pause(seconds * 1_000L);

            assertHealthyFor(seconds + 40, world, world.processes(), seed);
        }
    }

    /** In a long freeze, an instance whose calls all failed in its first minute is missing for a while. */
    @Test
    void anInstanceWithItsOwnThreadStaysHealthyLaterInALongFreeze() {
        NamingWorld world = startedWithClients(0, 1);
        world.processes().get(0).pause(300_000);

        pass(world, 180);

        assertHealthyFor(110, world, world.processes().subList(1, 3), 0);
    }

    @Test
    void aDeadInstanceIsRemovedOneOwnerLeaseAfterItsLastHeartbeat() {
        NamingWorld world = started(0);
        registerDead(world);
        world.processes().get(0).pause(120_000);

        pass(world, 57);
        assertThat(dead(world).values()).hasSize(INSTANCES).containsOnly(VERSION);
        pass(world, 4);

        assertThat(dead(world)).isEmpty();
    }

    @Test
    void theUsualTimeoutsApplyTenSecondsAfterTheMemberResumes() {
        NamingWorld world = started(0);
        registerDead(world);
        world.processes().get(0).pause(20_000);

        pass(world, 20 + 15);
        assertThat(dead(world).values()).doesNotContain(VERSION);
        pass(world, 15);

        assertThat(dead(world)).isEmpty();
    }

    @Test
    void theUsualTimeoutsApplyOnceAMemberHasBeenSilentForFiveMinutes() {
        NamingWorld world = started(0);
        world.node(world.processes().get(0).id()).crash();
        pass(world, 290);
        registerDead(world);

        pass(world, 15);

        assertThat(dead(world).values()).hasSize(INSTANCES).doesNotContain(VERSION);
    }

    @Test
    void theUsualTimeoutsApplyAfterAGracefulShutdown() {
        NamingWorld world = started(0);
        world.node(world.processes().get(0).id()).leave(() -> {});
        pass(world, 1);
        registerDead(world);

        pass(world, 15);

        assertThat(dead(world).values()).hasSize(INSTANCES).doesNotContain(VERSION);
    }

    private static NamingWorld started(long seed) {
        NamingPlan plan =
                new NamingPlan(3, 0, 0, 2, 0, Duration.ZERO, Mischief.NONE, true, 0, false, DistroConfig.defaults());
        NamingWorld world = new NamingWorld(seed, plan, NodeMake.REAL);
        world.startNodes();
        pass(world, 15);
        return world;
    }

    private static NamingWorld startedWithClients(long seed, int instancesPerThread) {
        NamingWorld world = started(seed);
        for (int first = 0; first < INSTANCES; first += instancesPerThread) {
            HeartbeatThread thread = new HeartbeatThread(world, first);
            IntStream.range(first, first + instancesPerThread).forEach(thread::start);
        }
        pass(world, 20);
        return world;
    }

    private static void assertHealthyFor(int seconds, NamingWorld world, List<NodeProcess> members, long seed) {
        for (long millis = 0; millis < seconds * 1_000L; millis += STEP.toMillis()) {
            assertThat(world.pass(STEP)).isNull();
            for (NodeProcess member : members) {
                assertThat(NamingAgreement.shown(member, LIVE).values())
                        .as("seed %d, member %s, after %d ms", seed, member.id(), millis)
                        .hasSize(INSTANCES)
                        .containsOnly(VERSION);
            }
        }
    }

    /** Registers instances that never send a heartbeat, and lets one second pass. */
    private static void registerDead(NamingWorld world) {
        for (int number = 0; number < INSTANCES; number++) {
            var unused = last(world).instances().register(CALLER, DEAD, instance(number));
        }
        pass(world, 1);
    }

    private static Map<String, String> dead(NamingWorld world) {
        return NamingAgreement.shown(last(world), DEAD);
    }

    private static NodeProcess last(NamingWorld world) {
        List<NodeProcess> members = world.processes();
        return members.get(members.size() - 1);
    }

    private static void pass(NamingWorld world, int seconds) {
        assertThat(world.pass(Duration.ofSeconds(seconds))).isNull();
    }

    private static Instance instance(int number) {
        return ReportedList.instance("10.1.0." + number, 80, VERSION);
    }

    /**
     * A heartbeat thread of nacos-client 1.x. It makes one call at a time, starts each at a random member, and tries the
     * next one after an error or its read timeout.
     */
    private static final class HeartbeatThread {

        private static final long INTERVAL_MILLIS = 5_000;
        private static final long READ_TIMEOUT_MILLIS = 50_000;

        private final NamingWorld world;
        private final Chance chance;
        private final Queue<Instance> due = new ArrayDeque<>();
        private boolean busy;

        HeartbeatThread(NamingWorld world, int number) {
            this.world = world;
            this.chance = world.chance().of("thread " + number);
        }

        void start(int number) {
            world.loop().after(chance.upTo(INTERVAL_MILLIS), () -> submit(instance(number)));
        }

        private void submit(Instance instance) {
            due.add(instance);
            runNext();
        }

        private void runNext() {
            if (busy || due.isEmpty()) {
                return;
            }
            busy = true;
            Instance instance = due.remove();
            var unused = call(member -> member.beat(CALLER, LIVE, instance.ip(), instance.port(), null))
                    .thenCompose(reply -> reply.code() == HeartbeatResult.NOT_FOUND
                            ? call(member ->
                                    member.register(CALLER, LIVE, instance).thenApply(done -> reply))
                            : CompletableFuture.completedFuture(reply))
                    .whenComplete((reply, failure) -> {
                        busy = false;
                        world.loop().after(INTERVAL_MILLIS, () -> submit(instance));
                        runNext();
                    });
        }

        private CompletionStage<HeartbeatResult> call(
                Function<InstanceOperator, CompletionStage<HeartbeatResult>> request) {
            int first = chance.between(0, 2);
            return attempt(first, request)
                    .exceptionallyCompose(failure -> attempt(first + 1, request))
                    .exceptionallyCompose(failure -> attempt(first + 2, request));
        }

        private CompletionStage<HeartbeatResult> attempt(
                int number, Function<InstanceOperator, CompletionStage<HeartbeatResult>> request) {
            NodeProcess member = world.processes().get(number % 3);
            CompletableFuture<HeartbeatResult> answer = new CompletableFuture<>();
            world.loop().after(READ_TIMEOUT_MILLIS, () -> end(answer, null, new IllegalStateException("no answer")));
            Runnable serve = () -> {
                CompletionStage<HeartbeatResult> result = member.isReady()
                        ? request.apply(member.instances())
                        : CompletableFuture.failedFuture(new IllegalStateException("not ready"));
                result.whenComplete((reply, failure) -> world.loop().after(1, () -> end(answer, reply, failure)));
            };
            world.loop().after(1, () -> member.turn(serve));
            return answer;
        }

        private static void end(
                CompletableFuture<HeartbeatResult> answer,
                @Nullable HeartbeatResult reply,
                @Nullable Throwable failure) {
            if (failure == null) {
                answer.complete(Objects.requireNonNull(reply));
            } else {
                answer.completeExceptionally(failure);
            }
        }
    }
}
