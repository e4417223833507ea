package io.registry.server.diagnostics;

import io.registry.api.model.ServiceKey;
import io.registry.api.select.Avoided;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.push.PushService;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds up what the consumers of all members avoid. Only a consumer's own member knows that, so each tells the others in
 * every round; while all is well it sends nothing. A member of 2.0.0 refuses the call, and has no reports itself. The replies tell
 * a member whether its consumer is the only one of a service, which it passes on in the next round.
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

    /** {@code sole} has the services whose only consumer in the cluster is the one that reports. */
    record Report(String member, List<Count> counts, Set<ServiceKey> sole) {}

    /** {@code consumed} has those of the reported services that the replying member has consumers of. */
    record Reply(Set<ServiceKey> consumed) {}

    private record Received(Report report, long millis) {}

    static final PeerCall<Report, Reply> REPORT = PeerCall.json("naming.avoidances", Report.class, Reply.class);

    private final PushService pushes;
    private final Members members;
    private final DistroClock clock;
    private final Map<String, Received> others = new ConcurrentHashMap<>();
    private boolean reported;

    /** The services of the last answered report of which no other member has consumers. */
    private volatile Set<ServiceKey> onlyHere = Set.of();

    private Set<ServiceKey> sole = Set.of();

    ClusterAvoidances(RegistryLoop loop, PushService pushes, Members members, DistroClock clock) {
        this.pushes = pushes;
        this.members = members;
        this.clock = clock;
        members.handleAsync(REPORT, report -> {
            others.put(report.member(), new Received(report, clock.monotonicMillis()));
            return loop.call(() -> new Reply(services(report, service -> pushes.consumers(service) > 0)));
        });
    }

    private static Set<ServiceKey> services(Report report, Predicate<ServiceKey> which) {
        return report.counts().stream().map(Count::service).filter(which).collect(Collectors.toSet());
    }

    /** Returns whether a service that is reported on has a single consumer, as of the last exchange. */
    boolean hasOneConsumer(ServiceKey service) {
        return sole.contains(service)
                || others.values().stream()
                        .anyMatch(other -> other.report().sole().contains(service));
    }

    private void send(Report report) {
        // The next round makes up for a lost report, and an unreachable member is a problem of its own.
        var unused = members.askOthers(REPORT, report)
                .thenAccept(replies -> onlyHere = services(
                        report,
                        service -> replies.stream()
                                .map(MemberResult::value)
                                .noneMatch(reply ->
                                        reply != null && reply.consumed().contains(service))));
    }

    /** Sends this member's counts, and returns those of all members by service, address and finding. */
    Map<ServiceKey, Map<String, Map<Avoided, Integer>>> exchange(List<Count> own) {
        sole = onlyHere.stream().filter(pushes::hasOnlyOneThatAvoids).collect(Collectors.toSet());
        if (!own.isEmpty() || reported) {
            List<Count> first = own.stream().limit(REPORTED_MAX).toList();
            send(new Report(members.membership().self().value(), first, sole));
        }
        reported = !own.isEmpty();
        others.values().removeIf(report -> clock.monotonicMillis() - report.millis() > REPORT_VALID.toMillis());
        Map<ServiceKey, Map<String, Map<Avoided, Integer>>> all = new LinkedHashMap<>();
        Stream.concat(own.stream(), others.values().stream().flatMap(other -> other.report().counts().stream()))
                .forEach(count -> all.computeIfAbsent(count.service(), any -> new LinkedHashMap<>())
                        .computeIfAbsent(count.avoided().address(), any -> new LinkedHashMap<>())
                        .merge(count.avoided(), count.consumers(), Integer::sum));
        return all;
    }
}
