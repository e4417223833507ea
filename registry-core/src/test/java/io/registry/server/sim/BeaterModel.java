package io.registry.server.sim;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.Checksum;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.distro.sim.engine.Chance;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.command.HeartbeatResult;
import io.registry.server.core.command.InstanceOperator;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client that registers, sends a heartbeat every five seconds, and registers again when asked. It retries a
 * failed call on the next node. Registrations and deregistrations run one at a time until answered; heartbeats run
 * independently of them.
 */
final class BeaterModel {

    private static final long BEAT_MILLIS = 5_000;
    private static final long RETRY_MILLIS = 1_000;
    private static final long CALL_MILLIS_MAX = 3_000;

    /** How long after its failure a call may still be executed. */
    private static final long LATE_MILLIS_MAX = 15_000;

    private static final long HOP_MILLIS_MAX = 20;
    private static final int DEREGISTRATIONS = 3;
    private static final int PORT = 8_080;

    private enum Outcome {
        DONE,
        REGISTER,
        ERROR
    }

    /** When a node answered a call. */
    record Answered(NodeId node, long millis) {}

    private final NamingWorld world;
    private final ServiceKey service;
    private final String ip;
    private final Chance chance;
    private String version = "";
    private boolean alive;
    private boolean light;
    private boolean calling;
    private boolean sentAll = true;
    private int deregistrationsLeft;
    private int life;
    private int calls;
    private int turn;
    private boolean atRandom;
    private @Nullable Answered lastHeartbeat;

    /** The node that executed the last successful call. */
    private @Nullable NodeId owner;

    /** The node that executed the last successful registration, and when the client heard of it. */
    private @Nullable Answered lastRegistration;

    private boolean contentLost;
    private boolean overtakable;
    private long failedMillis = Long.MIN_VALUE / 2;

    BeaterModel(NamingWorld world, ServiceKey service, int number) {
        this.world = world;
        this.service = service;
        this.ip = "10.1.0." + number;
        this.chance = world.chance().of("instance " + ip + " " + service.name());
        this.turn = chance.between(0, 9);
    }

    String name() {
        return service.name() + "@" + ip;
    }

    ClientId id() {
        return HeartbeatIds.of(service, ip, PORT);
    }

    ServiceKey service() {
        return service;
    }

    String address() {
        return ip + ":" + PORT;
    }

    /** Returns what it wants to be published. */
    String version() {
        return version;
    }

    boolean isAlive() {
        return alive;
    }

    /** Returns whether its registration is confirmed and it has no pending change. */
    boolean isSettled() {
        return alive && sentAll && !calling;
    }

    /** Makes every call start at a random node, as nacos-client does, instead of at the next one. */
    void chooseNodesAtRandom() {
        atRandom = true;
    }

    @Nullable
    Answered lastHeartbeat() {
        return lastHeartbeat;
    }

    /** Records that its last registration was lost with a node before it was replicated. */
    void contentIsLost() {
        contentLost = true;
    }

    boolean isContentLost() {
        return contentLost;
    }

    void start(String newVersion) {
        if (!alive) {
            alive = true;
            light = false;
            deregistrationsLeft = 0;
            int mine = ++life;
            world.checks().comes(service, address());
            beatLater(mine, chance.upTo(BEAT_MILLIS));
            change(newVersion);
        }
    }

    void change(String newVersion) {
        if (alive) {
            version = newVersion;
            sentAll = false;
            call();
        }
    }

    /** Kills the client without deregistering. */
    void die() {
        if (alive) {
            alive = false;
            world.checks().unwanted(service, address());
        }
    }

    /** Deregisters; a heartbeat may be in flight. */
    void deregister() {
        if (alive) {
            die();
            deregistrationsLeft = DEREGISTRATIONS;
            call();
        }
    }

    private void beatLater(int mine, long millis) {
        world.loop().after(millis, () -> {
            if (alive && mine == life) {
                String full = light ? null : version;
                send(
                        node -> node.beat(
                                CoreFixture.CALLER,
                                service,
                                ip,
                                PORT,
                                full == null ? null : ReportedList.instance(ip, PORT, full)),
                        outcome -> beaten(mine, outcome),
                        () -> alive && mine == life,
                        world.members().size());
                beatLater(mine, BEAT_MILLIS);
            }
        });
    }

    private void beaten(int mine, Outcome outcome) {
        if (!alive || mine != life) {
            return;
        }
        if (outcome == Outcome.DONE) {
            light = true;
        } else if (outcome == Outcome.REGISTER) {
            sentAll = false;
            call();
        }
    }

    /** Sends the pending change unless a request is in flight. */
    private void call() {
        if (calling) {
            return;
        }
        int of = life;
        if (alive) {
            if (!sentAll) {
                String sent = version;
                call(
                        node -> node.register(CoreFixture.CALLER, service, ReportedList.instance(ip, PORT, sent)),
                        outcome -> registered(of, sent, outcome));
            }
        } else if (deregistrationsLeft > 0) {
            deregistrationsLeft--;
            long sentMillis = world.loop().nowMillis();
            call(
                    node -> node.deregister(CoreFixture.CALLER, service, CoreFixture.at(ip, PORT)),
                    outcome -> deregistered(of, sentMillis, outcome));
        }
    }

    private void registered(int of, String sent, Outcome outcome) {
        if (outcome == Outcome.DONE) {
            lastRegistration =
                    new Answered(Objects.requireNonNull(owner), world.loop().nowMillis());
        }
        if (alive && of == life && outcome == Outcome.DONE && sent.equals(version)) {
            sentAll = true;
            contentLost = false;
            overtakable = world.loop().nowMillis() - failedMillis < LATE_MILLIS_MAX;
            world.checks().wanted(service, address());
        }
        again(outcome);
    }

    /** Whether an earlier registration may be applied after the last one, by a node that did not answer in time. */
    boolean mayBeOvertaken() {
        return overtakable;
    }

    private void deregistered(int of, long sentMillis, Outcome outcome) {
        if (outcome == Outcome.DONE && !alive && of == life) {
            deregistrationsLeft = 0;
            if (!clocksMayReverse(sentMillis)) {
                world.checks().deregistered(service, address(), Objects.requireNonNull(owner));
            }
        }
        again(outcome);
    }

    /** Whether another node has executed the registration, and so shortly before that two clocks can differ by more. */
    private boolean clocksMayReverse(long sentMillis) {
        return lastRegistration != null
                && !lastRegistration.node().equals(owner)
                && sentMillis - lastRegistration.millis()
                        < 2L * world.plan().mischief().skewMillis();
    }

    private void again(Outcome outcome) {
        if (outcome == Outcome.DONE) {
            call();
        } else {
            world.loop().after(RETRY_MILLIS, this::call);
        }
    }

    private void call(
            Function<InstanceOperator, CompletionStage<? extends @Nullable Object>> command, Consumer<Outcome> then) {
        calling = true;
        int mine = ++calls;
        Consumer<Outcome> first = outcome -> {
            if (calling && mine == calls) {
                calling = false;
                noteFailure(outcome);
                then.accept(outcome);
            }
        };
        send(command, first, () -> calling && mine == calls, world.members().size());
        world.loop().after(CALL_MILLIS_MAX, () -> first.accept(Outcome.ERROR));
    }

    /** A request that failed or timed out may still be executed. */
    private void noteFailure(Outcome outcome) {
        if (outcome == Outcome.ERROR) {
            failedMillis = world.loop().nowMillis();
        }
    }

    /** Tries one node after another for as long as the answer is needed. */
    private void send(
            Function<InstanceOperator, CompletionStage<? extends @Nullable Object>> command,
            Consumer<Outcome> then,
            BooleanSupplier wanted,
            int attempts) {
        if (atRandom && attempts == world.members().size()) {
            turn = chance.between(0, attempts - 1);
        }
        NodeProcess entry = world.reachable(name(), turn++);
        if (entry == null) {
            return;
        }
        Consumer<Outcome> answer = outcome -> {
            if (outcome == Outcome.ERROR && attempts > 1 && wanted.getAsBoolean()) {
                send(command, then, wanted, attempts - 1);
            } else {
                then.accept(outcome);
            }
        };
        world.loop().after(hop(), () -> {
            if (world.reach().reaches(name(), entry.id())) {
                entry.turn(() -> ask(entry, command, answer));
            }
        });
    }

    private void ask(
            NodeProcess entry,
            Function<InstanceOperator, CompletionStage<? extends @Nullable Object>> command,
            Consumer<Outcome> answer) {
        if (!entry.isReady()) {
            answerLater(entry, answer, Outcome.ERROR);
            return;
        }
        NodeId route = entry.core().distro().routeOf(id(), address());
        command.apply(entry.instances()).whenComplete((result, problem) -> {
            Outcome outcome = outcome(result, problem);
            noteFailure(outcome);
            if (outcome == Outcome.DONE) {
                owner = route;
            }
            if (result instanceof HeartbeatResult) {
                lastHeartbeat = new Answered(entry.id(), world.loop().nowMillis());
            }
            String sent = name() + " " + outcome + (problem == null ? "" : " " + problem.getMessage());
            world.trace().note(entry.id(), "call", sent, Checksum.of(sent));
            answerLater(entry, answer, outcome);
        });
    }

    private void answerLater(NodeProcess entry, Consumer<Outcome> answer, Outcome outcome) {
        world.loop().after(hop(), () -> {
            if (world.reach().reaches(name(), entry.id())) {
                answer.accept(outcome);
            }
        });
    }

    private static Outcome outcome(@Nullable Object result, @Nullable Throwable problem) {
        if (problem != null) {
            return Outcome.ERROR;
        }
        boolean asked = result instanceof HeartbeatResult beat && beat.code() == HeartbeatResult.NOT_FOUND;
        return asked ? Outcome.REGISTER : Outcome.DONE;
    }

    private long hop() {
        return chance.between(1L, HOP_MILLIS_MAX);
    }
}
