package io.registry.server.mirror;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Kind;
import io.registry.server.core.member.Problem.Severity;
import io.registry.server.mirror.Difference.State;
import java.time.Duration;
import java.util.List;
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
            found.accept(unreadable(servers, comparison.error()));
        } else if (link.in(MirrorStatus.State.CURRENT)) {
            comparison.services().stream()
                    // An operator has meant a change there. It stands only against a move.
                    .filter(each -> each.state().isDifference() && each.state() != State.CHANGED_THERE)
                    .forEach(each -> found.accept(differs(each)));
        }
    }

    private static Problem cut(String servers, MemberLink link) {
        String cause = Objects.requireNonNullElse(link.error(), "no answer");
        if (link.denied()) {
            return new Problem(
                            Kind.MIRROR_LINK,
                            Severity.WARNING,
                            servers,
                            servers + " does not admit the mirror: " + cause,
                            "Check registry.mirror.username and its password, and that user's permissions there.",
                            0)
                    .because("mirror-denied")
                    .with("cause", cause);
        }
        return new Problem(
                        Kind.MIRROR_LINK,
                        Severity.WARNING,
                        servers,
                        "The mirror has no connection to " + servers + ": " + cause,
                        "Check its HTTP and gRPC ports. If it is switched off for good, remove registry.mirror.servers.",
                        0)
                .because("mirror-cut")
                .with("cause", cause);
    }

    private static Problem unreadable(String servers, String cause) {
        return new Problem(
                        Kind.MIRROR_LINK,
                        Severity.WARNING,
                        servers,
                        "The mirror works, but its report cannot read the catalog of " + servers + ": " + cause,
                        "Let the mirror's user read every mirrored namespace there. Move nothing until the report is back.",
                        0)
                .because("mirror-unreadable")
                .with("cause", cause);
    }

    private static Problem differs(ComparedService service) {
        List<ComparedService.Seen> lasting = service.lasting();
        String addresses = lasting.stream()
                .limit(ADDRESSES_MAX)
                .map(each -> each.difference().instance())
                .map(each -> each.ip() + ":" + each.port())
                .collect(Collectors.joining(", "));
        return new Problem(
                        Kind.MIRROR_DIFFERS,
                        Severity.WARNING,
                        service.key().toString(),
                        "The two sides do not list " + service.key() + " alike (" + service.state() + "): " + addresses
                                + (lasting.size() > ADDRESSES_MAX ? " and others." : "."),
                        "GET /nacos/v3/admin/core/mirror gives the reason for each instance.",
                        lasting.get(0).sinceMillis())
                .because("mirror-differs")
                .about(service.key())
                .with("count", lasting.size())
                .with("addresses", addresses);
    }
}
