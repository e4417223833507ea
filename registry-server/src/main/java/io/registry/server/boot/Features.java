package io.registry.server.boot;

import io.registry.server.core.event.RegistryEvent;
import io.registry.server.diagnostics.ProblemWatch;
import io.registry.server.feature.Feature;
import io.registry.server.http.Routes;
import io.registry.server.metrics.Meters;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** The features of a node, in the order of their start. */
final class Features {

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final List<Feature> all;
    private final Deque<Feature> running;

    Features(Feature... features) {
        all = List.of(features);
        running = new ArrayDeque<>(all);
    }

    /** Collects their routes, metrics and problems, and returns their subscribers of events. */
    List<Consumer<RegistryEvent>> wire(Routes routes, Meters meters, ProblemWatch problems) {
        List<Consumer<RegistryEvent>> subscribers = new ArrayList<>();
        for (Feature feature : all) {
            feature.routes(routes);
            feature.meters(meters);
            problems.add(feature::problems);
            subscribers.add(feature::onEvent);
        }
        return subscribers;
    }

    void start() throws IOException {
        for (Feature feature : all) {
            feature.start();
        }
    }

    void beforeServing() {
        all.forEach(Feature::beforeServing);
    }

    void serving() {
        all.forEach(Feature::serving);
    }

    /** Idempotent. */
    void stop(StopSteps steps) {
        while (!running.isEmpty()) {
            Feature feature = running.removeLast();
            steps.run("stop " + feature.getClass().getSimpleName(), STOP_TIMEOUT, feature::stop);
        }
    }
}
