package io.registry.server.console;

import io.registry.api.model.ServiceKey;
import io.registry.server.auth.AccessConfig;
import io.registry.server.auth.DenialReport;
import io.registry.server.auth.Resource;
import io.registry.server.core.Core;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.replication.DistroSampler;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.diagnostics.CheckResults;
import io.registry.server.diagnostics.RecentChanges;
import io.registry.server.diagnostics.SickWatch;
import io.registry.server.diagnostics.TargetStatus;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.AuthFilter;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Permits;
import io.registry.server.http.Routes;
import io.registry.server.http.Subject;
import io.registry.server.metrics.Meters;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The console's files, and the calls behind its screens. */
public final class ConsoleFeature implements Feature {

    /** Returns the DNS name of a service, or null if DNS does not answer for it. Any thread. */
    @FunctionalInterface
    public interface DnsNames {
        @Nullable
        String nameOf(ServiceKey service);
    }

    /**
     * What the screens show beyond the core.
     *
     * @param mirror whether this member has one
     * @param latestBackupMillis gives 0 before the first scheduled backup, and null without a schedule
     * @param certificateExpiryMillis gives 0 without a certificate
     */
    public record Sources(
            HttpSubscriptions subscriptions,
            ConfigListeners.Polls polls,
            RecentChanges recent,
            SickWatch sick,
            CheckResults checks,
            DistroSampler sampler,
            AccessConfig access,
            DenialReport denials,
            DnsNames dns,
            Supplier<List<TargetStatus>> targets,
            boolean mirror,
            String version,
            long startedMillis,
            Supplier<@Nullable Long> latestBackupMillis,
            LongSupplier certificateExpiryMillis) {}

    private final NodeContext node;
    private final Sources sources;
    private final ClusterCalls cluster;
    private final ChangeStreams streams;
    private final Reconnects reconnects;

    /**
     * Creates the feature.
     *
     * @param address this member's HTTP address
     * @param rejected counts the streams beyond {@code streamsMax}
     */
    public ConsoleFeature(
            NodeContext node,
            Sources sources,
            String address,
            AuthFilter auth,
            Permits permits,
            int streamsMax,
            LongAdder rejected) {
        this.node = node;
        this.sources = sources;
        cluster = new ClusterCalls(node.members(), address);
        reconnects = new Reconnects(node.readiness(), node.core().local().clock());
        streams = new ChangeStreams(
                auth,
                permits,
                node.threads().scheduler("registry-streams", 7),
                node.threads().scheduler("registry-stream-checks", 4),
                node.nanos(),
                cluster::causedCpuNanos,
                streamsMax,
                rejected);
    }

    @Override
    public void routes(Routes routes) {
        Core core = node.core();
        ServiceManager services = core.local().services();
        InstanceRows instances = new InstanceRows(core.local(), core.clientCatalog(), sources.recent(), sources.sick());
        Consumers consumers = new Consumers(core, sources.subscriptions(), cluster, reconnects, node.nanos());
        new ConsoleFiles().addTo(routes);
        new BrowseRoutes(core, instances, consumers, node.policy(), sources.dns()).addTo(routes);
        new ExplainRoutes(services, instances, consumers, node.policy()).addTo(routes);
        new GraphRoutes(core, consumers, cluster, node.policy()).addTo(routes);
        new CheckRoutes(core.local().store(), sources.checks(), cluster).addTo(routes);
        new HistoryRoutes(node.audit(), services, core.clientCatalog(), node.policy(), cluster).addTo(routes);
        new SummaryRoutes(core, node.members().membership(), sources, node.policy(), cluster).addTo(routes);
        new AccessRoutes(node.policy(), sources.access(), sources.denials(), core, cluster).addTo(routes);
        ListenerRoutes listeners = new ListenerRoutes(core, sources.polls(), cluster, node.policy());
        listeners.addTo(routes);
        new ListenerBatchRoutes(core, listeners, cluster, node.policy()).addTo(routes);
        new ClientVersionRoutes(core, sources, cluster, node.policy()).addTo(routes);
        streams.addTo(routes, this::version);
    }

    @Override
    public void meters(Meters meters) {
        meters.gauge("registry.change.streams", "Open change streams, such as those of the console.", streams::count);
    }

    @Override
    public void serving() {
        reconnects.serving();
    }

    @Override
    public void stop() {
        streams.close();
    }

    /** A call about one service follows its revision; any other follows all events. */
    private LongSupplier version(HttpCall call) {
        Resource about = Subject.SERVICE.of(call);
        if (about.service().equals(Resource.ALL)) {
            return sources.recent()::version;
        }
        ServiceKey service = new ServiceKey(about.namespace(), about.group(), about.service());
        return () -> node.core().local().services().revision(service);
    }
}
