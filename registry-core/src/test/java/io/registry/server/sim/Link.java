package io.registry.server.sim;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.Checksum;
import io.registry.distro.model.ClientId;
import io.registry.distro.sim.engine.Chance;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.push.Push;
import io.registry.server.core.push.Pusher;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.net.ip.CallerAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A lossless client connection whose two ends may disagree about its state. Pushes arrive in order. Responses are
 * written by another thread, so a later push may overtake one.
 */
final class Link implements Pusher {

    private static final long TICK_MILLIS = 3_000;
    private static final int MISSES_OF_CLIENT = 2;

    /** A client detects an unresponsive connection after three failed health checks, in 9 to 15 s. */
    private static final int UNANSWERED_MIN = 3;

    private static final int UNANSWERED_MAX = 5;
    private static final long HOP_MILLIS_MAX = 20;

    /** The maximum delay in writing a response; shorter than pushes are held back. */
    private static final long FLUSH_MILLIS_MAX = 25;

    private static final double UNACKNOWLEDGED = 0.01;
    private static final double REFUSED = 0.01;

    private final NamingWorld world;
    private final SdkModel client;
    private final NodeProcess process;
    private final ClientId id;
    private final Chance chance;
    private final int missesOfServer;
    private final int patience;
    private final Map<ServiceKey, ReportedList> latest = new LinkedHashMap<>();
    private long pushesArriveMillis;
    private boolean drained;
    private boolean blocked;
    private int clientMisses;
    private int serverMisses;
    private int unanswered;

    Link(NamingWorld world, SdkModel client, NodeProcess process, ClientId id) {
        this.world = world;
        this.client = client;
        this.process = process;
        this.id = id;
        this.chance = world.chance().of("link " + id);
        this.missesOfServer = chance.between(1, 6);
        this.patience = world.chance().of("patience of " + id).between(UNANSWERED_MIN, UNANSWERED_MAX);
        tickLater();
    }

    ClientId id() {
        return id;
    }

    NodeProcess process() {
        return process;
    }

    /** Returns a deterministic id. */
    long number() {
        return Checksum.of(id.value());
    }

    ConnectionDetails details() {
        return new ConnectionDetails(CallerAddress.direct("10.0.0.1"), 1, "model", client.name(), Map.of(), 0);
    }

    boolean isReachable() {
        return world.reach().reaches(client.name(), process.id());
    }

    boolean isDrained() {
        return drained;
    }

    /** Sends a request. {@code answer} receives the response or failure at most once. */
    <T> void call(
            Function<NodeProcess, CompletionStage<T>> question, BiConsumer<@Nullable T, @Nullable Throwable> answer) {
        world.loop().after(hop(), () -> {
            if (isReachable()) {
                process.turn(() -> ask(question, answer));
            }
        });
    }

    private <T> void ask(
            Function<NodeProcess, CompletionStage<T>> question, BiConsumer<@Nullable T, @Nullable Throwable> answer) {
        if (!process.isOpen() || !process.holds(this)) {
            answerLater(() -> answer.accept(null, new IllegalStateException("unregistered")));
            return;
        }
        process.whenCurrent().thenCompose(current -> question.apply(process)).whenComplete((result, problem) -> {
            if (result instanceof ServiceAnswer reported) {
                world.checks().listSent(this, reported.service(), ReportedList.of(reported));
            }
            answerLater(() -> answer.accept(result, problem));
        });
    }

    private void answerLater(Runnable arrival) {
        long millis = chance.upTo(FLUSH_MILLIS_MAX) + hop();
        if (!world.plan().apart()) {
            millis = Math.max(millis, pushesArriveMillis - world.loop().nowMillis());
        }
        world.loop().after(millis, () -> {
            if (isReachable()) {
                arrival.run();
            }
        });
    }

    @Override
    public boolean isReady() {
        return !blocked;
    }

    @Override
    public boolean acknowledges() {
        return true;
    }

    @Override
    public boolean takesChanges() {
        return false;
    }

    @Override
    public void whenWritten(Runnable task) {
        process.after(chance.upTo(2), task);
    }

    @Override
    public void send(Push push) {
        if (!(push instanceof Push.Service service)) {
            world.objectsTo("an unexpected push: " + push);
            return;
        }
        ReportedList reported = ReportedList.of(service.answer());
        ServiceKey about = service.answer().service();
        world.checks().listSent(this, about, reported);
        pushesArriveMillis = Math.max(pushesArriveMillis, world.loop().nowMillis() + hop());
        world.loop().after(pushesArriveMillis - world.loop().nowMillis(), () -> {
            if (isReachable() && client.uses(this)) {
                pushed(push.id(), about, reported);
            }
        });
    }

    private void pushed(long push, ServiceKey service, ReportedList reported) {
        if (chance.odds(UNACKNOWLEDGED)) {
            return;
        }
        boolean taken = !chance.odds(REFUSED);
        if (taken) {
            client.onList(this, service, reported);
        }
        world.loop().after(hop(), () -> {
            if (isReachable()) {
                process.turn(() -> {
                    if (process.holds(this)) {
                        process.connections().acknowledged(id, push, taken);
                    }
                });
            }
        });
    }

    /** Records a list received on this link and returns the service's previous one. */
    @Nullable
    ReportedList arrived(ServiceKey service, ReportedList reported) {
        return latest.put(service, reported);
    }

    /** The client reads nothing for a while. */
    void block(long millis) {
        if (!blocked) {
            blocked = true;
            process.after(millis, () -> {
                blocked = false;
                if (process.holds(this)) {
                    process.connections().ready(id);
                }
            });
        }
    }

    /** The client closes the link. The server notices soon, or after a timeout. */
    void closedByClient() {
        if (isReachable()) {
            world.loop().after(chance.between(0, 30), () -> process.turn(() -> process.ended(this)));
        }
    }

    /** The server asks the client to go elsewhere. The client closes this one at once, and comes back up to 3 s later. */
    void reset() {
        drained = true;
        world.loop().after(chance.between(0, 30), () -> {
            if (isReachable() && client.uses(this)) {
                client.broken(this);
                closedByClient();
            }
        });
    }

    /** The server process has died. The client may or may not see the connection break. */
    void serverDied() {
        if (isReachable()) {
            world.loop().after(chance.between(0, 500), () -> client.broken(this));
        }
    }

    private void tickLater() {
        world.loop().after(TICK_MILLIS, this::tick);
    }

    /** Each end notices after a while that the other is silent. */
    private void tick() {
        boolean usedByClient = client.uses(this);
        boolean heldByServer = process.holds(this);
        boolean reachable = isReachable();
        if (usedByClient && process.isStandingStill()) {
            unanswered++;
            if (unanswered >= patience) {
                client.broken(this);
                closedByClient();
            }
        } else if (usedByClient) {
            unanswered = 0;
            clientMisses = reachable && heldByServer ? 0 : clientMisses + 1;
            if (clientMisses >= MISSES_OF_CLIENT) {
                client.broken(this);
            }
        }
        if (heldByServer) {
            serverMisses = reachable && usedByClient ? 0 : serverMisses + 1;
            if (serverMisses >= missesOfServer) {
                process.turn(() -> process.ended(this));
            }
        }
        if (usedByClient || heldByServer) {
            tickLater();
        }
    }

    private long hop() {
        return chance.between(1L, HOP_MILLIS_MAX);
    }
}
