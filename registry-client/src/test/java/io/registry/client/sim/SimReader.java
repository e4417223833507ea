package io.registry.client.sim;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimLoop;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The part of an application that looks services up without blocking, as a gateway does, and checks the stages. */
final class SimReader {

    /** Longer than the timeout of a call over HTTP. */
    static final long STAGE_MILLIS_MAX = 14_000;

    private final SimLoop time;
    private final NamingService naming;
    private final BooleanSupplier inLoop;
    private final Set<ServiceKey> served = new TreeSet<>();
    private @Nullable String complaint;

    SimReader(SimLoop time, NamingService naming, BooleanSupplier inLoop) {
        this.time = time;
        this.naming = naming;
        this.inLoop = inLoop;
    }

    /** Looks services up now and then, regardless of the application's other calls. */
    void live(Chance chance, List<ServiceKey> services, long untilMillis) {
        time.after(chance.upTo(10_000), () -> {
            if (time.nowMillis() < untilMillis) {
                lookUp(chance.pick(services));
                live(chance, services, untilMillis);
            }
        });
    }

    private void lookUp(ServiceKey service) {
        CompletableFuture<List<Instance>> stage = stage(service);
        if (served.contains(service) && (!stage.isDone() || stage.isCompletedExceptionally())) {
            complaint = "has lost its list of " + service.name();
        }
        var unused = checked(stage).thenRun(() -> served.add(service));
    }

    /** Complains unless a stage completes in time and off the event loop. */
    <T> CompletableFuture<T> checked(CompletableFuture<T> stage) {
        time.after(STAGE_MILLIS_MAX, () -> {
            if (!stage.isDone()) {
                complaint = "has a stage that does not complete";
            }
        });
        return stage.whenComplete((value, failure) -> {
            if (inLoop.getAsBoolean()) {
                complaint = "was called back on the event loop";
            }
        });
    }

    /** Returns what lookups now give for the services that they have returned before. */
    Map<ServiceKey, List<Instance>> lists() {
        Map<ServiceKey, List<Instance>> lists = new TreeMap<>();
        served.forEach(service -> lists.put(service, stage(service).getNow(List.of())));
        return lists;
    }

    @Nullable
    String complaint() {
        return complaint;
    }

    private CompletableFuture<List<Instance>> stage(ServiceKey service) {
        return naming.getAllInstancesAsync(service.name(), service.group()).toCompletableFuture();
    }
}
