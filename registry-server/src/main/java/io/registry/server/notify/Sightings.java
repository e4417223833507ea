package io.registry.server.notify;

import io.registry.server.core.member.Problem;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides from regular polls which problems have lasted, and which have ended. It counts polls and reads no clock, so a
 * pause of the process is no evidence of either.
 */
final class Sightings {

    /** A member may be away so many times longer than other problems may last, which leaves time for its restart. */
    private static final int RESTART_FACTOR = 5;

    private record Sighting(Incident.Finding finding, long firstPoll, long lastPoll) {}

    private final long pollsNeeded;

    /** Holds each problem until it has been absent for long enough. */
    private final Map<Incident.Key, Sighting> recent = new LinkedHashMap<>();

    private long polls;
    private List<Incident.Finding> lasting = List.of();

    Sightings(Duration problemAfter, Duration pollInterval) {
        this.pollsNeeded = problemAfter.plus(pollInterval).minusMillis(1).dividedBy(pollInterval);
    }

    /** Takes all problems that a poll has found. */
    void add(List<Incident.Finding> found) {
        polls++;
        for (Incident.Finding finding : found) {
            recent.merge(finding.incident().key(), new Sighting(finding, polls, polls), this::continued);
        }
        recent.values().removeIf(sighting -> polls - sighting.lastPoll() > pollsNeeded);
        lasting = recent.values().stream()
                .filter(this::hasLasted)
                .map(Sighting::finding)
                .sorted(Comparator.comparing(finding -> finding.incident().ofService()))
                .toList();
    }

    /** Keeps the first report's start, from which the id of a message is derived. */
    private Sighting continued(Sighting before, Sighting now) {
        if (before.lastPoll() < polls - 1) {
            return now;
        }
        Incident latest = now.finding().incident();
        Incident incident = new Incident(
                latest.kind(),
                latest.names(),
                latest.severity(),
                before.finding().incident().sinceMillis());
        return new Sighting(
                new Incident.Finding(
                        incident, now.finding().text(), now.finding().advice()),
                before.firstPoll(),
                polls);
    }

    private boolean hasLasted(Sighting sighting) {
        Incident incident = sighting.finding().incident();
        boolean mayRestart = incident.is(Problem.Kind.MEMBER_DOWN) || incident.is(Problem.Kind.NOT_SERVING);
        return sighting.lastPoll() == polls
                && polls - sighting.firstPoll() >= pollsNeeded * (mayRestart ? RESTART_FACTOR : 1);
    }

    /** Forgets all polls, when this member no longer makes them. */
    void clear() {
        recent.clear();
        polls = 0;
        lasting = List.of();
    }

    /** Returns the present problems that have lasted, those of the cluster before those of services. */
    List<Incident.Finding> lasting() {
        return lasting;
    }

    /** Returns the problems that are present, or have not been absent for long. */
    Stream<Incident> recent() {
        return recent.values().stream().map(sighting -> sighting.finding().incident());
    }

    /** A member that is down reports nothing, so its own problems do not end meanwhile. */
    boolean hasEnded(Incident incident) {
        return polls > pollsNeeded
                && !recent.containsKey(incident.key())
                && !recent.containsKey(new Incident.Key(Problem.Kind.MEMBER_DOWN.externalName(), incident.names()));
    }
}
