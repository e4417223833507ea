package io.registry.server.mirror.report;

import io.registry.server.mirror.report.Difference.State;
import io.registry.server.mirror.sync.MirrorStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether a step of the move is safe now, and what stands against it. Part of the API, and travels between members.
 *
 * @param warnings what only the operator can judge; null if nothing is compared
 * @param notCompared what {@code safe} says nothing about; null likewise
 */
record Verdict(
        boolean safe,
        List<Obstacle> reasons,
        @Nullable List<Obstacle> warnings,
        @Nullable List<Obstacle> notCompared) {

    static final Verdict NO_MIRROR = unsafe("no-mirror", "No member that answers has registry.mirror.servers set.");

    static final Verdict NOT_MIRRORED = unsafe("not-mirrored", "The namespace is not in registry.mirror.namespaces.");

    static final Verdict PERMANENT =
            unsafe("permanent", "Both sides stay, as registry.mirror.permanent says, so no move is judged.");

    static final Verdict NO_NAMESPACE =
            unsafe("no-namespace", "No namespace with this id is listed there or used here.");

    /**
     * One statement of a verdict.
     *
     * @param count of the things that the text names
     * @param examples the names of the first of them, or null
     */
    record Obstacle(
            String reason, int count, String text, @Nullable List<String> examples) {
        static Obstacle of(String reason, int count, String pattern, List<String> examples) {
            return new Obstacle(
                    reason,
                    count,
                    pattern.replace("%d", Integer.toString(count)),
                    examples.isEmpty() ? null : examples);
        }
    }

    private static Verdict unsafe(String reason, String text) {
        return new Verdict(false, List.of(new Obstacle(reason, 1, text, null)), null, null);
    }

    private Verdict after(List<Obstacle> first) {
        return new Verdict(
                safe && first.isEmpty(),
                Stream.concat(first.stream(), reasons.stream()).toList(),
                warnings,
                notCompared);
    }

    /** For a caller who may not list configuration. */
    Verdict withoutNamesOfEntries() {
        return new Verdict(safe, unnamed(reasons), warnings == null ? null : unnamed(warnings), notCompared);
    }

    private static List<Obstacle> unnamed(List<Obstacle> all) {
        return all.stream()
                .map(each -> Remark.isAboutEntries(each.reason)
                        ? new Obstacle(each.reason, each.count, each.text, null)
                        : each)
                .toList();
    }

    /** An application may change sides if every consumer sees every instance, wherever each of them is. */
    static Verdict onMoving(String direction, List<MemberLink> links, Findings findings, Verdict byRemarks) {
        List<Obstacle> found = new ArrayList<>();
        addLinks(found, links);
        add(found, "one-way", direction.equals("both") ? 0 : 1, "The mirror copies in one direction only.");
        addUnknown(found, findings);
        addMissingHere(found, findings);
        add(found, findings, State.MISSING_THERE, "Services with instances that consumers there do not see: %d.");
        add(found, findings, State.NOT_EXPORTABLE, "Services with instances that the other side refuses: %d.");
        add(found, findings, State.DIFFERING, "Services whose copies differ from their originals: %d.");
        add(found, findings, State.CHANGED_THERE, "Services with an operator's change that counts only there: %d.");
        return byRemarks.after(found);
    }

    /**
     * The other side may go if nobody is registered or subscribed there, and its persistent instances are here too. The
     * links count because it looks just as empty after a restart.
     *
     * @param partial whether the question covers namespaces that are not mirrored
     */
    static Verdict onSwitchingOff(boolean partial, List<MemberLink> links, Findings findings, Verdict byRemarks) {
        List<Obstacle> found = new ArrayList<>();
        add(
                found,
                "some-namespaces",
                partial ? 1 : 0,
                "Only some namespaces are compared. Ask for each by namespaceId.");
        addLinks(found, links);
        addUnknown(found, findings);
        add(found, "instances-there", findings.instancesThere(), "Instances that are still registered there: %d.");
        add(found, "consumers-there", findings.consumersThere(), "Consumers that are still subscribed there: %d.");
        addMissingHere(found, findings);
        if (found.isEmpty()) {
            add(found, "rechecking", findings.outdatedServices(), "Services that are being read once more: %d.");
        }
        return byRemarks.after(found);
    }

    private static void addLinks(List<Obstacle> found, List<MemberLink> links) {
        add(
                found,
                "cut",
                links.stream().filter(link -> !link.connected()).count(),
                "Members without a connection to the other side: %d.");
        add(
                found,
                "settling",
                links.stream()
                        .filter(link -> link.in(MirrorStatus.State.SETTLING))
                        .count(),
                "Members whose connection is so new that its lists may be incomplete: %d.");
    }

    private static void addUnknown(List<Obstacle> found, Findings findings) {
        if (findings.error() != null) {
            add(found, "unreadable", 1, "The other side's catalog cannot be read.");
        } else if (findings.comparedMillis() == null) {
            add(found, "starting", 1, "The first comparison has not ended yet.");
        } else {
            add(found, findings, State.UNKNOWN, "Services that are not compared yet: %d.");
        }
    }

    private static void addMissingHere(List<Obstacle> found, Findings findings) {
        add(found, findings, State.MISSING_HERE, "Services with instances that consumers here do not see: %d.");
    }

    private static void add(List<Obstacle> found, Findings findings, State state, String text) {
        add(found, state.toString(), findings.count(state), text);
    }

    private static void add(List<Obstacle> found, String reason, long count, String text) {
        if (count > 0) {
            found.add(Obstacle.of(reason, (int) count, text, List.of()));
        }
    }
}
