package io.registry.server.notify;

import io.registry.server.core.command.NamespaceOperator;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.member.Problem;
import io.registry.server.diagnostics.ClusterProblems;
import io.registry.server.diagnostics.SickWatch;
import io.registry.server.diagnostics.TargetStatus;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.metrics.Meters;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Notifier} if there is a target. Without one, nothing runs and nothing is stored. */
public final class NotifyFeature implements Feature {

    private final Duration problemAfter;
    private final Readiness readiness;
    private final PatternProblems patterns;
    private final Applications applications = new Applications();
    private final @Nullable Notifier notifier;

    /** {@code cluster} is the name of the cluster. */
    public NotifyFeature(
            NodeContext node,
            NotifyConfig config,
            String cluster,
            Path dataDir,
            ClusterProblems problems,
            SickWatch sick) {
        NamespaceOperator namespaces = node.operators().namespaces();
        this.problemAfter = config.problemAfter();
        this.readiness = node.readiness();
        this.patterns = new PatternProblems(config.targets(), namespaces);
        String label = config.label().isEmpty() ? cluster : config.label();
        this.notifier = config.targets().isEmpty()
                ? null
                : new Notifier(
                        config,
                        new Installation(cluster, label, config.console(), ZoneId.systemDefault(), namespaces::find),
                        new Notifier.Sources(
                                node.core().local(),
                                node.log(),
                                node.discovery(),
                                node.core().outages(),
                                sick,
                                problems,
                                node.clock(),
                                dataDir),
                        applications,
                        node.threads());
    }

    /** Any thread. */
    public List<TargetStatus> targets() {
        return notifier == null ? List.of() : notifier.statuses();
    }

    @Override
    public void onEvent(RegistryEvent event) {
        if (notifier != null) {
            applications.onEvent(event);
        }
    }

    @Override
    public void meters(Meters meters) {
        if (notifier != null) {
            notifier.senders().forEach(sender -> sender.bind(meters));
        }
    }

    @Override
    public void problems(Consumer<Problem> found) {
        if (notifier != null) {
            notifier.senders().forEach(sender -> sender.problems(problemAfter, found));
        }
        // Before that, the namespaces have not loaded.
        if (readiness.isServing()) {
            patterns.collect(found);
        }
    }

    @Override
    public void beforeServing() {
        if (notifier != null) {
            notifier.start();
        }
    }

    @Override
    public void stop() {
        if (notifier != null) {
            notifier.stop();
        }
    }
}
