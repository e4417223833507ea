package io.registry.server.diagnostics;

import io.registry.api.model.ServiceKey;
import io.registry.api.select.Avoided;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Adds up what the consumers of all members avoid. Only a consumer's own member knows that, so each tells the others in
 * every round; while all is well it sends nothing. A member of 2.0.0 refuses the call, and has no reports itself.
 *
 * <p><b>Threading</b>: on the loop. Reports arrive on any thread.
 */
final class ClusterAvoidances {

    /** How long the report of a member that has fallen silent counts: one may be lost. */
    private static final Duration REPORT_VALID = Duration.ofSeconds(12);

    /** Further counts show only on the member of their consumers. */
    static final int REPORTED_MAX = 2_000;

    /** How many consumers of one member report the same. */
    record Count(ServiceKey service, Avoided avoided, int consumers) {}

    record Report(String member, List<Count> counts) {}

    private record Received(List<Count> counts, long millis) {}

    static final PeerCall<Report, Boolean> REPORT = PeerCall.json("naming.avoidances", Report.class, Boolean.class);

    private final Members members;
    private final DistroClock clock;
    private final Map<String, Received> others = new ConcurrentHashMap<>();
    private boolean reported;

    ClusterAvoidances(Members members, DistroClock clock) {
        this.members = members;
        this.clock = clock;
        members.handleAsync(REPORT, report -> {
            others.put(report.member(), new Received(report.counts(), clock.monotonicMillis()));
            return CompletableFuture.completedFuture(true);
        });
    }

    /** Sends this member's counts, and returns those of all members by service, address and finding. */
    Map<ServiceKey, Map<String, Map<Avoided, Integer>>> exchange(List<Count> own) {
        if (!own.isEmpty() || reported) {
            List<Count> first = own.stream().limit(REPORTED_MAX).toList();
            // The next round makes up for a lost report, and an unreachable member is a problem of its own.
            var unused = members.askOthers(
                    REPORT, new Report(members.membership().self().value(), first));
        }
        reported = !own.isEmpty();
        others.values().removeIf(report -> clock.monotonicMillis() - report.millis() > REPORT_VALID.toMillis());
        Map<ServiceKey, Map<String, Map<Avoided, Integer>>> all = new LinkedHashMap<>();
        Stream.concat(own.stream(), others.values().stream().flatMap(report -> report.counts().stream()))
                .forEach(count -> all.computeIfAbsent(count.service(), any -> new LinkedHashMap<>())
                        .computeIfAbsent(count.avoided().address(), any -> new LinkedHashMap<>())
                        .merge(count.avoided(), count.consumers(), Integer::sum));
        return all;
    }
}
