package io.registry.server.mirror.report;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.mirror.report.Difference.State;
import io.registry.server.mirror.sync.MirrorStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The problems of one member's mirror. A cut is reported alone, since it explains all differences. */
final class MirrorProblems {

    /** The restart of a node on the other side is no problem. */
    private static final Duration CUT_AFTER = Duration.ofSeconds(5);

    private static final int ADDRESSES_MAX = 3;

    private MirrorProblems() {}

    static void collect(
            String servers, MemberLink link, Comparer.Comparison comparison, long nowMillis, Consumer<Problem> found) {
        if (!link.connected()) {
            long since = Objects.requireNonNullElse(link.sinceMillis(), nowMillis);
            if (link.denied() || nowMillis - since >= CUT_AFTER.toMillis()) {
                found.accept(cut(servers, link).since(since));
            }
        } else if (comparison.error() != null) {
            found.accept(Reason.MIRROR_UNREADABLE.warning(servers, Map.of("cause", comparison.error())));
        } else if (link.in(MirrorStatus.State.CURRENT)) {
            comparison.services().stream()
                    // An operator has meant a change there, or a drain here. It stands only against a move.
                    .filter(each -> each.state().isDifference() && each.state() != State.CHANGED_THERE)
                    .filter(each -> each.lasting().stream()
                            .anyMatch(seen -> seen.difference().cause() != Difference.Cause.DISABLED_HERE))
                    .forEach(each -> found.accept(differs(each)));
        }
    }

    private static Problem cut(String servers, MemberLink link) {
        String cause = Objects.requireNonNullElse(link.error(), "no answer");
        Reason reason = link.denied() ? Reason.MIRROR_DENIED : Reason.MIRROR_CUT;
        return reason.warning(servers, Map.of("cause", cause));
    }

    private static Problem differs(ComparedService service) {
        List<ComparedService.Seen> lasting = service.lasting();
        String addresses = lasting.stream()
                .limit(ADDRESSES_MAX)
                .map(each -> each.difference().instance())
                .map(each -> each.ip() + ":" + each.port())
                .collect(Collectors.joining(", "));
        Map<String, ?> values = Map.of(
                "service", service.key(),
                "state", service.state(),
                "count", lasting.size(),
                "addresses", addresses);
        return Reason.MIRROR_DIFFERS
                .warning(service.key().toString(), values)
                .since(lasting.get(0).sinceMillis());
    }
}
