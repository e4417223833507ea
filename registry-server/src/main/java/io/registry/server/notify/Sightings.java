package io.registry.server.notify;

import io.registry.server.core.member.Problem;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides from regular polls which problems have lasted, and which have ended. It counts polls and reads no clock, so a
 * pause of the process is no evidence of either. The polls of a problem add up until it ends, so one that comes and goes
 * lasts too.
 *
 * <p>A limit that has had room for a minute and then fills again is announced again, with a new id.
 */
final class Sightings {

    /** A member may be away so many times longer than other problems may last, which leaves time for its restart. */
    private static final int RESTART_FACTOR = 5;

    /** Of the problems that have ended, the latest so many keep their time. */
    private static final int ENDS_MAX = 1_000;

    private static final Comparator<Incident> URGENT_FIRST = Comparator.comparing(Incident::isSickness)
            .thenComparing(Incident::ofService)
            .thenComparing(Incident::ofInterface);

    /** {@code goneMillis} is the time of the first poll after {@code lastPoll}. */
    private record Sighting(Incident.Finding finding, long count, long lastPoll, long goneMillis) {}

    private final long pollsNeeded;

    /** Holds each problem until it has been absent for long enough. */
    private final Map<Incident.Key, Sighting> recent = new LinkedHashMap<>();

    private final Map<Incident.Key, Long> ends = new LinkedHashMap<>();

    /** The latest poll at which each limit was full. */
    private final Map<Incident.Key, Long> lastFull = new HashMap<>();

    private long polls;
    private long firstMillis;
    private List<Incident.Finding> present = List.of();

    Sightings(Duration problemAfter, Duration pollInterval) {
        this.pollsNeeded = problemAfter.plus(pollInterval).minusMillis(1).dividedBy(pollInterval);
    }

    /** Takes all problems that a poll has found. Its time is only shown. */
    void add(List<Incident.Finding> found, long wallMillis) {
        if (++polls == 1) {
            firstMillis = wallMillis;
        }
        for (Incident.Finding finding : found) {
            recent.merge(finding.incident().key(), new Sighting(finding, 1, polls, 0), this::continued);
            if (finding.incident().isFullLimit()) {
                lastFull.put(finding.incident().key(), polls);
            }
        }
        recent.replaceAll((key, each) -> each.lastPoll() == polls - 1
                ? new Sighting(each.finding(), each.count(), each.lastPoll(), wallMillis)
                : each);
        List.copyOf(recent.values()).stream()
                .filter(each -> polls - each.lastPoll() > pollsNeeded)
                .forEach(each -> noteEnd(each.finding().incident().key(), each.goneMillis()));
        present = recent.values().stream()
                .filter(sighting -> sighting.lastPoll() == polls)
                .map(Sighting::finding)
                .sorted(Comparator.comparing(Incident.Finding::incident, URGENT_FIRST))
                .toList();
    }

    /** Keeps the first report's start, from which the id of a message is derived. */
    private Sighting continued(Sighting before, Sighting now) {
        return new Sighting(
                now.finding().since(before.finding().incident().sinceMillis()), before.count() + 1, polls, 0);
    }

    private void noteEnd(Incident.Key key, long millis) {
        recent.remove(key);
        ends.remove(key);
        ends.put(key, millis);
        if (ends.size() > ENDS_MAX) {
            ends.remove(ends.keySet().iterator().next());
        }
    }

    /** Forgets all polls, when this member no longer makes them. */
    void clear() {
        recent.clear();
        ends.clear();
        lastFull.clear();
        polls = 0;
        present = List.of();
    }

    /** Returns the problems of the latest poll: those of the cluster, then services, Dubbo's interfaces and sick instances. */
    List<Incident.Finding> present() {
        return present;
    }

    /** In a rolling deployment, one instance after another may be sick. Only one that stays so gives a warning. */
    boolean hasLasted(Incident incident) {
        if (incident.isSickness() && incident.severity().equals(Problem.Severity.NOTICE.externalName())) {
            return false;
        }
        Sighting sighting = recent.get(incident.key());
        boolean mayRestart = incident.is(Problem.Kind.MEMBER_DOWN) || incident.is(Problem.Kind.NOT_SERVING);
        return sighting != null && sighting.count() > pollsNeeded * (mayRestart ? RESTART_FACTOR : 1);
    }

    /** Returns whether a limit is still reported, but has not been full for as long as a problem needs to end. */
    boolean hasHadRoom(Incident limit) {
        return recent.containsKey(limit.key()) && polls - lastFull.getOrDefault(limit.key(), 0L) > pollsNeeded;
    }

    /** Returns the problems that are present, or have not been absent for long. */
    Stream<Incident> recent() {
        return recent.values().stream().map(sighting -> sighting.finding().incident());
    }

    /** Returns whether a problem is absent, but not yet for long enough. */
    boolean isEnding(Incident incident) {
        Sighting sighting = recent.get(incident.key());
        return sighting != null && sighting.lastPoll() < polls;
    }

    /** A member that is down reports nothing, so its own problems do not end meanwhile. */
    boolean hasEnded(Incident incident) {
        return polls > pollsNeeded
                && !recent.containsKey(incident.key())
                && !recent.containsKey(new Incident.Key(Problem.Kind.MEMBER_DOWN.externalName(), incident.names()));
    }

    /** Returns since when a problem has been absent; the time of the first poll if this member has no record of it. */
    long endMillis(Incident incident) {
        return ends.getOrDefault(incident.key(), firstMillis);
    }
}
