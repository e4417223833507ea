package io.registry.server.console;

import io.registry.distro.model.Cause;
import io.registry.server.auth.DenialKind;
import io.registry.server.console.MemberHistory.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Merges the members' histories by time. Every member records a replicated change; its copies become one row. */
final class HistoryMerge {
    /** Covers replication and the largest clock difference that is not reported as a problem. */
    private static final long SAME_MILLIS = 5_000;

    /** An old connection's record keeps its instance listed for up to an owner lease, and not equally long on all members. */
    private static final long SAME_REMOVAL_MILLIS = 70_000;

    /** These happen on one member, so equal entries are separate events. */
    private static final Set<String> LOCAL_KINDS = Set.of("operated", "refused", "started", "stopped", "dropped");

    /** {@code generated} is true for Dubbo's write of a generated entry, and otherwise absent. {@code denial} is a {@link DenialKind}. */
    record Row(
            Event event,
            List<String> members,
            @Nullable Boolean generated,
            @Nullable String denial) {}

    private record Remaining(String member, Deque<Event> events, MemberHistory.Part part) {}

    private final List<Remaining> sources = new ArrayList<>();

    HistoryMerge(Map<String, MemberHistory.Part> parts) {
        new TreeMap<>(parts)
                .forEach((member, part) -> sources.add(new Remaining(member, new ArrayDeque<>(part.events()), part)));
    }

    /** Takes the newest rows. Stops early where a member's unread entries could come first. */
    List<Row> take(int limit) {
        List<Row> rows = new ArrayList<>();
        while (rows.size() < limit) {
            Remaining newest = Collections.max(
                    sources,
                    Comparator.comparingLong(HistoryMerge::headMillis)
                            .thenComparing(source -> !source.events().isEmpty()));
            if (newest.events().isEmpty()) {
                break;
            }
            rows.add(withCopies(newest.events().remove(), newest));
        }
        return rows;
    }

    /** Returns each member's cursor after the rows taken; 0 if it has no more. */
    Map<String, Long> cursors() {
        Map<String, Long> cursors = new TreeMap<>();
        sources.forEach(source -> cursors.put(
                source.member(),
                source.events().isEmpty()
                        ? source.part().next()
                        : source.events().element().number() + 1));
        return cursors;
    }

    private static long headMillis(Remaining source) {
        if (source.events().isEmpty()) {
            return source.part().next() == 0 ? Long.MIN_VALUE : source.part().reachedMillis();
        }
        return source.events().element().atMillis();
    }

    private Row withCopies(Event event, Remaining source) {
        String member = source.member();
        Map<String, Event> copies = new TreeMap<>(Map.of(member, event));
        for (Remaining other : sources) {
            if (!other.member().equals(member) && !LOCAL_KINDS.contains(event.kind())) {
                other.events().stream()
                        .filter(each -> isCopy(event, each))
                        .findFirst()
                        .or(() -> sameRemoval(event, source.events(), other.events()))
                        .ifPresent(copy -> {
                            other.events().remove(copy);
                            copies.put(other.member(), copy);
                        });
            }
        }
        // Only the member that was called knows the caller, and one that has missed a client's end sees it expire.
        Event best = Collections.min(
                copies.values(),
                Comparator.comparing((Event each) -> each.user() == null)
                        .thenComparing(each -> each.address() == null)
                        .thenComparing(HistoryMerge::isExpiry)
                        .thenComparingLong(Event::atMillis));
        boolean byOperator = copies.values().stream().anyMatch(each -> MemberHistory.BY_OPERATOR.equals(each.detail()));
        return new Row(
                byOperator ? best.byOperator() : best,
                List.copyOf(copies.keySet()),
                MemberHistory.isGenerated(best) ? true : null,
                best.kind().equals("refused") ? DenialKind.of(String.valueOf(best.cause())) : null);
    }

    /**
     * Returns the removal that is the last thing that another member knows of a removed instance. If that member has missed
     * the instance's return, its removal belongs to one of the {@code earlier} events instead.
     */
    private static Optional<Event> sameRemoval(Event event, Deque<Event> earlier, Deque<Event> others) {
        if (!event.kind().equals("gone")) {
            return Optional.empty();
        }
        return others.stream()
                .filter(each -> (each.kind().equals("came") || each.kind().equals("gone")) && isSamePlace(event, each))
                .findFirst()
                .filter(each -> each.kind().equals("gone") && event.atMillis() - each.atMillis() <= SAME_REMOVAL_MILLIS)
                .filter(each -> earlier.stream()
                        .noneMatch(own -> own.kind().equals("gone")
                                && isSamePlace(own, each)
                                && own.atMillis() >= each.atMillis() - SAME_MILLIS));
    }

    private static boolean isExpiry(Event event) {
        return Arrays.stream(Cause.values())
                .anyMatch(cause -> cause.isExpiry() && cause.externalName().equals(event.cause()));
    }

    private static boolean isSamePlace(Event a, Event b) {
        return Objects.equals(a.service(), b.service())
                && Objects.equals(a.ip(), b.ip())
                && Objects.equals(a.port(), b.port())
                && Objects.equals(a.clusterName(), b.clusterName());
    }

    private static boolean isCopy(Event a, Event b) {
        return Math.abs(a.atMillis() - b.atMillis()) <= SAME_MILLIS
                && a.kind().equals(b.kind())
                && isSamePlace(a, b)
                && Objects.equals(a.clientId(), b.clientId())
                && Objects.equals(a.cause(), b.cause())
                && Objects.equals(a.detail(), b.detail());
    }
}
