package io.registry.benchmark;

import static io.registry.benchmark.Program.NACOS_CLIENT;
import static io.registry.benchmark.Program.REGISTRY_CLIENT;
import static io.registry.benchmark.Program.REGISTRY_STARTER;
import static io.registry.benchmark.Program.SPRING_BOOT;
import static io.registry.benchmark.Program.SPRING_CLOUD_ALIBABA;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/** What the start of a plain client takes, or what a starter adds to that of Spring Boot. A round starts each program once. */
final class StartTrial implements Trial {

    private final Target target;
    private final Applications applications;
    private final boolean spring;
    private final List<Program> order;
    private final Map<Program, Target.Cost> costs = new EnumMap<>(Program.class);

    StartTrial(Target target, Path directory, Scenario scenario) {
        this.target = target;
        this.applications = new Applications(target, directory, scenario);
        this.spring = scenario == Scenario.STARTER;
        this.order = new ArrayList<>(
                spring
                        ? List.of(SPRING_BOOT, REGISTRY_STARTER, SPRING_CLOUD_ALIBABA)
                        : List.of(REGISTRY_CLIENT, NACOS_CLIENT));
    }

    @Override
    public void prepare() throws InterruptedException {
        applications.prepare();
    }

    @Override
    public void round(boolean measured) throws InterruptedException {
        Collections.rotate(order, 1);
        for (Program program : order) {
            Applications.Started started = applications.start(program);
            started.application().close();
            costs.put(program, started.cost());
            target.letSettle();
        }
        if (measured) {
            report("CPU ms", Target.Cost::cpuSeconds);
            report("time ms", Target.Cost::seconds);
        }
    }

    private void report(String unit, ToDoubleFunction<Target.Cost> seconds) {
        ToDoubleFunction<Program> millis =
                program -> 1000 * seconds.applyAsDouble(Objects.requireNonNull(costs.get(program)));
        double base = spring ? millis.applyAsDouble(SPRING_BOOT) : 0;
        if (spring) {
            target.report("Spring Boot's start without a registry, " + unit, base);
        }
        Program ours = spring ? REGISTRY_STARTER : REGISTRY_CLIENT;
        Program theirs = spring ? SPRING_CLOUD_ALIBABA : NACOS_CLIENT;
        applications.compare(
                (spring ? "Added to that start, " : "Client's start, ") + unit,
                ours,
                millis.applyAsDouble(ours) - base,
                theirs,
                millis.applyAsDouble(theirs) - base);
    }

    @Override
    public void cleanUp() throws InterruptedException {
        applications.cleanUp();
    }
}
