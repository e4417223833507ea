package io.registry.server.notify;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.event.Failures;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.service.ServiceView;
import io.registry.server.diagnostics.ClusterProblems;
import io.registry.server.diagnostics.OutageProblems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for the problems that are worth a message. The leader looks at the whole cluster. Without a majority nobody
 * leads, so each member also looks for that problem of its own.
 */
final class ProblemPolls {

    private static final Logger LOG = LoggerFactory.getLogger(ProblemPolls.class);

    private static final Duration INTERVAL_MAX = Duration.ofSeconds(10);
    private static final int POLLS_MIN = 3;

    /** These are sent although they are not critical. */
    private static final Set<Problem.Kind> WARNINGS = Set.of(
            Problem.Kind.MEMBER_DOWN,
            Problem.Kind.BACKUP,
            Problem.Kind.CERTIFICATE,
            Problem.Kind.CAPACITY,
            Problem.Kind.CONFIG_LOST,
            Problem.Kind.CONFIG_REJECTED);

    private final NotifyConfig config;
    private final Notifier.Sources sources;
    private final Applications applications;
    private final Executor thread;
    private final Duration interval;
    private final Sightings ofLeader;
    private final Sightings ofMember;
    private boolean asking;

    ProblemPolls(NotifyConfig config, Notifier.Sources sources, Applications applications, Executor thread) {
        this.config = config;
        this.sources = sources;
        this.applications = applications;
        this.thread = thread;
        Duration part = Duration.ofMillis(config.problemAfter().toMillis() / POLLS_MIN + 1);
        this.interval = part.compareTo(INTERVAL_MAX) < 0 ? part : INTERVAL_MAX;
        this.ofLeader = new Sightings(config.problemAfter(), interval);
        this.ofMember = new Sightings(config.problemAfter(), interval);
    }

    Duration interval() {
        return interval;
    }

    Sightings ofLeader() {
        return ofLeader;
    }

    Sightings ofMember() {
        return ofMember;
    }

    void poll(boolean leads) {
        List<Incident.Finding> lost = lostMajority();
        // A member that has just started may have neither a majority nor a problem yet.
        if (!lost.isEmpty() || sources.log().staleness().isCurrent()) {
            ofMember.add(lost, sources.clock().wallMillis());
        }
        if (!leads) {
            ofLeader.clear();
        } else if (!asking) {
            CompletionStage<List<ClusterProblems.Report>> asked = config.anyWants(Target.Events.CLUSTER)
                    ? sources.problems().everywhere()
                    : CompletableFuture.completedFuture(List.of());
            asking = true;
            var unused = asked.whenComplete((reports, failure) -> thread.execute(() -> {
                asking = false;
                if (failure == null) {
                    ofLeader.add(findings(reports), sources.clock().wallMillis());
                } else {
                    LOG.warn("failed to collect the problems for notifications, will retry", Failures.cause(failure));
                }
            }));
        }
    }

    /** If only the Raft ports are cut, the members hear each other and still have no leader. */
    private List<Incident.Finding> lostMajority() {
        List<Problem> here = sources.problems().here();
        List<String> missing = here.stream()
                .filter(problem -> problem.kind() == Problem.Kind.MEMBER_DOWN)
                .map(Problem::subject)
                .sorted()
                .toList();
        return here.stream()
                .filter(problem -> problem.kind() == Problem.Kind.NO_MAJORITY
                        || problem.reason().equals(Reason.NO_LEADER.externalName()))
                .limit(1)
                .map(problem -> Incident.Finding.of(Problem.Kind.NO_MAJORITY.externalName(), problem, missing))
                .toList();
    }

    /** Takes services from their sources: the list of problems is cut off, which would look like recoveries. */
    private List<Incident.Finding> findings(List<ClusterProblems.Report> reports) {
        List<Incident.Finding> found = new ArrayList<>();
        reports.stream()
                .map(ClusterProblems.Report::problem)
                .filter(ProblemPolls::isOfCluster)
                .forEach(problem -> found.add(Incident.Finding.of(problem)));
        if (config.anyWants(Target.Events.SERVICES)) {
            sources.outages().current().values().stream()
                    .forEach(outage -> found.add(Incident.Finding.of(
                            OutageProblems.of(outage),
                            outage.service(),
                            applications.of(outage.service(), instances(outage.service())))));
        }
        if (config.anyWants(Target.Events.SERVICES) && everyLeaderKnowsSickness()) {
            // Notices too: they are never sent, but no end is announced while one is there.
            sources.sick()
                    .current()
                    .forEach((service, sick) -> found.add(Incident.Finding.of(
                            sick.problems().get(0), service, applications.of(service, instances(service)))));
        }
        return found;
    }

    /** A leader of 2.0.0 finds no sick instances, so it would announce that they have recovered. This goes in 2.2.0. */
    private boolean everyLeaderKnowsSickness() {
        return FeatureLevel.of(sources.local().store().state()) >= FeatureLevel.VERSION_2_1;
    }

    /** An outage also ends when its service is deleted, loses its subscribers, or is forgotten in a restart. */
    boolean serves(ServiceKey service) {
        return instances(service).stream().anyMatch(ServiceView::takesTraffic);
    }

    private List<Instance> instances(ServiceKey service) {
        ServiceView view = sources.discovery().service(service);
        return view == null ? List.of() : view.instances();
    }

    private static boolean isOfCluster(Problem problem) {
        return problem.kind() != Problem.Kind.SERVICE_DOWN
                && problem.kind() != Problem.Kind.NO_MAJORITY
                && (problem.severity() == Problem.Severity.CRITICAL || WARNINGS.contains(problem.kind()));
    }
}
