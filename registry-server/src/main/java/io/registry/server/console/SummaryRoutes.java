package io.registry.server.console;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Resource;
import io.registry.server.auth.ServiceCounts;
import io.registry.server.core.Core;
import io.registry.server.core.command.MassLossOperator;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.Membership;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.diagnostics.RecentChanges;
import io.registry.server.diagnostics.TargetStatus;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The figures of all members in one response, and the end of a hold on all of them. */
final class SummaryRoutes {
    /** One member's view of its replication to another. */
    private record Link(String address, boolean up, long waiting, long lagMillis, long differing) {}

    /**
     * What one member says of itself.
     *
     * @param featureLevel null, like {@code finalized}, while the member is loading
     * @param latestBackupMillis 0 before the first scheduled backup, and null without a schedule
     * @param certificateExpiresAtMillis the earliest expiry in the chain; null without TLS
     */
    private record Figures(
            String status,
            int services,
            int instances,
            int connections,
            int subscriptions,
            List<Link> peers,
            String version,
            long startedMillis,
            @Nullable Integer featureLevel,
            @Nullable Boolean finalized,
            @Nullable Long latestBackupMillis,
            @Nullable Long certificateExpiresAtMillis) {}

    /** {@code figures} is null for a member that did not answer. */
    private record MemberRow(
            String id,
            String address,
            boolean leader,
            boolean self,
            @Nullable Figures figures) {}

    /** {@code notificationTargets} is null if this member has none. */
    private record Summary(
            int services,
            int instances,
            int connections,
            int subscriptions,
            List<MemberRow> members,
            RecentChanges.Activity activity,
            @Nullable List<TargetStatus> notificationTargets) {}

    private record Features(boolean mirror) {}

    private record Nothing() {}

    private final Core core;
    private final AccessPolicy policy;
    private final Membership membership;
    private final ConsoleFeature.Sources sources;
    private final Function<Nothing, ClusterCalls.Results<Figures>> figures;
    private final Function<ServiceName, ClusterCalls.Results<Integer>> release;

    SummaryRoutes(
            Core core,
            Membership membership,
            ConsoleFeature.Sources sources,
            AccessPolicy policy,
            ClusterCalls cluster) {
        this.policy = policy;
        this.core = core;
        this.membership = membership;
        this.sources = sources;
        figures = cluster.define("figures", Nothing.class, Figures.class, nothing -> localFigures());
        MassLossOperator losses = core.operators().losses();
        release = cluster.define(
                "release",
                ServiceName.class,
                Integer.class,
                service -> HttpCall.await(losses.release(service.key()), "release"));
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin", Access.inspect(Subject.ALL).orVisible())
                .get("/core/state/summary", summaryOperation().costing(Cost.SMALL), Watch.ACROSS_MEMBERS)
                .with(Access.ANY_USER)
                .get("/core/state/features", featuresOperation().costing(Cost.URGENT))
                .with(Access.operate(Subject.SERVICE))
                .delete("/ns/hold/everywhere", releaseEverywhereOperation());
    }

    private Operation featuresOperation() {
        return Operation.of(
                        "Says which optional features with a screen of their own this member runs.",
                        call -> RecordJson.success(new Features(sources.mirror())))
                .returns(Features.class);
    }

    private Operation releaseEverywhereOperation() {
        return Operation.of(
                        "Ends the hold of a service on all members, and returns how many instances each released.",
                        this::releaseEverywhere)
                .params(ServiceNames.SERVICE)
                .returns(Map.class, String.class, Integer.class);
    }

    private Response releaseEverywhere(HttpCall call) {
        ClusterCalls.Results<Integer> released =
                release.apply(ServiceName.of(call.params().get(ServiceNames.SERVICE)));
        return RecordJson.success(released.byMember(), released.unreachable());
    }

    private Figures localFigures() {
        List<Link> links = HttpCall.await(sources.sampler().now(), "replication status").peers().stream()
                .map(peer -> new Link(
                        membership.httpOf(peer.member().id()),
                        peer.member().up(),
                        peer.waiting(),
                        peer.lagMillis(),
                        peer.differing()))
                .toList();
        ServiceManager services = core.local().services();
        PersistentState state = core.local().store().state();
        Integer level = FeatureLevel.isStored(state) ? FeatureLevel.of(state) : null;
        long expiry = sources.certificateExpiryMillis().getAsLong();
        return new Figures(
                core.local().readiness().status(),
                services.serviceCount(),
                services.distinctInstanceCount(),
                core.clients().connections().size(),
                core.pushes().slots(),
                links,
                sources.version(),
                sources.startedMillis(),
                level,
                level == null ? null : level >= FeatureLevel.SUPPORTED,
                sources.latestBackupMillis().get(),
                expiry == 0 ? null : expiry);
    }

    private Operation summaryOperation() {
        return Operation.of(
                        "Returns the counts and replication state of all members, and the changes of the last 15 minutes.",
                        this::summary)
                .params(Access.VISIBLE)
                .returns(Summary.class);
    }

    /** Any user may read the figures of members, as in the metrics. */
    private Response summary(HttpCall call) {
        ClusterCalls.Results<Figures> results = figures.apply(new Nothing());
        Collection<Figures> all = results.byMember().values();
        Figures own = all.iterator().next();
        ServiceManager services = core.local().services();
        ServiceCounts visible = policy.mayInspect(call.caller(), Resource.EVERYTHING)
                ? new ServiceCounts(own.services(), own.instances())
                : services.namespaces().stream()
                        .map(namespace -> ServiceCounts.of(core.discovery(), policy, call.caller(), namespace))
                        .reduce(new ServiceCounts(0, 0), ServiceCounts::plus);
        List<MemberRow> members = membership.members().stream()
                .sorted(Comparator.comparing(ClusterMember::http))
                .map(member -> new MemberRow(
                        member.id().value(),
                        member.http(),
                        membership.leader().equals(Optional.of(member.id())),
                        membership.self().equals(member.id()),
                        results.byMember().get(member.http())))
                .toList();
        List<TargetStatus> targets = sources.targets().get();
        return RecordJson.success(
                new Summary(
                        visible.services(),
                        visible.instances(),
                        all.stream().mapToInt(Figures::connections).sum(),
                        all.stream().mapToInt(Figures::subscriptions).sum(),
                        members,
                        sources.recent().activity(),
                        targets.isEmpty() ? null : targets),
                results.unreachable());
    }
}
