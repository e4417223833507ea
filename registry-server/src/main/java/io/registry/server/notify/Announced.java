package io.registry.server.notify;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.member.Problem;
import io.registry.server.http.RecordJson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The problems whose start a target has been sent, and whose end it has not. A chat is told of the services of a Dubbo
 * application together, but each is remembered, so that one which stays down hides no later outage of the others.
 *
 * <p>Fewer than 100 outages are announced one by one if names are long or there are many targets. A webhook gets the
 * events of Dubbo's interfaces after those of other services. If the leader fails within a second of a message, the
 * next leader announces that problem again; if the problem is gone by then, its end is not sent. An outage that is not
 * yet announced when all members restart at once is never announced.
 *
 * @param bytesMax for the stored form of the incidents
 */
record Announced(Target target, List<Incident> incidents, int bytesMax) {

    private static final int OUTAGES_MAX = 100;

    /** For services with sick instances. In a chat, those of a Dubbo application count as one. */
    private static final int SICKNESSES_MAX = 20;

    Announced {
        // The settings may have changed since they were sent.
        incidents = incidents.stream().filter(each -> wants(target, each)).toList();
    }

    /** Returns the starts and then the ends that would bring the target up to date. */
    List<Notice> differences(Sightings sightings, Predicate<ServiceKey> serves) {
        Set<Incident.Key> known = incidents.stream().map(Incident::key).collect(Collectors.toSet());
        Map<Incident.Key, List<Incident>> announced = grouped(incidents.stream(), Function.identity());
        Map<Incident.Key, List<Incident.Finding>> fresh = grouped(
                sightings.present().stream().filter(finding -> isNew(finding.incident(), known)),
                Incident.Finding::incident);
        List<Notice> notices = starts(fresh.entrySet().stream()
                .map(group -> laterThan(announced.getOrDefault(group.getKey(), List.of()), group.getValue()))
                // The services of one application may be reported some seconds apart.
                .filter(group -> group.stream().anyMatch(finding -> sightings.hasLasted(finding.incident())))
                .toList());
        notices.addAll(filled(sightings));
        announced.forEach((key, group) -> {
            boolean goesOn = group.get(0).isMore()
                    && sightings
                            .recent()
                            .anyMatch(other ->
                                    isNew(other, known) && other.keyOfMore().equals(key));
            if (!goesOn && group.stream().noneMatch(sightings::isEnding)) {
                notices.addAll(ends(group, fresh.getOrDefault(key, List.of()).size(), sightings, serves));
            }
        });
        return notices;
    }

    /** Returns a second start for each limit that was announced as nearly full, and is now full. */
    private List<Notice> filled(Sightings sightings) {
        List<Notice> notices = new ArrayList<>();
        for (Incident.Finding finding : sightings.present()) {
            if (finding.incident().isFullLimit()) {
                incidents.stream()
                        .filter(each -> !each.isFullLimit()
                                && each.key().equals(finding.incident().key()))
                        .map(finding::continuing)
                        .forEach(full -> notices.add(new Notice.Started(full, List.of(full.incident()), 0)));
            }
        }
        return notices;
    }

    /** Lowers each full limit that has had room for long enough, without a message, so that it is announced if it fills. */
    Announced eased(Sightings sightings) {
        return new Announced(
                target,
                incidents.stream()
                        .map(each -> each.isFullLimit() && sightings.hasHadRoom(each) ? each.withRoom() : each)
                        .toList(),
                bytesMax);
    }

    /** Leaves out the services of an application that were counted in its line, but had no room to be remembered. */
    private static List<Incident.Finding> laterThan(List<Incident> announced, List<Incident.Finding> fresh) {
        long latest = announced.stream().mapToLong(Incident::sinceMillis).max().orElse(Long.MIN_VALUE);
        return fresh.stream()
                .filter(finding -> finding.incident().sinceMillis() > latest)
                .toList();
    }

    /** {@code fresh} counts the services of the same application that are down and not remembered. */
    private static List<Notice> ends(
            List<Incident> group, int fresh, Sightings sightings, Predicate<ServiceKey> serves) {
        Map<Boolean, List<Incident>> byStillDown = group.stream()
                .filter(sightings::hasEnded)
                .collect(Collectors.partitioningBy(each -> each.ofService() && !serves.test(each.service())));
        List<Notice> notices = new ArrayList<>();
        byStillDown.forEach((stillDown, ended) -> {
            if (!ended.isEmpty()) {
                int othersDown = group.size() - ended.size() + fresh;
                notices.add(new Notice.Ended(ended, stillDown, othersDown, sightings.endMillis(ended.get(0))));
            }
        });
        return notices;
    }

    private <T> Map<Incident.Key, List<T>> grouped(Stream<T> items, Function<T, Incident> incident) {
        return items.collect(
                Collectors.groupingBy(item -> groupOf(incident.apply(item)), LinkedHashMap::new, Collectors.toList()));
    }

    private Incident.Key groupOf(Incident incident) {
        String application = incident.application();
        return application != null && target.format().isChat()
                ? new Incident.Key(incident.kind(), List.of(incident.names().get(0), application))
                : incident.key();
    }

    private boolean isNew(Incident incident, Set<Incident.Key> known) {
        return !known.contains(incident.key()) && wants(target, incident);
    }

    private List<Notice> starts(List<List<Incident.Finding>> groups) {
        List<Notice> notices = new ArrayList<>();
        if (groups.isEmpty()) {
            return notices;
        }
        Set<Incident.Key> outages = groupsOf(Incident::ofService);
        Set<Incident.Key> sicknesses = groupsOf(Incident::isSickness);
        int bytes = RecordJson.bytes(incidents).length;
        List<Incident> without = new ArrayList<>();
        for (List<Incident.Finding> group : groups) {
            Incident.Key key = groupOf(group.get(0).incident());
            Set<Incident.Key> alike = group.get(0).incident().isSickness() ? sicknesses : outages;
            List<Incident> kept = new ArrayList<>();
            for (Incident incident : latestFirst(group)) {
                int room = room(incident, alike);
                int size = room == 0 ? 0 : RecordJson.bytes(incident).length + 1;
                if (bytes + size > room) {
                    break;
                }
                bytes += size;
                kept.add(incident);
                if (incident.namesService()) {
                    alike.add(key);
                }
            }
            if (!kept.isEmpty()) {
                long interfaces = group.stream()
                        .filter(finding -> finding.incident().ofInterface())
                        .count();
                notices.add(new Notice.Started(group.get(interfaces == 1 ? group.size() - 1 : 0), kept, interfaces));
            } else if (!alike.contains(key)) {
                without.add(group.get(0).incident());
            }
        }
        without.stream()
                .collect(Collectors.groupingBy(Incident::keyOfMore, LinkedHashMap::new, Collectors.toList()))
                .forEach((key, further) -> {
                    if (incidents.stream().noneMatch(each -> each.key().equals(key))) {
                        // First, so that a chat learns at once how large the outage is.
                        notices.add(key.names().isEmpty() ? 0 : notices.size(), more(key, further));
                    }
                });
        return notices;
    }

    private Set<Incident.Key> groupsOf(Predicate<Incident> wanted) {
        return incidents.stream().filter(wanted).map(this::groupOf).collect(Collectors.toCollection(HashSet::new));
    }

    /** The latest must be remembered, for {@link #laterThan}. */
    private static List<Incident> latestFirst(List<Incident.Finding> group) {
        return group.stream()
                .map(Incident.Finding::incident)
                .sorted(Comparator.comparingLong(Incident::sinceMillis).reversed())
                .toList();
    }

    /**
     * Returns up to which size of the stored form an incident is taken. Services leave a quarter to the cluster's own
     * problems. The further services of an application leave half, so that they crowd out no other outage. Sick
     * instances leave three quarters.
     *
     * @param alike the groups of the incident's kind that are taken
     */
    private int room(Incident incident, Set<Incident.Key> alike) {
        if (incident.isSickness()) {
            return alike.contains(groupOf(incident)) || alike.size() < SICKNESSES_MAX ? bytesMax / 4 : 0;
        }
        if (!incident.ofService()) {
            return bytesMax;
        }
        if (alike.contains(groupOf(incident))) {
            return bytesMax / 2;
        }
        return alike.size() < OUTAGES_MAX ? bytesMax / 4 * 3 : 0;
    }

    private static Notice more(Incident.Key key, List<Incident> without) {
        boolean sick = key.names().equals(Incident.MORE_SICK);
        Problem problem = new Problem(
                Problem.Kind.OTHER,
                sick ? Problem.Severity.WARNING : Problem.Severity.CRITICAL,
                "",
                (sick
                                ? "Further services with sick instances, beyond those that are named: "
                                : "There are too many problems to announce each. Further problems, beyond those that are named or counted: ")
                        + without.size() + ".",
                sick ? "The console shows the state of all services." : "The console shows all services that are down.",
                without.get(0).sinceMillis(),
                sick ? "more-sick" : Incident.MORE,
                Map.of("count", String.valueOf(without.size())));
        Incident incident = new Incident(
                Incident.MORE, key.names(), problem.severity().externalName(), problem.sinceMillis(), null, null);
        return new Notice.Started(new Incident.Finding(incident, problem, List.of()), List.of(incident), 0);
    }

    /** Returns what is announced once the target has accepted these notices. */
    Announced after(List<Notice> notices) {
        Map<Incident.Key, Incident> next = new LinkedHashMap<>();
        incidents.forEach(each -> next.put(each.key(), each));
        for (Notice notice : notices) {
            if (notice instanceof Notice.Started started) {
                started.incidents().forEach(each -> next.put(each.key(), each));
            } else if (notice instanceof Notice.Ended ended) {
                ended.incidents().forEach(each -> next.remove(each.key()));
            }
        }
        return new Announced(target, List.copyOf(next.values()), bytesMax);
    }

    private static boolean wants(Target target, Incident incident) {
        List<String> names = incident.names();
        if (incident.is(Problem.Kind.CONFIG_REJECTED) || incident.is(Problem.Kind.CONFIG_LOST)) {
            // The subject is the entry's key. A target must not learn the names of entries that it excludes.
            String[] key = incident.subject().split("@@", 3);
            return key.length == 3 && target.wants(Target.Events.CLUSTER, key[0], key[1], key[2]);
        }
        return incident.namesService()
                ? target.wants(Target.Events.SERVICES, names.get(0), names.get(1), names.get(2))
                : incident.isMore() || target.events().contains(Target.Events.CLUSTER);
    }
}
