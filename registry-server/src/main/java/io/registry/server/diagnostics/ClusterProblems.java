package io.registry.server.diagnostics;

import io.registry.distro.port.DistroClock;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.member.PeerCommand;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Collects the problems of all members. A member that does not reply is itself a problem.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
public final class ClusterProblems {

    private final Members members;
    private final ProblemWatch here;
    private final String address;
    private final DistroClock clock;

    /** A problem and the HTTP addresses of the members that report it. */
    public record Report(Problem problem, List<String> members) {

        private static final Comparator<Report> WORST_FIRST =
                Comparator.comparing(Report::problem, ProblemWatch.WORST_FIRST);

        private static final Comparator<Problem> MOST_TELLING =
                Comparator.comparing(Problem::severity).thenComparing(each -> -LargestShare.rank(each));

        private Report plus(Report other) {
            List<String> all = new ArrayList<>(members);
            other.members.stream().filter(member -> !members.contains(member)).forEach(all::add);
            // Keep the more severe report and the earlier start time.
            Problem worse = MOST_TELLING.compare(other.problem, problem) < 0 ? other.problem : problem;
            return new Report(
                    worse.since(Math.min(problem.sinceMillis(), other.problem.sinceMillis())), List.copyOf(all));
        }
    }

    private record Id(Problem.Kind kind, String subject) {}

    /** {@code address} is this node's HTTP address. */
    public ClusterProblems(Members members, ProblemWatch here, String address, DistroClock clock) {
        this.members = members;
        this.here = here;
        this.address = address;
        this.clock = clock;
        members.handleAsync(PeerCall.PROBLEMS, query -> CompletableFuture.completedFuture(here.now()));
    }

    /** Returns the problems of this member, most severe first. */
    public List<Problem> here() {
        return here.now();
    }

    /** Returns the problems of all members, most severe first. */
    public CompletionStage<List<Report>> everywhere() {
        List<Report> all = new ArrayList<>(seen(here.now(), address));
        return members.askOthers(PeerCall.PROBLEMS, new PeerCommand.Problems()).thenApply(others -> {
            others.forEach(other -> all.addAll(reports(other)));
            return merged(all);
        });
    }

    private List<Report> reports(MemberResult<List<Problem>> result) {
        List<Problem> problems = result.value();
        return problems == null
                ? seen(List.of(noReply(result)), address)
                : seen(problems, result.member().http());
    }

    private Problem noReply(MemberResult<?> result) {
        return Reason.NO_REPORT
                .warning(result.member().http(), Map.of("cause", result.problem()))
                .since(clock.wallMillis());
    }

    private static List<Report> seen(List<Problem> problems, String member) {
        return problems.stream()
                .map(problem -> new Report(problem, List.of(member)))
                .toList();
    }

    private static List<Report> merged(List<Report> all) {
        Map<Id, Report> byId = new LinkedHashMap<>();
        for (Report seen : all) {
            byId.merge(new Id(seen.problem().kind(), seen.problem().subject()), seen, Report::plus);
        }
        return byId.values().stream().sorted(Report.WORST_FIRST).toList();
    }
}
