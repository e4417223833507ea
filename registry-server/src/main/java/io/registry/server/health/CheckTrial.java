package io.registry.server.health;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroTimer;
import io.registry.server.core.LocalState;
import io.registry.server.core.command.CheckMarks;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.model.naming.CheckRule;
import io.registry.server.core.model.naming.CheckRules;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.diagnostics.CheckResults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows what a check would find, and changes nothing. Each member probes a sample of the instances that it owns, once, so
 * the trial also shows which member cannot reach them.
 *
 * <p><b>Threading</b>: any thread.
 */
final class CheckTrial {

    private static final Logger LOG = LoggerFactory.getLogger(CheckTrial.class);

    /** For each member. */
    static final int PROBES_MAX = 100;

    /** Both timeouts of a probe, and a second to look up a name. */
    private static final Duration TIME_MAX =
            EphemeralTargets.TIMEOUT.multipliedBy(2).plusSeconds(1);

    private static final PeerCall<Query, Sample> CALL = PeerCall.json("check.trial", Query.class, Sample.class);

    record Query(String namespace, String group, String name, CheckRule rule) {}

    /** {@code probedPort} is where the probe went, and {@code status} the HTTP status if one arrived. */
    record Probed(
            String groupName,
            String serviceName,
            String ip,
            int port,
            int probedPort,
            Finding finding,
            CheckResults.Reason reason,
            @Nullable Integer status,
            String cause,
            String member) {}

    /** {@code instances} counts all that the check would cover, probed or not. */
    record Sample(int instances, List<Probed> probed) {}

    /** {@code unreachable} names the members whose instances are missing. */
    record Result(Sample sample, List<String> unreachable) {}

    /** {@code rank} counts the instances of its service. */
    private record Candidate(ServiceKey service, Instance instance, HealthProbe.Target target, int rank) {}

    private final DistroTimer timer;
    private final HealthProbe probe;
    private final LocalState local;
    private final CheckMarks marks;
    private final Members members;

    CheckTrial(DistroTimer timer, HealthProbe probe, LocalState local, CheckMarks marks, Members members) {
        this.timer = timer;
        this.probe = probe;
        this.local = local;
        this.marks = marks;
        this.members = members;
        members.handleAsync(CALL, this::here);
    }

    /** Lists those that would lose their calls first, and those that pass last. */
    CompletionStage<Result> run(ServiceKey scope, CheckRule rule) {
        Query query = new Query(scope.namespace(), scope.group(), scope.name(), rule);
        return members.askAll(CALL, query, TIME_MAX.plus(Members.DEADLINE)).thenApply(CheckTrial::merged);
    }

    private static Result merged(List<MemberResult<Sample>> answers) {
        int instances = 0;
        List<Probed> probed = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        for (MemberResult<Sample> answer : answers) {
            Sample sample = answer.value();
            if (sample == null) {
                LOG.warn(
                        "member is missing from the trial of a check: member={} cause={}",
                        answer.member().http(),
                        answer.problem());
                unreachable.add(answer.member().http());
            } else {
                instances += sample.instances();
                probed.addAll(sample.probed());
            }
        }
        probed.sort(Comparator.<Probed, Boolean>comparing(each -> each.finding() == Finding.PASSES)
                .thenComparing(Probed::finding)
                .thenComparing(Probed::groupName)
                .thenComparing(Probed::serviceName)
                .thenComparing(Probed::ip)
                .thenComparingInt(Probed::port));
        return new Result(new Sample(instances, probed), unreachable);
    }

    private CompletionStage<Sample> here(Query query) {
        return local.loop().call(() -> candidates(query)).thenCompose(all -> {
            CompletableFuture<Sample> sample = new CompletableFuture<>();
            timer.after(Duration.ZERO, () -> probe(all, sample));
            return sample;
        });
    }

    /** A default does not cover the services that have a check of their own. */
    private List<Candidate> candidates(Query query) {
        ServiceKey scope = new ServiceKey(query.namespace(), query.group(), query.name());
        CheckRules rules = local.store().state().checks();
        Map<ServiceKey, Integer> counts = new HashMap<>();
        List<Candidate> all = new ArrayList<>();
        Predicate<ServiceKey> covered = Traffic.isDefault(scope)
                ? service -> service.namespace().equals(scope.namespace())
                        && !rules.byScope().containsKey(service)
                : scope::equals;
        marks.forEachOwned(covered, owned -> {
            ServiceKey service = owned.service();
            for (Instance instance : owned.instances()) {
                HealthProbe.Target target = EphemeralTargets.of(query.rule(), service, instance);
                if (target != null) {
                    all.add(new Candidate(service, instance, target, counts.merge(service, 1, Integer::sum)));
                }
            }
        });
        return all;
    }

    /** Takes one instance of each service before a second one of any. Leaves out a probe that takes too long. */
    private void probe(List<Candidate> all, CompletableFuture<Sample> sample) {
        List<Candidate> chosen = all.stream()
                .sorted(Comparator.comparingInt(Candidate::rank))
                .limit(PROBES_MAX)
                .toList();
        List<Probed> probed = new ArrayList<>();
        int instances = all.size();
        Runnable finish = () -> sample.complete(new Sample(instances, List.copyOf(probed)));
        timer.after(chosen.isEmpty() ? Duration.ZERO : TIME_MAX, finish);
        String member = members.membership().httpOf(members.membership().self());
        for (Candidate each : chosen) {
            probe.check(each.target(), outcome -> {
                probed.add(new Probed(
                        each.service().group(),
                        each.service().name(),
                        each.instance().ip(),
                        each.instance().port(),
                        each.target().port(),
                        Finding.of(outcome),
                        outcome.reason(),
                        outcome.status(),
                        Finding.cause(outcome),
                        member));
                if (probed.size() == chosen.size()) {
                    finish.run();
                }
            });
        }
    }
}
