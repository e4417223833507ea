package io.registry.server.notify;

import io.registry.server.core.member.Problem;
import io.registry.server.diagnostics.ClusterProblems;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.metrics.Meters;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Notifier} if there is a target. Without one, nothing runs and nothing is stored. */
public final class NotifyFeature implements Feature {

    private final Duration problemAfter;
    private final @Nullable Notifier notifier;

    /** {@code cluster} is the name that messages give to the cluster. */
    public NotifyFeature(NodeContext node, NotifyConfig config, String cluster, ClusterProblems problems) {
        this.problemAfter = config.problemAfter();
        this.notifier = config.targets().isEmpty()
                ? null
                : new Notifier(
                        config,
                        cluster,
                        new Notifier.Sources(
                                node.core().local(), node.log(), node.core().outages(), problems, node.clock()),
                        node.threads());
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
