package io.registry.server.mirror.report;

import io.registry.server.mirror.sync.MirrorStatus;
import io.registry.server.mirror.sync.MirrorStatus.Link;
import io.registry.server.mirror.sync.MirrorStatus.State;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one member to the other side, in the state of the worst. Part of the API, and travels between members.
 *
 * @param state {@code cut}, {@code connecting}, {@code settling} or {@code current}
 * @param sinceMillis null while no namespace needs a connection
 * @param denied whether the error is about the login or a permission
 * @param retainedInstances imports that the other side does not confirm
 */
record MemberLink(
        String member,
        String state,
        @Nullable Long sinceMillis,
        @Nullable String server,
        @Nullable String error,
        boolean denied,
        int importedInstances,
        int exportedInstances,
        int retainedInstances,
        @Nullable Long retainedUntilMillis) {

    private static final List<State> WORST_FIRST = List.of(State.CUT, State.CONNECTING, State.SETTLING, State.CURRENT);

    /** {@code namespace} is null for all. A mirror that cannot list the services there counts as cut. */
    static MemberLink of(String member, MirrorStatus status, @Nullable String namespace) {
        List<Link> links = status.links().stream()
                .filter(link -> namespace == null || namespace.equals(link.namespace()))
                .sorted(Comparator.comparingInt((Link link) -> WORST_FIRST.indexOf(link.state()))
                        .thenComparingLong(Link::sinceMillis))
                .toList();
        Link worst = links.isEmpty() ? null : links.get(0);
        MirrorStatus.Failure listing = status.listing();
        // A mirror that has started has a link, if only for another namespace.
        State idle = status.links().isEmpty() ? State.CONNECTING : State.CURRENT;
        State state = worst == null ? idle : worst.state();
        Long since = worst == null ? null : worst.sinceMillis();
        String error = worst == null || worst.error().isEmpty() ? null : worst.error();
        if (listing != null && (listing.denied() || state != State.CUT)) {
            state = State.CUT;
            since = listing.sinceMillis();
            error = listing.message();
        }
        long until = links.stream().mapToLong(Link::retainedUntilMillis).max().orElse(0);
        return new MemberLink(
                member,
                name(state),
                since,
                worst == null || worst.server().isEmpty() ? null : worst.server(),
                error,
                listing != null && listing.denied(),
                sum(links, Link::importedInstances),
                sum(links, Link::exportedInstances),
                sum(links, Link::retainedInstances),
                until == 0 ? null : until);
    }

    private static int sum(List<Link> links, ToIntFunction<Link> count) {
        return links.stream().mapToInt(count).sum();
    }

    private static String name(State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    boolean in(State wanted) {
        return state.equals(name(wanted));
    }

    boolean connected() {
        return in(State.CURRENT) || in(State.SETTLING);
    }
}
